import { isIP } from 'node:net'
import { isDockerHub } from '../../../access/upstream/upstream-image-names.js'
import { OLD_LAYOUTS } from '../../../archive/file-formats.js'
import type { ShownUpstreams } from '../../../client/calls/upstream-calls.js'
import type { PackageManager } from '../../../model/format.js'
import { groupBy } from '../../../model/group-by.js'
import { LIMITS } from '../../../model/limit.js'
import { isOldPath } from '../../../model/old-address.js'
import { hasPaths, membersOf, type RemoteRepository, type RemoteSettings } from './manager.js'
import type { NameSurvey } from './name-survey.js'
import type { Plan, PlannedRepository, PlannedUpstream } from './plan.js'
import { plannedAccounts } from './planned-accounts.js'
import { mayMerge, type NamesHere, wasServedTogether } from './planned-merges.js'

/** What this registry has before the move. */
export interface Destination extends Pick<ShownUpstreams, 'upstreams' | 'groups'> {
  readonly isPrivate: boolean
  readonly names: NamesHere
  /** Address of the other registry. An upstream that leads there is left from a copy of a cache. */
  readonly sourceUrl: string
}

export function isServed({ format }: RemoteRepository): boolean {
  return format === 'oci' || format in OLD_LAYOUTS
}

/** Returns the repositories as the largest groups ask them, and then the others. */
export function inOrderOfGroups(repositories: readonly RemoteRepository[]): RemoteRepository[] {
  const groups = repositories.map((each) => membersOf(each, repositories)).sort((a, b) => b.length - a.length)
  const names = [...new Set([...groups.flat(), ...repositories.map(({ name }) => name)])]
  return names.flatMap((name) => repositories.find((each) => each.name === name) ?? [])
}

export function makePlan(settings: RemoteSettings, survey: NameSurvey, here: Destination): Plan {
  const served = inOrderOfGroups(settings.repositories.filter(isServed))
  const cannotMove = settings.repositories
    .filter((each) => !isServed(each))
    .map(({ name, format }) => `${name}: this registry does not serve the format ${format}`)
  const readersOf = (name: string) => {
    const { isReadByAnonymous, readers = [] } = served.find((each) => each.name === name) ?? {}
    const isForAllAccounts = settings.accounts.every((account) => readers.includes(account.name))
    return isReadByAnonymous || (isForAllAccounts && here.isPrivate) ? undefined : readers.toSorted().join()
  }
  const restrictions = survey.restrictions(readersOf)
  const upstreams = planUpstreams(served, here, cannotMove)
  const repositories = served.flatMap((remote) => {
    const { name, kind, format } = remote
    const upstream = upstreams.get(name)
    const folder = hasPaths(format) ? folderOf(remote, served, upstreams) : undefined
    if (hasPaths(format) && kind === 'group' && folder === undefined)
      cannotMove.push(`${name}: an address leads to one folder of plain files, and this group has several`)
    if (hasPaths(format) && folder === undefined) return []
    if (kind === 'hosted' && format === 'oci' && remote.images?.registry === undefined)
      cannotMove.push(`${name}: it has no port for docker. Add one there, or set "registry" in the plan`)
    const isLimited = readersOf(name) !== undefined
    if (isLimited && kind === 'proxy')
      cannotMove.push(`${name}: it has limited readers, but every reader here can use an upstream`)
    if (isLimited && kind === 'hosted' && format === 'oci')
      cannotMove.push(
        `${name}: it has limited readers, but images have no old address. Every reader gets an image that is pushed outside its restricted scopes`,
      )
    const scopes = folder === undefined ? (restrictions.scopes.get(name) ?? []) : [`file:${folder}/*`]
    const planned: PlannedRepository = {
      name,
      addresses: addressesOf(remote, cannotMove),
      needsLogin: !remote.isReadByAnonymous,
      folder,
      ...(kind === 'hosted' && {
        replaceable: hasPaths(format) ? remote.allowsRedeploy === true : undefined,
        restrict: isLimited ? scopes : undefined,
        registry: remote.images?.registry,
      }),
      ...(upstream && { upstream, copyCache: canCopyCache(remote) ? false : undefined }),
    }
    return [{ remote, planned }]
  })
  const open = repositories.filter(({ remote, planned }) => remote.kind === 'hosted' && !planned.restrict)
  if (new Set(open.map(({ remote }) => remote.writers.toSorted().join())).size > 1)
    cannotMove.push(
      'rights for each repository: a publisher here can publish new names in every format. Give roles for scopes to limit that',
    )
  const planned = { repositories: repositories.map(({ planned }) => planned), reserve: survey.reserved() }
  const isOpen = (name: string) => readersOf(name) === undefined
  const publicCaches = proxiesWithPublicNames(served, upstreams, here).filter(isOpen)
  const merged = survey.mixed
    .map((each) => ({ ...each, cachedIn: each.cachedIn.filter((name) => publicCaches.includes(name)) }))
    .filter((each) => each.hostedIn.every(isOpen) && wasServedTogether(each, served))
    .filter(({ ref }) => mayMerge(ref, planned, here.names))
  return {
    ...planned,
    merge: merged.map(({ typedName }) => typedName).sort(),
    groups: planGroups(served, upstreams, here),
    thirdParty: survey.thirdParty,
    cannotMove: [
      ...cannotMove,
      ...survey.strayProblems,
      ...survey.problems.toSorted(),
      ...restrictions.problems,
      ...settings.warnings,
    ],
    accounts: plannedAccounts(settings.accounts, repositories),
  }
}

