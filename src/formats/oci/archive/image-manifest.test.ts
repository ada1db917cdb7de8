import { expect, test } from 'vitest'
import { blobOf, descriptorOf, imageOf, indexOf } from '../../../../test/integration/image-fixture.js'
import { LIMITS } from '../../../model/limit.js'
import { MANIFEST_TYPES, parseManifest } from './image-manifest.js'

const layer = descriptorOf(blobOf('layer'))
const parse = (fields: object) => parseManifest(imageOf(['layer'], fields).bytes)

test('unknown media types and fields pass, and the config gives the artifact type unless one is stated', () => {
  const config = { ...layer, mediaType: 'application/x.cache', other: [] }
  expect(parse({ config, layers: null, custom: 1 })).toMatchObject({
    artifactType: config.mediaType,
    layers: [],
  })
  expect(parse({ config, artifactType: 'a/b' }).artifactType).toBe('a/b')
})

test('without a media type, the fields decide', () => {
  const types = [imageOf([], { mediaType: undefined }), indexOf([], { mediaType: undefined })]
  expect(types.map(({ bytes }) => parseManifest(bytes).mediaType)).toEqual([
    MANIFEST_TYPES.image,
    MANIFEST_TYPES.index,
  ])
})

test('platforms and foreign layers are read', () => {
  const platform = { os: 'linux', architecture: 'arm', variant: 'v7' }
  expect(
    parse({ layers: [{ ...layer, platform, urls: ['https://example.com/'] }, layer] }).layers,
  ).toMatchObject([
    { platform: 'linux/arm/v7', isForeign: true },
    { platform: undefined, isForeign: false },
  ])
})

test.each([
  [{ schemaVersion: 1 }, 'schemaVersion is not 2'],
  [{ manifests: [] }, 'both manifests and a config'],
  [{ config: undefined }, 'neither a config nor manifests'],
  [{ layers: {} }, 'layers is not a list'],
  [{ layers: [null] }, 'layers[0] is not an object'],
  [{ layers: [{ ...layer, size: -1 }] }, 'layers[0].size'],
  [{ subject: { ...layer, digest: 'md5:0' } }, 'subject.digest is "md5:0"'],
  [{ annotations: { a: 1 } }, 'annotations has a value that is no text'],
  [{ mediaType: 'a/b\r\nx: y' }, 'mediaType is not a media type'],
])('%j is refused', (fields, why) => {
  expect(() => parse(fields)).toThrow(
    expect.objectContaining({ reason: 'ARCHIVE_INVALID', message: expect.stringContaining(why) }),
  )
})

test.each(['', '[]', 'null', '\ufeff{}', '['.repeat(100_000)])(
  'text %# that is no JSON object is refused',
  (text) => {
    expect(() => parseManifest(Buffer.from(text))).toThrow(
      expect.objectContaining({ reason: 'ARCHIVE_INVALID' }),
    )
  },
)

test('size and number of layers have limits', () => {
  const padded = (length: number) => () =>
    parseManifest(Buffer.from(imageOf([]).bytes.toString().padEnd(length)))
  const layered = (length: number) => () => parse({ layers: Array(length).fill(layer) })
  for (const [make, limit] of [
    [padded, LIMITS.manifestBytesMax],
    [layered, LIMITS.manifestReferencesMax],
  ] as const) {
    expect(make(limit)).not.toThrow()
    expect(make(limit + 1)).toThrow(expect.objectContaining({ reason: 'LIMIT_EXCEEDED' }))
  }
})
