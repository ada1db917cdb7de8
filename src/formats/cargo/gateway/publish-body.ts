import { checkJson } from '../../../gateway/edge/json-body.js'
import { CHUNK_BYTES } from '../../../gateway/edge/request-body.js'
import { BODIES } from '../../../gateway/edge/route-table.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import { quietly } from '../../../model/quietly.js'

/** What `cargo publish` sends. */
export interface PublishBody {
  readonly name: string
  readonly version: string
  readonly dependencies: readonly PublishedDependency[]
  /** The .crate file, as it arrives. @throws INVALID_ARGUMENT if the body does not end with it */
  readonly crate: AsyncIterable<Uint8Array>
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
export async function readPublishBody(body: Pick<StreamedBody, 'chunks' | 'hold'>): Promise<PublishBody> {
  const parts = new PartReader(body)
  const textBytes = (await parts.whole(LENGTH_BYTES, 'length of the description')).readUInt32LE()
  const { crateDescriptionBytesMax: bytesMax } = GATEWAY_LIMITS
  if (textBytes > bytesMax) throw invalid(`the description has ${textBytes} bytes, the limit is ${bytesMax}`)
  const text = await parts.whole(textBytes, 'description')
  const { name, vers, deps } = parsed(text)
  if (typeof name !== 'string' || typeof vers !== 'string')
    throw invalid('the description has no name, or no version')
  const dependencies = (Array.isArray(deps) ? deps : []).map((each) => ({
    name: typeof each?.name === 'string' ? each.name : '',
    registry: typeof each?.registry === 'string' ? each.registry : undefined,
  }))
  const crateBytes = (await parts.whole(LENGTH_BYTES, 'length of the archive')).readUInt32LE()
  return { name, version: vers, dependencies, crate: parts.last(crateBytes, 'archive') }
}

/** Cuts a stream into parts of known lengths. */
class PartReader {
  readonly #chunks: AsyncIterator<Buffer>
  #rest: Buffer = Buffer.alloc(0)

  constructor(private readonly body: Pick<StreamedBody, 'chunks' | 'hold'>) {
    this.#chunks = body.chunks[Symbol.asyncIterator]()
  }

  async whole(sizeBytes: number, what: string): Promise<Buffer> {
    const pieces: Buffer[] = []
    for await (const piece of this.#part(sizeBytes, what)) {
      this.body.hold(Math.max(piece.length, CHUNK_BYTES))
      pieces.push(piece)
    }
    return Buffer.concat(pieces)
  }

  async *last(sizeBytes: number, what: string): AsyncGenerator<Buffer> {
    yield* this.#part(sizeBytes, what)
    if (await this.#hasMore()) throw invalid(`the ${what} should have ${sizeBytes} bytes, but more follow`)
  }

  async *#part(sizeBytes: number, what: string): AsyncGenerator<Buffer> {
    for (let readBytes = 0; readBytes < sizeBytes; ) {
      if (!(await this.#hasMore()))
        throw invalid(`the ${what} should have ${sizeBytes} bytes, but only ${readBytes} follow`)
      const piece = this.#rest.subarray(0, sizeBytes - readBytes)
      this.#rest = this.#rest.subarray(piece.length)
      readBytes += piece.length
      yield piece
    }
  }

  async #hasMore(): Promise<boolean> {
    while (this.#rest.length === 0) {
      const next = await this.#chunks.next()
      if (next.done) return false
      this.#rest = next.value
    }
    return true
  }
}

function parsed(text: Buffer): Readonly<Record<string, unknown>> {
  checkJson(text, BODIES.crate)
  const value: unknown = quietly(() => JSON.parse(new TextDecoder().decode(text)))
  if (typeof value === 'object' && value !== null) return value as Readonly<Record<string, unknown>>
  throw invalid('the description is not a JSON object')
}

function invalid(why: string): Error {
  return badRequest(`the body of the publish cannot be read: ${why}`, 'publish with `cargo publish`')
}