/** The cache names a plain file by what its upstream says today, and an image by a tag that may have moved. */
export function canCopyCache({ format }: RemoteRepository): boolean {
  return !hasPaths(format) && format !== 'oci'
}

function addressesOf({ name, format, urls }: RemoteRepository, cannotMove: string[]): string[] {
  if (format === 'oci') return []
  const paths = urls.map((each) => new URL(each).pathname)
  for (const path of paths.filter((each) => !isOldPath(each)))
    cannotMove.push(
      `${name}: gateways cannot answer at ${path}. Let a proxy take away the start of that path, and write the rest into the plan`,
    )
  return paths.filter(isOldPath)
}

function folderOf(
  repository: RemoteRepository,
  all: readonly RemoteRepository[],
  upstreams: ReadonlyMap<string, PlannedUpstream>,
): string | undefined {
  // Gitea has one such repository for each owner.
  if (repository.kind === 'hosted') return repository.name.replace(/\/.*/, '')
  if (repository.kind === 'proxy') return upstreams.get(repository.name)?.name
  const members = membersOf(repository, all)
  const [only, ...more] = all.filter(({ name, kind }) => members.includes(name) && kind !== 'group')
  return only !== undefined && more.length === 0 ? folderOf(only, all, upstreams) : undefined
}

/** Proxies with the same remote share an upstream, and one that is here already serves for it. */
function planUpstreams(
  repositories: readonly RemoteRepository[],
  here: Destination,
  cannotMove: string[],
): Map<string, PlannedUpstream> {
  const kept = here.upstreams.filter(({ url }) => !url.startsWith(`${here.sourceUrl}/`))
  const known = kept.map(({ name, protocol, url }) => ({ name, format: protocol as string, url }))
  const planned = new Map<string, PlannedUpstream>()
  for (const { name, format, kind, remoteUrl: url, hasRemoteLogin } of repositories) {
    if (kind === 'proxy' && url === undefined) cannotMove.push(`${name}: its remote is no registry`)
    if (url === undefined) continue
    const problem = remoteProblem(format, url)
    const isSame = (other: string) => other === url || (isDockerHub(other) && isDockerHub(url))
    let upstream = known.find((each) => each.format === format && isSame(each.url))
    if (problem !== undefined || (upstream === undefined && known.length >= LIMITS.upstreamsMax)) {
      cannotMove.push(`${name}: ${problem ?? `a registry has at most ${LIMITS.upstreamsMax} upstreams`}`)
      continue
    }
    if (upstream === undefined) {
      upstream = { name: freeName(name, known), format, url }
      known.push(upstream)
    }
    if (hasRemoteLogin && !kept.some((each) => each.name === upstream.name && each.hasToken))
      cannotMove.push(
        `${name}: its password for ${url} cannot be read. Give it to \`ggen-market upstream add ${upstream.name}\` after the move`,
      )
    planned.set(name, { name: upstream.name, url, privateNetwork: looksPrivate(url) })
  }
  return planned
}

function remoteProblem(format: string, url: string): string | undefined {
  if (!URL.canParse(url) || /:\/\/[^/]*@/.test(url))
    return 'its remote is no address, or has a password in it'
  return OLD_LAYOUTS[format as PackageManager]?.remoteProblem?.(url)
}

function freeName(repository: string, taken: readonly { readonly name: string }[]): string {
  const stem = repository
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-/, '')
    .slice(0, 60)
  let name = stem
  for (let number = 2; taken.some((each) => each.name === name); number++) name = `${stem}-${number}`
  return name
}

function looksPrivate(url: string): boolean {
  const { protocol, hostname } = new URL(url)
  return protocol === 'http:' || !hostname.includes('.') || isIP(hostname) !== 0
}

/** Returns the proxies whose cached names every upstream may learn. A remote in a private network counts only if its format has no public one. */
function proxiesWithPublicNames(
  repositories: readonly RemoteRepository[],
  upstreams: ReadonlyMap<string, PlannedUpstream>,
  here: Destination,
): string[] {
  const proxies = repositories.filter(({ name }) => upstreams.has(name))
  const isPublic = ({ name }: RemoteRepository) => !upstreams.get(name)?.privateNetwork
  const publicFormats = [
    ...proxies.filter(isPublic).map(({ format }) => format),
    ...here.upstreams.filter(({ mayBePrivate }) => !mayBePrivate).map(({ protocol }) => protocol),
  ]
  return proxies
    .filter((proxy) => !proxy.hasRemoteLogin && (isPublic(proxy) || !publicFormats.includes(proxy.format)))
    .map(({ name }) => name)
}

/** One space serves all groups of a format, so it gets one order. An order that an admin has set here stays. */
function planGroups(
  repositories: readonly RemoteRepository[],
  upstreams: ReadonlyMap<string, PlannedUpstream>,
  here: Destination,
): Plan['groups'] {
  const proxies = repositories.filter((each) => upstreams.has(each.name) && canCopyCache(each))
  return [...groupBy(proxies, ({ format }) => format)].flatMap(([format, some]) => {
    const name = `${format}-proxies`
    const members = [...new Set(some.flatMap((each) => upstreams.get(each.name)?.name ?? []))]
    const isOrdered = here.groups.some((group) => group.members.some((each) => members.includes(each)))
    return members.length < 2 || isOrdered ? [] : [{ name, members }]
  })
}
