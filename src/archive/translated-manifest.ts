import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'smol-toml'
import { LIMITS } from '../model/limit.js'
import type { Dependency } from '../model/metadata.js'
import { packageKey } from '../model/package-id.js'
import { quietly } from '../model/quietly.js'
import { readMetadataRecord } from './metadata-record.js'
import { manifestInvalid } from './raw-manifest.js'

/**
 * Reads a manifest of a form that the registry does not know. Returns a record as `info --json` prints it, or undefined if it does not know the
 * file either.
 */
export type ReadPluginManifest = (file: {
  readonly name: string
  readonly text: string
}) => Promise<Readonly<Record<string, unknown>> | undefined>

/**
 * Returns the `package.toml` for a folder that has no manifest of the registry: what the first file in its top folder says that `read` knows.
 * The package contains it, so every node can check the package without knowing the file.
 * @throws FILE_INVALID if `read` returns no valid record, or one that `package.toml` cannot express; and what `read` throws
 */
export async function translateManifest(
  folder: string,
  read: ReadPluginManifest,
): Promise<Uint8Array | undefined> {
  for (const name of (await readdir(folder)).sort()) {
    const path = join(folder, name)
    const found = await stat(path).catch(() => undefined)
    if (!found?.isFile() || found.size > LIMITS.metadataBytesMax) continue
    const text = textOf(await readFile(path))
    const record = text === undefined ? undefined : await read({ name, text })
    if (record !== undefined) return Buffer.from(packageToml(record, name))
  }
  return undefined
}

/** Undefined if it is not text. */
function textOf(bytes: Uint8Array): string | undefined {
  if (bytes.includes(0)) return undefined
  return quietly(() => new TextDecoder('utf-8', { fatal: true }).decode(bytes))
}

function packageToml(record: Readonly<Record<string, unknown>>, file: string): string {
  const { id, dependencies, ...rest } = readMetadataRecord(JSON.stringify(record), file)
  const needs = dependencies.map((each) => [packageKey(each), dependencyIn(each, file)] as const)
  return stringify({
    package: { ...id, ...rest },
    ...(needs.length > 0 && { dependencies: Object.fromEntries(needs) }),
  })
}

function dependencyIn({ requirement, kind, ...ref }: Dependency, file: string) {
  if (kind === 'normal') return requirement
  if (kind === 'optional') return { version: requirement, optional: true }
  const why = `${packageKey(ref)} is a dependency of the kind ${kind}, which package.toml cannot express`
  throw manifestInvalid(file, why, undefined, 'dependencies')
}
