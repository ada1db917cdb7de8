import { gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { isNativeModuleHere } from '../runtime/native-module.js'
import { GZIP_PIECE_BYTES, type GzipStream, PortableGzip, startGzip } from './gzip.js'

/** Returns repeatable numbers below a limit (a linear congruential generator). */
function numbers(seed: number): (below: number) => number {
  let state = seed
  return (below) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor((state / 2 ** 32) * below)
  }
}

const WORDS = ['export', ' const ', 'value', '\n', '  return ', '()', ' => ', '{', '}', 'é', '0x', 'import']

/** Text of words, some of them repeated from far before, with stretches that cannot be compressed. */
function mixed(lengthBytes: number, seed: number): Uint8Array {
  const below = numbers(seed)
  const bytes = Buffer.alloc(lengthBytes)
  for (let at = 0; at < lengthBytes; ) {
    const kind = below(20)
    if (kind === 0) {
      const end = Math.min(lengthBytes, at + below(40_000))
      while (at < end) bytes[at++] = below(256)
    } else if (kind === 1 && at > 0) {
      const from = below(at)
      at += bytes.copy(bytes, at, from, Math.min(at, from + below(2000)))
    } else if (kind === 2) at += below(600)
    else at += bytes.write(WORDS[below(WORDS.length)] ?? '', at) || 1
  }
  return bytes
}

function noise(lengthBytes: number): Uint8Array {
  const below = numbers(7)
  return Uint8Array.from({ length: lengthBytes }, () => below(256))
}

/** Bytes whose counts grow like Fibonacci numbers, which need codes longer than deflate allows. */
function steep(): Uint8Array {
  const parts: Uint8Array[] = []
  for (let [a, b, byte] = [1, 1, 0]; b < 12_000; [a, b, byte] = [b, a + b, byte + 1])
    parts.push(new Uint8Array(a).fill(byte))
  const bytes = Buffer.concat(parts)
  const below = numbers(3)
  for (let at = bytes.length - 1; at > 0; at--) {
    const other = below(at + 1)
    ;[bytes[at], bytes[other]] = [bytes[other] as number, bytes[at] as number]
  }
  return bytes
}

/** Like a small archive: zeros in front of words with which the stream also begins. */
function padded(seed: number): Uint8Array {
  const below = numbers(seed)
  const body = Buffer.alloc(1 + below(3000))
  for (let left = below(30); left > 0; left--)
    body.write('package/'.slice(0, 1 + below(8)), below(body.length))
  const header = Buffer.alloc(512)
  header.write(`package/${'a'.repeat(below(40))}`)
  return Buffer.concat([header, body, header, Buffer.alloc(1024)])
}

async function compress(gzip: GzipStream, bytes: Uint8Array): Promise<Buffer> {
  const parts: Uint8Array[] = []
  for (let at = 0; at < bytes.length; at += GZIP_PIECE_BYTES)
    parts.push(await gzip.push(bytes.slice(at, at + GZIP_PIECE_BYTES)))
  parts.push(await gzip.finish())
  return Buffer.concat(parts)
}

test.each<[string, Uint8Array]>([
  ['nothing', new Uint8Array(0)],
  ['one byte', Uint8Array.of(65)],
  ['three equal bytes', new Uint8Array(3).fill(65)],
  ['zeros', new Uint8Array(300_000)],
  ['noise', noise(200_000)],
  ['bytes of very different frequency', steep()],
  // Around the lengths at which a last piece is compressed together with the end, and at which pieces end.
  ...[8191, 8192, 65_535, 65_536, 65_537, 73_727, 73_728, 131_072].map((length): [string, Uint8Array] => [
    `${length} mixed bytes`,
    mixed(length, length),
  ]),
  ...[1, 2, 3, 4].map((seed): [string, Uint8Array] => [`mixed bytes ${seed}`, mixed(700_000, seed)]),
])('%s: both compressors return the same bytes, which unpack', async (_, bytes) => {
  expect(isNativeModuleHere()).toBe(true)
  const native = startGzip()
  expect(native).not.toBeInstanceOf(PortableGzip)
  const packed = await compress(native, bytes)
  expect(packed.equals(await compress(new PortableGzip(), bytes))).toBe(true)
  expect(gunzipSync(packed).equals(bytes)).toBe(true)
})

test('neither compressor repeats bytes from before the start of the stream', async () => {
  for (let seed = 1; seed <= 200; seed++) {
    const bytes = padded(seed)
    const packed = await compress(startGzip(), bytes)
    expect(gunzipSync(packed).equals(bytes), `seed ${seed}`).toBe(true)
    expect(packed.equals(await compress(new PortableGzip(), bytes)), `seed ${seed}`).toBe(true)
  }
})
