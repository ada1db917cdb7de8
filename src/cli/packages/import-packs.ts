import { readdir } from 'node:fs/promises'
import { join, relative, resolve } from 'node:path'
import { GGEN_MANIFEST_NAMES } from '../../archive/ggen/ggen-manifest.js'
import type { ManifestName } from '../../archive/manifest.js'
import { counted } from '../../model/count.js'
import { MarketplaceError } from '../../model/error.js'
import type { CommandContext } from '../command-context.js'
import { type ImportOptions, importFolders } from './import.js'
import { type ManifestFlags, manifestOptionsOf } from './manifest-flags.js'
import { prepare, warningsOf } from './publish.js'

/** `ggen-market import packs [DIR]` publishes every pack of ggen below a folder. */
export async function importPacks(
  context: CommandContext,
  path: string,
  options: ImportOptions & ManifestFlags & { readonly namespace?: string },
): Promise<void> {
  const { output, shell } = context
  if (options.namespace !== undefined) throw namespaceGiven(options.namespace)
  const root = resolve(shell.workFolder, path)
  const packs = new Map(await packsBelow(root))
  if (packs.size === 0) throw noPacks(root)
  output.note(`${counted(packs.size, 'pack')} in ${root}`)
  const pack = async (folder: string) => {
    const prepared = await prepare(
      folder,
      { ...manifestOptionsOf(options), manifest: packs.get(folder) },
      output,
    )
    for (const each of warningsOf(prepared)) output.note(`warning: ${relative(root, folder) || '.'}: ${each}`)
    return prepared
  }
  await importFolders(context, { root, folders: [...packs.keys()], pack }, options)
}

/** Returns each pack with its manifest of the newest format. What is inside a pack is its content, and hidden folders have installed ones. */
async function packsBelow(folder: string): Promise<(readonly [folder: string, manifest: ManifestName])[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch((cause: unknown) => {
    throw noPacks(folder, 'it is not a readable folder', cause)
  })
  const manifest = GGEN_MANIFEST_NAMES.find((name) => entries.some((entry) => entry.name === name))
  if (manifest !== undefined) return [[folder, manifest]]
  const inner = entries
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== 'node_modules')
    .map(({ name }) => join(folder, name))
  return (await Promise.all(inner.sort().map(packsBelow))).flat()
}

function noPacks(
  folder: string,
  why = `no folder in it has one of ${GGEN_MANIFEST_NAMES.join(', ')}`,
  cause?: unknown,
): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'DIR',
    message: `cannot import packs from ${folder}: ${why}`,
    help: 'name a folder that has a folder for each pack',
    cause,
  })
}

function namespaceGiven(namespace: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--namespace',
    message: `packs cannot be moved to the namespace ${JSON.stringify(namespace)}: their manifests name them`,
    help: 'import them without --namespace',
  })
}
