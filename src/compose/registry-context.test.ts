import { expect, test } from 'vitest'
import { metadataOf, signedVersion } from '../../test/registry/signed-package.js'
import { openTestRegistry } from '../../test/registry/test-registry.js'
import { LIMITS } from '../model/limit.js'
import { parsePackageRef } from '../model/package-id.js'
import { InProcessRegistry } from '../registry/in-process/in-process-registry.js'

test('registries with the same context share its limit of concurrent resolutions', async () => {
  await using made = await openTestRegistry()
  const { context } = made
  const [one, other] = [new InProcessRegistry(context), new InProcessRegistry(context)]
  await one.register(signedVersion(metadataOf('acme/web@1.0.0')))
  const release: (() => void)[] = []
  const held = Array.from({ length: LIMITS.resolutionsMax + LIMITS.resolutionsWaitingMax }, () =>
    context.resolutions.run(() => new Promise<void>((resolve) => release.push(resolve)), 60_000),
  )
  const request = { roots: [{ ref: parsePackageRef('acme/web'), requirement: '' }] }
  for (const registry of [one, other])
    await expect(registry.resolveDependencies(request)).rejects.toMatchObject({ reason: 'OVERLOADED' })
  while (release.length > 0) {
    for (const end of release.splice(0)) end()
    await new Promise((resolve) => setImmediate(resolve))
  }
  await Promise.all(held)
  expect((await other.resolveDependencies(request)).packages).toHaveLength(1)
})
