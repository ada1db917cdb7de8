import { createHash } from 'node:crypto'

/** Strongest first. */
const ALGORITHMS = ['sha512', 'sha384', 'sha256', 'sha1', 'md5'] as const

/** A hash that an archive must have. */
export interface ExpectedHash {
  /** As `node:crypto` names it. */
  readonly algorithm: string
  /** Base64. */
  readonly value: string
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
  { algorithm, value }: ExpectedHash,
  otherHash: (found: string) => Error,
): AsyncGenerator<Uint8Array, void, undefined> {
  const hash = createHash(algorithm)
  for await (const chunk of source) {
    hash.update(chunk)
    yield chunk
  }
  const found = hash.digest('base64')
  if (found !== value) throw otherHash(`${algorithm}-${found}`)
}

/** Returns the hash that an upstream named for an archive, out of what is kept beside it. Compare `OfferedVersion.hash`. */
export function hashInManifest(manifest: string): string {
  const { dist, cksum } = JSON.parse(manifest)
  return String(cksum ?? dist?.integrity ?? dist?.shasum)
}
