import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { writeFileAtomically } from '../../runtime/atomic-file.js'
import { looksLikeToken } from '../../trust/token-text.js'
import { readSetting, type SettingsFile } from './settings-file.js'

/**
 * Copies a file in which `setup` is about to replace a text. Tokens of this registry do not count: one that owns packages is kept as a key.
 * @param folder the user's own, since the file may have passwords
 * @returns the path of the copy; undefined if nothing would be lost
 */
export async function copyIfReplaced(file: SettingsFile, folder: string): Promise<string | undefined> {
  if (!(await replacesText(file))) return undefined
  const bytes = await readFile(file.path)
  const copy = join(folder, 'replaced', `${basename(file.path)}.${hash('sha256', bytes).slice(0, 12)}`)
  await writeFileAtomically(copy, bytes, { mode: 0o600, folderMode: 0o700 })
  return copy
}

async function replacesText(file: SettingsFile): Promise<boolean> {
  for (const { at, value, isEntry, isDefault } of file.settings) {
    const old = isEntry || isDefault ? undefined : await readSetting(file, at)
    if (old !== undefined && old !== String(value) && !looksLikeToken(old)) return true
  }
  return false
}
