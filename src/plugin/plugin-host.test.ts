import { beforeAll, describe, expect, test } from 'vitest'
import { buildFaultyPlugin } from '../../test/plugins/faulty-plugin.js'
import { LIMITS } from '../model/limit.js'
import type { Logger } from '../runtime/logger.js'
import type { Plugin, PluginVersion } from './plugin.js'
import { PluginHost } from './plugin-host.js'

const VERSION: PluginVersion = {
  id: { namespace: 'acme', name: 'web', version: '1.0.0' },
  kind: 'library',
  authors: [],
  keywords: [],
  categories: [],
  capabilities: [],
  dependencies: [],
  keyIds: [],
}

/** Other tests may take most of the processors. */
const PATIENT = { pluginPassedMs: 60_000, pluginWaitMs: 60_000 }

let faulty: Uint8Array
beforeAll(async () => {
  faulty = await buildFaultyPlugin()
})

function hostWith(limits = {}) {
  const lines: Record<string, unknown>[] = []
  const keep = (fields: Record<string, unknown>) => void lines.push(fields)
  const logger: Logger = { debug: keep, info: keep, warn: keep, error: keep, child: () => logger }
  return { host: new PluginHost({ logger, limits: { ...PATIENT, ...limits } }), lines }
}

const doing = (does: string, name = 'faulty') => ({ name, bytes: async () => faulty, settings: { does } })

describe('a WebAssembly plugin', () => {
  test('gets its settings and its input, and starts anew for each call', async () => {
    const { host, lines } = hostWith()
    await using _ = host
    await host.load(doing('repeat'))
    await expect(host.beforePublish(VERSION)).rejects.toMatchObject({
      reason: 'PUBLISH_REFUSED',
      message: `plugin faulty refuses acme/web@1.0.0: got ${JSON.stringify(VERSION).length}`,
    })
    await host.load(doing('count'))
    for (const _ of [1, 2])
      await expect(host.beforePublish(VERSION)).rejects.toThrow(
        'plugin faulty refuses acme/web@1.0.0: call 1',
      )
    expect(lines).toEqual([])
  })

  test.each([
    ['loop', 'it ran longer than 500 ms'],
    ['memory', 'unreachable'],
    ['kit memory', 'it took more than 16777216 bytes through its kit'],
    ['recursion', 'Maximum call stack size exceeded'],
    ['giant output', 'its answer has 2097152 bytes; the limit is 1048576'],
    ['no JSON', 'its answer is not JSON'],
    ['nothing', 'its answer is not JSON'],
    ['other form', 'allowed in its answer is neither true nor false'],
    ['network', 'it asked for a URL, and plugins have no network'],
  ])('that does this fails its own call alone, and is named in the log: %s', async (does, why) => {
    const { host, lines } = hostWith({ pluginCallMs: 500 })
    await using _ = host
    expect(await host.load(doing(does))).toEqual(['beforePublish', 'afterPublish', 'score'])
    await expect(host.beforePublish(VERSION)).rejects.toMatchObject({
      reason: 'INTERNAL',
      message: `plugin faulty failed in beforePublish: ${why}`,
    })
    expect(lines).toEqual([{ plugin: 'faulty', hook: 'beforePublish', why }])
    expect(await host.score(VERSION)).toEqual([])
    await host.load(doing('nothing wrong'))
    await host.beforePublish(VERSION)
  })

  test('built for a newer interface is refused, and so is one with other bytes', async () => {
    const { host } = hostWith()
    await using _ = host
    const newer = await buildFaultyPlugin(2)
    await expect(host.load({ name: 'newer', bytes: async () => newer })).rejects.toMatchObject({
      reason: 'VERSION_UNSUPPORTED',
      message: 'plugin newer was built for version 2 of the plugin interface; this program has version 1',
    })
    await expect(host.load({ ...doing(''), hash: 'ab' })).rejects.toMatchObject({ reason: 'HASH_MISMATCH' })
    const text = { name: 'text', bytes: async () => Buffer.from('hello world') }
    await expect(host.load(text)).rejects.toThrow('plugin text cannot run: it is not a WebAssembly module')
    expect(host.isEmpty).toBe(true)
  })

  test('that is gone fails only the hooks that it had, until it is removed', async () => {
    const { host, lines } = hostWith()
    await using _ = host
    const gone = async () => {
      throw new Error('no node has its file')
    }
    host.use([{ name: 'gone', bytes: gone, hooks: ['beforePublish'] }])
    expect(await host.beforeResolve({ now: '', packages: [] })).toEqual({ remove: [] })
    await expect(host.beforePublish(VERSION)).rejects.toThrow(
      'plugin gone failed in beforePublish: no node has its file',
    )
    expect(lines).toEqual([{ plugin: 'gone', hook: 'beforePublish', why: 'no node has its file' }])
    host.use([])
    await host.beforePublish(VERSION)
  })

  test('of the registry stands beside one of this node with the same name, whatever the node has', async () => {
    const { host } = hostWith()
    await using _ = host
    host.add({ name: 'rule', beforePublish: () => ({ allowed: false, message: 'the node says no' }) })
    for (let i = 1; i < LIMITS.pluginsMax; i++) host.add({ name: `other-${i}` })
    host.use([{ ...doing('repeat', 'rule'), hooks: ['beforePublish'] }])
    await expect(host.beforePublish(VERSION)).rejects.toThrow('the node says no')
    host.add({ name: 'rule' })
    await expect(host.beforePublish(VERSION)).rejects.toThrow('plugin rule refuses acme/web@1.0.0: got')
    host.add({ name: 'rule', beforePublish: () => ({ allowed: false, message: 'the node says no' }) })
    host.use([])
    await expect(host.beforePublish(VERSION)).rejects.toThrow('the node says no')
    expect(() => host.add({ name: 'one-more' })).toThrow('one more than the limit')
  })

  test('that loops on one version still evaluates the others, and other plugins do not wait for it', async () => {
    const { host } = hostWith({ pluginCallMs: 20_000 })
    await using _ = host
    await host.load(doing('loop if tool'))
    const looping = host.beforePublish({ ...VERSION, kind: 'tool' }).then(() => 'removed')
    for (const _ of [1, 2]) await host.beforePublish(VERSION)
    await host.load(doing('nothing wrong', 'other'))
    await host.beforePublish(VERSION)
    expect(await Promise.race([looping, 'still running'])).toBe('still running')
    host.remove('faulty')
    expect(await looping).toBe('removed')
  })
})

