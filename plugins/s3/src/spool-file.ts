import { createReadStream } from 'node:fs'
import { type FileHandle, mkdtemp, open, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type BlobInfo, MarketplaceError } from 'ggen-marketplace/order'

/**
 * Keeps a large blob on this machine until its digest is known, and stores it then. Objects cannot be renamed, so none must exist
 * before.
 */
export class SpoolFile {
  private constructor(
    private readonly folder: string,
    private readonly file: FileHandle,
    private readonly store: (bytes: AsyncIterable<Uint8Array>, info: BlobInfo) => Promise<unknown>,
  ) {}

  static open(
    store: (bytes: AsyncIterable<Uint8Array>, info: BlobInfo) => Promise<unknown>,
  ): Promise<SpoolFile> {
    return onDisk(async () => {
      const folder = await mkdtemp(join(tmpdir(), 'ggen-s3-spool-'))
      return new SpoolFile(folder, await open(join(folder, 'blob'), 'wx+', 0o600), store)
    })
  }

  add(bytes: Uint8Array): Promise<void> {
    return onDisk(() => this.file.appendFile(bytes))
  }

  async finish(info: BlobInfo): Promise<void> {
    await this.store(createReadStream('', { fd: this.file, start: 0, autoClose: false }), info)
    await this.abort()
  }

  async abort(): Promise<void> {
    await this.file.close()
    await rm(this.folder, { recursive: true, force: true })
  }
}

async function onDisk<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (cause) {
    throw new MarketplaceError({
      reason: 'STORAGE_FAILED',
      message: `a large upload cannot be kept in ${tmpdir()}: ${(cause as Error).message}`,
      help: 'free space in that folder, or set TMPDIR to another one',
      // Clients do not wait for an operator to free space.
      details: ['ENOSPC', 'EDQUOT'].includes((cause as NodeJS.ErrnoException).code ?? '')
        ? { disk: 'full' }
        : undefined,
      cause,
    })
  }
}
