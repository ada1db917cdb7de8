import { createHash } from 'node:crypto'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { AdvisedPackages, ShownAdvisory } from '../../../client/calls/advisory-calls.js'
import { readNewest } from '../../../gateway/cache/quorum-watch.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { SEVERITIES } from '../../../model/advisory.js'
import { type LockedNpmPackage, readNpmLock, versionsByName } from '../archive/npm-lock.js'

/** Places of one package that a report names. */
const PATHS_MAX = 100

/** What clients ask to find vulnerable packages. */
export function auditRoutes(app: FastifyInstance, parts: GatewayParts): void {
  const find = (request: FastifyRequest, installed: ReadonlyMap<string, readonly string[]>) => {
    const { client } = parts.callerOf(request)
    return readNewest((consistency) => client.advisories.find('npm', installed, { consistency }))
  }

  app.post('/-/npm/v1/security/advisories/bulk', async (request) => {
    const { packages } = await find(request, readVersions(request.body))
    return Object.fromEntries(
      packages.map(({ name, advisories }) => [name, advisories.map((each) => bulkEntry(name, each))]),
    )
  })

  // Older clients send the whole tree, and show the report as they get it.
  const audit = async (request: FastifyRequest) => {
    const lock = readNpmLock(request.body)
    if (lock === undefined)
      throw badRequest('the body has no dependencies', 'send the tree of a package-lock.json')
    return reportOf(lock.packages, await find(request, versionsByName(lock.packages)))
  }
  app.post('/-/npm/v1/security/audits', audit)
  app.post('/-/npm/v1/security/audits/quick', audit)
}

/**
 * Returns the id of an advisory about one package as npm's registry has it: a number. pnpm 11 skips advisories with any other id, and keeps only
 * one for each id. Users list these numbers to ignore advisories, so this function never changes. 48 bits are exact in every JSON parser.
 */
function advisoryNumber(id: string, name: string): number {
  return createHash('sha256').update(`${id} ${name}`).digest().readUIntBE(0, 6)
}

function bulkEntry(name: string, { id, url, title, severity, vulnerableVersions, cwes }: ShownAdvisory) {
  return {
    id: advisoryNumber(id, name),
    url,
    title,
    severity,
    vulnerable_versions: vulnerableVersions,
    cwe: cwes,
  }
}

/** Reads versions by the name of their package. */
function readVersions(body: unknown): ReadonlyMap<string, readonly string[]> {
  const isObject = typeof body === 'object' && body !== null && !Array.isArray(body)
  const entries = isObject ? Object.entries(body) : []
  const areVersions = (value: unknown): value is string[] =>
    Array.isArray(value) && value.every((each) => typeof each === 'string')
  if (isObject && entries.every(([, value]) => areVersions(value))) return new Map(entries)
  throw badRequest('the body has no lists of versions', 'send {"NAME": ["VERSION"]}')
}

function reportOf(locked: readonly LockedNpmPackage[], { packages }: AdvisedPackages) {
  const places = new Map<string, LockedNpmPackage[]>()
  for (const each of locked) {
    const known = places.get(each.name)
    if (known === undefined) places.set(each.name, [each])
    else known.push(each)
  }
  const found = packages.flatMap(({ name, advisories }) =>
    advisories.map((advisory) => {
      const key = advisoryNumber(advisory.id, name)
      return { key, name, advisory, findings: findingsOf(advisory, places.get(name) ?? []) }
    }),
  )
  const count = (severity: string) => found.filter(({ advisory }) => advisory.severity === severity).length
  return {
    actions: found.map(({ key, name, findings }) => ({
      action: 'review',
      module: name,
      resolves: findings.flatMap(({ paths }) =>
        paths.map((path) => ({ id: key, path, dev: false, optional: false, bundled: false })),
      ),
    })),
    advisories: Object.fromEntries(
      found.map(({ key, name, advisory, findings }) => [key, oldEntry(name, advisory, findings)]),
    ),
    muted: [],
    metadata: {
      vulnerabilities: { info: 0, ...Object.fromEntries(SEVERITIES.map((each) => [each, count(each)])) },
      dependencies: locked.length,
      devDependencies: 0,
      optionalDependencies: 0,
      totalDependencies: locked.length,
    },
  }
}

interface Finding {
  readonly version: string
  readonly paths: readonly string[]
}

function findingsOf({ versions }: ShownAdvisory, places: readonly LockedNpmPackage[]): readonly Finding[] {
  return [...new Set(versions)].map((version) => ({
    version,
    paths: places
      .filter((each) => each.version === version)
      .slice(0, PATHS_MAX)
      .map(({ path }) => path.join('>')),
  }))
}

function oldEntry(name: string, advisory: ShownAdvisory, findings: readonly Finding[]) {
  const { id, aliases, title, severity, url, vulnerableVersions, patchedVersions, cwes } = advisory
  return {
    id: advisoryNumber(id, name),
    title,
    severity,
    url,
    findings,
    cwe: cwes,
    module_name: name,
    vulnerable_versions: vulnerableVersions,
    // What npm's registry says if there is no repaired version.
    patched_versions: patchedVersions || '<0.0.0',
    cves: aliases.filter((each) => each.startsWith('CVE-')),
    github_advisory_id: [id, ...aliases].find((each) => each.startsWith('GHSA-')),
    overview: title,
    recommendation:
      patchedVersions === '' ? 'There is no repaired version yet' : `Upgrade to ${patchedVersions}`,
    references: url,
    access: 'public',
    found_by: { name: '' },
    reported_by: { name: '' },
  }
}
