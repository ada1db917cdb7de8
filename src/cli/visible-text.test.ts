import { describe, expect, test } from 'vitest'
import { MarketplaceError } from '../model/error.js'
import { Output } from './output.js'
import { visibleJson, visibleLine } from './visible-text.js'

/** Every character that a terminal obeys. */
const OBEYED = [
  ...Array.from({ length: 0x20 }, (_, code) => code),
  ...Array.from({ length: 0x21 }, (_, at) => 0x7f + at),
  0x061c,
  0x200e,
  0x200f,
  0x2028,
  0x2029,
  0x202a,
  0x202b,
  0x202c,
  0x202d,
  0x202e,
  0x2066,
  0x2067,
  0x2068,
  0x2069,
].map((code) => String.fromCharCode(code))

describe('a line for people', () => {
  test('shows control characters instead of sending them', () => {
    expect(visibleLine('fine\x1b[2K\rforged\x07\x7f')).toBe('fine^[[2K^Mforged^G^?')
    expect(visibleLine('\x9b2K \u202egnp.exe')).toBe('\\u009b2K \\u202egnp.exe')
  })

  test('stays one line, whatever line ends the text has', () => {
    expect(visibleLine('first\nsigned by: me\r\nlast\tend')).toBe('first signed by: me last end')
  })

  test('leaves every other character as it is', () => {
    const text = 'naïve — 日本語 שלום 👩‍👩‍👧 \u00a0\u200d'
    expect(visibleLine(text)).toBe(text)
  })
})

test('JSON escapes them all and is the same value', () => {
  const value = { text: OBEYED.join('x') }
  const json = visibleJson(value)
  expect(JSON.parse(json)).toEqual(value)
  expect(OBEYED.filter((each) => json.includes(each))).toEqual([])
})

test.each([false, true])('nothing that a command says has them, with --json: %s', (json) => {
  const written: string[] = []
  const sink = { write: (text: string) => written.push(text) }
  const output = new Output(sink, sink, json)
  const text = OBEYED.join('x')
  output.result({ text }, [text])
  output.note(text)
  output.error(
    new MarketplaceError({
      reason: 'INTERNAL',
      message: text,
      help: text,
      field: text,
      details: { explanation: text },
    }),
  )
  const waiting = output.waitingLine()
  waiting.show(text)
  waiting.end()
  expect(OBEYED.filter((each) => each !== '\n' && written.join('').includes(each))).toEqual([])
  expect(written.join('').match(/\n/g)).toHaveLength(json ? 4 : 7)
})
