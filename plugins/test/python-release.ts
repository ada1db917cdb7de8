import { hash, randomBytes } from 'node:crypto'
import { collect, type MarketplaceClient, parsePackageId } from 'ggen-marketplace'
import { expect } from 'vitest'
import { LIMITS } from '../../src/model/limit.js'
import { addDistribution, sdistOf, wheelOf } from '../../test/integration/wheel-fixture.js'

const RELEASE = { name: 'demo', version: '1.0+cpu' }
const data = randomBytes(LIMITS.inlineFileBytesMax)

/** The files of one release. The second is too large to go with its request, so it is uploaded first. */
export const PYTHON_FILES = [
  wheelOf(RELEASE),
  wheelOf({ ...RELEASE, tag: 'cp311-abi3-win_amd64', files: { data } }),
  sdistOf(RELEASE),
].map((file) => ({ ...file, sha256: hash('sha256', file.bytes, 'hex') }))

export async function addPythonRelease(client: MarketplaceClient): Promise<void> {
  const signer = client.crypto.generateKeypair()
  for (const file of PYTHON_FILES) await addDistribution(client, signer, file)
}

/** Checks that the release lists its files, and that each can be downloaded. */
export async function expectPythonRelease(client: MarketplaceClient): Promise<void> {
  const { files = [] } = await client.get(parsePackageId(`pypi:${RELEASE.name}@${RELEASE.version}`))
  const found: Record<string, string> = {}
  for (const { name, sha256 } of files)
    found[name] = hash('sha256', await collect(client.download({ sha256 })), 'hex')
  expect(found).toEqual(Object.fromEntries(PYTHON_FILES.map(({ name, sha256 }) => [name, sha256])))
}
