import { createReadStream } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import type { InspectedFile } from '../../../archive/stored-file.js'
import { readTar } from '../../../archive/tar-reader.js'
import { inspectFileAt, readVersionFile, type VersionFile } from '../../../cli/packages/version-file.js'
import { inspectDistribution } from '../archive/distribution.js'
import { parseDistributionName } from '../archive/file-name.js'

/** A wheel or a source archive on this machine. */
export type DistributionFile = VersionFile

const ENDING = /\.(whl|tar\.gz|zip)$/

/** Returns the wheels and source archives that a path stands for: itself, or the files of a folder without others. Else it returns none. */
export async function distributionsAt(path: string): Promise<string[]> {
  const found = await stat(path).catch(() => undefined)
  if (found?.isFile()) return (await isDistribution(path)) ? [path] : []
  // uv puts a .gitignore there.
  const names = found?.isDirectory() ? (await readdir(path)).filter((name) => !name.startsWith('.')) : []
  return names.every((name) => ENDING.test(name)) ? names.sort().map((name) => join(path, name)) : []
}

/** Only `PKG-INFO` tells a source archive from other packages: it may have a package.json or a Cargo.toml too. */
async function isDistribution(path: string): Promise<boolean> {
  if (!path.endsWith('.tar.gz'))
    return path.endsWith('.whl') || parseDistributionName(basename(path)) !== undefined
  try {
    const unpacked = pipeline(createReadStream(path), createGunzip(), () => {})
    for await (const { path: inside } of readTar(unpacked, { isLenient: true }))
      if (/^(\.\/)?(?!package\/)[^/.][^/]*\/PKG-INFO$/.test(inside)) return true
  } catch {
    // The reader of packages says what is wrong with it.
  }
  return false
}

/** Checks a file as a node does. @throws what {@link inspectFileAt} throws */
export function inspectPath(path: string, name = basename(path)): Promise<InspectedFile> {
  return inspectFileAt(path, name, (file) => inspectDistribution(name, file))
}

/** Also hashes it. */
export function readDistribution(path: string, name = basename(path)): Promise<DistributionFile> {
  return readVersionFile(path, name, (file) => inspectDistribution(name, file))
}

/** A release keeps the metadata of its first file, and a source archive may not know its dependencies. */
export function wheelsFirst<T extends { readonly name: string }>(files: readonly T[]): T[] {
  const rank = ({ name }: T) => (name.endsWith('.whl') ? 0 : 1)
  return files.toSorted((one, other) => rank(one) - rank(other))
}
