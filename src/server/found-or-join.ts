import { makeDataFolder } from '../compose/node-core.js'
import type { ServerConfig } from '../config/server-config.js'
import { emptyUnusedFolder } from '../disaster/unused-folder.js'
import { askCluster } from '../join/beginning.js'
import { startOf } from '../join/found-or-join.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import { pause } from '../runtime/clock.js'
import type { Logger } from '../runtime/logger.js'
import { nodeClock } from '../runtime/node-clock.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { nodeRandom } from '../runtime/node-random.js'
import { readFolderOwner } from '../storage/folder-identity.js'
import { joinCredentials } from './folder.js'

/** Pause before the cluster to join is asked again. */
const ASK_AGAIN_MS = 2_000

/**
 * Runs a node whose settings name both founding members and a cluster to join.
 * @param run runs a node that does one of the two
 */
export async function foundOrJoin<Running>(
  config: ServerConfig,
  logger: Logger,
  signal: AbortSignal | undefined,
  run: (config: ServerConfig) => Promise<Running>,
): Promise<Running> {
  for (let refused = false; ; refused = true) {
    const settled = await settle(config, refused, logger, signal)
    try {
      return await run(settled)
    } catch (error) {
      if (settled.members.length === 0 || !(await isNewFolder(config)) || !isOfLostFolder(error)) throw error
      logger.warn(
        { node: settled.nodeId, why: (error as Error).message },
        'the members know another data folder of this node: it joins under a new id',
      )
    }
  }
}

/** Returns the settings of a node that either founds or joins. Waits while neither is possible. */
async function settle(
  config: ServerConfig,
  refused: boolean,
  logger: Logger,
  signal: AbortSignal | undefined,
): Promise<ServerConfig> {
  const { dataFolder } = config
  await makeDataFolder(dataFolder)
  for (;;) {
    const folder = await readFolderOwner(new NodeFileSystem(dataFolder))
    const members = folder?.admitted ? undefined : await membersOf(config)
    const next = startOf(config, { folder, members, refused }, nodeRandom)
    if (next.type === 'start') {
      // If another process uses the folder, the start itself says so.
      if (next.empty) await emptyUnusedFolder(dataFolder)
      return next.config
    }
    logger.warn({ join: config.join }, 'the cluster to join does not answer yet')
    if (signal?.aborted) throw stopped()
    await pause(nodeClock, ASK_AGAIN_MS)
  }
}

/** Returns the ids of the members, or undefined if no cluster answers. @throws CONFIG_INVALID, … */
async function membersOf(config: ServerConfig): Promise<readonly NodeId[] | undefined> {
  try {
    return (await askCluster(config, joinCredentials(config))).members.map(({ id }) => id)
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    const isFounder = config.members.some(({ id }) => id === config.nodeId)
    // A private cluster tells strangers nothing. A founder may still be one of its members.
    if (isFounder && error.reason === 'CALLER_UNKNOWN') return undefined
    if (['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'ABORTED'].includes(error.code)) return undefined
    throw error
  }
}

async function isNewFolder({ dataFolder }: ServerConfig): Promise<boolean> {
  return (await readFolderOwner(new NodeFileSystem(dataFolder)))?.admitted === false
}

/** Whether the members refused a new folder because its node id is taken, or was used before. */
function isOfLostFolder(error: unknown): boolean {
  return hasReason(error, 'IDENTITY_LOST', 'MEMBER_REMOVED', 'HISTORY_MISMATCH')
}

function stopped(): MarketplaceError {
  return new MarketplaceError({
    reason: 'SHUTTING_DOWN',
    message: 'this node was stopped before the cluster to join answered',
    help: 'start it again while a member is up',
  })
}
