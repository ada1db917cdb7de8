import type { PinnedPlugin, PluginChange, PluginHook } from '../../access/plugin-change.js'
import type { Decoder } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { decodePackageId, encodePackageId } from '../../model/metadata-codec.js'
import { formatPackageId } from '../../model/package-id.js'
import type { ApplyContext } from '../apply-context.js'
import { addBlobReference, removeBlobReference } from '../blob/blob-references.js'
import { keys } from '../key-layout.js'
import { readVersion } from '../package/versions.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { noteRuleChange } from './rules-index.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** A plugin, and the log index at which an admin set it. */
export interface StoredPlugin extends PinnedPlugin {
  readonly setIndex: number
}

type PluginContext = Pick<ApplyContext, 'writer' | 'index'>

/**
 * Adds or removes a plugin. The state refers to its package file, which therefore stays, even if somebody unpublishes the version.
 * @returns whether something changed
 * @throws VERSION_NOT_FOUND, INVALID_ARGUMENT, HASH_MISMATCH, LIMIT_EXCEEDED
 */
export function changePlugins(context: PluginContext, change: PluginChange): boolean {
  const { writer, index } = context
  const before = readPlugins(writer)
  const others = before.filter(({ plugin }) => plugin !== change.plugin)
  if (change.action === 'removePlugin') return replacePlugins(context, before, others)
  const { action: _, ...plugin } = change
  const old = before.find((each) => each.plugin === change.plugin)
  if (
    old !== undefined &&
    JSON.stringify({ ...plugin, setIndex: 0 }) === JSON.stringify({ ...old, setIndex: 0 })
  )
    return false
  // Other settings for the same package are fine, also after it was unpublished.
  if (old?.packageSha256 !== plugin.packageSha256) checkPackage(writer, plugin)
  if (others.length >= LIMITS.pluginsMax) throw tooMany()
  return replacePlugins(context, before, [...others, { ...plugin, setIndex: index }])
}

/** Removes the plugins that a stolen key set. */
export function removeDistrustedPlugins(context: PluginContext, distrusted: ReadonlySet<number>): void {
  const before = readPlugins(context.writer)
  replacePlugins(
    context,
    before,
    before.filter(({ setIndex }) => !distrusted.has(setIndex)),
  )
}

export function readPlugins(reader: StateReader): readonly StoredPlugin[] {
  return readBody(reader, keys.plugins(), (input) => input.list(() => decodePlugin(input))) ?? []
}

function replacePlugins(
  { writer, index }: PluginContext,
  before: readonly StoredPlugin[],
  after: readonly StoredPlugin[],
): boolean {
  const [added, removed] = [without(after, before), without(before, after)]
  if (added.length + removed.length === 0) return false
  // A file that stays must not lose its last reference in between.
  for (const { packageSha256 } of added) addBlobReference(writer, packageSha256, 0)
  for (const { packageSha256 } of removed) removeBlobReference(writer, packageSha256)
  writePlugins(writer, after)
  noteRuleChange(writer, index)
  return true
}

function without(all: readonly StoredPlugin[], others: readonly StoredPlugin[]): readonly StoredPlugin[] {
  return all.filter((each) => !others.includes(each))
}

function checkPackage(reader: StateReader, { package: id, packageSha256 }: PinnedPlugin): void {
  const version = readVersion(reader, id)
  const name = formatPackageId(id)
  const refused = (reason: 'VERSION_NOT_FOUND' | 'INVALID_ARGUMENT' | 'HASH_MISMATCH', message: string) =>
    new MarketplaceError({
      reason,
      field: 'arguments.package',
      message,
      help: 'publish a package of the kind plugin, with a WebAssembly file, and name its version',
    })
  if (version?.content === undefined)
    throw refused('VERSION_NOT_FOUND', `there is no package file of ${name} in this registry`)
  if (version.metadata.kind !== 'plugin')
    throw refused('INVALID_ARGUMENT', `${name} has the kind ${version.metadata.kind}, not plugin`)
  if (version.content.sha256 !== packageSha256)
    throw refused('HASH_MISMATCH', `${name} has sha256 ${version.content.sha256}, not ${packageSha256}`)
}

function writePlugins(writer: StateWriter, plugins: readonly StoredPlugin[]): void {
  if (plugins.length === 0) return writer.delete(keys.plugins())
  const out = bodyEncoder()
  out.list(plugins, (each) => {
    encodePackageId(out.text(each.plugin), each.package)
    out
      .hex(each.packageSha256, 32)
      .hex(each.wasmSha256, 32)
      .list(each.hooks, (hook) => out.text(hook))
    out.list(Object.entries(each.settings), ([name, text]) => out.text(name).text(text))
    out.list(each.namespaces, (namespace) => out.text(namespace))
    out.bool(each.onFailure === 'allow').uint(each.setIndex)
  })
  writer.put(keys.plugins(), out.view())
}

/** The fields are in the order of {@link PinnedPlugin}, so that equal plugins have the same JSON. */
function decodePlugin(input: Decoder): StoredPlugin {
  return {
    plugin: input.text(),
    package: decodePackageId(input),
    packageSha256: input.hex(32) as Digest,
    wasmSha256: input.hex(32) as Digest,
    hooks: input.list(() => input.text() as PluginHook),
    settings: Object.fromEntries(input.list(() => [input.text(), input.text()] as const)),
    namespaces: input.list(() => input.text()),
    onFailure: input.bool() ? 'allow' : 'refuse',
    setIndex: input.uint(),
  }
}

function tooMany(): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.plugin',
    message: `the registry has ${LIMITS.pluginsMax} plugins, the limit`,
    help: 'remove one that is not needed any more',
  })
}
