import { readFile } from 'node:fs/promises'
import { hasReason, MarketplaceError } from '../model/error.js'
import { LIMITS } from '../model/limit.js'
import { type PackageId, type PackageRef, parsePackageRef } from '../model/package-id.js'
import type { Logger } from '../runtime/logger.js'
import type {
  HookName,
  HookTypes,
  ManifestFile,
  Plugin,
  PluginScore,
  PluginVersion,
  ResolveCandidates,
  ResolveRemovals,
  WasmFile,
  WasmPlugin,
} from './plugin.js'
import { checkAnswer } from './plugin-answer.js'
import type { PluginLimits } from './plugin-thread.js'
import { TrustedRunner } from './trusted-runner.js'
import { type PluginRunner, WasmRunner } from './wasm-runner.js'

export interface PluginHostOptions {
  readonly logger: Logger
  /** Returns the scopes of a package, for plugins that are only for some. Default: the namespace in its name. */
  readonly scopesOf?: ((ref: PackageRef) => readonly (string | undefined)[]) | undefined
  /** For tests. Default: {@link LIMITS}. */
  readonly limits?: Partial<PluginLimits> | undefined
}

/** What one plugin answered. */
interface Answered<Name extends HookName> {
  readonly plugin: string
  readonly answer: HookTypes[Name]['answer']
}

/** `afterPublish` calls in progress. Further ones are left out, and logged. */
const AFTER_PUBLISH_MAX = 256
/** How long closing waits for them. */
const CLOSE_MS = 5_000

/**
 * The plugins of one registry. A hook that decides (`beforePublish`, `beforeResolve`, `readManifest`) fails the call if its plugin fails: a rule
 * that could not be checked is not skipped. The others are left out. Each fault is logged with the name of the plugin.
 */
export class PluginHost implements AsyncDisposable {
  /** By name. Those of {@link use} are in `#used` as well, by the same {@link usedKey}. */
  readonly #plugins = new Map<string, PluginRunner>()
  readonly #used = new Map<string, { readonly form: string; readonly plugin: WasmPlugin }>()
  readonly #after = new Set<Promise<void>>()

  constructor(private readonly options: PluginHostOptions) {}

  /** Adds a plugin that runs in this process, or replaces the one of that name. @returns its hooks; @throws CONFIG_INVALID if it has no usable name */
  add(plugin: Plugin): readonly HookName[] {
    const runner = new TrustedRunner(plugin)
    this.#put(runner)
    return runner.names
  }

  /**
   * Adds a WebAssembly plugin, or replaces the one of that name, and proves that it can run.
   * @returns the hooks that it has
   * @throws FILE_INVALID, VERSION_UNSUPPORTED, HASH_MISMATCH, LIMIT_EXCEEDED, and the errors of `bytes`
   */
  async load(plugin: WasmPlugin): Promise<readonly HookName[]> {
    const runner = new WasmRunner({ ...plugin, hooks: undefined }, this.options)
    const hooks = await runner.hooks()
    this.#put(runner)
    return [...hooks]
  }

  /** Adds a plugin of either kind. @throws the errors of {@link add} and {@link load}; FILE_INVALID if there is no such file */
  async take(plugin: Plugin | WasmFile): Promise<readonly HookName[]> {
    if (!('wasm' in plugin)) return this.add(plugin)
    const { name, wasm, settings } = plugin
    return this.load({
      name,
      settings,
      bytes: async () => (typeof wasm === 'string' ? readWasm(wasm) : wasm),
    })
  }

