import type { Digest } from '../model/content-hash.js'

/** The first two hex digits of a digest. Each names one of the 256 folders that blobs are stored in. */
export type Shard = string & { readonly __brand: 'Shard' }

export const SHARDS: readonly Shard[] = Array.from(
  { length: 256 },
  (_, value) => value.toString(16).padStart(2, '0') as Shard,
)

/** Suffix of a file whose bytes do not hash to its name. It is kept until a good copy is here, and never served or listed. */
const DAMAGED_SUFFIX = '.damaged'
/** Suffix of a file that could not be read. Its bytes may be intact, so it is restored if no other node has the blob. */
const UNREAD_SUFFIX = '.unread'

/**
 * Paths below the store's folder: `ab/cdef…` for blobs, `ab/cdef….damaged` and `ab/cdef….unread` for blobs that were set
 * aside, `tmp/<n>` for writes in progress, `leases/<hour>-<n>` for leases.
 */
export class BlobPaths {
  readonly temporary: string
  readonly leases: string

  constructor(readonly folder: string) {
    this.temporary = `${folder}/tmp`
    this.leases = `${folder}/leases`
  }

  shard(shard: Shard): string {
    return `${this.folder}/${shard}`
  }

  blob(digest: Digest): string {
    return `${this.folder}/${digest.slice(0, 2)}/${digest.slice(2)}`
  }

  damaged(digest: Digest): string {
    return this.blob(digest) + DAMAGED_SUFFIX
  }

  unread(digest: Digest): string {
    return this.blob(digest) + UNREAD_SUFFIX
  }
}

export function shardOf(digest: Digest): Shard {
  return digest.slice(0, 2) as Shard
}

/** Returns the digest of a file in a shard, or undefined if the file is no blob: it was set aside, or is not ours. */
export function digestOfFile(shard: Shard, name: string): Digest | undefined {
  return /^[0-9a-f]{62}$/.test(name) ? ((shard + name) as Digest) : undefined
}

/** Returns the digest of a file that was set aside, or undefined for any other file. */
export function digestOfAsideFile(shard: Shard, name: string): Digest | undefined {
  const suffix = [DAMAGED_SUFFIX, UNREAD_SUFFIX].find((each) => name.endsWith(each))
  return suffix === undefined ? undefined : digestOfFile(shard, name.slice(0, -suffix.length))
}
