import { afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import { buildFaultyPlugin } from '../../../test/plugins/faulty-plugin.js'
import {
  archiveOf,
  inChunks,
  metadataOf,
  signedPublish,
  signedVersion,
} from '../../../test/registry/signed-package.js'
import { openTestRegistry, type TestRegistry } from '../../../test/registry/test-registry.js'
import { access, changes } from '../../../test/state/access.js'
import { people } from '../../../test/state/people.js'
import type { PinnedPlugin } from '../../access/plugin-change.js'
import { parsePackageId, parsePackageRef } from '../../model/package-id.js'
import { resolveDependencies } from '../package/resolve-dependencies.js'
import { publish } from '../publish/publish.js'
import { register } from '../publish/register.js'
import { getQuality } from '../statistics/package-quality.js'
import { checkVersion } from './evaluate-policies.js'
import { tryPlugin } from './try-plugin.js'

const RULE = parsePackageId('acme/rule@1.0.0')
let wasm: Uint8Array
let registry: TestRegistry
beforeAll(async () => {
  wasm = await buildFaultyPlugin()
})
beforeEach(async () => {
  registry = await openTestRegistry()
  await change(changes.claim('ada'))
  await publishPlugin('acme/rule@1.0.0', { 'plugin.wasm': wasm })
})
afterEach(() => registry[Symbol.asyncDispose]())

async function change(what: Parameters<typeof access>[0]) {
  const { clusterId } = registry.state
  const { result } = await registry.state.propose(access(what, 'ada', { signedAtMs: Date.now(), clusterId }))
  return result
}

async function publishPlugin(id: string, files: Readonly<Record<string, Uint8Array>>, kind = 'plugin') {
  const metadata = metadataOf(id, { kind })
  const archive = await archiveOf(metadata, files)
  await publish(registry.context, signedPublish(metadata, archive), inChunks(archive))
}

/** Sets the plugin with what a trial found out. */
async function pin(does: string, more: Partial<PinnedPlugin> = {}) {
  const settings = { does }
  const { packageSha256, wasmSha256, hooks } = await tryPlugin(
    registry.context,
    { package: RULE, settings },
    {},
  )
  return change({
    action: 'setPlugin',
    plugin: 'rule',
    package: RULE,
    packageSha256,
    wasmSha256,
    hooks,
    settings,
    namespaces: [],
    onFailure: 'refuse',
    ...more,
  })
}

const registered = (id: string) => register(registry.context, signedVersion(metadataOf(id)))

test('a plugin in the state evaluates publishes until it is removed', async () => {
  await registered('acme/web@0.9.0')
  expect(await pin('repeat')).toMatchObject({ changed: true })
  expect(await pin('repeat')).toMatchObject({ changed: false })
  await expect(registered('acme/web@1.0.0')).rejects.toMatchObject({
    reason: 'PUBLISH_REFUSED',
    message: expect.stringContaining('plugin rule refuses acme/web@1.0.0'),
  })
  await expect(checkVersion(registry.context, metadataOf('acme/web@1.0.0'), {})).rejects.toMatchObject({
    reason: 'PUBLISH_REFUSED',
  })
  // What is published needs no evaluation.
  expect(await registered('acme/web@0.9.0')).toMatchObject({ created: false })
  await pin('nothing special')
  expect(await registered('acme/web@1.0.0')).toMatchObject({ created: true })
  await pin('repeat')
  expect(await change({ action: 'removePlugin', plugin: 'rule' })).toMatchObject({ changed: true })
  expect(await registered('acme/web@1.0.1')).toMatchObject({ created: true })
})

test('a plugin that fails refuses a publish, unless an admin wants it otherwise', async () => {
  await pin('no JSON')
  await expect(registered('acme/web@1.0.0')).rejects.toMatchObject({
    message: expect.stringContaining('plugin rule failed in beforePublish'),
  })
  await pin('no JSON', { onFailure: 'allow' })
  expect(await registered('acme/web@1.0.0')).toMatchObject({ created: true })
})

test('a plugin for some namespaces hears of no others', async () => {
  await pin('repeat', { namespaces: ['acme', '/'] })
  await registered('other/web@1.0.0')
  for (const id of ['acme/web@1.0.0', 'web@1.0.0'])
    await expect(registered(id)).rejects.toMatchObject({ reason: 'PUBLISH_REFUSED' })
})

test('a plugin for a namespace hears of a prefix while that is linked', async () => {
  await pin('repeat', { namespaces: ['acme'] })
  await registered('crates/acme-web@1.0.0')
  await change(people.linkPrefix('acme', 'cargo:acme-*'))
  await expect(registered('crates/acme-web@1.0.1')).rejects.toMatchObject({ reason: 'PUBLISH_REFUSED' })
  await change(people.unlinkPrefix('acme', 'cargo:acme-*'))
  await registered('crates/acme-web@1.0.1')
})

test('the package file of a plugin stays until the plugin is removed', async () => {
  await pin('repeat')
  await using before = await registry.state.view()
  const { packageSha256 } = before.policies.plugins[0] ?? {}
  expect(before.blobs.reference(packageSha256 as never)).toMatchObject({ references: 2 })
  await change({ action: 'removePlugin', plugin: 'rule' })
  await using after = await registry.state.view()
  expect(after.blobs.reference(packageSha256 as never)).toMatchObject({ references: 1 })
})

test('only a package with one WebAssembly file can be a plugin', async () => {
  await publishPlugin('acme/empty@1.0.0', {})
  await publishPlugin('acme/two@1.0.0', { 'a.wasm': wasm, 'b.wasm': wasm })
  for (const id of ['acme/empty@1.0.0', 'acme/two@1.0.0'])
    await expect(
      tryPlugin(registry.context, { package: parsePackageId(id), settings: {} }, {}),
    ).rejects.toMatchObject({ reason: 'FILE_INVALID' })
  expect(await pin('repeat', { packageSha256: 'ab'.repeat(32) as never })).toMatchObject({
    reason: 'HASH_MISMATCH',
  })
  await publishPlugin('acme/tool@1.0.0', { 'plugin.wasm': wasm }, 'tool')
  expect(await pin('repeat', { package: parsePackageId('acme/tool@1.0.0') })).toMatchObject({
    message: 'acme/tool@1.0.0 has the kind tool, not plugin',
  })
})

test('a trial says what a plugin thinks of a version', async () => {
  await registered('acme/web@1.0.0')
  const version = parsePackageId('acme/web@1.0.0')
  const settings = { does: 'repeat' }
  const tried = await tryPlugin(registry.context, { package: RULE, settings, version }, {})
  expect(tried.hooks).toContain('beforePublish')
  expect(tried.refusal?.message).toContain('refuses acme/web@1.0.0: got')
  const { refusal, score } = await tryPlugin(registry.context, { package: RULE, settings: {}, version }, {})
  expect(refusal).toBeUndefined()
  expect(score).toMatchObject({ score: 1 })
})

/** Removes the plugin, as another node would: this one goes on showing the state before, until a read demands a newer one. */
async function removeElsewhere() {
  const { state, context } = registry
  const view = state.view.bind(state)
  const old = await view()
  const before = [old]
  context.pinnedPlugins.follow(old)
  context.pinnedPlugins[Symbol.dispose]()
  await change({ action: 'removePlugin', plugin: 'rule' })
  state.view = async (options) => (options?.consistency === 'stale' && before.pop()) || view(options)
}

test.each(['repeat', 'no JSON'])(
  'a removed plugin that does %s stops no publish, also on a node that is behind',
  async (does) => {
    await pin(does)
    await removeElsewhere()
    expect(await registered('acme/web@1.0.0')).toMatchObject({ created: true })
  },
)

test('a plugin is asked once about a version that it refuses', async () => {
  await pin('repeat')
  const asked = vi.spyOn(registry.context.plugins, 'beforePublish')
  await expect(registered('acme/web@1.0.0')).rejects.toMatchObject({ reason: 'PUBLISH_REFUSED' })
  expect(asked).toHaveBeenCalledOnce()
})

test('a read uses the plugins of the state that it reads, also before the node has taken notice of them', async () => {
  const { context } = registry
  const ref = parsePackageRef('acme/rule')
  context.pinnedPlugins[Symbol.dispose]()
  await pin('nothing special')
  expect((await getQuality(context, ref, {})).parts.at(-1)).toMatchObject({ name: 'rule', score: 1 })
  await change({ action: 'removePlugin', plugin: 'rule' })
  await resolveDependencies(context, { roots: [{ ref, requirement: '*' }] }, {})
  expect(context.plugins.isEmpty).toBe(true)
})
