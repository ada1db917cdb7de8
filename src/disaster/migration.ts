import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BlobStore } from '../blob/blob-store.js'
import type { StateStream } from '../client/calls/backup-call.js'
import type { MarketplaceClient } from '../client/marketplace-client.js'
import { blobsInSnapshot } from '../state/snapshot/snapshot-blobs.js'
import type { ReferencedBlob } from '../state/state-view.js'
import { BackupFolder } from './backup-folder.js'
import { checkState, forEach } from './take-backup.js'

/** A registry that moves: a client of it, or what can do the same. */
export type MigrationSource = Pick<MarketplaceClient, 'stateStream' | 'download'>

/** Where it moves to. */
export interface MigrationTarget {
  readonly store: BlobStore
  /** Checks that nothing is there yet that would be lost. @throws RESTORE_REFUSED */
  check(): Promise<void>
  /** Takes over the state, once all packages are there. */
  finish(stream: Pick<StateStream, 'index' | 'term'>, state: AsyncIterable<Uint8Array>): Promise<void>
}

export interface Migration {
  readonly index: number
  readonly packages: { readonly count: number; readonly bytes: number }
  /** Those that were not there from an earlier run. */
  readonly copied: { readonly count: number; readonly bytes: number }
}

/**
 * Copies a registry as it is at one moment: first all package files, then the state that refers to them. The hash of each is checked, also of
 * those that an interrupted run has left. Nobody can use the new registry before the end.
 */
export async function migrate(
  source: MigrationSource,
  target: MigrationTarget,
  onProgress: (packages: Migration['packages']) => void = () => {},
): Promise<Migration> {
  await target.check()
  return withState(source, async (stream, read) => {
    const packages = { count: 0, bytes: 0 }
    const copied = { count: 0, bytes: 0 }
    await forEach(blobsInSnapshot(read()), async ({ digest }: ReferencedBlob) => {
      const { store } = target
      const there = await store.info(digest)
      const isGood = there !== undefined && (await store.verify(digest))
      const { sizeBytes } = isGood
        ? there
        : await store.write(source.download({ sha256: digest, withDistrusted: true }), { digest })
      for (const sum of isGood ? [packages] : [packages, copied]) {
        sum.count++
        sum.bytes += sizeBytes
      }
      onProgress(packages)
    })
    await target.finish(stream, read())
    return { index: stream.index, packages, copied }
  })
}

/**
 * Copies a registry into a running node that founded its cluster alone and holds no packages. The node checks all hashes.
 * @throws RESTORE_REFUSED
 */
export async function migrateToNode(
  source: MigrationSource,
  node: Pick<MarketplaceClient, 'restore'>,
): Promise<Migration> {
  return withState(source, async (stream, read) => {
    async function* blobs() {
      for await (const { digest } of blobsInSnapshot(read()))
        yield { digest, body: source.download({ sha256: digest, withDistrusted: true }) }
    }
    const { blobs: copied } = await node.restore({ state: { ...stream, body: read() }, blobs: blobs() })
    return { index: stream.index, packages: copied, copied }
  })
}

/** Keeps the state in a temporary file meanwhile, because it is read twice. */
async function withState<T>(
  source: MigrationSource,
  use: (stream: StateStream, read: () => AsyncIterable<Uint8Array>) => Promise<T>,
): Promise<T> {
  const path = await mkdtemp(join(tmpdir(), 'ggen-market-'))
  try {
    const folder = await BackupFolder.openOrMake(path)
    await using stream = await source.stateStream()
    const { file } = await folder.writeState(stream.index, stream.body, (written) =>
      checkState(written, stream),
    )
    return await use(stream, () => folder.readState(file))
  } finally {
    await rm(path, { recursive: true, force: true })
  }
}
