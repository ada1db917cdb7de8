// Small images, as bytes.
import { hash } from 'node:crypto'
import type { MarketplaceClient } from '../../src/client/marketplace-client.js'
import { MANIFEST_TYPES } from '../../src/formats/oci/archive/image-manifest.js'
import type { Signer } from '../../src/interface/crypto-verifier.js'
import type { Digest } from '../../src/model/content-hash.js'
import { toImageTag, toRepository } from '../../src/model/image-name.js'

/** A blob or a manifest, with all that it names. */
export interface Artifact {
  readonly mediaType: string
  readonly bytes: Buffer
  readonly sha256: Digest
  /** `sha256:HEX`. */
  readonly digest: string
  readonly blobs: readonly Artifact[]
  readonly manifests: readonly Artifact[]
}

export function blobOf(
  content: string | Uint8Array,
  mediaType = 'application/vnd.oci.image.layer.v1.tar',
): Artifact {
  const bytes = Buffer.from(content)
  const sha256 = hash('sha256', bytes) as Digest
  return { mediaType, bytes, sha256, digest: `sha256:${sha256}`, blobs: [], manifests: [] }
}

export function descriptorOf({ mediaType, digest, bytes }: Artifact) {
  return { mediaType, digest, size: bytes.length }
}

/** @param fields go into the manifest, such as `subject` and `annotations` */
export function imageOf(layers: readonly (string | Uint8Array)[], fields: object = {}): Artifact {
  const mediaType = MANIFEST_TYPES.image
  const config = blobOf('{"os":"linux","architecture":"amd64"}', 'application/vnd.oci.image.config.v1+json')
  const blobs = layers.map((each) => blobOf(each))
  const named = { config: descriptorOf(config), layers: blobs.map(descriptorOf) }
  const text = JSON.stringify({ schemaVersion: 2, mediaType, ...named, ...fields })
  return { ...blobOf(text, mediaType), blobs: [config, ...blobs] }
}

export function indexOf(manifests: readonly Artifact[], fields: object = {}): Artifact {
  const mediaType = MANIFEST_TYPES.index
  const text = JSON.stringify({
    schemaVersion: 2,
    mediaType,
    manifests: manifests.map(descriptorOf),
    ...fields,
  })
  return { ...blobOf(text, mediaType), manifests }
}

/** Pushes all that a manifest names, and then the manifest. */
export async function pushImage(
  client: MarketplaceClient,
  signer: Signer,
  repository: string,
  { bytes, mediaType, blobs, manifests }: Artifact,
  ...tags: string[]
): Promise<void> {
  const ref = toRepository(repository)
  for (const each of manifests) await pushImage(client, signer, repository, each)
  await Promise.all(blobs.map((each) => client.images.pushBlob(signer, ref, each.bytes)))
  await client.images.putManifest(signer, ref, bytes, { mediaType, tags: tags.map((tag) => toImageTag(tag)) })
}

/** Does the same at a gateway, with one request for each blob. */
export async function pushOverHttp(
  url: string,
  token: string,
  repository: string,
  { bytes, digest, mediaType, blobs, manifests }: Artifact,
  reference = digest,
): Promise<void> {
  const send = async (method: string, path: string, body: Buffer, type = 'application/octet-stream') => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': type }
    const answer = await fetch(`${url}/v2/${repository}/${path}`, { method, headers, body: body as BodyInit })
    if (answer.status !== 201) throw new Error(`${answer.status} ${await answer.text()}`)
  }
  for (const each of manifests) await pushOverHttp(url, token, repository, each)
  await Promise.all(blobs.map((each) => send('POST', `blobs/uploads/?digest=${each.digest}`, each.bytes)))
  await send('PUT', `manifests/${reference}`, bytes, mediaType)
}

/** An image that is about its own layer, so that one digest finds both a blob and a referrer. */
export function sampleImage(content: string): Artifact & { readonly layer: Artifact } {
  const layer = blobOf(content)
  return { ...imageOf([content], { subject: descriptorOf(layer) }), layer }
}