  /**
   * Keeps exactly these WebAssembly plugins, beside those of {@link add} and {@link load}. It does not wait: a plugin is loaded when it is first
   * needed. If that fails, its hooks fail as if the plugin did. Call it with the list of the registry as often as you like. What this node has
   * beside them changes nothing: its number of plugins, or one with the same name.
   */
  use(plugins: readonly WasmPlugin[]): void {
    const wanted = new Set(plugins.map(({ name }) => usedKey(name)))
    for (const key of this.#used.keys()) {
      if (wanted.has(key)) continue
      this.#used.delete(key)
      this.remove(key)
    }
    for (const plugin of plugins) {
      const key = usedKey(plugin.name)
      const form = JSON.stringify([plugin.hash, plugin.settings])
      if (this.#used.get(key)?.form !== form) this.#replace(key, new WasmRunner(plugin, this.options))
      this.#used.set(key, { form, plugin })
    }
  }

  /** Returns a host without plugins, to try one. The caller closes it. */
  apart(): PluginHost {
    return new PluginHost(this.options)
  }

  /** Removes a plugin, if there is one of that name. Its calls in progress end as if it had not been asked. */
  remove(name: string): void {
    const runner = this.#plugins.get(name)
    this.#plugins.delete(name)
    void runner?.[Symbol.asyncDispose]()
  }

  /** Whether there is any plugin. Without one, callers need not prepare the input of a hook. */
  get isEmpty(): boolean {
    return this.#plugins.size === 0
  }

  /** @throws PUBLISH_REFUSED if a plugin refuses the version; INTERNAL if one fails; OVERLOADED */
  async beforePublish(version: PluginVersion): Promise<void> {
    for (const { plugin, answer } of await this.#ask('beforePublish', version)) {
      if (answer.allowed) continue
      throw new MarketplaceError({
        reason: 'PUBLISH_REFUSED',
        message: `plugin ${plugin} refuses ${nameOf(version)}: ${answer.message}`,
        help: answer.help ?? 'change the package, or ask an admin of the registry about the plugin',
        details: { plugin },
      })
    }
  }

  /** Tells the plugins of a published version. Nobody waits for them. */
  afterPublish(version: PluginVersion): void {
    if (this.isEmpty) return
    if (this.#after.size >= AFTER_PUBLISH_MAX) {
      this.options.logger.warn(
        { version: nameOf(version) },
        'too many after_publish hooks are running; left out',
      )
      return
    }
    const told = this.#ask('afterPublish', version).then(
      () => {},
      () => {},
    )
    this.#after.add(told)
    void told.then(() => this.#after.delete(told))
  }

  /** Returns the versions that a resolution must not choose. @throws INTERNAL if a plugin fails; OVERLOADED */
  async beforeResolve(candidates: ResolveCandidates): Promise<ResolveRemovals> {
    const answers = await this.#ask('beforeResolve', candidates)
    return { remove: answers.flatMap(({ answer }) => answer.remove) }
  }

  /** Returns the score that each plugin gives to a version. One that fails gives none. */
  async score(version: PluginVersion): Promise<readonly (PluginScore & { readonly plugin: string })[]> {
    const answers = await this.#ask('score', version)
    return answers.map(({ plugin, answer }) => ({ plugin, ...answer }))
  }

  /**
   * Returns what the first plugin that knows the file reads from it.
   * @throws INTERNAL if a plugin fails; OVERLOADED
   */
  async readManifest(file: ManifestFile): Promise<Readonly<Record<string, unknown>> | undefined> {
    const answers = await this.#ask('readManifest', file)
    return answers.find(({ answer }) => answer.manifest !== null)?.answer.manifest ?? undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    let timer: NodeJS.Timeout | undefined
    const longEnough = new Promise((resolve) => {
      timer = setTimeout(resolve, CLOSE_MS)
    })
    await Promise.race([Promise.all(this.#after), longEnough])
    clearTimeout(timer)
    const plugins = [...this.#plugins.values()]
    this.#plugins.clear()
    await Promise.all(plugins.map((plugin) => plugin[Symbol.asyncDispose]()))
  }

  /** Asks all plugins that have the hook, at once. Answers come in the order of the plugins. */
  async #ask<Name extends HookName>(hook: Name, input: HookTypes[Name]['input']): Promise<Answered<Name>[]> {
    const asked = [...this.#plugins].map(([key, plugin]) => this.#askOne(key, plugin, hook, input))
    return (await Promise.all(asked)).filter((each) => each !== undefined)
  }

  async #askOne<Name extends HookName>(
    key: string,
    plugin: PluginRunner,
    hook: Name,
    all: HookTypes[Name]['input'],
  ): Promise<Answered<Name> | undefined> {
    const { namespaces = [], onFailure } = this.#used.get(key)?.plugin ?? {}
    const input = partOf(all, namespaces, this.options)
    if (input === undefined) return undefined
    try {
      if (!(await plugin.hooks()).has(hook)) return undefined
      return { plugin: plugin.name, answer: checkAnswer(hook, await plugin.run(hook, input), input) }
    } catch (error) {
      const current = this.#plugins.get(key)
      // It was removed meanwhile, which also ends its calls. Another one of that name takes its place.
      if (current !== plugin) return current && this.#askOne(key, current, hook, all)
      const why = (error as Error).message
      this.options.logger.warn({ plugin: plugin.name, hook, why }, 'a plugin failed')
      if (hook === 'score' || hook === 'afterPublish') return undefined
      if (hook === 'beforePublish' && onFailure === 'allow') return undefined
      throw hasReason(error, 'OVERLOADED') ? error : failed(plugin.name, hook, why, error)
    }
  }

  #put(runner: PluginRunner): void {
    if (!/^[a-z0-9][a-z0-9-]{0,63}$/.test(runner.name))
      throw new MarketplaceError({
        reason: 'CONFIG_INVALID',
        field: 'name',
        message: `${JSON.stringify(runner.name)} is not a name for a plugin`,
        help: 'use up to 64 lower-case letters, digits and hyphens',
      })
    const isNew = !this.#plugins.has(runner.name)
    if (isNew && this.#plugins.size - this.#used.size >= LIMITS.pluginsMax)
      throw new MarketplaceError({
        reason: 'LIMIT_EXCEEDED',
        message: `plugin ${runner.name} would be one more than the limit of ${LIMITS.pluginsMax}`,
        help: 'remove a plugin first',
      })
    this.#replace(runner.name, runner)
  }

  #replace(key: string, runner: PluginRunner): void {
    this.remove(key)
    this.#plugins.set(key, runner)
  }
}

/** No name of a plugin looks like this. */
function usedKey(name: string): string {
  return `registry:${name}`
}

/** Returns what a plugin for these namespaces hears of. Undefined if that is nothing. */
function partOf<Input extends HookTypes[HookName]['input']>(
  input: Input,
  namespaces: readonly string[],
  { scopesOf = (ref) => [ref.namespace] }: PluginHostOptions,
): Input | undefined {
  if (namespaces.length === 0) return input
  const isFor = (ref: PackageRef) => scopesOf(ref).some((each) => namespaces.includes(each ?? '/'))
  if ('id' in input) return isFor(input.id as PackageId) ? input : undefined
  if (!('packages' in input)) return input
  const packages = input.packages.filter(({ name }) => isFor(parsePackageRef(name)))
  return packages.length === 0 ? undefined : { ...input, packages }
}

async function readWasm(path: string): Promise<Uint8Array> {
  try {
    return await readFile(path)
  } catch (cause) {
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: path,
      message: `${path} cannot be read: ${(cause as Error).message}`,
      help: 'name the .wasm file of a plugin',
      cause,
    })
  }
}

function nameOf({ id: { namespace, name, version } }: PluginVersion): string {
  return `${namespace === undefined ? '' : `${namespace}/`}${name}@${version}`
}

function failed(plugin: string, hook: HookName, why: string, cause: unknown): MarketplaceError {
  return new MarketplaceError({
    reason: 'INTERNAL',
    message: `plugin ${plugin} failed in ${hook}: ${why}`,
    help: 'ask an admin of the registry to fix or remove the plugin',
    details: { plugin, hook },
    cause,
  })
}
