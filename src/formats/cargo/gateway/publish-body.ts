import { CHUNK_BYTES } from '../../../gateway/edge/request-body.js'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import { GATEWAY_LIMITS } from '../../../gateway/gateway-limits.js'
import { type CrateDescription, invalidBody } from './crate-description.js'

/** What `cargo publish` sends. */
export interface PublishBody extends CrateDescription {
  /** The .crate file, as it arrives. @throws INVALID_ARGUMENT if the body does not end with it */
  readonly crate: AsyncIterable<Uint8Array>
}

const LENGTH_BYTES = 4

/**
 * Reads the body of a publish: the length of a JSON text, the text, the length of the archive, the archive. Lengths are 32-bit little-endian
 * numbers (Cargo Book, "Web API: Publish").
 * @throws INVALID_ARGUMENT
 */
export async function readPublishBody(
  body: Pick<StreamedBody, 'chunks' | 'hold'>,
  describe: (text: Buffer) => Promise<CrateDescription>,
): Promise<PublishBody> {
  const parts = new PartReader(body)
  const textBytes = (await parts.whole(LENGTH_BYTES, 'length of the description')).readUInt32LE()
  const { crateDescriptionBytesMax: bytesMax } = GATEWAY_LIMITS
  if (textBytes > bytesMax)
    throw invalidBody(`the description has ${textBytes} bytes, the limit is ${bytesMax}`)
  const text = await parts.whole(textBytes, 'description')
  const description = await describe(text)
  const crateBytes = (await parts.whole(LENGTH_BYTES, 'length of the archive')).readUInt32LE()
  return { ...description, crate: parts.last(crateBytes, 'archive') }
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
    if (await this.#hasMore())
      throw invalidBody(`the ${what} should have ${sizeBytes} bytes, but more follow`)
  }

  async *#part(sizeBytes: number, what: string): AsyncGenerator<Buffer> {
    for (let readBytes = 0; readBytes < sizeBytes; ) {
      if (!(await this.#hasMore()))
        throw invalidBody(`the ${what} should have ${sizeBytes} bytes, but only ${readBytes} follow`)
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
