import type { Digest } from './content-hash.js'
import { MarketplaceError } from './error.js'
import { LIMITS } from './limit.js'
import type { Namespace, PackageName, PackageRef } from './package-id.js'
import { quoted } from './quoted.js'

// Apply uses this file, so its results and texts never change.

/** The first cluster version with images. */
export const IMAGES_CLUSTER_VERSION = 4
/** The first cluster version that stores when imported images were built, and which tags cleanup has removed. */
export const IMAGE_IMPORT_CLUSTER_VERSION = 5

export const OCI_PREFIX = 'oci:'

/**
 * A repository of images. `acme/tools/web` is the name `oci:tools/web` in the namespace `acme`, so roles, restrictions and quotas of a
 * namespace cover its images. No package has such a name.
 */
export type RepositoryRef = PackageRef & { readonly __kind: 'RepositoryRef' }

/** Holds the SBOMs of cached images. Nothing can be pushed into the repository of an upstream. */
export const CACHED_SBOMS = { name: `${OCI_PREFIX}cached-sboms` } as RepositoryRef

/** Made by {@link toImageTag} only. */
export type ImageTag = string & { readonly __brand: 'ImageTag' }

/** What a client asks a manifest by. */
export type ManifestReference = { readonly tag: ImageTag } | { readonly digest: Digest }

/** The digest of no bytes. No store holds that blob. */
export const EMPTY_DIGEST = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855' as Digest

const PART = /^[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*$/
const TAG = /^\w[\w.-]{0,127}$/

export function isImageName(name: string | undefined): boolean {
  return name?.startsWith(OCI_PREFIX) === true
}

export function isRepository(ref: { readonly name?: string | undefined }): ref is RepositoryRef {
  return isImageName(ref.name)
}

/** Reads a repository as its clients write it, without the host: `acme/tools/web`. @throws INVALID_NAME */
export function toRepository(text: string, field = 'repository'): RepositoryRef {
  const { repositoryLengthMax, namespaceLengthMax } = LIMITS
  const refuse = (help: string) =>
    new MarketplaceError({
      reason: 'INVALID_NAME',
      field,
      message: `repository name ${quoted(text)} is not valid`,
      help,
    })
  if (text.length > repositoryLengthMax) throw refuse(`use at most ${repositoryLengthMax} characters`)
  const parts = text.split('/')
  if (!parts.every((part) => PART.test(part)))
    throw refuse('use lower-case letters and digits, with . _ __ or - between them, and / between the parts')
  const [first = '', ...rest] = parts
  if (rest.length === 0) return { name: OCI_PREFIX + first } as RepositoryRef
  if (first.length > namespaceLengthMax)
    throw refuse(`its first part is a namespace, and may have ${namespaceLengthMax} characters`)
  return {
    namespace: first as Namespace,
    name: (OCI_PREFIX + rest.join('/')) as PackageName,
  } as RepositoryRef
}

/** Reads `acme/oci:tools/web`, as scopes are stored, or `oci:acme/tools/web`. Undefined for other texts. @throws INVALID_NAME */
export function repositoryInScope(text: string, field: string): RepositoryRef | undefined {
  const found = /^([^/]*\/)?oci:(.*)$/s.exec(text)
  return found === null ? undefined : toRepository(`${found[1] ?? ''}${found[2]}`, field)
}

/** Does the same for a name and its namespace. @throws INVALID_NAME */
export function repositoryNamed(
  namespace: string | undefined,
  name: string,
  field: string,
): RepositoryRef | undefined {
  return isImageName(name) ? repositoryInScope(namespace ? `${namespace}/${name}` : name, field) : undefined
}

/** The reverse of {@link toRepository}. */
export function repositoryName({ namespace, name }: PackageRef): string {
  return `${namespace === undefined ? '' : `${namespace}/`}${name.slice(OCI_PREFIX.length)}`
}

/** @throws INVALID_VERSION */
export function toImageTag(text: string, field = 'tag'): ImageTag {
  if (TAG.test(text)) return text as ImageTag
  throw new MarketplaceError({
    reason: 'INVALID_VERSION',
    field,
    message: `tag ${quoted(text)} is not valid`,
    help: 'use 1 to 128 letters, digits and _ . -, not starting with . or -',
  })
}

export function isImageTag(value: unknown): value is ImageTag {
  return typeof value === 'string' && TAG.test(value)
}

export function isImageDigest(value: unknown): boolean {
  return typeof value === 'string' && /^sha256:[0-9a-f]{64}$/.test(value)
}

/** Reads `sha256:HEX`. @throws INVALID_ARGUMENT */
export function toImageDigest(text: string, field = 'digest'): Digest {
  if (isImageDigest(text)) return text.slice('sha256:'.length) as Digest
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `digest ${quoted(text)} is not valid`,
    help: 'write sha256: and 64 lower-case hex digits. Other algorithms are not supported',
  })
}

export function formatDigest(digest: Digest): string {
  return `sha256:${digest}`
}

/** Reads a tag or a digest. @throws INVALID_VERSION, INVALID_ARGUMENT */
export function toManifestReference(text: string): ManifestReference {
  return text.includes(':') ? { digest: toImageDigest(text) } : { tag: toImageTag(text) }
}

export function formatReference(reference: ManifestReference): string {
  return 'tag' in reference ? reference.tag : formatDigest(reference.digest)
}

/** Formats `acme/web:1.0` or `acme/web@sha256:…`. */
export function formatImage(ref: PackageRef, reference: ManifestReference): string {
  return `${repositoryName(ref)}${'tag' in reference ? ':' : '@'}${formatReference(reference)}`
}

/** Reads what {@link formatImage} writes, or a repository alone. It may be written as a scope. @throws INVALID_NAME, INVALID_VERSION, INVALID_ARGUMENT */
export function parseImage(text: string): {
  readonly ref: RepositoryRef
  readonly reference?: ManifestReference
} {
  const [, name = '', tag, digest] =
    /^([^:@]*)(?::([^@]*))?(?:@(.*))?$/s.exec(text.replace(/^@?([^/]*\/)?oci:/, '$1')) ?? []
  const ref = toRepository(name)
  if (digest !== undefined) return { ref, reference: { digest: toImageDigest(digest) } }
  return tag === undefined ? { ref } : { ref, reference: { tag: toImageTag(tag) } }
}

/** Does the same for a text that must have a tag or a digest. @throws INVALID_NAME, INVALID_ARGUMENT */
export function parseExactImage(text: string): Required<ReturnType<typeof parseImage>> {
  const { ref, reference } = parseImage(text)
  if (reference !== undefined) return { ref, reference }
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'id',
    message: `${text} names neither a tag nor a digest`,
    help: `write ${text}:TAG or ${text}@sha256:HEX`,
  })
}

/** Whether a typed text begins with a repository, as in `oci:acme/web:1.0`. */
export function namesImage(text: string): boolean {
  return /^([^/]*\/)?oci:/.test(text)
}

/** RFC 6838 §4.2. */
const MEDIA_TYPE = /^[A-Za-z0-9][\w!#$&^.+-]{0,126}\/[A-Za-z0-9][\w!#$&^.+-]{0,126}$/

export function isMediaType(text: unknown): text is string {
  return typeof text === 'string' && MEDIA_TYPE.test(text)
}
