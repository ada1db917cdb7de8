import { MarketplaceError } from '../model/error.js'
import { quoted, startOfText } from '../model/quoted.js'

/** A longer path in a manifest names no file. It is not normalized either, which takes quadratic time. */
export const PATH_BYTES_MAX = 1_024
const SEGMENT_BYTES_MAX = 255
const encoder = new TextEncoder()

/**
 * Splits the path of an entry into segments. Checks that the path stays inside the folder into which it is unpacked, on
 * every system. Drops `.` and empty segments, which name the same folder (POSIX, "Pathname Resolution").
 * @throws ARCHIVE_INVALID with the path of the entry
 */
export function entrySegments(path: string): readonly string[] {
  const flaw = pathFlaw(path)
  if (flaw !== undefined) throw archiveInvalid(path, flaw)
  return path.split('/').filter((segment) => segment !== '.' && segment !== '')
}

/**
 * Returns the form in which paths are compared. On many disks, two paths are the same if they differ only in case or in
 * the encoding of accents.
 */
export function foldPath(path: string): string {
  return path.normalize('NFC').toLowerCase()
}

/** Returns why a package cannot contain an entry with this path; undefined if it can. */
export function pathFlaw(path: string): string | undefined {
  if (path === '') return 'its name is empty'
  if (encoder.encode(path).length > PATH_BYTES_MAX) return `its path is over ${PATH_BYTES_MAX} bytes long`
  if (path.startsWith('/')) return 'its path is absolute'
  if (path.includes('\\')) return 'its path contains a backslash, which some systems read as a separator'
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the expression looks for control characters
  if (/[\u0000-\u001f\u007f]/.test(path)) return 'its path contains a control character'
  if (/^[A-Za-z]:/.test(path)) return 'its path begins with a drive letter'
  for (const segment of path.split('/')) {
    if (segment === '..') return 'its path leads out of the package'
    // A segment of n UTF-16 units has n to 3n bytes, so most segments need not be encoded to know that they fit.
    if (segment.length * 3 > SEGMENT_BYTES_MAX && encoder.encode(segment).length > SEGMENT_BYTES_MAX)
      return `a part of its path is over ${SEGMENT_BYTES_MAX} bytes long`
  }
  return undefined
}

export function archiveInvalid(entry: string | undefined, why: string, cause?: unknown): MarketplaceError {
  const shown = entry === undefined ? undefined : quoted(entry)
  return new MarketplaceError({
    reason: 'ARCHIVE_INVALID',
    field: 'content',
    message:
      shown === undefined ? `the archive is refused: ${why}` : `archive entry ${shown} is refused: ${why}`,
    help: 'use `ggen-market publish`, or pack a .tar.gz with one top folder that contains only files and folders',
    details: entry === undefined ? {} : { entry: startOfText(entry, 1_024) },
    cause,
  })
}
