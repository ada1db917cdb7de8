import type { ClusterStatus, NodeState } from '../../client/cluster/cluster-status.js'
import {
  committedIndex,
  entriesBehind,
  lossOf,
  lostFilesText,
  toleranceOf,
} from '../../client/cluster/member-standing.js'
import { counted, formatCount } from '../../model/count.js'
import { LOST_FILE_REMEDY } from '../../model/missing-blob.js'
import { type Finding, ok, problem, warning } from './finding.js'

/** A member may lack as many entries and still become a voter. */
const ENTRIES_BEHIND_MAX = 1_000

/** Judges the members by their status: whether they answer and agree, their versions, and the data that they lack. */
export function judgeMembers(status: ClusterStatus): readonly Finding[] {
  if (status.nodes.length === 0)
    return [
      warning(
        'members',
        'the registry is private and shows its members only to accounts',
        'run `ggen-market login`',
      ),
    ]
  return [
    ...status.nodes.flatMap(judgeAnswer),
    ...judgeMajority(status),
    ...judgeWaiting(status),
    ...judgeVersions(status),
    ...judgeData(status),
  ]
}

function judgeAnswer({ id, reachable, peerAddress, trouble, fault }: NodeState): readonly Finding[] {
  if (fault !== undefined)
    return [
      problem(
        'members',
        `${id} does not serve: ${fault}`,
        `if its disk is full, free space; otherwise run \`ggen-market cluster heal ${id}\`, or read its log`,
        id,
      ),
    ]
  if (reachable) return []
  if (trouble !== undefined)
    return [
      problem(
        'members',
        `${id} is not found at ${peerAddress}: ${trouble}`,
        `start ${id} there, or tell the cluster its new address: \`ggen-market cluster add ${id}=HOST:PORT --move\``,
        id,
      ),
    ]
  return [
    problem(
      'answers',
      `${id} does not answer at ${peerAddress}`,
      'start it. If it runs, let the members reach this port',
      id,
    ),
  ]
}

function judgeMajority(status: ClusterStatus): readonly Finding[] {
  const { leader, configuration } = status
  const { voters, up, majority, spare } = toleranceOf(status)
  const change = configuration.joint
    ? [warning('members', 'a change of the members is in progress', 'run the command for it again')]
    : []
  if (spare < 0)
    return [
      problem(
        'answers',
        `${up} of ${voters} voters answer, but writes need ${majority}`,
        'start the others. If they are lost for good, see `ggen-market cluster recover --help`',
      ),
      ...change,
    ]
  if (leader === undefined)
    return [problem('members', 'there is no leader', 'run this again in a moment'), ...change]
  const found = `${leader} leads ${counted(voters, 'voter')}; the cluster ${lossOf(spare)}`
  if (voters >= 3) return [ok('members', found), ...change]
  return [warning('members', found, 'add members until there are three voters'), ...change]
}

function judgeWaiting({ waiting }: ClusterStatus): readonly Finding[] {
  return waiting.map(({ id, peerAddress }) =>
    warning(
      'members',
      `${id} waits to be added`,
      `\`ggen-market cluster add ${id}=${peerAddress ?? 'HOST:PORT'}\``,
      id,
    ),
  )
}

function judgeVersions({ nodes, clusterVersion }: ClusterStatus): readonly Finding[] {
  const known = nodes.flatMap(({ id, clusterVersionMax, build }) =>
    clusterVersionMax === undefined ? [] : [{ id, version: clusterVersionMax, build }],
  )
  const newest = Math.max(0, ...known.map(({ version }) => version))
  const old = known.filter(({ version }) => version < newest)
  const builds = new Set(known.map(({ build }) => build))
  if (old.length > 0)
    return old.map(({ id, version }) =>
      warning(
        'versions',
        `${id} supports cluster version ${version}, others ${newest}: new kinds of writes are refused`,
        `install the new release on ${id}`,
        id,
      ),
    )
  if (builds.size > 1)
    return [
      warning(
        'versions',
        `the members run different builds: ${known.map(({ id, build }) => `${id} ${build ?? 'unnamed'}`).join(', ')}`,
        'install the same release on all of them',
      ),
    ]
  return [
    ok('versions', `all members support cluster version ${newest}; ${clusterVersion ?? 'none'} is active`),
  ]
}

function judgeData(status: ClusterStatus): readonly Finding[] {
  const committed = committedIndex(status)
  const hashes = new Set(status.nodes.flatMap(({ stateHash }) => stateHash?.hash ?? []))
  const differ =
    hashes.size > 1
      ? [
          problem(
            'data',
            'the states of the members differ',
            'see which one in `ggen-market cluster status`, then repair it: `ggen-market cluster heal NODE`',
          ),
        ]
      : []
  const behind = status.nodes.flatMap((node) => (node.reachable ? judgeLack(node, committed) : []))
  const findings = [...differ, ...behind]
  const lost = lostFilesText(status)
  if (lost !== undefined) findings.push(problem('data', lost, LOST_FILE_REMEDY))
  if (findings.length > 0) return findings
  return [ok('data', 'the states are equal, and no member lacks packages')]
}

function judgeLack(node: NodeState & { reachable: true }, committed: number): readonly Finding[] {
  const { id, blobsCounted, blobsLost = 0 } = node
  // Waiting does not bring a lost file, so those have a finding of their own.
  const blobsMissing = node.blobsMissing - blobsLost
  const entries = entriesBehind(node, committed)
  const help = 'wait: it fetches them. If the number does not fall, read the log of the node'
  return [
    ...(entries > ENTRIES_BEHIND_MAX
      ? [warning('data', `${id} is ${formatCount(entries)} log entries behind`, help, id)]
      : []),
    ...(blobsMissing > 0
      ? [
          warning(
            'data',
            `${id} lacks ${counted(blobsMissing, 'package')}${blobsCounted ? '' : ', and still counts'}`,
            help,
            id,
          ),
        ]
      : []),
  ]
}
