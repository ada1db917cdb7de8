import type { ClusterStatus } from '../../client/cluster/cluster-status.js'
import { committedIndex, lackOf } from '../../client/cluster/member-standing.js'
import { counted } from '../../model/count.js'

/** Returns what a promotion is waiting for, as the end of "waiting …". */
export function waitOfPromotion(status: ClusterStatus, id: string): string {
  const node = status.nodes.find((each) => each.id === id)
  if (node === undefined || node.voter) return waitOfAgreement(status)
  if (node.trouble !== undefined) return `for ${id}: it is not found at ${node.peerAddress}: ${node.trouble}`
  if (!node.reachable) return `for ${id}: it does not answer at ${node.peerAddress}, its peer address`
  if (node.fault !== undefined) return `for ${id}: it is not serving: ${node.fault}`
  const lack = lackOf(node, committedIndex(status))
  if (lack === undefined) return waitOfAgreement(status)
  if (lack.text === '') return `for ${id} to count the packages that it lacks`
  return `for ${id}: ${lack.text} to go${lack.counting ? ', still counting' : ''}`
}

/** Returns what a removal is waiting for: every package must be on a majority of the remaining voters. */
export function waitOfRemoval(status: ClusterStatus, id: string): string {
  const lacks = status.nodes.flatMap((node) => {
    if (node.id === id || !node.voter || node.leaving) return []
    if (!node.reachable) return [`${node.id} does not answer`]
    if (node.fault !== undefined) return [`${node.id} is not serving`]
    if (node.blobsMissing > 0) return [`${node.id} lacks ${counted(node.blobsMissing, 'package')}`]
    return node.blobsCounted ? [] : [`${node.id} is still counting its packages`]
  })
  if (lacks.length === 0 || status.leader === undefined) return waitOfAgreement(status)
  return `until a majority of the remaining voters has every package: ${lacks.join(', ')}`
}

/** Returns what a change is waiting for when no member lacks data. */
export function waitOfAgreement({ leader, nodes }: ClusterStatus): string {
  if (leader === undefined) return 'for a leader'
  const silent = nodes.filter((node) => node.voter && !node.reachable).map((node) => node.id)
  return `for a majority to agree${silent.length === 0 ? '' : `; ${silent.join(', ')} cannot be reached`}`
}
