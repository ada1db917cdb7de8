import type { ClusterStatus, NodeState } from '../../client/cluster/cluster-status.js'
import {
  areOnSharedStores,
  committedIndex,
  lackOf,
  lossOf,
  lostFilesText,
  toleranceOf,
} from '../../client/cluster/member-standing.js'
import { counted, formatCount } from '../../model/count.js'
import { LOST_FILE_REMEDY } from '../../model/missing-blob.js'

/** Returns the status of a cluster as text: the leader, how many voters it can lose, a line for each member, then the problems. */
export function clusterLines(status: ClusterStatus): readonly string[] {
  return [
    leaderLine(status),
    toleranceLine(status),
    ...changeLines(status),
    ...versionLines(status),
    ...tableLines(status),
    ...waitingLines(status),
    ...plainTextLines(status),
    ...troubleLines(status),
    ...lostLines(status),
  ]
}

function leaderLine(status: ClusterStatus): string {
  const { leader, nodes, clusterId } = status
  const term = Math.max(0, ...nodes.map((node) => node.term ?? 0))
  const who =
    leader === undefined
      ? 'no leader: writes wait until there is one'
      : `leader ${leader} in term ${formatCount(term)}`
  return `cluster ${clusterId.slice(0, 8)}, ${who}`
}

function toleranceLine(status: ClusterStatus): string {
  const { voters, up, majority, spare } = toleranceOf(status)
  if (areOnSharedStores(status))
    return `${counted(voters, 'node')} on shared stores: ${up === voters ? 'all answer' : `${up} of ${voters} answer`}, and one is enough`
  const learners = status.nodes.filter((node) => !node.voter).length
  const who = `${counted(voters, 'voter')}${learners === 0 ? '' : ` and ${counted(learners, 'learner')}`}`
  if (spare < 0) return `${who}: ${up} of ${voters} voters answer, but writes need ${majority}`
  const left = `the cluster ${lossOf(spare)}`
  return up === voters ? `${who}: ${left}` : `${who}: ${up} of ${voters} voters answer, ${left}`
}

function changeLines({ configuration }: ClusterStatus): readonly string[] {
  const { joint, committed, index } = configuration
  if (joint)
    return [
      `a membership change is in progress (log entry ${formatCount(index)}): writes need a majority of the old and of the new voters`,
    ]
  return committed
    ? []
    : [`a membership change is in progress (log entry ${formatCount(index)}) and not committed yet`]
}

/** Returns a line only while some members support a newer cluster version than the active one. */
function versionLines({ nodes, clusterVersion }: ClusterStatus): readonly string[] {
  const newest = Math.max(0, ...nodes.map((node) => node.clusterVersionMax ?? 0))
  if (clusterVersion === undefined || newest <= clusterVersion) return []
  const behind = nodes.filter((node) => (node.clusterVersionMax ?? 0) < newest)
  const why = ({ id, reachable, clusterVersionMax }: NodeState) =>
    `${id} (${reachable ? `supports ${clusterVersionMax ?? 'none'}` : 'does not answer'})`
  const what = behind.length === 0 ? 'follows in a moment' : `waits for ${behind.map(why).join(', ')}`
  return [`cluster version ${clusterVersion} is active; version ${newest} ${what}`]
}

/** VERSION is the newest cluster version that the member's release supports. */
const HEAD = ['NODE', 'ROLE', 'TERM', 'COMMITTED', 'APPLIED', 'VERSION', 'LACKS', 'CLIENTS', 'PEERS'] as const
/** Columns of numbers, which are aligned to the right. */
const NUMBERS: ReadonlySet<string> = new Set(['TERM', 'COMMITTED', 'APPLIED', 'VERSION'])

function tableLines(status: ClusterStatus): readonly string[] {
  const committed = committedIndex(status)
  const rows = [[...HEAD], ...status.nodes.map((node) => cells(node, committed))]
  return alignedLines(rows, (column) => NUMBERS.has(HEAD[column] ?? ''))
}

