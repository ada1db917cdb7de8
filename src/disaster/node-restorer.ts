import { rm } from 'node:fs/promises'
import type { Digest } from '../model/content-hash.js'
import { hasReason, MarketplaceError } from '../model/error.js'
import type { NodeId } from '../model/node-id.js'
import type { ClusterSeed } from '../raft/bootstrap.js'
import { DISK_CURES } from '../runtime/file-system.js'
import { fileErrorCodeOf } from '../runtime/node-file-system-error.js'
import { BackupFolder } from './backup-folder.js'
import type { BackupManifest } from './backup-manifest.js'
import { type Restored, restore } from './restore.js'
import { commitRestored, makingFolder } from './restored-folder.js'
import { drawHistoryId } from './survivor.js'
import { checkState } from './take-backup.js'

/** How messages name a backup that a client sent: `the backup that was sent`. */
const SENT = 'that was sent'

/** A backup that a client sends. The state must be read to its end first, then each blob, one after another. */
export interface SentBackup {
  readonly header: Pick<BackupManifest, 'clusterId' | 'historyId' | 'index' | 'term' | 'logTimeMs'> & {
    readonly nodeId: string
  }
  readonly state: AsyncIterable<Uint8Array>
  readonly blobs: AsyncIterable<{ readonly digest: Digest; readonly body: AsyncIterable<Uint8Array> }>
}

/** The running node into which a backup is restored. */
export interface RestoringNode {
  readonly nodeId: NodeId
  /** Absolute path. */
  readonly dataFolder: string
  /** Founding members after the restore: only this node. */
  readonly seed: ClusterSeed
  /**
   * Checks that the node holds nothing that a restore would destroy.
   * @param consistency `stale` after {@link end}
   * @throws RESTORE_REFUSED if the node holds such data
   */
  checkFresh(consistency: 'linearizable' | 'stale'): Promise<void>
  /** Stops the node from acknowledging writes. Afterwards {@link checkFresh} sees every acknowledged write. */
  end(): Promise<void>
  /** Closes the data folder and opens it again. Returns before that happens. */
  reopen(): void
}

/**
 * Restores a backup into a running node:
 * 1. Receives and checks the backup in a subfolder, apart from the node's own data.
 * 2. Prepares a new data folder from it, as a restore into a stopped node does.
 * 3. Stops the node, and checks once more that it holds nothing that must stay.
 * 4. Commits the restore with one rename. When the folder is opened again, `restored-folder.ts` replaces the old data.
 */
export class NodeRestorer {
  #running: Promise<unknown> | undefined
  #stopped = false

  /** @param node the node, or the error that says why a restore into it is not allowed */
  constructor(private readonly node: RestoringNode | MarketplaceError) {}

  /**
   * Restores a backup. Only one restore may run at a time.
   * @throws RESTORE_REFUSED, VERIFICATION_FAILED, STATE_CORRUPT, HASH_MISMATCH, STORAGE_FAILED, SHUTTING_DOWN
   */
  async run(backup: SentBackup): Promise<Restored> {
    const running = this.#run(backup)
    this.#running = running.catch(() => {})
    return await running
  }

  /** Stops a running restore, and resolves once it has ended. */
  async stop(): Promise<void> {
    this.#stopped = true
    await this.#running
  }

  async #run(backup: SentBackup): Promise<Restored> {
    const { node } = this
    if (node instanceof MarketplaceError) throw node
    await node.checkFresh('linearizable')
    const { nodeId, seed, dataFolder } = node
    const making = makingFolder(dataFolder)
    try {
      await rm(making.root, { recursive: true, force: true })
      await receive(backup, making.backup)
      this.#checkWanted()
      const source = await BackupFolder.open(making.backup, SENT)
      const target = { nodeId, seed, dataFolder: making.data, historyId: drawHistoryId() }
      const restored = await restore(source, target, () => this.#checkWanted())
      await rm(making.backup, { recursive: true, force: true })
      await this.#commit(node)
      return restored
    } catch (error) {
      await rm(making.root, { recursive: true, force: true }).catch(() => {})
      throw ofThisDisk(error)
    }
  }

  async #commit(node: RestoringNode): Promise<void> {
    this.#checkWanted()
    await node.end()
    try {
      await node.checkFresh('stale')
      await commitRestored(node.dataFolder)
    } finally {
      node.reopen()
    }
  }

  #checkWanted(): void {
    if (!this.#stopped) return
    throw new MarketplaceError({
      reason: 'SHUTTING_DOWN',
      message: 'this node was stopped before the restore was complete',
      help: 'nothing was changed; start the node, then send the whole backup again',
    })
  }
}

/** Writes what is sent into a backup folder, in the format of `cluster backup`. */
async function receive({ header, state, blobs }: SentBackup, path: string): Promise<void> {
  const folder = await BackupFolder.openOrMake(path)
  const { clusterId, historyId, index, term, logTimeMs } = header
  const kept = await folder.writeState(index, state, (written) => checkState(written, header))
  const all = { count: 0, bytes: 0 }
  for await (const { digest, body } of blobs) {
    const { sha256, sizeBytes } = await folder.writeBlob(digest, body)
    if (sha256 !== digest) throw otherBytes(digest, sha256)
    all.count++
    all.bytes += sizeBytes
  }
  await folder.complete({ clusterId, historyId, index, term, logTimeMs, state: kept, blobs: all })
}

/**
 * Reports a full or failing disk as STORAGE_FAILED: the disk is the node's, and the client did not name a file. The help of
 * `cluster backup` would be wrong here, because everything that was received is removed.
 */
function ofThisDisk(error: unknown): unknown {
  if (!hasReason(error, 'FILE_INVALID')) return error
  const { code } = (error.cause ?? {}) as NodeJS.ErrnoException
  const cure = DISK_CURES[fileErrorCodeOf(code)]
  return new MarketplaceError({
    reason: 'STORAGE_FAILED',
    message: error.message,
    help: `nothing was changed; on the machine of this node, ${cure}, then send the whole backup again`,
    cause: error,
  })
}

function otherBytes(digest: Digest, sha256: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'HASH_MISMATCH',
    field: 'blob_sha256',
    message: `the bytes sent for blob ${digest} hash to ${sha256}`,
    help: 'nothing was changed; send the bytes exactly as Download returned them',
    details: { declared: digest, computed: sha256 },
  })
}
