import { quietly } from '../../model/quietly.js'
import { checkJson } from '../edge/json-body.js'
import { BODIES } from '../edge/route-table.js'
import { badRequest } from '../gateway-error.js'

/** What `cargo publish` sends. */
export interface PublishBody {
  readonly name: string
  readonly version: string
  readonly dependencies: readonly PublishedDependency[]
  /** The .crate file. */
  readonly archive: Uint8Array
}

export interface PublishedDependency {
  readonly name: string
  /** Address of the index of its registry. Undefined: the registry that the crate is published to. */
  readonly registry: string | undefined
}

const LENGTH_BYTES = 4

/**
 * Reads the body of a publish: the length of a JSON text, the text, the length of the archive, the archive. Lengths are 32-bit little-endian
 * numbers (Cargo Book, "Web API: Publish").
 * @throws INVALID_ARGUMENT
 */
export function readPublishBody(body: Uint8Array): PublishBody {
  const [text, afterText] = readPart(body, 0, 'description')
  const [archive, end] = readPart(body, afterText, 'archive')
  if (end !== body.length) throw invalid(`${body.length - end} bytes follow the archive`)
  const { name, vers, deps } = parsed(text)
  if (typeof name !== 'string' || typeof vers !== 'string')
    throw invalid('the description has no name, or no version')
  const dependencies = (Array.isArray(deps) ? deps : []).map((each) => ({
    name: typeof each?.name === 'string' ? each.name : '',
    registry: typeof each?.registry === 'string' ? each.registry : undefined,
  }))
  return { name, version: vers, dependencies, archive }
}

function readPart(body: Uint8Array, at: number, what: string): [part: Uint8Array, end: number] {
  const from = at + LENGTH_BYTES
  if (body.length < from) throw invalid(`it ends before the length of the ${what}`)
  const length = new DataView(body.buffer, body.byteOffset + at, LENGTH_BYTES).getUint32(0, true)
  if (length <= body.length - from) return [body.subarray(from, from + length), from + length]
  throw invalid(`the ${what} should have ${length} bytes, but only ${body.length - from} follow`)
}

function parsed(text: Uint8Array): Readonly<Record<string, unknown>> {
  checkJson(Buffer.from(text.buffer, text.byteOffset, text.length), BODIES.crate)
  const value: unknown = quietly(() => JSON.parse(new TextDecoder().decode(text)))
  if (typeof value === 'object' && value !== null) return value as Readonly<Record<string, unknown>>
  throw invalid('the description is not a JSON object')
}

function invalid(why: string): Error {
  return badRequest(`the body of the publish cannot be read: ${why}`, 'publish with `cargo publish`')
}
