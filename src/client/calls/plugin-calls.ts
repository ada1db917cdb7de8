import type { PinnedPlugin } from '../../access/plugin-change.js'
import type { Reflected } from '../../interface/answer.js'
import type { Signer } from '../../interface/crypto-verifier.js'
import { type Digest, toDigest } from '../../model/content-hash.js'
import type { PackageId } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { type Received, textOrAbsent } from '../../wire/message.js'
import { packageIdFromMessage, packageIdToMessage } from '../../wire/package-id-message.js'
import { readDemandToMessage } from '../../wire/request-options.js'
import type { RpcClient } from '../transport/rpc-client.js'
import type { AccessCalls } from './access-calls.js'

/** How a plugin is run. */
export interface PluginSettings {
  /** The plugin can read them. */
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** The packages that it is for: namespaces, or `/` for those without one. Default: all. */
  readonly namespaces?: readonly string[] | undefined
  /** What becomes of a publish if the plugin fails. Default `refuse`. */
  readonly onFailure?: 'refuse' | 'allow' | undefined
}

/** What a plugin did when it was tried. */
export interface PluginTrial extends Reflected {
  readonly packageSha256: Digest
  readonly wasmSha256: Digest
  readonly hooks: PinnedPlugin['hooks']
  /** Why it would refuse to publish the version, and what the publisher could do. */
  readonly refusal: { readonly message: string; readonly help: string } | undefined
  /** From 0 to 1, if the plugin gives scores. */
  readonly score: number | undefined
}

/** Plugins that all nodes run. Available as `client.plugins`. */
export class PluginCalls {
  constructor(
    private readonly cluster: () => Promise<RpcClient>,
    private readonly access: AccessCalls,
  ) {}

  /**
   * Lets all nodes run the plugin in a published package, in place of one of the same name. A node tries it first. Only an admin may do this.
   * @throws NOT_ALLOWED, LIMIT_EXCEEDED, and the errors of {@link try}
   */
  async add(
    signer: Signer,
    plugin: string,
    id: PackageId,
    { settings = {}, namespaces = [], onFailure = 'refuse' }: PluginSettings = {},
  ): Promise<PinnedPlugin & Reflected & { readonly changed: boolean }> {
    const { packageSha256, wasmSha256, hooks } = await this.try(id, { settings })
    const pinned = {
      plugin,
      package: id,
      packageSha256,
      wasmSha256,
      hooks,
      settings,
      namespaces,
      onFailure,
    }
    return { ...pinned, ...(await this.access.change(signer, { action: 'setPlugin', ...pinned })) }
  }

  /** @throws NOT_ALLOWED */
  remove(signer: Signer, plugin: string): Promise<Reflected & { readonly changed: boolean }> {
    return this.access.change(signer, { action: 'removePlugin', plugin })
  }

  async list(demand: ReadDemand = {}): Promise<Reflected & { readonly plugins: readonly PinnedPlugin[] }> {
    const answer = await (await this.cluster()).read('policies', 'listPlugins', readDemandToMessage(demand))
    const { index, historyId, plugins } = answer
    return { index, historyId, plugins: plugins.map(pluginFromMessage) }
  }

  /**
   * Runs the plugin in a published package once. Changes nothing.
   * @param version the published version that it looks at. Absent: the plugin is only loaded
   * @throws VERSION_NOT_FOUND; FILE_INVALID, VERSION_UNSUPPORTED or LIMIT_EXCEEDED if it cannot run; INTERNAL if it fails
   */
  async try(
    id: PackageId,
    { settings = {}, version }: Pick<PluginSettings, 'settings'> & { readonly version?: PackageId } = {},
    demand: ReadDemand = {},
  ): Promise<PluginTrial> {
    const request = {
      package: packageIdToMessage(id),
      settings: Object.entries(settings).map(([name, value]) => ({ name, value })),
      version: version === undefined ? null : packageIdToMessage(version),
      ...readDemandToMessage(demand),
    }
    const answer = await (await this.cluster()).read('policies', 'tryPlugin', request)
    const { refusal, help, hooks, index, historyId } = answer
    return {
      index,
      historyId,
      hooks: hooks as PinnedPlugin['hooks'],
      score: answer.score,
      packageSha256: toDigest(answer.packageSha256),
      wasmSha256: toDigest(answer.wasmSha256),
      refusal: textOrAbsent(refusal) === undefined ? undefined : { message: refusal, help },
    }
  }
}

function pluginFromMessage(message: Received<'Plugin'>): PinnedPlugin {
  const { name, hooks, settings, namespaces, allowOnFailure } = message
  return {
    plugin: name,
    package: packageIdFromMessage(message.package, 'package'),
    packageSha256: toDigest(message.packageSha256),
    wasmSha256: toDigest(message.wasmSha256),
    hooks: hooks as PinnedPlugin['hooks'],
    settings: Object.fromEntries(settings.map((each) => [each.name, each.value])),
    namespaces,
    onFailure: allowOnFailure ? 'allow' : 'refuse',
  }
}
