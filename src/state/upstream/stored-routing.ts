import type { NamePattern, Upstream, UpstreamName } from '../../access/upstream/upstream.js'
import type { MappedHost, RoutingChange, UpstreamGroup } from '../../access/upstream/upstream-routing.js'
import { bytesToHex } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { Namespace } from '../../model/package-id.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** An entry, and the log index at which an admin set it. */
type Dated<T> = T & { readonly setIndex: number }

/** The groups of upstreams and the mapped hosts, each in the order of their names. */
export interface Routing {
  readonly groups: readonly Dated<UpstreamGroup>[]
  readonly hosts: readonly Dated<MappedHost>[]
}

/** @returns whether something changed. @throws INVALID_ARGUMENT, LIMIT_EXCEEDED */
export function changeRouting(
  writer: StateWriter,
  change: RoutingChange,
  upstreams: readonly Upstream[],
  setIndex: number,
): boolean {
  const before = readRouting(writer)
  const groups = before.groups.filter(({ group }) => !('group' in change) || group !== change.group)
  const hosts = before.hosts.filter(({ host }) => !('host' in change) || host !== change.host)
  if (change.action === 'setUpstreamGroup') {
    checkMembers(change, upstreams, groups)
    groups.push({ ...change, setIndex })
  }
  if (change.action === 'mapImageHost') {
    if (hosts.length >= LIMITS.mappedHostsMax) throw tooManyHosts(hosts.length + 1)
    hosts.push({ ...change, setIndex })
  }
  return replaceRouting(writer, before, { groups, hosts })
}

/** @throws INVALID_ARGUMENT if a member of a group would get another format */
export function checkFormatOfMember(
  reader: StateReader,
  { upstream, protocol }: Upstream,
  upstreams: readonly Upstream[],
): void {
  const before = upstreams.find((each) => each.upstream === upstream)?.protocol ?? protocol
  const group = readRouting(reader).groups.find(({ members }) => members.includes(upstream))
  if (before === protocol || group === undefined) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'arguments.protocol',
    message: `the upstream ${upstream} is in the group ${group.group}, whose format is ${before}`,
    help: 'name that format, or take it out of the group first',
  })
}

/** Takes upstreams that are gone out of their groups. A group needs two members. */
export function pruneGroups(writer: StateWriter, upstreams: readonly Upstream[]): void {
  const before = readRouting(writer)
  const exists = (member: UpstreamName) => upstreams.some(({ upstream }) => upstream === member)
  const groups = before.groups
    .map((each) => ({ ...each, members: each.members.filter(exists) }))
    .filter(({ members }) => members.length >= 2)
  replaceRouting(writer, before, { ...before, groups })
}

/** Removes the groups and hosts that a stolen key set. */
export function removeDistrustedRouting(writer: StateWriter, distrustedIndexes: ReadonlySet<number>): void {
  const before = readRouting(writer)
  const isTrusted = ({ setIndex }: Dated<unknown>) => !distrustedIndexes.has(setIndex)
  replaceRouting(writer, before, {
    groups: before.groups.filter(isTrusted),
    hosts: before.hosts.filter(isTrusted),
  })
}

export function readRouting(reader: StateReader): Routing {
  const routing = readBody(reader, keys.upstreamRouting(), (input) => ({
    groups: input.list(() => ({
      group: input.text() as UpstreamName,
      members: input.list(() => input.text() as UpstreamName),
      merged: input.list(() => input.text() as NamePattern),
      setIndex: input.uint(),
    })),
    hosts: input.list(() => ({
      host: input.text(),
      namespace: input.text() as Namespace,
      setIndex: input.uint(),
    })),
  }))
  return routing ?? { groups: [], hosts: [] }
}

/** Writes nothing if only the indexes differ. So a registry without groups and hosts has the keys of cluster version 4. */
function replaceRouting(writer: StateWriter, before: Routing, after: Routing): boolean {
  const contentOf = (routing: Routing) => bytesToHex(encodeRouting(routing, () => 0))
  if (contentOf(before) === contentOf(after)) return false
  writer.put(
    keys.upstreamRouting(),
    encodeRouting(after, ({ setIndex }) => setIndex),
  )
  return true
}

/** The bytes are valid until the next body is encoded. */
function encodeRouting(routing: Routing, indexOf: (entry: Dated<unknown>) => number): Uint8Array {
  const groups = routing.groups.toSorted((one, other) => (one.group < other.group ? -1 : 1))
  const hosts = routing.hosts.toSorted((one, other) => (one.host < other.host ? -1 : 1))
  const out = bodyEncoder()
  out.list(groups, (each) => {
    out.text(each.group).list(each.members, (member) => out.text(member))
    out.list(each.merged, (pattern) => out.text(pattern)).uint(indexOf(each))
  })
  out.list(hosts, (each) => out.text(each.host).text(each.namespace).uint(indexOf(each)))
  return out.view()
}

/** @throws INVALID_ARGUMENT */
function checkMembers(
  { members, merged }: UpstreamGroup,
  upstreams: readonly Upstream[],
  otherGroups: readonly UpstreamGroup[],
): void {
  const refused = (message: string, help: string) =>
    new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: 'arguments.members', message, help })
  const protocols = members.map((member) => {
    const other = otherGroups.find((each) => each.members.includes(member))
    if (other !== undefined)
      throw refused(
        `the upstream ${member} is in the group ${other.group}`,
        'take it out of that group first',
      )
    const found = upstreams.find(({ upstream }) => upstream === member)
    if (found !== undefined) return found.protocol
    throw refused(`there is no upstream ${member}`, '`ggen-market upstream list` shows their names')
  })
  const formats = [...new Set(protocols)]
  if (formats.length > 1)
    throw refused(`the members have the formats ${formats.join(' and ')}`, 'make one group for each format')
  if (formats[0] === 'oci' && merged.length > 0)
    throw refused('the tags of images cannot be merged', 'give each upstream its own prefix instead')
}

function tooManyHosts(count: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.host',
    message: `there would be ${count} mapped hosts, the limit is ${LIMITS.mappedHostsMax}`,
    help: 'remove one that is not needed any more',
  })
}
