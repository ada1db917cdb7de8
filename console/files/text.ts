import { isUtf8 } from 'node:buffer'
import { counted } from '../../src/model/count.js'
import { markedEncoding } from '../../src/model/file-text.js'
import { quietly } from '../../src/model/quietly.js'
import { startOfText } from '../../src/model/quoted.js'
import { escaped, highlighted, languageOf } from './highlight.js'
import { BYTE_BASE, INVISIBLE, nameOf } from './invisible.js'
import { FILE_LIMITS } from './limits.js'
import { processorMs } from './processor-time.js'

/** Why a file is not shown as text. */
export type NoText = 'binary' | 'large'

/** Lines of a file or of a diff, as far as a page shows them. */
export interface Excerpt {
  /** It has no address in it, so all packages can share it. */
  readonly html: string
  /** What a reader must know about the whole text, in sentences. */
  readonly notes: readonly string[]
  /** The first line that is left out, counted from 1. */
  readonly next?: number | undefined
}

/** Sequences of UTF-8 (RFC 3629 §4), or else a byte that begins none. */
const SEQUENCE =
  /([\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]|\xed[\x80-\x9f]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf])[\x80-\xbf])|[\x80-\xff]/g

/** The text of a file. Different bytes give different texts or encodings. */
export class FileText {
  /** Each with its line ending, if it has one. */
  readonly lines: readonly string[]
  /** Absent if it has only one line. */
  readonly endings: 'LF' | 'CRLF' | 'mixed' | undefined
  #coloured: readonly string[] | undefined

  private constructor(
    readonly whole: string,
    private readonly language: string | undefined,
    readonly encoding = 'UTF-8',
  ) {
    this.lines = whole.match(/[^\n]*\n|[^\n]+/g) ?? []
    const [hasLf, hasCrlf] = [/(?<!\r)\n/.test(whole), whole.includes('\r\n')]
    this.endings = hasCrlf ? (hasLf ? 'mixed' : 'CRLF') : hasLf ? 'LF' : undefined
  }

  static of(path: string, content: Uint8Array): FileText | NoText {
    const bytes = Buffer.from(content.buffer, content.byteOffset, content.length)
    const language = languageOf(path)
    const wide = wideText(bytes, language)
    // A NUL in a comment must not hide a script from its reviewer.
    if (!wide && bytes.includes(0) && language === undefined && bytes.toString('latin1', 0, 2) !== '#!')
      return 'binary'
    let count = 0
    for (let at = bytes.indexOf(10); at >= 0; at = bytes.indexOf(10, at + 1))
      if (++count > FILE_LIMITS.textLinesMax) return 'large'
    if (wide) return new FileText(wide.text, language, wide.encoding)
    if (isUtf8(bytes)) {
      const text = bytes.toString()
      return text.startsWith('\ufeff')
        ? new FileText(text.slice(1), language, 'UTF-8 with a BOM')
        : new FileText(text, language)
    }
    const decode = (found: string, valid?: string) =>
      valid ? Buffer.from(valid, 'latin1').toString() : String.fromCharCode(BYTE_BASE + found.charCodeAt(0))
    return new FileText(bytes.toString('latin1').replace(SEQUENCE, decode), language)
  }

  /**
   * Returns the HTML of a line, with a mark for each invisible character.
   * @param showsEnding whether the CR at its end is marked too
   * @param untilMs when the time for syntax colours ends
   */
  html(index: number, showsEnding: boolean, untilMs: number): string {
    this.#coloured ??= splitHtml(highlighted(this.whole.replaceAll('\r\n', '\n'), this.language, untilMs))
    const line = this.lines[index] ?? ''
    const text = line.replace(/\r?\n$/, '')
    const start = startOfText(text, FILE_LIMITS.lineLengthMax)
    if (start !== text)
      return `${marked(escaped(start))}<mark>${counted(text.length - start.length, 'more character')}</mark>`
    return marked(`${this.#coloured[index]}${showsEnding && line.endsWith('\r\n') ? '\r' : ''}`)
  }
}

