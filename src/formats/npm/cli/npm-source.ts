import { asTable, asText, entryOf, type Table, tableOf, textOf } from '../../../archive/plain-value.js'
import { completeNames, type Listing, readListing } from '../../../cli/moving/listing.js'
import {
  type Refused,
  readable,
  type Source,
  type SourceHash,
  type SourceNames,
  type SourcePackage,
  timeOf,
} from '../../../cli/moving/source.js'
import { jsonIn, type SourceServer, SourceTrouble } from '../../../cli/moving/source-server.js'
import { npmArchiveUrl } from '../../../model/archive-url.js'
import { npmNameOf, type PackageRef, parsePackageRef } from '../../../model/package-id.js'
import { toTagName } from '../../../model/tag-name.js'
import { parseVersion } from '../../../model/version.js'
import { strongestHash } from '../../../upstream/integrity.js'
import { deprecationOf } from '../gateway/deprecation.js'
import { packumentAddress } from '../upstream/npm-adapter.js'

const PAGE_ENTRIES = 250

/** A registry that speaks npm's protocol: verdaccio, Artifactory, Nexus and others. */
export class NpmSource implements Source {
  readonly manager = 'npm'
  readonly refOf = (name: string): PackageRef => parsePackageRef(name)

  constructor(readonly server: SourceServer) {}

  async list(): Promise<SourceNames> {
    // Only this list of verdaccio leaves out packages that it has from its uplinks.
    const own = await this.#ifAny(async () => namesIn(await this.server.json('/-/verdaccio/data/packages')))
    const { base } = this.server
    if (own !== undefined) return { names: completeNames(base, { names: own, gap: undefined }), areOwn: true }
    const found = await this.#ifAny(() => this.#search())
    if (found !== undefined && found.gap === undefined && found.names.length > 0)
      return { names: found.names, areOwn: false }
    // Older registries have no search, and others find nothing for an empty text.
    const read = () => this.server.json('/-/all')
    const all = Object.entries(asTable(found === undefined ? await read() : await this.#ifAny(read)) ?? {})
    const names = all.flatMap(([name, value]) => (asTable(value) ? [name] : []))
    const listing =
      found !== undefined && names.length <= found.names.length ? found : { names, gap: undefined }
    return { names: completeNames(base, listing), areOwn: false }
  }

  async read(name: string): Promise<SourcePackage> {
    const ref = this.refOf(name)
    const document = asTable(jsonIn(await this.server.packageDocument(packumentAddress(npmNameOf(ref)))))
    const versions = tableOf(document, 'versions')
    if (versions === undefined)
      throw new SourceTrouble({
        reason: 'PACKAGE_NOT_FOUND',
        message: `the document of ${name} has no versions`,
        help: 'check the name, and the address of the registry',
      })
    const { base } = this.server
    const times = tableOf(document, 'time')
    const refused: Refused[] = []
    const refuse = (version: string, error: Refused['error']) =>
      refused.push({ package: name, version, error })
    const listed = readable(
      Object.keys(versions),
      (version) => {
        const each = tableOf(versions, version)
        const dist = tableOf(each, 'dist')
        return {
          version: parseVersion(version),
          archiveUrl: npmArchiveUrl(
            base,
            textOf(dist, 'tarball') ?? `${base}/${name}/-/${ref.name}-${version}.tgz`,
          ),
          hash: hashOf(dist),
          publishedAtMs: timeOf(entryOf(times, version)),
          deprecated: deprecationOf(entryOf(each, 'deprecated')),
          yanked: false,
          // Commands that the other registry does not list would change lock files.
          npmManifest: JSON.stringify({ bin: null, ...each, readme: undefined }),
          hasTrustEvidence: hasTrustEvidence(each),
        }
      },
      refuse,
    )
    const tags = readable(
      Object.entries(tableOf(document, 'dist-tags') ?? {}),
      ([tag, version]) => [toTagName(tag), parseVersion(String(version))] as const,
      ([tag], error) => refuse(tag, error),
    )
    const latest = tableOf(versions, String(entryOf(tableOf(document, 'dist-tags'), 'latest')))
    const maintainers = peopleIn(entryOf(document, 'maintainers') ?? entryOf(latest, 'maintainers'))
    return { name, ref, manager: 'npm', versions: listed, tags: new Map(tags), maintainers, refused }
  }

  #search(): Promise<Listing> {
    return readListing(PAGE_ENTRIES, async (_page, from) => {
      const found = asTable(await this.server.json(`/-/v1/search?text=&size=${PAGE_ENTRIES}&from=${from}`))
      const hits = entryOf(found, 'objects')
      const names = Array.isArray(hits) ? namesIn(hits.map((each) => entryOf(asTable(each), 'package'))) : []
      return { names, total: entryOf(found, 'total') }
    })
  }

  async #ifAny<T>(read: () => Promise<T>): Promise<T | undefined> {
    try {
      return await read()
    } catch (error) {
      if (error instanceof SourceTrouble && error.reason !== 'NOT_ALLOWED') return undefined
      throw error
    }
  }
}

/** Reads the names of a list of packages. @throws SourceTrouble if it is none */
function namesIn(list: unknown): string[] {
  if (!Array.isArray(list))
    throw new SourceTrouble({ reason: 'UNREACHABLE', message: 'the answer is not a list', help: '' })
  return list.flatMap((each) => textOf(asTable(each), 'name') ?? [])
}

/** Whether a version has what the `trustPolicy` of pnpm looks for. */
function hasTrustEvidence(version: Table | undefined): boolean {
  const user = tableOf(version, '_npmUser')
  const attestations = tableOf(tableOf(version, 'dist'), 'attestations')
  return Boolean(
    entryOf(attestations, 'provenance') || entryOf(user, 'trustedPublisher') || entryOf(user, 'approver'),
  )
}

/** The strongest hash that npm would check as well. */
function hashOf(dist: Table | undefined): SourceHash | undefined {
  // The registry stores no SHA-384, so it could not compare one later.
  const strongest = strongestHash((textOf(dist, 'integrity') ?? '').replace(/sha384-\S*/g, ''))
  if (strongest !== undefined) {
    const digest = Buffer.from(strongest.value, 'base64').toString('hex')
    return { algorithm: strongest.algorithm as SourceHash['algorithm'], digest }
  }
  const shasum = textOf(dist, 'shasum')
  return shasum ? { algorithm: 'sha1', digest: shasum.toLowerCase() } : undefined
}

/** Names of people, as objects with a name or as `name <mail>`. */
function peopleIn(value: unknown): string[] {
  const names = (Array.isArray(value) ? value : []).map((each) =>
    (asText(each)?.replace(/\s*<.*$/, '') ?? textOf(asTable(each), 'name') ?? '').trim(),
  )
  return [...new Set(names.filter((name) => name !== ''))]
}
