import { bytesToHex } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { LIMITS } from '../model/limit.js'
import { formatPackageId, type PackageId, parsePackageId } from '../model/package-id.js'
import { formatQuotaScope, parseQuotaScope } from '../model/quota-scope.js'
import type { JsonFields } from './json-fields.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** What a plugin can take part in. Apply uses this list, so it may change only with a new cluster version. */
const HOOKS = ['beforePublish', 'afterPublish', 'beforeResolve', 'score', 'readManifest'] as const
export type PluginHook = (typeof HOOKS)[number]

/** A plugin that all nodes run, from a package in the registry. */
export interface PinnedPlugin {
  /** Lower-case letters, digits and hyphens. */
  readonly plugin: string
  readonly package: PackageId
  /** Hash of the archive of the package. */
  readonly packageSha256: Digest
  /** Hash of the WebAssembly file in it. */
  readonly wasmSha256: Digest
  readonly hooks: readonly PluginHook[]
  /** The plugin can read them. */
  readonly settings: Readonly<Record<string, string>>
  /** The packages that it is for: namespaces, or `/` for those without one. Empty: all. */
  readonly namespaces: readonly string[]
  /** What becomes of a publish if the plugin fails. */
  readonly onFailure: 'refuse' | 'allow'
}

/** A change to the plugins of the registry. Only an admin may make it. */
export type PluginChange =
  /** Adds a plugin, or replaces the one of that name. */
  | ({ readonly action: 'setPlugin' } & PinnedPlugin)
  | { readonly action: 'removePlugin'; readonly plugin: string }

export function isPluginChange(change: { readonly action: string }): change is PluginChange {
  return change.action === 'setPlugin' || change.action === 'removePlugin'
}

/** Returns the name of a plugin that comes from a package of this name, unless an admin chooses another. */
export function defaultPluginName(packageName: string): string {
  const name = packageName.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-')
  return name.replace(/^-/, '').slice(0, 64) || 'plugin'
}

export function pluginChangeArguments(change: PluginChange) {
  if (change.action === 'removePlugin') return { plugin: change.plugin }
  const { plugin, packageSha256, wasmSha256, hooks, settings, namespaces, onFailure } = change
  return {
    plugin,
    package: formatPackageId(change.package),
    packageSha256,
    wasmSha256,
    hooks: hooks.join(','),
    settings: Object.keys(settings).length === 0 ? undefined : settings,
    namespaces: namespaces.join(',') || undefined,
    onFailure: onFailure === 'allow' ? onFailure : undefined,
  }
}

/** @throws INVALID_ARGUMENT, INVALID_NAME, INVALID_VERSION */
export function readPluginChange(action: PluginChange['action'], fields: JsonFields): PluginChange {
  const plugin = fields.text('plugin')
  if (!/^[a-z0-9][a-z0-9-]{0,63}$/.test(plugin))
    throw fields.refused('plugin', 'does not have 1 to 64 lower-case letters, digits and hyphens')
  if (action === 'removePlugin') return { action, plugin }
  const digest = (name: string) => bytesToHex(fields.bytes(name, 32)) as Digest
  const namespaces = fields.optionalText('namespaces')?.split(',') ?? []
  return {
    action,
    plugin,
    package: parsePackageId(fields.text('package'), 'arguments.package', fields.namespaceRule),
    packageSha256: digest('packageSha256'),
    wasmSha256: digest('wasmSha256'),
    hooks: fields
      .text('hooks')
      .split(',')
      .map((text) => hookOf(text, fields)),
    settings: readSettings(fields),
    namespaces: namespaces.map((text) =>
      formatQuotaScope(parseQuotaScope(text, 'arguments.namespaces', fields.namespaceRule)),
    ),
    onFailure:
      fields.optionalText('onFailure') === undefined ? 'refuse' : fields.oneOf('onFailure', ['allow']),
  }
}

function hookOf(text: string, fields: JsonFields): PluginHook {
  const found = HOOKS.find((hook) => hook === text)
  if (found !== undefined) return found
  throw fields.refused('hooks', `has an entry that is not one of ${HOOKS.join(', ')}`)
}

/** The length of the whole signed text limits them. */
function readSettings(fields: JsonFields): Readonly<Record<string, string>> {
  const given = fields.optionalObject('settings') ?? {}
  const entries = Object.entries(given).sort(([one], [other]) => (one < other ? -1 : 1))
  if (entries.length > LIMITS.pluginSettingsMax)
    throw fields.refused('settings', `has ${entries.length} entries, more than ${LIMITS.pluginSettingsMax}`)
  if (!entries.every(([name, text]) => name !== '' && typeof text === 'string'))
    throw fields.refused('settings', 'is not a JSON object of texts')
  return Object.fromEntries(entries) as Readonly<Record<string, string>>
}
