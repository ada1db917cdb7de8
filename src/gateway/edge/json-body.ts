import secureJson from 'secure-json-parse'
import { badRequest, HttpError } from '../gateway-error.js'
import type { JsonLimits } from './route-rule.js'

const QUOTE = 0x22
const COMMA = 0x2c
const BACKSLASH = 0x5c
/** `[` and `{`, and `]` and `}`, differ in one bit. */
const BRACE_BIT = 0x20
const OPEN = 0x7b
const CLOSE = 0x7d

/** Parses a JSON text that a client sent. @throws INVALID_ARGUMENT, LIMIT_EXCEEDED */
export function parseJson(text: Buffer, limits: JsonLimits): unknown {
  checkJson(text, limits)
  try {
    return secureJson.parse(text.toString())
  } catch {
    // The message of the parser quotes the text, which may be a password.
    throw badRequest('the body is not valid JSON', 'send JSON in UTF-8, without the key __proto__')
  }
}

/** Checks the depth and the number of values without parsing, in one pass and without memory. @throws LIMIT_EXCEEDED */
export function checkJson(text: Buffer, { depthMax, valuesMax }: JsonLimits): void {
  let depth = 0
  let values = 1
  for (let at = 0; at < text.length; at++) {
    const byte = text[at] ?? 0
    if (byte === QUOTE) at = endOfString(text, at)
    else if ((byte | BRACE_BIT) === CLOSE) depth--
    else if (byte === COMMA || (byte | BRACE_BIT) === OPEN) {
      if (byte !== COMMA && ++depth > depthMax) throw tooMuch(`is nested more than ${depthMax} levels deep`)
      if (++values > valuesMax) throw tooMuch(`has more than ${valuesMax} values`)
    }
  }
}

/** Returns the place of the closing quote. Most strings have no escapes, and the first search skips them. */
function endOfString(text: Buffer, start: number): number {
  const quote = text.indexOf(QUOTE, start + 1)
  if (quote === -1) return text.length
  if (text[quote - 1] !== BACKSLASH) return quote
  let at = start + 1
  while (at < text.length && text[at] !== QUOTE) at += text[at] === BACKSLASH ? 2 : 1
  return at
}

function tooMuch(what: string): HttpError {
  return new HttpError(413, {
    reason: 'LIMIT_EXCEEDED',
    message: `the JSON in the body ${what}`,
    help: 'send less in one request',
  })
}
