import { expect, test } from 'vitest'
import { metadataOf, signedVersion } from '../../../test/registry/signed-package.js'
import { openTestRegistry } from '../../../test/registry/test-registry.js'
import { parsePackageRef } from '../../model/package-id.js'
import type { PluginVersion } from '../../plugin/plugin.js'
import { InProcessRegistry } from '../in-process/in-process-registry.js'

async function registryWith(
  plugin: Parameters<Awaited<ReturnType<typeof openTestRegistry>>['context']['plugins']['add']>[0],
) {
  const made = await openTestRegistry()
  made.context.plugins.add(plugin)
  return Object.assign(new InProcessRegistry(made.context), {
    [Symbol.asyncDispose]: () => made[Symbol.asyncDispose](),
  })
}

test('a refused version is not published, and others are told after theirs', async () => {
  const told: PluginVersion[] = []
  await using registry = await registryWith({
    name: 'rule',
    beforePublish: ({ license }) =>
      license === 'MIT'
        ? { allowed: true }
        : { allowed: false, message: `${license} is not allowed`, help: 'use MIT' },
    afterPublish: (version) => void told.push(version),
  })
  const refused = registry.register(signedVersion({ ...metadataOf('acme/web@1.0.0'), license: 'GPL-3.0' }))
  await expect(refused).rejects.toMatchObject({
    reason: 'PUBLISH_REFUSED',
    message: 'plugin rule refuses acme/web@1.0.0: GPL-3.0 is not allowed',
    help: 'use MIT',
  })
  await expect(
    registry.get({
      name: parsePackageRef('acme/web').name,
      namespace: parsePackageRef('acme/web').namespace,
    }),
  ).rejects.toMatchObject({
    reason: 'PACKAGE_NOT_FOUND',
  })
  const allowed = signedVersion({ ...metadataOf('acme/web@1.0.1'), license: 'MIT' })
  await registry.register(allowed)
  // The same again publishes nothing.
  await registry.register(allowed)
  expect(told).toMatchObject([{ id: { namespace: 'acme', name: 'web', version: '1.0.1' }, license: 'MIT' }])
})

test('a resolution does not choose versions that a plugin takes away, and says so if none is left', async () => {
  const removed = new Set(['1.1.0'])
  await using registry = await registryWith({
    name: 'young',
    beforeResolve: ({ packages }) => ({
      remove: packages.flatMap(({ name, versions }) =>
        versions.filter(({ version }) => removed.has(version)).map(({ version }) => ({ name, version })),
      ),
    }),
  })
  for (const version of ['1.0.0', '1.1.0'])
    await registry.register(signedVersion(metadataOf(`acme/web@${version}`)))
  const request = { roots: [{ ref: parsePackageRef('acme/web'), requirement: '^1.0.0' }] }
  const { packages } = await registry.resolveDependencies(request)
  expect(packages.map(({ version }) => version.id.version)).toEqual(['1.0.0'])
  removed.add('1.0.0')
  await expect(registry.resolveDependencies(request)).rejects.toThrow(
    'plugins of the registry took away acme/web@1.0.0, acme/web@1.1.0',
  )
})

test('the score of a plugin is a part of the quality, and the weights still add up to 1', async () => {
  await using registry = await registryWith({
    name: 'house-style',
    score: () => ({ score: 0.25, advice: 'write more' }),
  })
  await registry.register(signedVersion(metadataOf('acme/web@1.0.0')))
  const { parts } = await registry.getQuality(parsePackageRef('acme/web'))
  expect(parts.at(-1)).toEqual({ name: 'house-style', score: 0.25, weight: 0.1 / 1.1, advice: 'write more' })
  expect(parts.reduce((sum, { weight }) => sum + weight, 0)).toBeCloseTo(1)
})
