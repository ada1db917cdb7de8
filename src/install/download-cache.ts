import { lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Digest } from '../model/content-hash.js'
import { quietly } from '../model/quietly.js'

/** Folder next to the packages for complete and partial archives, named by their sha256. No package can have this name. */
const FOLDER = '.downloads'
/** Prefix of an archive in a staging folder, followed by its sha256. */
const ARCHIVE = 'archive-'

/** Returns the path of a staged archive. */
export function archivePath(stagingFolder: string, sha256: Digest): string {
  return join(stagingFolder, `${ARCHIVE}${sha256}`)
}

/** Moves the bytes that an earlier run kept of an archive into the staging folder, if there are any. Only one process gets them. */
export function takeCached(packagesFolder: string, stagingFolder: string, sha256: Digest): void {
  const path = archivePath(stagingFolder, sha256)
  if (!moved(join(packagesFolder, FOLDER, sha256), path)) return
  // A download must only write to a regular file, never through a link to another place.
  if (!lstatSync(path).isFile()) rmSync(path, { recursive: true, force: true })
}

export function holdsArchives(stagingFolder: string): boolean {
  return archivesIn(stagingFolder).length > 0
}

/** Keeps the staged archives for the next run, which checks whether they are complete and correct. */
export function keepArchives(packagesFolder: string, stagingFolder: string): void {
  const archives = archivesIn(stagingFolder)
  if (archives.length > 0) mkdirSync(join(packagesFolder, FOLDER), { recursive: true })
  for (const name of archives)
    moved(join(stagingFolder, name), join(packagesFolder, FOLDER, name.slice(ARCHIVE.length)))
}

/** Deletes all cached archives. */
export function dropCached(packagesFolder: string): void {
  rmSync(join(packagesFolder, FOLDER), { recursive: true, force: true })
}

/** @returns false if there is nothing to move, or another process moved it first */
function moved(from: string, to: string): boolean {
  try {
    renameSync(from, to)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}

function archivesIn(stagingFolder: string): string[] {
  // Another process may have removed the folder while it cleaned up leftovers.
  return (quietly(() => readdirSync(stagingFolder)) ?? []).filter((name) => name.startsWith(ARCHIVE))
}
