import { brotliDecompressSync, gunzipSync } from 'node:zlib'
import { exceededJsonLimit } from '../model/json-limits.js'

/**
 * Unpacks a document of an upstream, and checks that parsing it is affordable. The limits grow with the bytes that the upstream has sent, so
 * a small answer cannot cost as much as the largest real ones.
 * @param body as received, compressed as `encoding` says
 * @throws Error that names the limit
 */
export function documentText(body: Uint8Array, encoding: string, textBytesMax: number): string {
  const bytesMax = Math.min(textBytesMax, 16 * 1024 * 1024 + 500 * body.length)
  const valuesMax = Math.min(8_000_000, 500_000 + 20 * body.length)
  let bytes = body
  try {
    if (encoding === 'gzip') bytes = gunzipSync(body, { maxOutputLength: bytesMax })
    if (encoding === 'br') bytes = brotliDecompressSync(body, { maxOutputLength: bytesMax })
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE') throw cause
    throw new Error(`its ${body.length} bytes unpack to more than ${bytesMax}`, { cause })
  }
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString()
  const isHtml = /^\s*</.test(text)
  if (isHtml) return text
  const exceeded = exceededJsonLimit(bytes, { depthMax: 1_000, valuesMax })
  if (exceeded !== undefined) throw new Error(`it ${exceeded}`)
  return text
}
