import { LIMITS } from '../../../model/limit.js'

/**
 * Returns the long description of a distribution as Markdown, in which readmes are stored.
 * @param contentType `Description-Content-Type`. The default is reStructuredText.
 */
export function markdownOf(text: string, contentType = ''): string {
  const type = contentType.toLowerCase()
  if (type.startsWith('text/markdown')) return text
  const lines = text.trimEnd().split('\n')
  if (type.startsWith('text/plain')) return `${fenced(lines).join('\n')}\n`
  // Many authors wrote Markdown without saying so.
  if (
    type === '' &&
    /^(?:```(?:\w+)?$(?<=\n\n```\w*)|#{1,3} \w)|\]\(http/m.test(text) &&
    !/^\.\. |::$/m.test(text)
  )
    return text
  return `${fromRst(lines)
    .join('\n')
    .replace(/\n(?: *\n){2,}/g, '\n\n')
    .trim()}\n`
}

function fenced(lines: readonly string[], language = ''): string[] {
  const longest = (lines.join('\n').match(/`+/g) ?? []).reduce((most, run) => Math.max(most, run.length), 2)
  const fence = '`'.repeat(longest + 1)
  return [fence + language, ...lines, fence]
}

const ADORNMENT = /^([=\-~^"'`#*+_.:])\1{2,}$/
const TABLE = /^(?:\+[-=+]{3,}|=+ +=[= ]*)$/
const CODE = /^\.\. (?:code|code-block|sourcecode):: ?([\w+-]*)/
const NOTE = /^\.\. (note|warning|important|tip|hint|caution|attention|danger|seealso)::(.*)/
const TARGET = /^\.\. _`?([^:`]+)`?: +(http\S+)$/

const indentOf = (line: string) => line.length - line.trimStart().length

/** The addresses that references such as `name_` stand for. Each reference repeats its address, so their total length has a limit. */
class LinkTargets {
  readonly #urls = new Map<string, string>()
  #writtenLength = 0

  constructor(lines: readonly string[]) {
    for (const line of lines) {
      const found = TARGET.exec(line)
      if (found) this.#urls.set((found[1] as string).toLowerCase(), found[2] as string)
    }
  }

  /** Returns undefined once the addresses alone fill a readme. The text from there on is cut off anyway. */
  resolve(name: string): string | undefined {
    if (this.#writtenLength > LIMITS.readmeBytesMax) return undefined
    const url = this.#urls.get(name.toLowerCase())
    this.#writtenLength += url?.length ?? 0
    return url
  }
}

/** Converts what readmes use of reStructuredText: titles, code, links, notes and tables. Drops images and comments. */
function fromRst(given: readonly string[]): string[] {
  const lines = given.map((line) => line.trimEnd())
  const targets = new LinkTargets(lines)
  const [out, levels]: [string[], string[]] = [[], []]
  let at = 0
  /** Takes the next lines while they pass, and removes their common indent. */
  const take = (passes: (line: string) => boolean) => {
    const start = at
    while (at < lines.length && passes(lines[at] as string)) at++
    const block = lines.slice(start, at)
    const [first, last] = [block.findIndex(Boolean), block.findLastIndex(Boolean)]
    const indent = block.reduce((least, line) => (line ? Math.min(least, indentOf(line)) : least), Infinity)
    return block.slice(first, last + 1).map((line) => line.slice(indent))
  }
  const addCode = (block: readonly string[], language?: string) => {
    if (block.length > 0) out.push('', fenced(block, language).join('\n'), '')
  }
  while (at < lines.length) {
    const line = lines[at] as string
    const next = lines[at + 1] ?? ''
    const text = line.trim()
    const isInside = (other: string) => other === '' || indentOf(other) > indentOf(line)
    if (text.startsWith('>>> ') || TABLE.test(text)) {
      addCode(take(Boolean), text.startsWith('>') ? 'pycon' : '')
      continue
    }
    at++
    if (text === '..' || text.startsWith('.. ') || text.startsWith('__ ')) {
      const [code, note] = [CODE.exec(text), NOTE.exec(text)]
      if (note) {
        out.push('', `**${note[1]}:**${inline(note[2] as string, targets)}`)
        out.push(
          take(isInside)
            .map((each) => inline(each, targets))
            .join('\n'),
          '',
        )
      } else if (code) {
        take((option) => option.trimStart().startsWith(':'))
        addCode(take(isInside), code[1])
      } else if (take(isInside).length > 0 || lines[at - 1] === '') out.push('')
    } else if (ADORNMENT.test(line)) {
      out.push(next === '' ? '\n---' : '')
    } else if (text !== '' && ADORNMENT.test(next)) {
      const style = `${next[0]}${lines[at - 2] === next}`
      if (!levels.includes(style)) levels.push(style)
      out.push('', `${'#'.repeat(Math.min(levels.indexOf(style) + 1, 6))} ${inline(text, targets)}`, '')
      at++
    } else if (text.endsWith('::') && next === '') {
      out.push(inline(line.replace(/(?:^| )::$/, '').replace(/::$/, ':'), targets))
      addCode(take(isInside))
    } else {
      // The text of a link often goes on in the next line.
      const isOpen = next.includes('`') && line.length < 300 && line.split('`').length % 2 === 0
      if (isOpen) lines[at] = `${line} ${next.trim()}`
      else out.push(inline(line.replace(/^( *)#\. /, '$11. '), targets))
    }
  }
  return out
}

const INLINE =
  /``(.{1,300}?)``|(?::[\w:]{1,30}:)?`([^`]{1,300})`(_{0,2})|\|[\w-][\w .-]{0,40}(?<! )\|_{0,2}|\b([A-Za-z][\w.-]{0,40})_\b/g

function inline(line: string, targets: LinkTargets): string {
  if (!/[`|]|_\b/.test(line)) return line
  return line
    .replaceAll('`\\ ', '`')
    .replace(INLINE, (all, literal?: string, text?: string, link?: string, word?: string) => {
      if (literal !== undefined) return all
      const name = text ?? word
      if (name === undefined) return ''
      const open = name.endsWith('>') ? name.lastIndexOf('<') : -1
      const [label, written] = open < 0 ? [name] : [name.slice(0, open).trim(), name.slice(open + 1, -1)]
      if (word === undefined && !link) return `\`${label}\``
      const url = written ?? targets.resolve(name)
      return url === undefined ? (word === undefined ? name : all) : `[${label || url}](${url})`
    })
}
