import { type EditSetting, type FileSetting, insertLines } from '../../../cli/setup/file-setting.js'

interface IniOption {
  readonly key: string
  /** The text of its first line before the value. */
  readonly start: string
  readonly depth: string
  readonly offset: number
  /** Where its last line ends, before the line end. */
  end: number
  value: string
}

interface IniSection {
  readonly name: string
  /** Where the line after its header begins. */
  readonly body: number
  readonly options: IniOption[]
}

/** Sets `[section, key]` in a file for Python's configparser, such as `pip.conf`. Blanks or lines separate the entries of a list. */
export const editIni: EditSetting = (text, { at: [name, key = ''], value, isEntry }) => {
  const sections = sectionsOf(text)
  if (sections === undefined) return undefined
  const line = `${key} = ${value}`
  const section = sections.find((each) => each.name === name)
  if (section === undefined)
    return insertLines(text, text.length, [...(text === '' ? [] : ['']), `[${name}]`, line])
  const found = section.options.findLast((each) => each.key === foldKey(key))
  // A deeper line after it would continue its value.
  if (found === undefined)
    return insertLines(text, section.body, [`${section.options[0]?.depth ?? ''}${line}`])
  if (isEntry ? found.value.split(/\s+/).includes(String(value)) : found.value === String(value)) return text
  const { offset, start, end } = found
  const before = isEntry ? `${text.slice(0, end)} ` : `${text.slice(0, offset)}${start}`
  return `${before}${value}${text.slice(end)}`
}

/** Returns a value; undefined if it is not set. */
export function readIni(text: string, [name, key = '']: FileSetting['at']): string | undefined {
  const section = sectionsOf(text)?.find((each) => each.name === name)
  return section?.options.findLast((each) => each.key === foldKey(key))?.value
}

/** Returns undefined if configparser would refuse the text. */
function sectionsOf(text: string): IniSection[] | undefined {
  const sections: IniSection[] = []
  for (const { 0: whole, 1: depth = '', 2: line = '', index } of text.matchAll(/([ \t]*)(.*)(?:\r?\n|$)/g)) {
    if (/^([#;]|\s*$)/.test(line)) continue
    const options = sections.at(-1)?.options
    const last = options?.at(-1)
    const end = index + depth.length + line.trimEnd().length
    const [, name] = /^\[(.+)\]/.exec(line) ?? []
    const [start, key] = /^([^=:]+)[=:]\s*/.exec(line) ?? []
    if (last !== undefined && depth.length > last.depth.length) {
      last.value = `${last.value}\n${line}`.trim()
      last.end = end
    } else if (name !== undefined) sections.push({ name, body: index + whole.length, options: [] })
    else if (options === undefined || start === undefined || key === undefined) return undefined
    else {
      const value = line.slice(start.length).trim()
      options.push({ key: foldKey(key), start: depth + start, depth, offset: index, end, value })
    }
  }
  return sections
}

/** pip takes `index_url` for `index-url`. */
function foldKey(key: string): string {
  return key.trim().toLowerCase().replaceAll('_', '-')
}
