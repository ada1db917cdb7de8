import { parse, stringify } from 'smol-toml'
import { quietly } from '../../model/quietly.js'
import { isTable } from '../../model/table.js'
import { type EditSetting, type FileSetting, insertLines, isOnlyChange, isSet } from './file-setting.js'

const TEXT = `"[^"\\n]*"|'[^'\\n]*'`

/** Sets a value of a table in a TOML file, such as cargo's `config.toml`. */
export const editToml: EditSetting = (text, setting) => {
  const before = parsed(text, setting.listAt)
  if (before === undefined) return undefined
  if (isSet(before, setting)) return text
  const [key = ''] = setting.at.slice(-1)
  const line = stringify({ [key]: setting.value }).trimEnd()
  const edited = put(text, setting, key, line)
  const after = parsed(edited, setting.listAt)
  return after !== undefined && isOnlyChange(before, after, setting) ? edited : undefined
}

/** Returns the value at these keys; undefined if there is none. */
export function readToml(text: string, at: readonly string[]): unknown {
  return at.reduce(entryOf, parsed(text))
}

/** In a list of tables, the key is the `name` of one. */
function entryOf(data: unknown, key: string): unknown {
  if (Array.isArray(data)) return data.find((each) => each?.name === key)
  return isTable(data) ? data[key] : undefined
}

function put(text: string, { at, listAt }: FileSetting, key: string, line: string): string {
  const table = listAt ?? at.slice(0, -1)
  const entry = listAt && at[listAt.length]
  const [open, close] = entry === undefined ? ['[', ']'] : ['[[', ']]']
  const name = table.map((each) => `(?:${each}|"${each}"|'${each}')`).join('\\s*\\.\\s*')
  const header = `^[^\\S\\n]*\\[{${open.length}}\\s*${name}\\s*\\][^\\n]*(?:\\n|$)`
  const starts = Array.from(text.matchAll(new RegExp(header, 'gm')), (each) => each.index + each[0].length)
  const endOf = (start: number) => start + text.slice(start).search(/^[^\S\n]*\[|$(?![\s\S])/m)
  const start = (table.length === 0 ? [0] : starts).find(
    (each) => entry === undefined || readToml(text.slice(each, endOf(each)), ['name']) === entry,
  )
  if (start === undefined) {
    const head = [`${open}${table.join('.')}${close}`, ...(entry === undefined ? [] : [`name = "${entry}"`])]
    return insertLines(text, text.length, [...(text === '' ? [] : ['']), ...head, line])
  }
  const end = endOf(start)
  const old = new RegExp(`^([^\\S\\n]*)${key}\\s*=\\s*(?:${TEXT}|true|false|\\[(?:${TEXT}|[\\s,])*\\])`, 'm')
  const section = text.slice(start, end)
  // The name of an entry stays first.
  const last = start + (/^[\s\S]*=.*(?:\r?\n|$)/.exec(section)?.[0].length ?? 0)
  if (!old.test(section)) return insertLines(text, entry === undefined ? start : last, [line])
  return `${text.slice(0, start)}${section.replace(old, (_, depth) => `${depth}${line}`)}${text.slice(end)}`
}

/**
 * Returns plain objects, which can be compared; undefined if the text is not TOML.
 * @param listAt a list of tables, which becomes a table of them by their names
 */
function parsed(text: string, listAt?: readonly string[]): unknown {
  const data = quietly(() => JSON.parse(JSON.stringify(parse(text))))
  const parent = listAt?.slice(0, -1).reduce(entryOf, data)
  const key = listAt?.at(-1) ?? ''
  const list = entryOf(parent, key)
  if (!Array.isArray(list)) return data
  const named = list.map((each, at) => {
    const { name = at, ...rest } = Object(each)
    return [name, rest]
  })
  Object.assign(parent as object, { [key]: Object.fromEntries(named) })
  return data
}