describe('a plugin in this process', () => {
  const plugin = (hooks: Omit<Plugin, 'name'>): Plugin => ({ name: 'own', ...hooks })

  test('refuses, removes, scores and reads as a WebAssembly plugin does', async () => {
    const { host } = hostWith()
    await using _ = host
    const packages = [
      {
        name: 'web',
        versions: [{ version: '1.0.0', kind: 'library', publishedAt: '', yanked: false, deprecated: false }],
      },
    ]
    host.add(
      plugin({
        beforePublish: () => ({ allowed: false, message: 'no', help: 'ask' }),
        beforeResolve: () => ({ remove: [{ name: 'web', version: '1.0.0' }] }),
        score: async () => ({ score: 0.5 }),
        readManifest: ({ name }) => ({ manifest: name === 'known' ? { id: 'web@1.0.0' } : null }),
      }),
    )
    await expect(host.beforePublish(VERSION)).rejects.toMatchObject({
      reason: 'PUBLISH_REFUSED',
      help: 'ask',
    })
    expect(await host.beforeResolve({ now: '', packages })).toEqual({
      remove: [{ name: 'web', version: '1.0.0' }],
    })
    expect(await host.score(VERSION)).toEqual([{ plugin: 'own', score: 0.5 }])
    expect(await host.readManifest({ name: 'known', text: '' })).toEqual({ id: 'web@1.0.0' })
    expect(await host.readManifest({ name: 'other', text: '' })).toBe(undefined)
  })

  test('cannot add a version to a resolution, or take away one that it was not asked about', async () => {
    const { host } = hostWith()
    await using _ = host
    host.add(plugin({ beforeResolve: () => ({ remove: [{ name: 'web', version: '2.0.0' }] }) }))
    await expect(host.beforeResolve({ now: '', packages: [] })).rejects.toThrow(
      'remove in its answer names web@2.0.0, which is not among the candidates',
    )
  })

  test('needs a name that can stand in a log', () => {
    const { host } = hostWith()
    expect(() => host.add({ name: 'My plugin' })).toThrow('"My plugin" is not a name for a plugin')
  })
})
