import { expect, test } from 'vitest'
import { blobOf, descriptorOf, imageOf, indexOf } from '../../../../test/integration/image-fixture.js'
import { CHART_CONFIG_TYPE, DETAIL_LIMITS, detailsOf, NO_DETAILS } from './image-details.js'
import { parseManifest } from './image-manifest.js'

const DESCRIPTION = 'org.opencontainers.image.description'
const image = parseManifest(imageOf([]).bytes)
const chart = parseManifest(imageOf([], { config: descriptorOf(blobOf('', CHART_CONFIG_TYPE)) }).bytes)
const json = (value: unknown) => Buffer.from(JSON.stringify(value))

test('an annotation comes before a label', () => {
  const config = json({
    os: 'linux',
    architecture: 'arm',
    variant: 'v7',
    config: { Labels: { [DESCRIPTION]: 'label' } },
  })
  expect(detailsOf(image, config)).toMatchObject({
    kind: 'image',
    platforms: ['linux/arm/v7'],
    description: 'label',
  })
  expect(detailsOf({ ...image, annotations: { [DESCRIPTION]: 'own' } }, config).description).toBe('own')
})

test('a config of any shape gives no text that is none', () => {
  for (const config of [
    Buffer.from('{'),
    ...[null, 7, [], { description: {}, keywords: 'ab', config: null }].map(json),
  ])
    for (const [kind, manifest] of Object.entries({ image, chart }))
      expect(detailsOf(manifest, config)).toEqual({ ...NO_DETAILS, kind })
})

test('long texts and lists are cut, and attestations are no platform', () => {
  const words = Array.from({ length: 99 }, (_, at) => `${at}`.padEnd(999, 'x'))
  const { description, keywords } = detailsOf(chart, json({ description: words.join(), keywords: words }))
  const platforms = [{ os: 'unknown', architecture: 'unknown' }, ...words.map((os) => ({ os }))]
  const manifests = platforms.map((platform) => ({ ...descriptorOf(imageOf([])), platform }))
  const index = detailsOf(parseManifest(indexOf([], { manifests }).bytes))
  expect({
    descriptionLengthMax: description?.length,
    wordLengthMax: index.platforms[0]?.length,
    platformsMax: index.platforms.length,
    keywordsMax: keywords.length,
  }).toEqual(DETAIL_LIMITS)
})
