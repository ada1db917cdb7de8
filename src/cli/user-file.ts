import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { quietly } from '../model/quietly.js'
import { writeFileAtomically } from '../runtime/atomic-file.js'
import { noHome } from './user-folder.js'

/** Returns the JSON in a file of the user's folder. Returns undefined without a folder, and if the file is missing or damaged. */
export async function readUserFile(folder: string | undefined, name: string): Promise<unknown> {
  if (folder === undefined) return undefined
  const text = await readFile(join(folder, name), 'utf8').catch(() => '')
  return quietly(() => JSON.parse(text))
}

/** Writes a file that only the user can read. @throws CONFIG_INVALID without a folder */
export function writeUserFile(folder: string | undefined, name: string, json: string): Promise<void> {
  if (folder === undefined) throw noHome()
  return writeFileAtomically(join(folder, name), `${json}\n`, { mode: 0o600, folderMode: 0o700 })
}
