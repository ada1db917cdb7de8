import secureJson from 'secure-json-parse'
import { exceededJsonLimit, type JsonLimits } from '../../model/json-limits.js'
import { badRequest, HttpError } from '../gateway-error.js'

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
export function checkJson(text: Buffer, limits: JsonLimits): void {
  const exceeded = exceededJsonLimit(text, limits)
  if (exceeded !== undefined) throw tooMuch(exceeded)
}

function tooMuch(what: string): HttpError {
  return new HttpError(413, {
    reason: 'LIMIT_EXCEEDED',
    message: `the JSON in the body ${what}`,
    help: 'send less in one request',
  })
}
