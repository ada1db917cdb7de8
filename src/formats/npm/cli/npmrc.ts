import { type EditSetting, insertLines } from '../../../cli/setup/file-setting.js'

/** A setting with its value, and perhaps a comment behind it. */
const LINE = /^(\s*([^=;#[\s][^=]*?)\s*=\s*)((?:\\.|[^\\;#])*?)\s*([;#].*)?$/

interface NpmrcLine {
  readonly offset: number
  readonly text: string
  readonly start: string
  readonly key: string
  readonly value: string
  readonly comment: string | undefined
}

/** Sets `key=value` in an `.npmrc`. If a key is there twice, the last one counts. */
export const editNpmrc: EditSetting = (text, { at: [key], value }) => {
  // npm takes a lone carriage return for a line end, and pnpm does not.
  if (/\r(?!\n)/.test(text)) return undefined
  const found = linesOf(text).findLast((line) => line.key === key)
  if (found === undefined) return insertLines(text, endOfSettings(text), [`${key}=${value}`])
  if (found.value === String(value)) return text
  const { offset, start, comment } = found
  const edited = `${text.slice(0, offset)}${start}${value}${text.slice(offset + found.text.length)}`
  // pnpm would take a comment behind the value for a part of it.
  return comment === undefined ? edited : insertLines(edited, offset, [comment])
}

/** Returns a value; undefined if it is not set. */
export function readNpmrc(text: string, key: string): string | undefined {
  return linesOf(text).findLast((line) => line.key === key)?.value
}

/** Returns all values by their keys. */
export function readAllNpmrc(text: string): Record<string, string> {
  return Object.fromEntries(linesOf(text).map(({ key, value }) => [key, value]))
}

function linesOf(text: string): NpmrcLine[] {
  let offset = 0
  return text
    .slice(0, endOfSettings(text))
    .split('\n')
    .flatMap((each) => {
      const line = each.replace(/\r$/, '')
      const [, start, key, value, comment] = LINE.exec(line) ?? []
      const at = offset
      offset += each.length + 1
      return start === undefined || key === undefined || value === undefined
        ? []
        : [{ offset: at, text: line, start, key, value: unquoted(value), comment }]
    })
}

/** What comes after a line such as `[name]` belongs to that section, and npm ignores it. */
function endOfSettings(text: string): number {
  const section = /^[^\S\n]*\[[^\]\n]*\]\s*$/m.exec(text)
  return section?.index ?? text.length
}

function unquoted(value: string): string {
  return /^(["'])(.*)\1$/.exec(value)?.[2] ?? value
}
