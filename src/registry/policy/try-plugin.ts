import { createHash } from 'node:crypto'
import { defaultPluginName, type PluginHook } from '../../access/plugin-change.js'
import { readWasmFile } from '../../archive/wasm-file.js'
import type { Digest } from '../../model/content-hash.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { formatPackageId, type PackageId } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import { callerName } from '../access/caller-name.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import { storedVersionFor } from './plugin-input.js'

/** A plugin in a published package, and perhaps a version that it looks at. */
export interface PluginTrial {
  readonly package: PackageId
  readonly settings: Readonly<Record<string, string>>
  readonly version?: PackageId | undefined
}

export interface TriedPlugin {
  readonly index: number
  readonly packageSha256: Digest
  readonly wasmSha256: Digest
  readonly hooks: readonly PluginHook[]
  /** Why it would refuse to publish the version. */
  readonly refusal?: MarketplaceError | undefined
  readonly score?: { readonly score: number; readonly advice?: string } | undefined
}

/**
 * Runs a plugin on this node, apart from those of the registry. Changes nothing.
 * @throws VERSION_NOT_FOUND, FILE_INVALID, VERSION_UNSUPPORTED, LIMIT_EXCEEDED, OVERLOADED; INTERNAL if the plugin fails
 */
export async function tryPlugin(
  context: RegistryContext,
  { package: id, settings, version }: PluginTrial,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<TriedPlugin> {
  const { index, packageSha256, subject } = await (async () => {
    await using view = await openView(context, demand, options)
    const content = view.version(id)?.content
    if (content === undefined) throw missing(id)
    const found = version && view.version(version)
    if (version !== undefined && found === undefined) throw missing(version)
    return {
      index: view.appliedIndex,
      packageSha256: content.sha256,
      subject: found && storedVersionFor(found),
    }
  })()
  const trial = async () => {
    const wasm = await readWasmFile((await context.blobs.read(packageSha256)).body, packageSha256)
    await using host = context.plugins.apart()
    const hooks = await host.load({ name: defaultPluginName(id.name), bytes: async () => wasm, settings })
    const found = {
      index,
      packageSha256,
      hooks,
      wasmSha256: createHash('sha256').update(wasm).digest('hex') as Digest,
    }
    if (subject === undefined) return found
    const refusal = await host.beforePublish(subject).then(
      () => undefined,
      (error: unknown) => {
        if (hasReason(error, 'PUBLISH_REFUSED')) return error
        throw error
      },
    )
    const [score] = await host.score(subject)
    return { ...found, refusal, score }
  }
  return context.pluginTrials.run(trial, {
    caller: callerName(options.caller),
    waitMs: LIMITS.pluginWaitMs,
    signal: options.signal,
  })
}

function missing(id: PackageId): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'version',
    message: `there is no package file of ${formatPackageId(id)} in this registry`,
    help: 'name a version that is published: ggen-market info NAME --versions',
  })
}
