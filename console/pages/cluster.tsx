import type { ClusterStatus } from '../../src/client/cluster/cluster-status.js'
import { formatBytes } from '../../src/model/size.js'
import { Layout } from '../layout.js'
import { Count } from '../parts.js'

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
          <table class="nodes">
            <thead>
              <tr>
                <th scope="col">Node</th>
                <th scope="col">Role</th>
                <th scope="col" class="number">
                  Term
                </th>
                <th scope="col" class="number">
                  Applied
                </th>
                <th scope="col" class="number">
                  Behind
                </th>
                <th scope="col">State hash</th>
                <th scope="col" class="number">
                  Missing files
                </th>
                <th scope="col" class="number">
                  Free disk
                </th>
                <th scope="col">Address</th>
              </tr>
            </thead>
            <tbody>
              {nodes.map((node) => (
                <tr class={node.id === leader ? 'leader' : node.reachable ? undefined : 'away'}>
                  <th scope="row">{node.id}</th>
                  {node.reachable ? (
                    <>
                      <td>{node.fault === undefined ? node.role : `stopped: ${node.fault}`}</td>
                      <td class="number">{node.term}</td>
                      <td class="number">{node.appliedIndex}</td>
                      <td class="number">{Math.max(0, index - node.appliedIndex)}</td>
                      <td>
                        <code>{node.stateHash?.hash.slice(0, 12) ?? '–'}</code>
                      </td>
                      <td class="number">
                        {node.blobsCounted ? node.blobsMissing : `${node.blobsMissing}+`}
                      </td>
                      <td
                        class="number"
                        title={
                          node.disk &&
                          `${formatBytes(node.disk.freeBytes)} of ${formatBytes(node.disk.sizeBytes)}`
                        }
                      >
                        {node.disk === undefined
                          ? '–'
                          : `${Math.round((100 * node.disk.freeBytes) / node.disk.sizeBytes)} %`}
                      </td>
                    </>
                  ) : (
                    <td colSpan={7}>{node.trouble ?? 'does not answer'}</td>
                  )}
                  <td class="soft">{node.address ?? node.peerAddress}</td>
                </tr>
              ))}
            </tbody>
          </table>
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
