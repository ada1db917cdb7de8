import { isAscii } from 'node:buffer'
import { chmod, readFile, realpath, stat } from 'node:fs/promises'
import { absent } from '../../runtime/absent.js'
import { writeFileAtomically } from '../../runtime/atomic-file.js'
import type { EditSetting, FileSetting } from './file-setting.js'
import { decodeSettings, encodeSettings, type SettingsEncoding, type SettingsText } from './settings-text.js'

/** How to change and read a kind of file. */
export interface FileFormat {
  readonly edit: EditSetting
  /** Returns the value at these keys; undefined if there is none. */
  readonly read: (text: string, at: FileSetting['at']) => unknown
  /** The tools cannot read the file with a byte order mark, so an edit removes it. */
  readonly forbidsMark?: true
  /** The encodings beside UTF-8 that the tools read. */
  readonly otherEncodings?: readonly SettingsEncoding[]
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
  /** Why it was refused, and what the user can do, if the lines need not be added by hand. */
  readonly conflict?: string
}

const MARK = '\ufeff'
const NEW_FILE: SettingsText = { text: '', encoding: 'utf-8' }
const NOT_UTF8 = 'it is not UTF-8 text. Save it as UTF-8'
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
  if (conflict !== undefined) return { path, outcome: 'refused', conflict }
  // The file may be a link into a folder of settings that the user keeps.
  const target = await realpath(path).catch(absent(() => path))
  const mode = (await stat(target).catch(absent(() => undefined)))?.mode
  const saved = mode === undefined ? NEW_FILE : await readText(target, format)
  if (saved === undefined) return { path, outcome: 'refused', conflict: NOT_UTF8 }
  const { text: old, encoding } = saved
  const hasOnlyAscii = settings.every(({ value }) => isAscii(Buffer.from(String(value))))
  if (encoding === 'latin1' && !hasOnlyAscii) return { path, outcome: 'refused', conflict: NOT_UTF8 }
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
  const bytes = encodeSettings({ text: `${mark}${edited}`, encoding })
  await writeFileAtomically(target, bytes, wanted === undefined ? {} : { mode: wanted })
  return { path, outcome: 'changed' }
}

/** Returns the value of a setting; undefined if there is none, or the file cannot be read. */
export async function readSetting(
  { path, format }: Pick<SettingsFile, 'path' | 'format'>,
  at: FileSetting['at'],
): Promise<string | undefined> {
  const saved = await readText(path, format).catch(absent(() => undefined))
  const value = saved && format.read(saved.text.replace(MARK, ''), at)
  return typeof value === 'string' && value !== '' ? value : undefined
}

/** Returns the lines of a new file with these settings. */
export function linesOf({ format, settings }: Pick<SettingsFile, 'format' | 'settings'>): string[] {
  const text = settings.reduce((before, setting) => format.edit(before, setting) ?? before, '')
  return text.trimEnd().split('\n')
}

/** Returns undefined if the file has an encoding that the tools do not read. */
async function readText(
  path: string,
  { otherEncodings = [] }: FileFormat,
): Promise<SettingsText | undefined> {
  const saved = decodeSettings(await readFile(path))
  const isRead = saved !== undefined && ['utf-8', ...otherEncodings].includes(saved.encoding)
  return isRead ? saved : undefined
}
