// Whoever pushes a manifest chooses its media types, and each client ignores some of them. So a type alone never shows that nothing can run.
import { quietly } from '../../../model/quietly.js'
import { isTable } from '../../../model/table.js'
import { kindOf } from './image-details.js'
import { type Descriptor, MANIFEST_TYPES, type ParsedManifest } from './image-manifest.js'

/** A larger config of an unknown type is not read, and counts as that of an image. */
export const OTHER_CONFIG_BYTES_MAX = 4 * 1024 * 1024

const TAR_HEADER = { bytes: 512, checksumFrom: 148, checksumTo: 156 } as const
/** Of the compressions that clients detect, bzip2 and zstd begin without a control character. */
const PRINTABLE_MAGIC = ['BZh', '\x28\xb5\x2f\xfd']

/** Docker also runs an image whose config has one of these types. */
const OLD_CONFIG_TYPES: readonly (string | undefined)[] = [
  undefined,
  'application/octet-stream',
  'application/json',
  'text/html',
]
const DOCKER_LAYER_TYPE = /^application\/(vnd\.oci\.image|vnd\.docker|octet-stream)/i
const CONTAINERD_LAYER_TYPE = /^application\/vnd\.(oci\.image\.layer|docker\.image\.rootfs)\.|\.erofs/i

/** The fields that decide what a client runs. */
const FIELDS = ['schemaVersion', 'mediaType', 'config', 'layers', 'manifests', 'digest', 'size', 'urls']
const FIELD_BY_FOLDED = new Map(FIELDS.map((field) => [folded(field), field]))
const SCHEMA_1_LAYERS = folded('fsLayers')
const BRACE_OR_STRING = /[{}]|("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?/g

/** The start of a blob that shows whether its manifest is an image. */
export interface BlobSample extends Pick<Descriptor, 'digest'> {
  readonly part: 'config' | 'layer'
  readonly lengthBytes: number
}

/** Returns true if a client may run a manifest. Otherwise it is an image only if {@link showsImage} holds for one of the returned samples. */
export function imageOrSamples(manifest: ParsedManifest, bytes: Uint8Array): true | BlobSample[] {
  const { config, layers } = manifest
  if (isAmbiguous(bytes)) return true
  if (config === undefined) return []
  const hasLayer = (type: RegExp) =>
    layers.some(({ mediaType }) => mediaType === undefined || type.test(mediaType))

  if (kindOf(config.mediaType) === 'image' || OLD_CONFIG_TYPES.includes(config.mediaType)) {
    if (layers.length === 0 || hasLayer(DOCKER_LAYER_TYPE) || hasLayer(CONTAINERD_LAYER_TYPE)) return true
    if (layers.some(({ isForeign }) => isForeign)) return true
    // Signatures and attestations have such a config too. Podman does not check the types of their layers.
    return layers
      .filter(({ sizeBytes }) => sizeBytes > 0)
      .map(({ digest, sizeBytes }) => ({
        part: 'layer',
        digest,
        lengthBytes: Math.min(sizeBytes, TAR_HEADER.bytes),
      }))
  }

  // containerd tells a config from a layer by its type, and not by its place.
  if (layers.some(({ mediaType }) => kindOf(mediaType) === 'image')) return true
  // Podman does not check the type of the config in Docker's manifest.
  if (manifest.mediaType === MANIFEST_TYPES.dockerImage && hasLayer(DOCKER_LAYER_TYPE)) return true
  if (!hasLayer(CONTAINERD_LAYER_TYPE)) return []
  if (config.isForeign || config.sizeBytes > OTHER_CONFIG_BYTES_MAX) return true
  // oras and build caches have such layers too, but their config describes no file system.
  return config.sizeBytes === 0
    ? []
    : [{ part: 'config', digest: config.digest, lengthBytes: config.sizeBytes }]
}

/** Whether the bytes of a sample are those of an image: a config with a file system, or a layer that is no plain text. */
export function showsImage({ part }: BlobSample, bytes: Buffer): boolean {
  if (part === 'layer') return !isText(bytes) || isTarHeader(bytes)
  const config: unknown = quietly(() => JSON.parse(bytes.toString()))
  return isTable(config) && Object.keys(config).some((key) => folded(key) === folded('rootfs'))
}

function isText(bytes: Buffer): boolean {
  const isControl = (byte: number) => byte < 0x20 && !'\t\n\r'.includes(String.fromCharCode(byte))
  const start = bytes.toString('latin1', 0, 4)
  return !bytes.some(isControl) && !PRINTABLE_MAGIC.some((magic) => start.startsWith(magic))
}

/** The checksum of a header is the sum of its bytes, with blanks in its own place. Readers take the bytes as signed or unsigned. */
function isTarHeader(bytes: Buffer): boolean {
  if (bytes.length < TAR_HEADER.bytes) return false
  const { checksumFrom, checksumTo } = TAR_HEADER
  const digits = bytes.toString('latin1', checksumFrom, checksumTo).trim()
  const stated = Number.parseInt(digits || '0', 8)
  const blanked = Buffer.from(bytes).fill(' ', checksumFrom, checksumTo)
  const readings = [[...blanked], [...Int8Array.from(blanked)]]
  return readings.some((values) => values.reduce((sum, value) => sum + value, 0) === stated)
}

/**
 * Whether clients may read other fields than this registry does. They are written in Go, which matches the keys of JSON without case, and
 * merges repeated ones.
 * @param bytes valid JSON
 */
function isAmbiguous(bytes: Uint8Array): boolean {
  const open: { readonly isAnnotations: boolean; readonly fields: Set<string> }[] = []
  let key = ''
  for (const [token, text = '', colon] of new TextDecoder().decode(bytes).matchAll(BRACE_OR_STRING)) {
    if (token === '{') open.push({ isAnnotations: key === 'annotations', fields: new Set() })
    if (token === '}') open.pop()
    key = colon === undefined ? '' : JSON.parse(text)
    const object = open.at(-1)
    if (object === undefined || object.isAnnotations) continue
    if (folded(key) === SCHEMA_1_LAYERS) return true
    const field = FIELD_BY_FOLDED.get(folded(key))
    if (field === undefined) continue
    if (key !== field || object.fields.has(field)) return true
    object.fields.add(field)
  }
  return false
}

/** Upper case also makes an S of the long s, as Go does. */
function folded(key: string): string {
  return key.toUpperCase()
}
