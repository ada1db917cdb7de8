import { chmod, readFile, realpath, stat } from 'node:fs/promises'
import { utf8Text } from '../../model/file-text.js'
import { absent } from '../../runtime/absent.js'
import { writeFileAtomically } from '../../runtime/atomic-file.js'
import type { EditSetting, FileSetting } from './file-setting.js'

/** How to change and read a kind of file. */
export interface FileFormat {
  readonly edit: EditSetting
  /** Returns the value at these keys; undefined if there is none. */
  readonly read: (text: string, at: FileSetting['at']) => unknown
  /** The tools cannot read the file with a byte order mark, so an edit removes it. */
  readonly forbidsMark?: true
}

/** A file of another tool, and what it should contain. */
export interface SettingsFile {
  readonly path: string
  readonly format: FileFormat
  readonly settings: readonly FileSetting[]
  /** Only the user may read the file. */
  readonly isSecret?: true
  /** Why the file must stay as it is, and what the user can do. */
  readonly conflict?: string | undefined
}

export interface EditedFile {
  readonly path: string
  /** `refused`: an edit could change something else, so the user has to add the lines. */
  readonly outcome: 'changed' | 'unchanged' | 'refused'
}

const MARK = '\ufeff'
const SECRET_MODE = 0o600
/** Anybody but the user. */
const OTHERS = 0o077

/** Puts the settings into the file. All other lines, and the way the file is saved, stay as they are. */
export async function editFile({
  path,
  format,
  settings,
  isSecret,
  conflict,
}: SettingsFile): Promise<EditedFile> {
  if (conflict !== undefined) return { path, outcome: 'refused' }
  // The file may be a link into a folder of settings that the user keeps.
  const target = await realpath(path).catch(absent(() => path))
  const mode = (await stat(target).catch(absent(() => undefined)))?.mode
  const old = mode === undefined ? '' : await readText(target)
  if (old === undefined) return { path, outcome: 'refused' }
  const mark = old.startsWith(MARK) && !format.forbidsMark ? MARK : ''
  const edited = settings.reduce<string | undefined>(
    (text, setting) =>
      text === undefined || (setting.isDefault && format.read(text, setting.at) !== undefined)
        ? text
        : format.edit(text, setting),
    old.startsWith(MARK) ? old.slice(MARK.length) : old,
  )
  if (edited === undefined) return { path, outcome: 'refused' }
  if (`${mark}${edited}` === old) {
    if (isSecret && mode !== undefined && (mode & OTHERS) !== 0) await chmod(target, SECRET_MODE)
    return { path, outcome: 'unchanged' }
  }
  const wanted = isSecret ? SECRET_MODE : mode === undefined ? undefined : mode & 0o777
  await writeFileAtomically(target, `${mark}${edited}`, wanted === undefined ? {} : { mode: wanted })
  return { path, outcome: 'changed' }
}

/** Returns the value of a setting; undefined if there is none, or the file cannot be read. */
export async function readSetting(
  { path, format }: Pick<SettingsFile, 'path' | 'format'>,
  at: FileSetting['at'],
): Promise<string | undefined> {
  const text = await readText(path).catch(absent(() => undefined))
  const value = text === undefined ? undefined : format.read(text.replace(MARK, ''), at)
  return typeof value === 'string' && value !== '' ? value : undefined
}

/** Returns the lines of a new file with these settings. */
export function linesOf({ format, settings }: Pick<SettingsFile, 'format' | 'settings'>): string[] {
  const text = settings.reduce((before, setting) => format.edit(before, setting) ?? before, '')
  return text.trimEnd().split('\n')
}

/** Returns undefined if the file is not UTF-8. The tools read nothing else. */
async function readText(path: string): Promise<string | undefined> {
  return utf8Text(await readFile(path))
}
