// Files with one setting in a line, and those that only `setup` writes.
import { insertLines } from './file-setting.js'
import type { FileFormat } from './settings-file.js'

/** `KEY=VALUE`, as in Java's properties and in lists of options. Of two lines with one key, the last one counts. */
export const PROPERTIES: FileFormat = {
  forbidsMark: true,
  otherEncodings: ['latin1'],
  read: (text, [key]) => linesWith(text, key).at(-1)?.[2],
  edit(text, { at: [key], value }) {
    const last = linesWith(text, key).at(-1)
    if (last === undefined) return insertLines(text, text.length, [`${key}=${value}`])
    // Such a value goes on in the next line.
    if (last[0].endsWith('\\')) return undefined
    return `${text.slice(0, last.index)}${last[1]}${value}${text.slice(last.index + last[0].length)}`
  },
}

/** The value is the whole text. */
export const WHOLE_TEXT: FileFormat = {
  forbidsMark: true,
  read: (text) => text,
  edit: (_, { value }) => String(value),
}

function linesWith(text: string, key: string): RegExpExecArray[] {
  return [
    ...text.matchAll(new RegExp(`^([ \\t]*${key.replaceAll('.', '\\.')}[ \\t]*[=:][ \\t]*)(.*)$`, 'gm')),
  ]
}
