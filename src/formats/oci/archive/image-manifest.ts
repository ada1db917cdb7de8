import type { Digest } from '../../../model/content-hash.js'
import { MarketplaceError, unlessRefused } from '../../../model/error.js'
import { isMediaType, toImageDigest } from '../../../model/image-name.js'
import { exceededJsonLimit, type JsonLimits } from '../../../model/json-limits.js'
import { LIMITS } from '../../../model/limit.js'
import { quoted } from '../../../model/quoted.js'

export const MANIFEST_TYPES = {
  image: 'application/vnd.oci.image.manifest.v1+json',
  index: 'application/vnd.oci.image.index.v1+json',
  dockerImage: 'application/vnd.docker.distribution.manifest.v2+json',
  dockerList: 'application/vnd.docker.distribution.manifest.list.v2+json',
} as const

export interface Descriptor {
  readonly digest: Digest
  readonly sizeBytes: number
  readonly mediaType: string | undefined
  /** Whether it has `urls`, so that clients may get it elsewhere. */
  readonly isForeign: boolean
  /** Such as `linux/arm/v7`. */
  readonly platform: string | undefined
  readonly annotations: Annotations
}

export type Annotations = Readonly<Record<string, string>>

/** A manifest or an index, of OCI or of Docker's schema 2. */
export interface ParsedManifest {
  /** As it states it, or else as its fields suggest. */
  readonly mediaType: string
  readonly statesMediaType: boolean
  /** Its `artifactType`, or else the media type of its config. */
  readonly artifactType: string | undefined
  readonly config: Descriptor | undefined
  readonly layers: readonly Descriptor[]
  /** Older build caches name layers here. */
  readonly manifests: readonly Descriptor[]
  readonly subject: Descriptor | undefined
  readonly annotations: Annotations
}

const MANIFEST_JSON_LIMITS: JsonLimits = {
  depthMax: LIMITS.nestingLevelsMax,
  valuesMax: LIMITS.manifestValuesMax,
}

type Fields = Readonly<Record<string, unknown>>

/** Reads what a manifest names. Any media type passes, and unknown fields are ignored. @throws ARCHIVE_INVALID, LIMIT_EXCEEDED */
export function parseManifest(bytes: Uint8Array): ParsedManifest {
  checkManifestSize(bytes.length)
  const fields = objectAt(parsed(bytes), 'it')
  if (fields.schemaVersion !== 2)
    throw manifestInvalid(
      'its schemaVersion is not 2',
      'build the image again with a tool that writes OCI manifests',
    )
  const [config, subject] = ['config', 'subject'].map((name) =>
    isAbsent(fields[name]) ? undefined : descriptorAt(fields[name], name),
  )
  const [layers, manifests] = [descriptorsAt(fields, 'layers'), descriptorsAt(fields, 'manifests')]
  const isIndex = !isAbsent(fields.manifests)
  // Clients that went by different fields would run different images under one digest (CVE-2021-41190).
  if (isIndex && (config !== undefined || layers.length > 0))
    throw manifestInvalid('it has both manifests and a config or layers')
  const stated = mediaTypeAt(fields.mediaType, 'mediaType')
  const isStatedIndex = stated === MANIFEST_TYPES.index || stated === MANIFEST_TYPES.dockerList
  if (config === undefined && !isIndex && !isStatedIndex)
    throw manifestInvalid('it has neither a config nor manifests')
  return {
    mediaType: stated ?? (isIndex ? MANIFEST_TYPES.index : MANIFEST_TYPES.image),
    statesMediaType: stated !== undefined,
    artifactType: mediaTypeAt(fields.artifactType, 'artifactType') ?? config?.mediaType,
    config,
    layers,
    manifests,
    subject,
    annotations: annotationsAt(fields.annotations, 'annotations'),
  }
}

/** @throws LIMIT_EXCEEDED */
export function checkManifestSize(sizeBytes: number): void {
  if (sizeBytes <= LIMITS.manifestBytesMax) return
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'manifest',
    message: `the manifest has ${sizeBytes} bytes, the limit is ${LIMITS.manifestBytesMax}`,
    help: 'put large annotations into a blob',
    details: { limit: String(LIMITS.manifestBytesMax) },
  })
}

function parsed(bytes: Uint8Array): unknown {
  const exceeded = exceededJsonLimit(bytes, MANIFEST_JSON_LIMITS)
  if (exceeded !== undefined) throw manifestInvalid(`it ${exceeded}`, 'put large annotations into a blob')
  try {
    return JSON.parse(new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes))
  } catch {
    throw manifestInvalid('it is not JSON')
  }
}

function descriptorsAt(fields: Fields, name: string): Descriptor[] {
  const list = fields[name] ?? []
  if (!Array.isArray(list)) throw manifestInvalid(`${name} is not a list`)
  if (list.length <= LIMITS.manifestReferencesMax)
    return list.map((each, at) => descriptorAt(each, `${name}[${at}]`))
  throw new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'manifest',
    message: `the manifest has ${list.length} ${name}, the limit is ${LIMITS.manifestReferencesMax}`,
    help: 'split it into several, and name those in an index',
    details: { limit: String(LIMITS.manifestReferencesMax) },
  })
}

function descriptorAt(value: unknown, path: string): Descriptor {
  const { digest: text, size, mediaType, urls, platform, annotations } = objectAt(value, path)
  const digest = typeof text === 'string' ? unlessRefused(() => toImageDigest(text)) : undefined
  if (digest === undefined)
    throw manifestInvalid(
      `${path}.digest is ${typeof text === 'string' ? quoted(text) : 'no text'}`,
      'use sha256 digests',
    )
  if (typeof size !== 'number' || !Number.isSafeInteger(size) || size < 0)
    throw manifestInvalid(`${path}.size is not a number of bytes`)
  return {
    digest,
    sizeBytes: size,
    platform: platformOf(platform),
    mediaType: isMediaType(mediaType) ? mediaType : undefined,
    isForeign: Array.isArray(urls) && urls.length > 0,
    annotations: annotationsAt(annotations, `${path}.annotations`),
  }
}

/** Reads the `platform` of a descriptor, or the config of an image. */
export function platformOf(value: unknown): string | undefined {
  const { os, architecture, variant } = (value ?? {}) as Fields
  return [os, architecture, variant].filter((each) => typeof each === 'string' && each).join('/') || undefined
}

function annotationsAt(value: unknown, path: string): Annotations {
  const fields = objectAt(value ?? {}, path)
  if (Object.values(fields).every((each) => typeof each === 'string')) return fields as Annotations
  throw manifestInvalid(`${path} has a value that is no text`)
}

function mediaTypeAt(value: unknown, path: string): string | undefined {
  if (isAbsent(value) || value === '') return undefined
  if (isMediaType(value)) return value
  throw manifestInvalid(`${path} is not a media type`)
}

function objectAt(value: unknown, path: string): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields
  throw manifestInvalid(`${path} is not an object`)
}

/** Go writes `null` for an empty list. */
function isAbsent(value: unknown): boolean {
  return value === undefined || value === null
}

export function manifestInvalid(why: string, help = 'push the manifest as the tool that built it wrote it') {
  const message = `the manifest is not valid: ${why}`
  return new MarketplaceError({ reason: 'ARCHIVE_INVALID', field: 'manifest', message, help })
}
