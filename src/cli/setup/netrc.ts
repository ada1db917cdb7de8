import { type EditSetting, type FileSetting, insertLines } from './file-setting.js'
import type { FileFormat } from './settings-file.js'

/** A comment, a macro up to the next empty line, `default`, or a keyword with its value. */
const PART = /#.*|macdef\s[\s\S]*?(?:\n\r?\n|$)|default(?!\S)|(\S+)\s+("(?:\\.|[^"\\])*"|\S+)/g

interface NetrcEntry {
  /** Undefined for `default`. */
  readonly machine: string | undefined
  readonly offset: number
  readonly fields: Map<string, { readonly value: string; readonly offset: number; readonly end: number }>
}

/** Sets the password at `[host, login]` in a `.netrc`. A host has only one login, which git and curl use too, so another one is never replaced. */
export const editNetrc: EditSetting = (text, { at, value }) => {
  const [host, login] = at
  if (readNetrc(text, at) === value) return text
  const entries = entriesOf(text)
  const own = entries.filter(({ machine }) => machine === host)
  const password = own[0]?.fields.get('password')
  if (own.length > 1 || (own.length === 1 && password === undefined)) return undefined
  // Nothing counts after `default`.
  const end = entries.find(({ machine }) => machine === undefined)?.offset ?? text.length
  const edited =
    password === undefined
      ? insertLines(text, end, [`machine ${host} login ${login} password ${value}`])
      : `${text.slice(0, password.offset)}${value}${text.slice(password.end)}`
  return readNetrc(edited, at) === value ? edited : undefined
}

/** Returns the password at `[host, login]`; undefined if there is none. */
export function readNetrc(text: string, [host, login]: FileSetting['at']): string | undefined {
  const { fields } = entriesOf(text).find(({ machine }) => machine === host) ?? {}
  return fields?.get('login')?.value === login ? fields?.get('password')?.value : undefined
}

export function hasNetrcEntry(text: string, host: string): boolean {
  return entriesOf(text).some(({ machine }) => machine === host)
}

export const NETRC: FileFormat = {
  edit: editNetrc,
  read: readNetrc,
  forbidsMark: true,
  otherEncodings: ['latin1'],
}

function entriesOf(text: string): NetrcEntry[] {
  const entries: NetrcEntry[] = []
  for (const { 0: whole, 1: keyword, 2: written = '', index } of text.matchAll(PART)) {
    const value = written.replace(/^"(.*)"$/, '$1')
    const end = index + whole.length
    if (whole === 'default' || keyword === 'machine')
      entries.push({ machine: keyword && value.toLowerCase(), offset: index, fields: new Map() })
    else if (keyword !== undefined)
      entries.at(-1)?.fields.set(keyword, { value, offset: end - written.length, end })
  }
  return entries
}
