import { type NodeId, toNodeId } from '../model/node-id.js'
import { orRefusal, Refusal, readAddress, type Setting, show } from './setting.js'

/** One founding member of the cluster. */
export interface MemberConfig {
  readonly id: NodeId
  /** Address (host:port) at which the other members reach it. */
  readonly peerAddress: string
  /** Address (host:port) at which clients reach it. */
  readonly clientAddress: string
}

/** Each write waits for a majority. With more than seven members, this costs more time than it adds safety. */
const MEMBERS_MAX = 9
const FORM = 'use id=peer-host:port,client-host:port, such as node-1=127.0.0.1:7501,127.0.0.1:7401'

/**
 * The founding members. In a file this is a list of tables `{ id, peer, client }`. As a flag it is `--member id=peer,client`, once for each
 * member, and as a variable the same joined by `;`. The list must be the same on every member, in any order.
 */
export const membersSetting: Setting<readonly MemberConfig[]> = {
  help: 'founding members of the cluster, the same list on all of them; as a flag, each is ID=PEER-ADDRESS,CLIENT-ADDRESS',
  default: [],
  parse: (given) => {
    const list = typeof given === 'string' ? given.split(';').filter((part) => part.trim() !== '') : given
    if (!Array.isArray(list)) throw new Refusal(`is ${show(given)}`, FORM)
    if (list.length > MEMBERS_MAX)
      throw new Refusal(`has ${list.length} members`, `use at most ${MEMBERS_MAX}`)
    const members = list.map((entry) => (typeof entry === 'string' ? parseText(entry) : parseTable(entry)))
    refuseTwins(members)
    // Sorted, because the ids that are derived from the list must be the same on all members.
    return members.sort((a, b) => (a.id < b.id ? -1 : 1))
  },
}

function parseText(entry: string): MemberConfig {
  const match = /^\s*([^=\s]+)\s*=\s*([^,\s]+)\s*,\s*([^,\s]+)\s*$/.exec(entry)
  if (match === null) throw new Refusal(`has the member ${show(entry)}`, FORM)
  return toMember(match[1], match[2], match[3])
}

function parseTable(entry: unknown): MemberConfig {
  if (typeof entry !== 'object' || entry === null) throw new Refusal(`has the member ${show(entry)}`, FORM)
  const { id, peer, client, ...rest } = entry as Record<string, unknown>
  const unknown = Object.keys(rest)
  if (unknown.length > 0)
    throw new Refusal(`has a member with ${unknown.join(', ')}`, 'use id, peer and client')
  return toMember(id, peer, client)
}

function toMember(id: unknown, peer: unknown, client: unknown): MemberConfig {
  if (typeof id !== 'string') throw new Refusal(`has a member with the id ${show(id)}`, FORM)
  const addressOf = (given: unknown, kind: string) =>
    readAddress(
      given,
      `gives ${id} ${given === undefined ? `no ${kind} address` : `the address ${show(given)}`}`,
    )
  const peerAddress = addressOf(peer, 'peer')
  const clientAddress = addressOf(client, 'client')
  const whose = (message: string) => `has a member whose ${message}`
  return { id: orRefusal(() => toNodeId(id), whose), peerAddress, clientAddress }
}

function refuseTwins(members: readonly MemberConfig[]): void {
  for (const key of ['id', 'peerAddress', 'clientAddress'] as const) {
    const seen = new Set<string>()
    for (const member of members) {
      if (seen.has(member[key]))
        throw new Refusal(`has ${member[key]} twice`, 'use a different one for each member')
      seen.add(member[key])
    }
  }
}