/** Reads UTF-16 with a BOM. A shell reads bytes, so a script could pass for Chinese text: code counts only if it is all Latin-1. */
function wideText(bytes: Buffer, language: string | undefined) {
  const encoding = markedEncoding(bytes)
  if (encoding === undefined || !bytes.includes(0)) return undefined
  const text = quietly(() => new TextDecoder(encoding, { fatal: true }).decode(bytes))
  if (text === undefined || (language !== undefined && /[\u0100-\uffff]/.test(text))) return undefined
  return { text, encoding: encoding.toUpperCase() }
}

function marked(html: string): string {
  return html.replace(INVISIBLE, (character) => `<mark>${nameOf(character)}</mark>`)
}

/** Splits highlighted code into lines. A comment can span several, so each line closes its elements and the next opens them again. */
function splitHtml(html: string): string[] {
  const open: string[] = []
  return html.split('\n').map((line) => {
    // Only the innermost gives the colour, and code can nest without end.
    const before = open.at(-1) ?? ''
    let depth = before === '' ? 0 : 1
    const balanced = line.replace(/<\/?span[^>]*>/g, (tag) => {
      if (tag !== '</span>') {
        open.push(tag)
        depth++
        return tag
      }
      open.pop()
      if (--depth > 0 || open.length === 0) return tag
      depth = 1
      return `${tag}${open.at(-1)}`
    })
    return `${before}${balanced}${'</span>'.repeat(depth)}`
  })
}

/** Returns what a reviewer could overlook in some lines. */
export function warningsOf(lines: readonly string[]): string[] {
  const text = lines.join('').replaceAll('\r\n', '\n')
  return [
    !text.isWellFormed() && 'Some bytes are not UTF-8. They are shown as numbers.',
    text.toWellFormed().search(INVISIBLE) >= 0 &&
      'Invisible or bidirectional characters are shown by their codes.',
    lines.some(
      (line) =>
        line.length > FILE_LIMITS.lineLengthMax &&
        line.replace(/\r?\n$/, '').length > FILE_LIMITS.lineLengthMax,
    ) && 'Long lines are cut. The download has all of them.',
  ].filter((each) => each !== false)
}

/** What a page has left. */
export interface Room {
  lines: number
  length: number
}

export function newRoom(): Room {
  return { lines: FILE_LIMITS.pageLinesMax, length: FILE_LIMITS.pageLengthMax }
}

/** Joins the lines from `first` on, counted from 1, while there is room. */
export function fill(room: Room, first: number, count: number, htmlOf: (index: number) => string) {
  let [html, at] = ['', first - 1]
  for (; at < count && room.lines > 0 && room.length > 0; at++) {
    const line = htmlOf(at)
    html += line
    room.lines--
    room.length -= line.length
  }
  return { html, next: at < count ? at + 1 : undefined }
}

/** Returns a page of a file. @param first its first line, counted from 1 */
export function excerptOf(
  path: string,
  bytes: Uint8Array,
  first: number,
): (Excerpt & { readonly lineCount: number }) | NoText {
  const text = FileText.of(path, bytes)
  if (typeof text === 'string') return text
  const { lines, endings, encoding } = text
  const untilMs = processorMs() + FILE_LIMITS.stepMs
  const row = (at: number) =>
    `<div id="L${at + 1}"><a href="#L${at + 1}">${at + 1}</a><code>${text.html(at, endings === 'mixed', untilMs)}</code></div>`
  const notes = [...warningsOf(lines), ...(endings === 'CRLF' ? ['Lines end with CRLF.'] : [])]
  if (encoding !== 'UTF-8') notes.push(`The encoding is ${encoding}.`)
  return { ...fill(newRoom(), first, lines.length, row), notes, lineCount: lines.length }
}
