import type { Clock } from '../runtime/clock.js'
import { ByteChannel } from './byte-channel.js'

export interface TeeLimits {
  /** How far a reader may be behind the source and still count as keeping up. */
  readonly windowBytes: number
  /** A reader that is further behind than this is dropped. */
  readonly stragglerBytesMax: number
  /** A reader that makes the source wait and takes nothing for this long is dropped. */
  readonly stallMs: number
}

/** A reader that receives one copy of the stream. */
export class TeeReader {
  readonly channel: ByteChannel
  lastTakenMs: number

  constructor(clock: Clock, changed: () => void) {
    this.lastTakenMs = clock.monotonicMs()
    this.channel = new ByteChannel(() => {
      this.lastTakenMs = clock.monotonicMs()
      changed()
    })
  }
}

/**
 * Copies one stream to several readers. The caller decides which readers the source waits for. The others may fall behind up
 * to a limit and are dropped beyond it, so one slow or dead reader neither blocks the rest nor fills the memory. The readers
 * share the chunks, so memory use depends only on the reader that is furthest behind.
 */
export class BlobTee {
  #wake: (() => void) | undefined
  #source: AsyncIterator<Uint8Array> | undefined

  constructor(
    private readonly clock: Clock,
    private readonly limits: TeeLimits,
    /** Called with a reader that was dropped, and the reason. */
    private readonly dropped: (reader: TeeReader, why: string) => void,
  ) {}

  reader(): TeeReader {
    return new TeeReader(this.clock, () => this.#wake?.())
  }

  /**
   * Copies until the source ends or fails, or `main` stops reading. Then `main` ends, or all readers fail with the same
   * error. The caller ends the others.
   * @param others all other readers
   * @param mayGoOn whether to pull the next chunk from the source; `keepUp` says whether a reader keeps up
   */
  async run(
    source: AsyncIterable<Uint8Array>,
    main: TeeReader,
    others: readonly TeeReader[],
    mayGoOn: (keepUp: (reader: TeeReader) => boolean) => boolean,
  ): Promise<void> {
    const readers = [main, ...others]
    const iterator = source[Symbol.asyncIterator]()
    this.#source = iterator
    try {
      while (!main.channel.over) {
        const next = await iterator.next()
        if (next.done === true) return main.channel.end()
        for (const reader of readers) reader.channel.push(next.value)
        this.#dropStragglers(others)
        await this.#room(main, others, mayGoOn)
      }
    } catch (error) {
      for (const reader of readers) reader.channel.fail(error)
    }
    iterator.return?.()?.catch(() => {})
  }

  /** Fails the stream with this error for all readers. */
  stop(readers: readonly TeeReader[], error: unknown): void {
    for (const reader of readers) reader.channel.fail(error)
    this.#source?.return?.()?.catch(() => {})
    this.#wake?.()
  }

  #dropStragglers(others: readonly TeeReader[]): void {
    for (const reader of others)
      if (!reader.channel.over && reader.channel.queuedBytes > this.limits.stragglerBytesMax)
        this.#drop(reader, `fell ${reader.channel.queuedBytes} bytes behind`)
  }

  #drop(reader: TeeReader, why: string): void {
    this.dropped(reader, why)
    reader.channel.fail(new Error(why))
  }

  async #room(
    main: TeeReader,
    others: readonly TeeReader[],
    mayGoOn: (keepUp: (reader: TeeReader) => boolean) => boolean,
  ): Promise<void> {
    const behind = (reader: TeeReader) => reader.channel.queuedBytes >= this.limits.windowBytes
    const keepUp = (reader: TeeReader) => !behind(reader)
    while (!main.channel.over && (behind(main) || !mayGoOn(keepUp))) {
      await this.#change()
      const nowMs = this.clock.monotonicMs()
      for (const reader of others)
        if (!reader.channel.over && behind(reader) && nowMs - reader.lastTakenMs >= this.limits.stallMs)
          this.#drop(reader, `took nothing for ${this.limits.stallMs} ms`)
    }
  }

  /** Waits until a reader takes a chunk or stops reading, or for `stallMs`, after which a reader may count as stalled. */
  async #change(): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = this.clock.after(this.limits.stallMs, resolve)
      this.#wake = () => {
        timer.cancel()
        resolve()
      }
    })
    this.#wake = undefined
  }
}
