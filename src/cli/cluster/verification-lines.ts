import type { NodeVerification, Verification } from '../../client/calls/verify-call.js'
import { formatBytes } from '../../model/size.js'

/** The result for one node. */
export type Verdict = 'ok' | 'behind' | 'damaged' | 'unreachable'

/** Returns `behind` if the data of the node is intact, but could not all be compared because the node has not caught up. */
export function verdictOf({ reachable, findingsInAll, behind }: NodeVerification): Verdict {
  if (!reachable) return 'unreachable'
  if (findingsInAll > 0) return 'damaged'
  return behind === undefined ? 'ok' : 'behind'
}

const WORD: Readonly<Record<Verdict, string>> = {
  ok: 'ok',
  behind: 'behind, not fully compared',
  damaged: 'DAMAGED',
  unreachable: 'NOT VERIFIED',
}

/** Returns a verification as text: for each node a line and its problems, then the comparison of the states. */
export function verificationLines({ ok, index, nodes }: Verification): readonly string[] {
  return [...nodes.flatMap(describe), ...comparison(index, nodes), ...(ok ? ['everything is intact'] : [])]
}

function describe(node: NodeVerification): string[] {
  const name = node.id.padEnd(10)
  if (!node.reachable) return [`${name} ${WORD.unreachable}: ${node.trouble ?? 'unreachable'}`]
  const {
    logSegments,
    logEntries,
    stateValues,
    blobs,
    blobBytes,
    searchIndex,
    findings,
    findingsInAll,
    behind,
  } = node
  const more = findingsInAll - findings.length
  return [
    `${name} ${WORD[verdictOf(node)]}: log ${logEntries} entries in ${logSegments} segments, state ${stateValues} values, ` +
      `${blobs} package files (${formatBytes(blobBytes)}), search index at ${searchIndex}`,
    ...findings.flatMap(({ area, file, offset, what, remedy }) => [
      `  ${area}: ${file === undefined ? '' : `${file}${offset === undefined ? '' : ` at ${offset}`}: `}${what}`,
      `    try: ${remedy}`,
    ]),
    ...(more > 0 ? [`  and ${more} more`] : []),
    ...(behind === undefined ? [] : [`  ${behind}`, '    try: verify again once it has caught up']),
  ]
}

/** Returns which states are equal, and which were not compared. */
function comparison(index: number, nodes: readonly NodeVerification[]): string[] {
  if (index === 0)
    return [
      'the states were not compared: no majority agrees on a log index; start enough members, then verify again',
    ]
  const hashes = new Set(nodes.flatMap(({ stateSha256 }) => stateSha256 ?? []))
  if (hashes.size > 1) return ['THE STATES DIFFER']
  const [hash] = hashes
  const compared = nodes.filter(({ stateSha256 }) => stateSha256 !== undefined).map(({ id }) => id)
  const others = nodes.filter(({ stateSha256 }) => stateSha256 === undefined).map(({ id }) => id)
  const equal = `at log index ${index}: sha256 ${hash}`
  return [
    ...(compared.length > 1 ? [`the states of ${listed(compared)} are equal ${equal}`] : []),
    ...(compared.length === 1 ? [`the state of ${listed(compared)} ${equal}`] : []),
    ...(others.length > 0
      ? [
          `the ${others.length === 1 ? 'state' : 'states'} of ${listed(others)} ${others.length === 1 ? 'was' : 'were'} not compared`,
        ]
      : []),
  ]
}

function listed(ids: readonly string[]): string {
  return ids.length < 2 ? ids.join() : `${ids.slice(0, -1).join(', ')} and ${ids.at(-1)}`
}
