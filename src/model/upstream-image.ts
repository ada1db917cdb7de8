import type { Decoder, Encoder } from './codec.js'
import type { Digest } from './content-hash.js'
import { formatDigest } from './image-name.js'
import type { UpstreamVersionId } from './upstream-package.js'

// Apply uses this file, so its results never change.

/** What an upstream says about a tag. */
export interface UpstreamTag {
  /** Of the repository in the cache. */
  readonly name: string
  readonly tag: string
  /** Undefined if the tag is gone. */
  readonly digest: Digest | undefined
}

/** What is stored beside a cached manifest, as JSON. A blob has `{}`. */
export interface CachedManifestFacts {
  readonly mediaType: string
  readonly subject?: Digest | undefined
}

/** A manifest or blob is cached for one repository. Its `version` is the path below that, such as `blobs/sha256:…`. */
export function cachedImageKey(
  name: string,
  kind: 'manifests' | 'blobs',
  digest: Digest,
): UpstreamVersionId<'oci'> {
  return { protocol: 'oci', name, version: `${kind}/${formatDigest(digest)}` }
}

/** Docker Hub keeps `nginx` as `library/nginx`. Returns the short form; other names stay. */
export function withoutLibrary(name: string): string {
  return name.replace(/(^|\/)library\/(?=[^/]+$)/, '$1')
}

export function encodeUpstreamTag(out: Encoder, { name, tag, digest }: UpstreamTag): Encoder {
  return out
    .text(name)
    .text(tag)
    .optional(digest, (each) => out.hex(each, 32))
}

/** @throws DecodeError */
export function decodeUpstreamTag(input: Decoder): UpstreamTag {
  return { name: input.text(), tag: input.text(), digest: input.optional(() => input.hex(32) as Digest) }
}
