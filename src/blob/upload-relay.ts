import { type UploadState, uploadLost } from '../model/blob-upload.js'
import { type Decoder, Encoder } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { hasReason } from '../model/error.js'
import { decodeMemberMessage } from '../model/member-message.js'
import type { NodeId } from '../model/node-id.js'
import type { PeerTransport } from '../rpc/peer-transport.js'
import type { HeldBlob } from './replication.js'
import type { AppendOptions, BlobUploads, OwnedUpload } from './upload-sessions.js'

export const UPLOAD_PROCEDURES = {
  append: 'upload.append',
  status: 'upload.status',
  finish: 'upload.finish',
  cancel: 'upload.cancel',
} as const

/** Longest wait for a peer that only looks into its memory. */
const ASK_MS = 2_000
/** The same for one that waits for disks and for other peers. */
const STORE_MS = 30_000
/** Before it finishes, it may have to send the whole blob to a peer again. */
const RESENT_BYTES_PER_MS = 1024

export interface UploadRelayParts {
  readonly self: NodeId
  readonly own: BlobUploads
  readonly transport: PeerTransport
  /** Returns the nodes that are asked for an upload whose place the client does not know. */
  readonly peers: () => readonly NodeId[]
}

/** The uploads of the whole cluster. One begins on the node that gets its first bytes, and later calls are forwarded to that node. */
export class UploadRelay implements BlobUploads {
  constructor(private readonly parts: UploadRelayParts) {
    const { own } = parts
    this.#serve(
      'append',
      (input) => input.uint(),
      async (upload, keyBytesMax, body) =>
        new Encoder().uint((await own.append(upload, body, { declared: {}, keyBytesMax })).sizeBytes),
    )
    this.#serve(
      'status',
      () => {},
      async (upload) => {
        const { place, sizeBytes } = await own.status(upload)
        return new Encoder().text(place).uint(sizeBytes)
      },
    )
    this.#serve(
      'finish',
      (input) => input.hex(32) as Digest,
      async (upload, digest) => {
        const { sizeBytes, leaseEndMs, holders } = await own.finish(upload, digest)
        return new Encoder().uint(sizeBytes).uint(leaseEndMs).text(holders.join(' '))
      },
    )
    this.#serve(
      'cancel',
      () => {},
      (upload) => own.cancel(upload).then(() => new Encoder()),
    )
  }

  async append(
    upload: OwnedUpload,
    body: AsyncIterable<Uint8Array>,
    options: AppendOptions,
  ): Promise<UploadState> {
    if (this.#isHere(upload)) return this.parts.own.append(upload, body, options)
    const { id, place } = upload
    const header = encode(upload).uint(options.keyBytesMax)
    const call = { header, body, deadlineMs: STORE_MS }
    return { id, place, sizeBytes: await this.#call(place, 'append', id, call, (input) => input.uint()) }
  }

  async status(upload: OwnedUpload): Promise<UploadState> {
    const { id } = upload
    const ask = (node: string) =>
      node === this.parts.self
        ? this.parts.own.status(upload)
        : this.#call(node, 'status', id, { header: encode(upload), deadlineMs: ASK_MS }, (input) => ({
            id,
            place: input.text(),
            sizeBytes: input.uint(),
          }))
    if (upload.place !== '') return ask(upload.place)
    const { answers, refusal } = await this.#askAll(upload, ask)
    // A first request that was sent again may have begun it twice.
    const [found] = answers.filter(({ place }) => place !== '').sort((a, b) => b.sizeBytes - a.sizeBytes)
    if (found === undefined && refusal !== undefined) throw refusal
    return found ?? { id, place: '', sizeBytes: 0 }
  }

  finish(upload: OwnedUpload, digest: Digest): Promise<HeldBlob> {
    if (this.#isHere(upload)) return this.parts.own.finish(upload, digest)
    const deadlineMs = STORE_MS + Math.ceil(upload.sizeBytes / RESENT_BYTES_PER_MS)
    const call = { header: encode(upload).hex(digest, 32), deadlineMs }
    return this.#call(upload.place, 'finish', upload.id, call, (input) => ({
      digest,
      sizeBytes: input.uint(),
      leaseEndMs: input.uint(),
      holders: input.text().split(' ') as NodeId[],
    }))
  }

  /** All nodes learn of it, so that none begins it anew. */
  async cancel(upload: OwnedUpload): Promise<void> {
    const { refusal } = await this.#askAll(upload, (node) =>
      node === this.parts.self
        ? this.parts.own.cancel(upload)
        : this.#call(node, 'cancel', upload.id, { header: encode(upload), deadlineMs: ASK_MS }, () => {}),
    )
    if (refusal !== undefined) throw refusal
  }

  #isHere({ place }: OwnedUpload): boolean {
    return place === '' || place === this.parts.self
  }

  /** Nodes that do not answer are left out. */
  async #askAll<T>({ place }: OwnedUpload, ask: (node: string) => Promise<T>) {
    const nodes = new Set([this.parts.self, ...this.parts.peers(), ...(place === '' ? [] : [place])])
    const results = await Promise.allSettled([...nodes].map(ask))
    const errors = results.flatMap((each): unknown[] => (each.status === 'rejected' ? [each.reason] : []))
    return {
      answers: results.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : [])),
      refusal: errors.find((error) => !hasReason(error, 'BLOB_NOT_FOUND') || !error.details.lost),
    }
  }

  async #call<T>(
    node: string,
    name: keyof typeof UPLOAD_PROCEDURES,
    id: string,
    call: {
      readonly header: Encoder
      readonly body?: AsyncIterable<Uint8Array>
      readonly deadlineMs: number
    },
    read: (input: Decoder) => T,
  ): Promise<T> {
    const { header, deadlineMs, ...rest } = call
    const procedure = UPLOAD_PROCEDURES[name]
    const reply = await this.parts.transport
      .call(node as NodeId, procedure, { ...rest, header: header.finish() }, { deadlineMs })
      .catch((error: unknown) => {
        if (!hasReason(error, 'UNREACHABLE', 'DEADLINE', 'SHUTTING_DOWN', 'UNSUPPORTED')) throw error
        throw uploadLost(id, `${node} has its bytes, and does not answer`, error)
      })
    return decodeMemberMessage(procedure, reply.header, read)
  }

  #serve<T>(
    name: keyof typeof UPLOAD_PROCEDURES,
    read: (input: Decoder) => T,
    handle: (upload: OwnedUpload, more: T, body: AsyncIterable<Uint8Array>) => Promise<Encoder>,
  ): void {
    const procedure = UPLOAD_PROCEDURES[name]
    this.parts.transport.serve(procedure, async (_from, { header, body = nothing() }) => {
      const given = decodeMemberMessage(procedure, header, (input) => [decode(input), read(input)] as const)
      return { header: (await handle(...given, body)).finish() }
    })
  }
}

function encode({ keyId, repository, id, place, sizeBytes }: OwnedUpload): Encoder {
  return new Encoder().text(keyId).text(repository).text(id).text(place).uint(sizeBytes)
}

function decode(input: Decoder): OwnedUpload {
  const [keyId, repository, id, place] = [input.text(), input.text(), input.text(), input.text()]
  return { keyId, repository, id, place, sizeBytes: input.uint() }
}

async function* nothing(): AsyncGenerator<Uint8Array> {}
