import { hexToBytes } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import type { RepositoryRef } from '../../model/image-name.js'
import { refKey, TABLE } from '../key-layout.js'

/** Each row has a key of its own, so a push or a pull costs the same in a repository of any size. */
export const imageKeys = {
  repository: (ref: RepositoryRef) => refKey(TABLE.repository, ref).finish(),
  manifest: (ref: RepositoryRef, digest: Digest) =>
    refKey(TABLE.manifest, ref).raw(hexToBytes(digest)).finish(),
  tag: (ref: RepositoryRef, tag: string) => refKey(TABLE.imageTag, ref).text(tag).finish(),
  tombstone: (ref: RepositoryRef, tag: string) => refKey(TABLE.tagTombstone, ref).text(tag).finish(),
  /** The tags of a manifest are numbered from 0 without gaps, because apply cannot list a range. */
  manifestTag: (ref: RepositoryRef, digest: Digest, position: number) =>
    refKey(TABLE.manifestTag, ref).raw(hexToBytes(digest)).number(position).finish(),
  link: (ref: RepositoryRef, digest: Digest) => refKey(TABLE.blobLink, ref).raw(hexToBytes(digest)).finish(),
  /** Without a digest, those of the whole repository. */
  pulls: (ref: RepositoryRef, digest = '') => refKey(TABLE.imagePulls, ref).raw(hexToBytes(digest)).finish(),
  /** Without a digest, the start of the keys for all referrers of a subject. */
  referrer: (ref: RepositoryRef, subject: Digest, digest = '') =>
    refKey(TABLE.referrer, ref)
      .raw(hexToBytes(subject + digest))
      .finish(),
} as const
