import { createHash } from 'node:crypto'

/** Strongest first. */
const ALGORITHMS = ['sha512', 'sha384', 'sha256', 'sha1', 'md5'] as const

/** A hash that an archive must have. */
export interface ExpectedHash {
  /** As `node:crypto` names it. */
  readonly algorithm: string
  /** Base64. */
  readonly value: string
  /** Set if other bytes may pass. It is asked about their SHA-256, in hex. */
  readonly accepts?: (sha256: string) => boolean
}

/** Returns the strongest hash in a text such as `sha512-… sha1-…` (Subresource Integrity); undefined if there is none that counts. */
export function strongestHash(integrity: string, takesMd5 = false): ExpectedHash | undefined {
  const given = integrity.split(/\s+/).map((part) => /^([a-z0-9]+)-([A-Za-z0-9+/]+=*)/.exec(part))
  for (const algorithm of ALGORITHMS) {
    const value = given.find((found) => found?.[1] === algorithm)?.[2]
    if (value !== undefined && (takesMd5 || algorithm !== 'md5')) return { algorithm, value }
  }
  return undefined
}

/** Passes bytes on, and throws at their end if they have another hash. */
export async function* withHash(
  source: AsyncIterable<Uint8Array>,
  { algorithm, value, accepts }: ExpectedHash,
  otherHash: (found: string) => Error,
): AsyncGenerator<Uint8Array, void, undefined> {
  const hash = createHash(algorithm)
  const sha256 = accepts && createHash('sha256')
  for await (const chunk of source) {
    hash.update(chunk)
    sha256?.update(chunk)
    yield chunk
  }
  const found = hash.digest('base64')
  const isAccepted = () => sha256 !== undefined && accepts?.(sha256.digest('hex'))
  if (found !== value && !isAccepted()) throw otherHash(`${algorithm}-${found}`)
}

/** Writes a hash as Subresource Integrity does. @param hex empty if there is none, as the result is then */
export function integrityFromHex(algorithm: string, hex: string): string {
  return hex && `${algorithm}-${Buffer.from(hex, 'hex').toString('base64')}`
}
