import { counted } from '../../model/count.js'
import { daysUntilFull } from '../../model/disk-use.js'
import { formatBytes } from '../../model/size.js'
import type { ClusterStatus, NodeState } from './cluster-status.js'

/** Returns the highest index known to be committed, which every member has to reach. */
export function committedIndex({ nodes }: ClusterStatus): number {
  return Math.max(0, ...nodes.map((node) => node.commitIndex ?? 0))
}

/** Returns how many committed entries a member has not applied yet. */
export function entriesBehind(node: NodeState & { reachable: true }, committed: number): number {
  return Math.max(0, committed - node.appliedIndex)
}

/** The data that a member lacks. */
export interface Lack {
  /** `1,203 log entries and 17 packages`; empty if the member has only not finished counting. */
  readonly text: string
  /** The member started a moment ago and is still checking which packages it lacks. */
  readonly counting: boolean
}

/** Returns undefined if the member lacks nothing. */
export function lackOf(node: NodeState & { reachable: true }, committed: number): Lack | undefined {
  const entries = entriesBehind(node, committed)
  const { blobsMissing, blobsCounted } = node
  if (entries === 0 && blobsMissing === 0 && blobsCounted) return undefined
  const parts = [
    ...(entries > 0 ? [counted(entries, 'log entry', 'log entries')] : []),
    ...(blobsMissing > 0 ? [counted(blobsMissing, 'package')] : []),
  ]
  return { text: parts.join(' and '), counting: !blobsCounted }
}

/** Says which packages have lost files, if any have. */
export function lostFilesText({ nodes, lostPackages }: ClusterStatus): string | undefined {
  const count = Math.max(0, ...nodes.map((node) => node.blobsLost ?? 0))
  if (count === 0) return undefined
  const names = lostPackages?.join(', ') ?? 'an admin gets the names from `ggen-market cluster verify`'
  return `${counted(count, 'package file')} ${count === 1 ? 'is' : 'are'} lost, and no member has a copy: ${names}`
}

/** How many voters a cluster has and can lose. */
export interface Tolerance {
  readonly voters: number
  /** Voters that answer and have no fault. */
  readonly up: number
  readonly majority: number
  /** Voters that can still fail before the majority is lost; negative if it is lost already. */
  readonly spare: number
}

/** Whether the nodes keep the registry in stores that they share. Then they have no address for each other, and any one of them is enough. */
export function areOnSharedStores({ nodes }: ClusterStatus): boolean {
  return nodes.length > 0 && nodes.every(({ peerAddress }) => peerAddress === '')
}

/** @param without a member that is not counted */
export function toleranceOf(status: ClusterStatus, without?: string): Tolerance {
  const { nodes } = status
  const voters = nodes.filter((node) => node.voter && !node.leaving && node.id !== without)
  const up = voters.filter(takesPart).length
  const majority = areOnSharedStores(status) ? 1 : Math.floor(voters.length / 2) + 1
  return { voters: voters.length, up, majority, spare: up - majority }
}

/** Returns the ids of the voters that answer and have no fault. */
export function answering({ nodes }: ClusterStatus): readonly string[] {
  return nodes.filter((node) => node.voter && !node.leaving && takesPart(node)).map(({ id }) => id)
}

function takesPart({ reachable, fault }: NodeState): boolean {
  return reachable && fault === undefined
}

/** `can lose one voter`; follows "the cluster". @param spare 0 or more */
export function lossOf(spare: number): string {
  return `can lose ${spare === 0 ? 'no voter' : spare === 1 ? 'one voter' : `${spare} voters`}`
}

/** As in the alert GgenMarketDiskFullSoon. */
const DAYS_LEFT_MIN = 14

/** Says that the disk of a member is full soon, if it is. */
export function diskTrouble({ id, disk }: NodeState): string | undefined {
  const days = disk && daysUntilFull(disk)
  if (disk === undefined || days === undefined || days >= DAYS_LEFT_MIN) return undefined
  const when = days === 0 ? 'is full, or will be within a day' : `is full in ${counted(days, 'day')}`
  const rate = disk.growthBytesPerDay
    ? `, and its use grows by ${formatBytes(disk.growthBytesPerDay)} a day`
    : ''
  return `the disk of ${id} ${when}: ${formatBytes(disk.freeBytes)} are free${rate}`
}
