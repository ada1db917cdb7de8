import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Format } from './upstream-formats.js'

/** Sends a file in its own way. */
export type FileFault = (bytes: Buffer, response: ServerResponse, request: IncomingMessage) => void

/** An upstream of any format, which can misbehave at its documents and at its files. */
export class FaultyUpstream implements Disposable {
  readonly packages = new Map<string, Map<string, Buffer>>()
  /** The path of each request. */
  readonly asked: string[] = []
  /** The header `Range` of each request for a file; empty if it had none. */
  readonly ranges: string[] = []
  onFile: FileFault = sendFile
  /** Answers in place of the upstream if it returns true. */
  onDocument: ((response: ServerResponse) => boolean) | undefined
  readonly #server = createServer((request, response) => this.#answer(request, response))

  constructor(private readonly format: Format) {}

  async start(): Promise<this> {
    await new Promise<void>((resolve) => this.#server.listen(0, '127.0.0.1', resolve))
    return this
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  /** @returns the file that it serves */
  publish(name: string, version: string, content: Buffer): Buffer {
    const bytes = this.format.pack?.(name, version, content) ?? content
    this.packages.set(name, (this.packages.get(name) ?? new Map()).set(version, bytes))
    return bytes
  }

  /** Ends all faults, and forgets the requests. */
  reset(): void {
    this.onFile = sendFile
    this.onDocument = undefined
    this.asked.length = 0
    this.ranges.length = 0
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections()
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    const path = decodeURIComponent(new URL(request.url ?? '', this.url).pathname)
    this.asked.push(path)
    const reply = this.format.reply(path, this.packages, this.url, request.headers.range)
    if (reply !== undefined && 'version' in reply) {
      const bytes = this.packages.get(reply.name)?.get(reply.version)
      if (bytes === undefined) return void response.writeHead(404).end()
      this.ranges.push(request.headers.range ?? '')
      return this.onFile(bytes, response, request)
    }
    if (this.onDocument?.(response)) return
    if (reply === undefined) return void response.writeHead(404).end()
    response
      .writeHead(200, { ...reply.headers, 'content-length': Buffer.byteLength(reply.text) })
      .end(reply.text)
  }
}

/** Sends the headers for a file, or for the range that was asked for. @returns the bytes that belong to them */
export function beginFile(bytes: Buffer, response: ServerResponse, { headers }: IncomingMessage): Buffer {
  const from = Number(/^bytes=(\d+)-$/.exec(headers.range ?? '')?.[1] ?? 0)
  const range = { 'content-range': `bytes ${from}-${bytes.length - 1}/${bytes.length}` }
  response.writeHead(from > 0 ? 206 : 200, { 'content-length': bytes.length - from, ...(from > 0 && range) })
  return bytes.subarray(from)
}

export const sendFile: FileFault = (bytes, response, request) =>
  void response.end(beginFile(bytes, response, request))

/** Sends the first half of each file, and the rest once the test says so. */
export class Halting {
  readonly #rests: (() => void)[] = []
  #isOpen = false

  /** @param hasLength false: the answer is chunked */
  constructor(private readonly hasLength = true) {}

  readonly send: FileFault = (bytes, response, request) => {
    const body = this.hasLength ? beginFile(bytes, response, request) : bytes
    response.write(body.subarray(0, body.length >> 1))
    const rest = () => response.end(body.subarray(body.length >> 1))
    if (this.#isOpen) rest()
    else this.#rests.push(rest)
  }

  finish(): void {
    this.#isOpen = true
    for (const rest of this.#rests.splice(0)) rest()
  }
}
