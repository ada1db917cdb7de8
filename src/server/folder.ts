import type { ChannelCredentials } from '@grpc/grpc-js'
import { readAuthority } from '../client/transport/authority.js'
import { ClientTls } from '../client/transport/client-tls.js'
import { makeDataFolder, type OpenFolder, openDataFolder } from '../compose/node-core.js'
import { reachableAddress } from '../config/advertised-address.js'
import type { ServerConfig } from '../config/server-config.js'
import { settleRestored } from '../disaster/restored-folder.js'
import { askCluster, beginningOf } from '../join/beginning.js'
import { toldOfMove } from '../join/moved-notice.js'
import { MarketplaceError } from '../model/error.js'
import type { Beginning, KnownCluster } from '../node/open-node.js'
import { plainChannel } from '../rpc/peer-security.js'
import { FileError } from '../runtime/file-system.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { nodeRandom } from '../runtime/node-random.js'
import { folderFailed } from '../storage/data-folder.js'
import { readFolderOwner } from '../storage/folder-identity.js'
import { NodeKeyFile } from '../storage/node-key-file.js'
import { refuseUnfinishedRestore } from '../storage/unfinished-restore.js'
import { isInvitation, parseInvitation } from '../trust/invitation-text.js'
import { acceptInvitation, checkInvitation, type InvitedNode } from './invited-node.js'
import { NodeKeys } from './node-keys.js'
import { npmSigner } from './npm-signer.js'
import type { StartupContext } from './startup.js'

export interface ServerFolder extends OpenFolder {
  /** How the node starts if the folder is new: it founds a cluster or joins one. */
  readonly beginning: Beginning
  readonly keys: NodeKeys
  readonly signForNpm: ReturnType<typeof npmSigner>
}

/**
 * Creates and locks the data folder, and checks that it belongs to this node.
 * @throws FOLDER_LOCKED, FOLDER_FOREIGN, STORAGE_CORRUPT, STORAGE_FAILED
 */
export async function openFolder({ config, closers, logger }: StartupContext): Promise<ServerFolder> {
  const { dataFolder, nodeId } = config
  await makeDataFolder(dataFolder)
  await settleRestored(dataFolder)
  const files = new NodeFileSystem(dataFolder)
  const known = await readFolderOwner(files).catch((error: unknown) => {
    throw error instanceof FileError ? folderFailed(dataFolder, error) : error
  })
  await refuseUnfinishedRestore(files, dataFolder)
  // An invitation is used up only once this node has its folder, its key and its port.
  let opened: Pick<InvitedNode, 'clusterId' | 'keys'> | undefined
  const { beginning, clusterId, historyId } = await beginningOf(config, known, () =>
    askToJoin(config, opened),
  )
  const owner = { clusterId, historyId, nodeId }
  const folder = await openDataFolder(dataFolder, files, owner, closers).catch((error: unknown) => {
    throw toldOfMove(error, config)
  })
  const keyFile = await NodeKeyFile.open(files, folder.identity.historyId, nodeRandom)
  // Another process may open the folder as soon as this one has closed it.
  closers.use('node keys', keyFile)
  opened = { clusterId, keys: keyFile }
  return {
    ...folder,
    beginning,
    keys: new NodeKeys(keyFile, logger),
    signForNpm: npmSigner(keyFile.seed),
  }
}

/** @throws CONFIG_INVALID, and why the cluster cannot be asked */
async function askToJoin(
  config: ServerConfig,
  opened: Pick<InvitedNode, 'clusterId' | 'keys'> | undefined,
): Promise<KnownCluster> {
  const { joinToken, nodeId: id, listen, advertise } = config
  if (!isInvitation(joinToken)) return askCluster(config, joinCredentials(config))
  const invitation = parseInvitation(joinToken, 'cluster.joinToken')
  const address = reachableAddress(listen.peer, [advertise.client])
  if (address === undefined)
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      field: 'listen.peer',
      message: `listen.peer is ${listen.peer}, so this node cannot tell the members where to reach it`,
      help: 'use an address of this machine there, or set advertise.client',
    })
  return opened ? acceptInvitation(invitation, { id, address, ...opened }) : checkInvitation(invitation)
}

/** Returns the credentials for requests to the cluster to join. @throws CONFIG_INVALID */
export function joinCredentials({ tls: { authority } }: Pick<ServerConfig, 'tls'>): ChannelCredentials {
  return authority === undefined ? plainChannel : new ClientTls(readAuthority(authority, 'tls.ca'))
}
