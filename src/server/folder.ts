import type { ChannelCredentials } from '@grpc/grpc-js'
import { readAuthority } from '../client/transport/authority.js'
import { ClientTls } from '../client/transport/client-tls.js'
import { makeDataFolder, type OpenFolder, openDataFolder } from '../compose/node-core.js'
import type { ServerConfig } from '../config/server-config.js'
import { settleRestored } from '../disaster/restored-folder.js'
import { beginningOf } from '../join/beginning.js'
import { toldOfMove } from '../join/moved-notice.js'
import type { Beginning } from '../node/open-node.js'
import { plainChannel } from '../rpc/peer-security.js'
import { FileError } from '../runtime/file-system.js'
import { NodeFileSystem } from '../runtime/node-file-system.js'
import { nodeRandom } from '../runtime/node-random.js'
import { folderFailed } from '../storage/data-folder.js'
import { readFolderOwner } from '../storage/folder-identity.js'
import { NodeKeyFile } from '../storage/node-key-file.js'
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
  const { beginning, clusterId, historyId } = await beginningOf(config, known, () => joinCredentials(config))
  const owner = { clusterId, historyId, nodeId }
  const folder = await openDataFolder(dataFolder, files, owner, closers).catch((error: unknown) => {
    throw toldOfMove(error, config)
  })
  const keyFile = await NodeKeyFile.open(files, folder.identity.historyId, nodeRandom)
  // Another process may open the folder as soon as this one has closed it.
  closers.use('node keys', keyFile)
  return {
    ...folder,
    beginning,
    keys: new NodeKeys(nodeId, keyFile, logger),
    signForNpm: npmSigner(keyFile.seed),
  }
}

/** Returns the credentials for requests to the cluster to join. @throws CONFIG_INVALID */
export function joinCredentials({ tls: { authority } }: Pick<ServerConfig, 'tls'>): ChannelCredentials {
  return authority === undefined ? plainChannel : new ClientTls(readAuthority(authority, 'tls.ca'))
}
