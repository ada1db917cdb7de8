import { hash } from 'node:crypto'
import { posix } from 'node:path'
import type { Digest } from '../model/content-hash.js'
import { markedEncoding } from '../model/file-text.js'
import { LIMITS } from '../model/limit.js'
import type { PackageMetadata } from '../model/metadata.js'
import { PATH_BYTES_MAX } from './entry-path.js'

const README = /^readme(\.(md|markdown|txt|rst))?$/i

/** Whether a file with this name in the top folder of a package is a readme. */
export function isReadmeName(name: string): boolean {
  return README.test(name)
}

/** Returns the name of the readme to show: Markdown files come first, then the order of the names decides. */
export function preferredReadme(names: readonly string[]): string | undefined {
  const rank = (name: string) => (/\.(md|markdown)$/i.test(name) ? 0 : 1)
  return names.filter(isReadmeName).sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1))[0]
}

/** Returns the path in a package of the readme that its manifest names. Cargo packs one from outside the package into the top folder. */
export function namedReadme(written: string | undefined): string | undefined {
  if (written === undefined || written.length > PATH_BYTES_MAX) return undefined
  const path = posix.normalize(written.replaceAll('\\', '/'))
  return path.startsWith('../') || path.startsWith('/') ? posix.basename(path) : path
}

/**
 * Returns the part of a readme that the registry stores: valid UTF-8, at most LIMITS.readmeBytesMax, cut between
 * characters.
 */
export function fitReadme(bytes: Uint8Array): { readonly bytes: Uint8Array; readonly cut: boolean } {
  const text = new TextDecoder(markedEncoding(bytes) ?? 'utf-8').decode(
    bytes.subarray(0, LIMITS.readmeBytesMax * 2),
  )
  const clean = new TextEncoder().encode(text)
  if (clean.length <= LIMITS.readmeBytesMax)
    return { bytes: clean, cut: bytes.length > LIMITS.readmeBytesMax * 2 }
  let end = LIMITS.readmeBytesMax
  while (((clean[end] as number) & 0xc0) === 0x80) end--
  return { bytes: clean.slice(0, end), cut: true }
}

/** Returns what a version gets from the readme in one of its files. */
export function readmeFields(text: Uint8Array | undefined): {
  readonly readme: Uint8Array | undefined
  readonly signed: Pick<PackageMetadata, 'readmeSha256'>
} {
  const readme = text && fitReadme(text).bytes
  if (!readme?.length) return { readme: undefined, signed: {} }
  return { readme, signed: { readmeSha256: hash('sha256', readme, 'hex') as Digest } }
}
