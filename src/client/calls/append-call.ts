import type { UploadState } from '../../model/blob-upload.js'
import { LIMITS } from '../../model/limit.js'
import type { Clock } from '../../runtime/clock.js'
import type { Received, Sent } from '../../wire/message.js'
import { toBuffer } from '../../wire/metadata-message.js'
import { SERVICES } from '../transport/endpoint.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { type OpenStream, sendStream } from './publish-call.js'
import { CONTINUE_MS } from './upload-call.js'

/** What a slow source has given is sent with its next piece after this time, so that the node does not take it for silent. */
const GATHER_MS = 1_000
/** Pieces of one message. A source can come byte by byte. */
const PIECES_MAX = 1_024

/** Sends a source that can be read only once, without hashing it. Until a node takes bytes, other nodes can be tried. */
export async function appendUpload(
  caller: RpcClient,
  header: Sent<'BlobUploadRequest'>,
  source: AsyncIterable<Uint8Array>,
): Promise<UploadState> {
  let isRead = false
  let failure: { readonly error: unknown } | undefined
  const outcome = await caller.attempts('write', async (endpoint) => {
    let accept = (_: boolean) => {}
    const accepted = new Promise<boolean>((resolve) => {
      accept = resolve
    })
    const timer = caller.clock.after(CONTINUE_MS, () => accept(true))
    const open: OpenStream<Sent<'AppendBlobUploadRequest'>, Received<'BlobUpload'>> = (callback) =>
      endpoint
        .client(SERVICES.images)
        .appendBlobUpload(caller.metadata(), callback)
        .once('metadata', () => accept(true))
    async function* messages(): AsyncGenerator<Sent<'AppendBlobUploadRequest'>> {
      yield { header }
      if (!(await accepted)) return
      isRead = true
      try {
        for await (const chunk of gathered(source, caller.clock)) yield { chunk }
      } catch (error) {
        failure = { error }
        throw error
      }
      yield { trailer: {} }
    }
    try {
      return await sendStream(endpoint, caller, open, messages(), () => 0)
    } catch (error) {
      if (!isRead) throw error
      return failure ?? { error: caller.failed(endpoint, error) }
    } finally {
      timer.cancel()
      accept(false)
    }
  })
  if ('error' in outcome) throw outcome.error
  return outcome
}

/** Joins small pieces and splits large ones: each message costs as much as copying many bytes. */
async function* gathered(source: AsyncIterable<Uint8Array>, clock: Clock): AsyncGenerator<Buffer> {
  const pieces: Uint8Array[] = []
  let [sizeBytes, sentMs] = [0, clock.monotonicMs()]
  function* flush() {
    const all = pieces.length === 1 ? toBuffer(pieces[0] as Uint8Array) : Buffer.concat(pieces, sizeBytes)
    pieces.length = 0
    sizeBytes = 0
    for (let at = 0; at < all.length; at += LIMITS.chunkBytesMax)
      yield all.subarray(at, at + LIMITS.chunkBytesMax)
    sentMs = clock.monotonicMs()
  }
  for await (const piece of source) {
    pieces.push(piece)
    sizeBytes += piece.length
    const isFull = sizeBytes >= 2 * LIMITS.chunkBytesMin || pieces.length === PIECES_MAX
    if (isFull || clock.monotonicMs() - sentMs >= GATHER_MS) yield* flush()
  }
  yield* flush()
}
