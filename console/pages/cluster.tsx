import type { ComponentChildren } from 'preact'
import type { ClusterStatus } from '../../src/client/cluster/cluster-status.js'
import { formatBytes } from '../../src/model/size.js'
import { Layout } from '../layout.js'
import { Count } from '../parts.js'
import { Table } from '../table.js'

const FIGURES = ['Term', 'Applied', 'Behind', 'State hash', 'Missing files', 'Free disk']
const COLUMNS = ['Node', 'Role', 'Address', ...FIGURES.map((name) => ({ name, class: 'number' }))]

function figuresOf(node: ClusterStatus['nodes'][number], index: number): ComponentChildren[] {
  const { term, appliedIndex = 0, stateHash, blobsCounted, blobsMissing, disk } = node
  return [
    term,
    appliedIndex,
    Math.max(0, index - appliedIndex),
    <code>{stateHash?.hash.slice(0, 12) ?? '–'}</code>,
    blobsCounted ? blobsMissing : `${blobsMissing}+`,
    disk === undefined
      ? '–'
      : `${formatBytes(disk.freeBytes)} (${Math.round((100 * disk.freeBytes) / disk.sizeBytes)} %)`,
  ]
}

/** `start` keeps the address for clients on loopback, where it does not tell machines apart. */
function addressOf({ address, peerAddress }: ClusterStatus['nodes'][number]): string | undefined {
  const isLocal = (text: string | undefined) => /^(127\.|localhost:|\[::1\])/.test(text ?? 'localhost:')
  return isLocal(address) && !isLocal(peerAddress) ? peerAddress : (address ?? peerAddress)
}

/** The nodes as they are now. A script asks for it again every second. */
export function ClusterPage({ status }: { readonly status: ClusterStatus }) {
  const { nodes, leader, index, configuration, clusterVersion, answeredBy, waiting } = status
  const voters = nodes.filter(({ voter }) => voter)
  const reachable = voters.filter((node) => node.reachable).length
  return (
    <Layout title="Cluster" place="cluster">
      <div id="live" data-every="1000">
        <h1>Cluster</h1>
        <p class="lead" role="status">
          {leader === undefined ? (
            <strong>No leader. The nodes elect one.</strong>
          ) : (
            <>
              <strong>{leader}</strong> leads.
            </>
          )}{' '}
          {reachable} of <Count of={voters.length} one="voter" /> {reachable === 1 ? 'answers' : 'answer'}.
        </p>
        <section class="scroll" aria-label="Nodes" tabIndex={0}>
          <Table
            class="nodes"
            columns={COLUMNS}
            rows={nodes.map((node) => ({
              class: node.id === leader ? 'leader' : node.reachable ? undefined : 'away',
              cells: [
                node.id,
                node.reachable
                  ? node.fault === undefined
                    ? node.role
                    : `stopped: ${node.fault}`
                  : (node.trouble ?? 'does not answer'),
                <span class="soft">{addressOf(node)}</span>,
                ...(node.reachable ? figuresOf(node, index) : []),
              ],
            }))}
          />
        </section>
        {waiting.length > 0 && <p>Waiting to join: {waiting.map(({ id }) => id).join(', ')}</p>}
        <p class="soft">
          Answered by {answeredBy}. Cluster version {clusterVersion ?? 'unknown'}.
          {configuration.joint && ' The members are being changed.'}
        </p>
      </div>
    </Layout>
  )
}
