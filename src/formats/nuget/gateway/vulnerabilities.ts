// What `dotnet restore` audits a project with: https://learn.microsoft.com/nuget/api/vulnerability-info.

import type { GatewayCaller } from '../../../gateway/callers.js'
import { type Document, makeDocument, textOf } from '../../../gateway/document.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { SEVERITIES } from '../../../model/advisory.js'
import { MarketplaceError, undefinedOn } from '../../../model/error.js'
import { JSON_TYPE } from './feed-documents.js'
import { NUGET_INDEX_READERS } from './nuget-index.js'

/**
 * Lists a page with the imported advisories, and one with those of the upstreams. An empty page is left out.
 * @param base the address of the feed, up to `/v3`
 */
export async function vulnerabilityIndex(
  caller: GatewayCaller,
  base: string,
  nowMs: number,
): Promise<object[]> {
  const [imported, upstream] = await Promise.all([
    caller.client.advisories.find('NuGet', new Map()).catch(undefinedOn('ADVISORIES_MISSING')),
    upstreamDocument(caller),
  ])
  const page = (name: string, updatedMs: number) => ({
    '@name': name,
    '@id': `${base}/vulnerabilities/${name}.json`,
    '@updated': new Date(updatedMs).toISOString(),
  })
  return [
    ...(imported === undefined ? [] : [page('all', imported.importedAtMs)]),
    ...(upstream === undefined ? [] : [page('upstream', nowMs)]),
  ]
}

/** Nodes of earlier releases pass none on. */
function upstreamDocument({ client }: GatewayCaller): Promise<Uint8Array | undefined> {
  return client.upstreams.advisories('nuget').catch(undefinedOn('UNSUPPORTED'))
}

export async function upstreamVulnerabilityPage(caller: GatewayCaller): Promise<Document> {
  const compressed = await upstreamDocument(caller)
  return makeDocument(JSON_TYPE, compressed === undefined ? '{}' : await textOf({ compressed }))
}

/** @throws ADVISORIES_MISSING */
export async function vulnerabilityPage({ client }: GatewayCaller): Promise<object> {
  const { packages } = await client.advisories.all('NuGet')
  const entries = packages.map(({ name, advisories }) => {
    const ranges = advisories.flatMap(({ severity, url, vulnerableVersions }) =>
      intervalsOf(vulnerableVersions).map((versions) => ({
        severity: SEVERITIES.indexOf(severity),
        url,
        versions,
      })),
    )
    return [name, ranges] as const
  })
  return Object.fromEntries(entries)
}

/** A registration is cached until its package changes. Its advisories are looked up again after this time. */
const ADVISED_MS = 1_000

/** `dotnet list package --vulnerable` reads the vulnerabilities of each version from the registration. */
export class AdvisedRegistrations {
  readonly #known = new WeakMap<Document, { readonly untilMs: number; readonly advised: Promise<Document> }>()

  constructor(private readonly parts: Pick<GatewayParts, 'clock' | 'readContent'>) {}

  /** The caller must be allowed to read the package. */
  registration(caller: GatewayCaller, id: string, plain: Document): Promise<Document> {
    const nowMs = this.parts.clock.monotonicMs()
    const known = this.#known.get(plain)
    if (known !== undefined && nowMs < known.untilMs) return known.advised
    // A restore must go on without advisories, and while no node answers.
    const advised = withVulnerabilities(this.parts, caller, id, plain).catch((error: unknown) =>
      error instanceof MarketplaceError ? plain : Promise.reject(error),
    )
    this.#known.set(plain, { untilMs: nowMs + ADVISED_MS, advised })
    return advised
  }
}

async function withVulnerabilities(
  parts: Pick<GatewayParts, 'readContent'>,
  caller: GatewayCaller,
  id: string,
  plain: Document,
): Promise<Document> {
  const find = async (versions: readonly string[]) => {
    const { packages } = await caller.client.advisories.find('NuGet', new Map([[id, versions]]), {
      consistency: 'stale',
    })
    return packages[0]?.advisories ?? []
  }
  if ((await find([])).length === 0) return plain
  const advisories = await find(
    await parts.readContent(caller, NUGET_INDEX_READERS.versionsInRegistration, plain.compressed),
  )
  const vulnerabilities = advisories.map(({ url, severity, versions }) => ({
    advisoryUrl: url,
    severity: String(SEVERITIES.indexOf(severity)),
    versions,
  }))
  return parts.readContent(caller, NUGET_INDEX_READERS.addVulnerabilities, plain.compressed, vulnerabilities)
}

/** `>=1.0.0,<2.0.0 || 3.0.0` becomes `[1.0.0, 2.0.0)` and `[3.0.0]`. */
export function intervalsOf(ranges: string): string[] {
  return ranges
    .split(' || ')
    .filter(Boolean)
    .map((range) => {
      if (/^\d/.test(range)) return `[${range}]`
      const [, low = '0.0.0-0'] = /^>=([^,]+)/.exec(range) ?? []
      const [, isIncluded, high = ''] = /<(=?)(.+)$/.exec(range) ?? []
      return `[${low}, ${high}${isIncluded ? ']' : ')'}`
    })
}
