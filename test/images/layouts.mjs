// Images as files, since no public one is in reach.
import { randomBytes } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { writeTar } from '../../.build/src/archive/tar-writer.js'
import { blobOf, descriptorOf, imageOf, indexOf } from '../../.build/test/integration/image-fixture.js'

const LAYER_BYTES = 1_000_000
/** All images have it, so tools upload it at the same time, find it there, or mount it. */
const BASE = await layerOf('base')

/** Returns an image with a layer of its own. */
export async function newImage(architecture = 'amd64') {
  const { blobs } = imageOf([BASE, await layerOf('own')])
  const layers = blobs.slice(1)
  const rootfs = { type: 'layers', diff_ids: layers.map(({ digest }) => digest) }
  const platform = { os: 'linux', architecture }
  const config = blobOf(JSON.stringify({ ...platform, config: {}, rootfs }), blobs[0].mediaType)
  const image = imageOf(
    layers.map(({ bytes }) => bytes),
    { config: descriptorOf(config) },
  )
  return { ...image, blobs: [config, ...layers], platform }
}

export function newIndex(...images) {
  return indexOf(images, {
    manifests: images.map((each) => ({ ...descriptorOf(each), platform: each.platform })),
  })
}

/** Writes an OCI image layout into a folder of the user's project. @returns that folder */
export function writeLayout(user, folder, artifact) {
  user.write(
    `${folder}/blobs/sha256`,
    partsOf(artifact).map(({ sha256, bytes }) => ({ name: sha256, bytes })),
  )
  user.write(folder, [
    { name: 'oci-layout', bytes: '{"imageLayoutVersion":"1.0.0"}' },
    { name: 'index.json', bytes: indexOf([artifact]).bytes },
  ])
  return folder
}

/** Writes a file for `docker load`. @returns its path */
export async function writeArchive(user, name, { blobs }) {
  const [Config, ...Layers] = blobs.map(({ sha256 }) => sha256)
  const manifest = Buffer.from(JSON.stringify([{ Config, Layers, RepoTags: [name] }]))
  const bytes = await tarOf([['manifest.json', manifest], ...blobs.map((each) => [each.sha256, each.bytes])])
  return user.write('.', [{ name: 'image.tar', bytes }])[0]
}

/** Returns an artifact and all that it names. */
export function partsOf(artifact) {
  return [artifact, ...artifact.blobs, ...artifact.manifests.flatMap(partsOf)]
}

function layerOf(path) {
  return tarOf([[path, randomBytes(LAYER_BYTES)]])
}

function tarOf(files) {
  const packed = files.map(([path, bytes]) => ({ path, sizeBytes: bytes.length, read: () => [bytes] }))
  return buffer(writeTar(packed))
}
