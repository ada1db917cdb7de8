// Which manifests the rules for pulls take for images. What each rule demands is in inventory.test.ts.
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CHART_CONFIG_TYPE, CHART_LAYER_TYPE } from '../../src/formats/oci/archive/image-details.js'
import { MANIFEST_TYPES } from '../../src/formats/oci/archive/image-manifest.js'
import { OTHER_CONFIG_BYTES_MAX } from '../../src/formats/oci/archive/runnable-image.js'
import { AdminSite } from './admin-site.js'
import { type Artifact, blobOf, descriptorOf, indexOf, pushOverHttp } from './image-fixture.js'
import { attestationOf, CYCLONEDX, sbomOf } from './sbom-fixture.js'

const IMAGE_CONFIG = 'application/vnd.oci.image.config.v1+json'
const IN_TOTO = 'application/vnd.in-toto+json'
const ROOTFS = '{"os":"linux","rootfs":{"type":"layers"}}'
const PACKED = gzipSync('a file system')

const config = blobOf(ROOTFS, IMAGE_CONFIG)
const empty = blobOf('{}', 'application/vnd.oci.empty.v1+json')
const layer = blobOf(PACKED)

function manifestOf(config: Artifact, layer: Artifact, fields: object = {}): Artifact {
  const named = { config: descriptorOf(config), layers: [descriptorOf(layer)] }
  const manifest = { schemaVersion: 2, mediaType: MANIFEST_TYPES.image, ...named, ...fields }
  return { ...blobOf(JSON.stringify(manifest), manifest.mediaType), blobs: [config, layer] }
}

/** Adds fields that `JSON.stringify` would not write. */
function withText({ bytes, mediaType, blobs }: Artifact, fields: string): Artifact {
  return { ...blobOf(`${bytes.toString().slice(0, -1)},${fields}}`, mediaType), blobs }
}

/** The header of a tar file that begins like JSON, and has blanks in place of zero bytes. */
function printableTar(): Buffer {
  const header = Buffer.from('{"a":"'.padEnd(512))
  header.write(header.reduce((sum, byte) => sum + byte, 0).toString(8), 148)
  return header
}

const image = manifestOf(config, layer)
const chart = manifestOf(blobOf('{"name":"rootfs"}', CHART_CONFIG_TYPE), blobOf(PACKED, CHART_LAYER_TYPE))
const disguised = manifestOf(config, blobOf(PACKED, IN_TOTO))

const IMAGES = {
  'a config of the type application/json': manifestOf(blobOf('{}', 'application/json'), layer),
  'a config of the type text/html': manifestOf(blobOf('{}', 'text/html'), layer),
  'a file system in the config of a chart': manifestOf(blobOf('{"RootFS":{}}', CHART_CONFIG_TYPE), layer),
  'a config that is too large to read': manifestOf(
    blobOf(' '.repeat(OTHER_CONFIG_BYTES_MAX + 1), 'a/b'),
    layer,
  ),
  "any config in Docker's manifest": manifestOf(empty, layer, { mediaType: MANIFEST_TYPES.dockerImage }),
  'a config among the layers': manifestOf(empty, config),
  'the artifactType and subject of an SBOM': manifestOf(config, layer, {
    artifactType: CYCLONEDX,
    subject: descriptorOf(chart),
  }),
  'an archive with the type of an attestation': disguised,
  'an archive that begins like JSON': manifestOf(config, blobOf(printableTar(), IN_TOTO)),
  'a layer on another server': manifestOf(config, layer, {
    layers: [{ ...descriptorOf(blobOf('elsewhere', IN_TOTO)), urls: ['https://layers.invalid/'] }],
  }),
  'such an image in an index in an index': indexOf([indexOf([disguised])], { artifactType: CYCLONEDX }),
  'a second config with a capital': manifestOf(empty, layer, { Config: descriptorOf(config) }),
  'second layers with a long s': withText(
    attestationOf([]),
    `"layer\\u017f":[${JSON.stringify(descriptorOf(layer))}]`,
  ),
  'fields that are repeated as null': withText(image, '"config":null,"layers":null,"manifests":[]'),
  'the layers of schema 1': manifestOf(empty, layer, { fsLayers: [{ blobSum: layer.digest }] }),
}

const OTHERS = {
  'a chart': chart,
  'an SBOM': sbomOf(image, []),
  'an SBOM as text': manifestOf(config, blobOf('SPDXVersion: SPDX-2.3\r\n'.repeat(50), 'text/spdx')),
  'a packed SBOM': manifestOf(empty, blobOf(PACKED, CYCLONEDX)),
  'an attestation': manifestOf(config, blobOf('{"predicate":{}}', IN_TOTO)),
  'an index of artifacts': indexOf([chart, attestationOf([])]),
  'a folder from oras': manifestOf(empty, layer, { annotations: { Size: '{"Config":', Config: '' } }),
  'a build cache': manifestOf(blobOf('{"layers":[]}', 'application/vnd.buildkit.cacheconfig.v0'), layer),
}

let site: AdminSite
let token = ''

const push = (repository: string, artifact: Artifact) =>
  pushOverHttp(site.gateway.publicUrl, token, repository, artifact)

beforeAll(async () => {
  site = await AdminSite.start()
  token = (await site.command('token create ci --service --role publisher')).token
  await site.command('policy set @acme --pull-scanned on')
})

afterAll(() => site?.[Symbol.asyncDispose]())

test.each(Object.entries(IMAGES))('a rule covers a manifest with %s', async (_, artifact) => {
  await push('acme/web', artifact)
  expect(await site.said(`/v2/acme/web/manifests/${artifact.digest}`)).toMatch(/^403 .*pull-scanned/)
})

test.each(Object.entries(OTHERS))('a rule lets %s pass', async (_, artifact) => {
  await push('acme/web', artifact)
  expect(await site.said(`/v2/acme/web/manifests/${artifact.digest}`)).toMatch(/^200/)
})

test('a new rule stops a stored image however a client asks, also if the gateway has just sent it to another', async () => {
  await push('late/web', disguised)
  await site.command('upstream map images.invalid late')
  const path = `/v2/late/web/manifests/${disguised.digest}`
  const requests: [string, RequestInit?][] = [
    [path],
    [path, { method: 'HEAD' }],
    [path, { headers: { range: 'bytes=1-' } }],
    [path, { headers: { 'if-none-match': `"${disguised.digest}"` } }],
    [`/v2/web/manifests/${disguised.digest}?ns=images.invalid`],
    [`/v2/late/web/blobs/${disguised.digest}`],
  ]
  const statuses = async () => {
    const authorization = `Bearer ${(await site.command('token create fresh')).token}`
    const answers = requests.map(([path, init]) =>
      site.get(path, { ...init, headers: { ...init?.headers, authorization } }),
    )
    return (await Promise.all(answers)).map(({ status }) => status)
  }
  expect(await statuses()).toEqual([200, 200, 200, 304, 200, 404])
  expect((await site.command('policy set @late --pull-scanned on --dry-run')).refused).toHaveLength(1)
  await site.command('policy set @late --pull-scanned on')
  expect(await statuses()).toEqual([403, 403, 403, 403, 403, 404])
})
