import type { CallFrame__Output } from './gen/ggen/raft/v1/CallFrame.js'
import { fromFailure } from './peer-failure.js'

/** The part of a call that its body uses. */
export interface BodySource {
  /** Returns the next frame. Rejects with a MarketplaceError if the other side stalls, disconnects or fails. */
  next(): Promise<CallFrame__Output>
  /** Returns the error for a truncated body. */
  broken(what: string): Error
  /** Called when the body ends. `early` is true if it was not read to its end. */
  over(early: boolean): void
}

/** The body of a call: chunks, followed by a trailer with their total size. Can be read only once. */
export class CallBody implements AsyncIterable<Uint8Array>, AsyncIterator<Uint8Array> {
  #bytes = 0
  #ended = false
  #isComplete = false

  constructor(private readonly source: BodySource) {}

  /** Whether it was read up to its trailer. */
  get isComplete(): boolean {
    return this.#isComplete
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    return this
  }

  async next(): Promise<IteratorResult<Uint8Array>> {
    if (this.#ended) return { done: true, value: undefined }
    try {
      const chunk = await this.#read()
      if (chunk !== undefined) return { done: false, value: chunk }
      this.#end(false)
      return { done: true, value: undefined }
    } catch (error) {
      this.#end(true)
      throw error
    }
  }

  async return(): Promise<IteratorResult<Uint8Array>> {
    this.#end(true)
    return { done: true, value: undefined }
  }

  /** Returns the next chunk, or undefined at the end. */
  async #read(): Promise<Uint8Array | undefined> {
    const frame = await this.source.next()
    if (frame.chunk) {
      this.#bytes += frame.chunk.length
      return frame.chunk
    }
    if (frame.failure) throw fromFailure(frame.failure)
    if (!frame.trailer || frame.trailer.bodyBytes !== this.#bytes) {
      throw this.source.broken(`the body ended after ${this.#bytes} bytes without a matching trailer`)
    }
    return undefined
  }

  #end(early: boolean): void {
    if (this.#ended) return
    this.#ended = true
    this.#isComplete = !early
    this.source.over(early)
  }
}