/** Returns rows as lines whose columns are aligned: numbers to the right, all others to the left. */
export function alignedLines(
  rows: readonly (readonly string[])[],
  isNumber: (column: number) => boolean,
): string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)))
  return rows.map((row) =>
    row
      .map((cell, column) => {
        const width = widths[column] ?? 0
        return isNumber(column) ? cell.padStart(width) : cell.padEnd(width)
      })
      .join('  ')
      .trimEnd(),
  )
}

function cells(node: NodeState, committed: number): readonly string[] {
  const { id, address = '-', peerAddress } = node
  if (!node.reachable) return [id, roleOf(node), '-', '-', '-', '-', 'does not answer', address, peerAddress]
  return [
    id,
    roleOf(node),
    formatCount(node.term),
    formatCount(node.commitIndex),
    formatCount(node.appliedIndex),
    node.clusterVersionMax === undefined ? '?' : String(node.clusterVersionMax),
    lackCell(node, committed),
    address,
    peerAddress,
  ]
}

function lackCell(node: NodeState & { reachable: true }, committed: number): string {
  if (node.fault !== undefined) return 'not serving'
  const lack = lackOf(node, committed)
  if (lack === undefined) return '-'
  return [lack.text, lack.counting ? 'still counting' : ''].filter((part) => part !== '').join(', ')
}

function roleOf(node: NodeState): string {
  const role = node.reachable && node.fault === undefined ? node.role : node.voter ? 'voter' : 'learner'
  if (node.mirror) return 'mirror'
  return node.leaving ? `${role}, leaving` : role
}

/** Names the nodes that could be added, each with the command. */
function waitingLines({ waiting }: ClusterStatus): readonly string[] {
  return waiting.map(
    ({ id, peerAddress }) =>
      `${id} waits to be added: ggen-market cluster add ${id}=${peerAddress ?? 'HOST:PORT'}`,
  )
}

/** Says who still uses plain text while clients can encrypt their connections. */
function plainTextLines({ nodes }: ClusterStatus): readonly string[] {
  return nodes.flatMap(({ id, clients }) => {
    if (clients === undefined || clients.plainTextFrom.length === 0) return []
    const { encrypted, plainText, plainTextFrom } = clients
    const of = `${formatCount(plainText)} of ${counted(encrypted + plainText, 'connection')}`
    return [
      `${id}: ${of} with clients in plain text; in the last day they came from ${plainTextFrom.join(', ')}`,
    ]
  })
}

function lostLines(status: ClusterStatus): readonly string[] {
  const lost = lostFilesText(status)
  return lost === undefined ? [] : [lost, `  try: ${LOST_FILE_REMEDY}`]
}

function troubleLines({ nodes }: ClusterStatus): readonly string[] {
  const faults = nodes.flatMap(({ id, fault, trouble, peerAddress }) => [
    ...(fault === undefined ? [] : [`${id} is not serving: ${fault}`]),
    ...(trouble === undefined ? [] : [`${id} is not found at ${peerAddress}: ${trouble}`]),
  ])
  const hashes = nodes.flatMap((node) =>
    node.stateHash === undefined ? [] : [{ id: node.id, ...node.stateHash }],
  )
  const [first] = hashes
  if (first === undefined) return faults
  if (hashes.every(({ hash }) => hash === first.hash)) {
    const who = hashes.length === nodes.length ? 'all members' : hashes.map(({ id }) => id).join(', ')
    return [
      `state hash ${first.hash.slice(0, 12)} at log index ${formatCount(first.index)} on ${who}`,
      ...faults,
    ]
  }
  return [
    `THE STATES DIFFER at log index ${formatCount(first.index)}: a node that differs from the majority stops; repair it with \`ggen-market cluster heal NODE\``,
    ...hashes.map(({ id, hash }) => `  ${id} ${hash}`),
    ...faults,
  ]
}
