import { randomBytes } from 'node:crypto'
import { collect, type MarketplaceClient } from 'ggen-marketplace'
import { expect } from 'vitest'
import { toImageTag, toRepository } from '../../src/model/image-name.js'
import { imageOf, pushImage } from '../../test/integration/image-fixture.js'

export const IMAGE = imageOf([randomBytes(100_000), ''])

export function addImage(client: MarketplaceClient): Promise<void> {
  return pushImage(client, client.crypto.generateKeypair(), 'images/web', IMAGE, 'v1')
}

/** Checks that the tag gives the manifest, and that each blob can be downloaded. */
export async function expectImage({ images }: MarketplaceClient): Promise<void> {
  const ref = toRepository('images/web')
  expect(IMAGE.bytes.equals((await images.getManifest(ref, { tag: toImageTag('v1') })).content)).toBe(true)
  for (const { sha256, bytes } of IMAGE.blobs)
    expect(bytes.equals(await collect(images.download(ref, sha256)))).toBe(true)
}
