import { createWriteStream } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { MANIFEST_TYPES, parseManifest } from '../../formats/oci/archive/image-manifest.js'
import { SBOM_LIMITS } from '../../formats/oci/archive/sbom.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import {
  CACHED_SBOMS,
  EMPTY_DIGEST,
  formatDigest,
  toImageDigest,
  toRepository,
} from '../../model/image-name.js'
import type { ImageStatus } from '../../model/inventory.js'
import type { Signer } from '../../trust/signer.js'
import { makeSbom, type Scanner } from './scanners.js'

const SBOM_TYPE = 'application/vnd.cyclonedx+json'
const EMPTY_CONFIG = Buffer.from('{}')

export interface ScanTools {
  readonly client: MarketplaceClient
  readonly signer: Signer
  readonly scanner: Scanner
  readonly env: Readonly<Record<string, string | undefined>>
}

interface Described {
  readonly mediaType: string
  readonly digest: string
  readonly size: number
}

/** Downloads an image, makes its SBOM and attaches that. The download is no pull. */
export async function scanImage(tools: ScanTools, image: ImageStatus): Promise<void> {
  const folder = await mkdtemp(join(tools.env.TMPDIR || tmpdir(), 'ggen-market-scan-'))
  try {
    const layout = join(folder, 'image')
    const subject = await writeLayout(tools.client, image, layout)
    const path = await makeSbom(tools.scanner, folder, layout, tools.env)
    const { size } = await stat(path)
    if (size > SBOM_LIMITS.bytesMax) throw tooLarge(size)
    await attach(tools, image, subject, await readFile(path))
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** Writes an OCI image layout. A cached image is read by its hashes, so the upstream is not asked, and the cache does not see a use. */
async function writeLayout(
  client: MarketplaceClient,
  image: ImageStatus,
  layout: string,
): Promise<Described> {
  const blobs = join(layout, 'blobs', 'sha256')
  await mkdir(blobs, { recursive: true })
  const save = (sha256: Digest) => {
    const isByHash = image.isCached && sha256 !== EMPTY_DIGEST
    const bytes = isByHash
      ? client.download({ sha256 })
      : client.images.download(toRepository(image.repository), sha256)
    return pipeline(bytes, createWriteStream(join(blobs, sha256)))
  }
  const digest = toImageDigest(image.digest)
  await save(digest)
  const bytes = await readFile(join(blobs, digest))
  const { mediaType, config, layers } = parseManifest(bytes)
  for (const each of new Set([config ?? [], layers].flat().map((blob) => blob.digest))) await save(each)
  const described = { mediaType, digest: image.digest, size: bytes.length }
  await writeFile(join(layout, 'oci-layout'), JSON.stringify({ imageLayoutVersion: '1.0.0' }))
  await writeFile(join(layout, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests: [described] }))
  return described
}

async function attach(
  { client, signer, scanner }: ScanTools,
  image: ImageStatus,
  subject: Described,
  sbom: Buffer,
): Promise<void> {
  const ref = image.isCached ? CACHED_SBOMS : toRepository(image.repository)
  const push = async (mediaType: string, bytes: Buffer): Promise<Described> => {
    const { digest } = await client.images.pushBlob(signer, ref, bytes)
    return { mediaType, digest: formatDigest(digest), size: bytes.length }
  }
  const manifest = {
    schemaVersion: 2,
    mediaType: MANIFEST_TYPES.image,
    artifactType: SBOM_TYPE,
    config: await push('application/vnd.oci.empty.v1+json', EMPTY_CONFIG),
    layers: [
      {
        ...(await push(SBOM_TYPE, sbom)),
        annotations: { 'org.opencontainers.image.title': 'sbom.cdx.json' },
      },
    ],
    subject,
    annotations: {
      'org.opencontainers.image.created': new Date().toISOString(),
      'org.opencontainers.image.description': `SBOM of ${image.repository}, made with ${scanner}`,
    },
  }
  await client.images.putManifest(signer, ref, Buffer.from(JSON.stringify(manifest)), {
    mediaType: MANIFEST_TYPES.image,
  })
}

function tooLarge(sizeBytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    message: `its SBOM has ${sizeBytes} bytes, the limit is ${SBOM_LIMITS.bytesMax}`,
    help: 'let the scanner leave out files or catalogers, through its own variables',
  })
}
