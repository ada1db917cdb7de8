import { afterEach, beforeEach, expect, test } from 'vitest'
import { metadataOf, signedVersion } from '../../../test/registry/signed-package.js'
import { openTestRegistry, type TestRegistry } from '../../../test/registry/test-registry.js'
import { packageKey, parsePackageRef } from '../../model/package-id.js'
import { register } from '../publish/register.js'
import { listUsedTogether } from './used-together.js'

let registry: TestRegistry
beforeEach(async () => {
  registry = await openTestRegistry()
})
afterEach(() => registry[Symbol.asyncDispose]())

async function add(name: string, ...dependencies: string[]): Promise<void> {
  const metadata = metadataOf(`${name}@1.0.0`, {
    dependencies: dependencies.map((each) => ({
      ...parsePackageRef(each),
      requirement: '*',
      kind: 'normal',
    })),
  })
  await register(registry.context, signedVersion(metadata))
}

async function usedWith(name: string) {
  const { packages, compared } = await listUsedTogether(registry.context, parsePackageRef(name), { limit: 0 })
  return { names: packages.map(({ summary }) => packageKey(summary.id)), compared }
}

test('the dependents of a popular package are a sample from the whole alphabet', async () => {
  for (const name of ['http', 'router', 'tracing']) await add(name)
  for (let at = 100; at < 300; at++) await add(`app-${at}`, 'http', 'router')
  for (let at = 0; at < 8; at++) await add(`worker-${at}`, 'http', 'tracing')
  const { names, compared } = await usedWith('http')
  expect(names).toContain('tracing')
  expect(compared).toBe(120)
})

test('packages are compared by their latest version', async () => {
  for (const name of ['http', 'router']) await add(name)
  for (const name of ['blog', 'shop']) await add(name, 'http', 'router')
  expect(await usedWith('http')).toEqual({ names: ['router'], compared: 2 })
  const latest = metadataOf('shop@2.0.0')
  await register(registry.context, signedVersion(latest))
  expect(await usedWith('http')).toEqual({ names: [], compared: 1 })
})
