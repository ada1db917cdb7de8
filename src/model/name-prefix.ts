// Apply uses this file, so its results and texts never change.
import type { FileFormat } from './file-format.js'
import { FILE_FORMATS } from './file-formats.js'
import { SEMVER, type VersionScheme } from './version.js'

/** The first cluster version with names such as `pypi:requests`. No name of an earlier one has a colon. */
export const PREFIXED_NAMES_CLUSTER_VERSION = 4

const BY_PREFIX: ReadonlyMap<string, FileFormat> = new Map(
  Object.values(FILE_FORMATS).map((format) => [format.prefix, format]),
)

/** Returns the format whose prefix a name or a scope has. Undefined if it has none. */
export function fileFormatOf(name: string | undefined): FileFormat | undefined {
  const colon = name?.indexOf(':') ?? -1
  return colon < 0 ? undefined : BY_PREFIX.get((name as string).slice(0, colon + 1))
}

/** Returns the format at the start of a name with its colon, such as `pypi:`. Undefined if the name has none. */
export function prefixOf(name: string | undefined): string | undefined {
  return fileFormatOf(name)?.prefix
}

/** `pypi:requests` becomes `requests`. Other names stay. */
export function withoutPrefix(name: string): string {
  return name.slice(prefixOf(name)?.length)
}

/** Returns a name with a prefix as it is stored; undefined for other names. @throws INVALID_NAME */
export function normalPrefixedName(text: string, field: string): string | undefined {
  const format = fileFormatOf(text)
  return format && format.prefix + format.normalize(text.slice(format.prefix.length), field)
}

/** Returns how the versions of a package are read and compared. */
export function versionsOf({ name }: { readonly name: string }): VersionScheme {
  return fileFormatOf(name)?.versions ?? SEMVER
}

/** Whether the versions of a package have files (`release-file.ts`) instead of one archive. */
export function hasFiles({ name }: { readonly name: string }): boolean {
  return fileFormatOf(name) !== undefined
}

/** Whether a package is a path, whose versions are the contents that it has had (`path-contents.ts`). */
export function isPath({ name }: { readonly name: string }): boolean {
  return fileFormatOf(name)?.identifiedBy === 'path'
}

/** Whether a text begins with a format in whose names a slash is no end of a namespace. */
export function hasSlashes(text: string): boolean {
  return fileFormatOf(text)?.scopeSeparator === '/'
}

/** Whether a text begins with a format whose names have a group. */
export function hasGroups(text: string): boolean {
  return fileFormatOf(text)?.groupEnd !== undefined
}

/**
 * Ends the group of a name as its other parts end, so that the name begins like its scope: `FORMAT:com.acme.:web`. If scopes cover their stem,
 * the whole name is its group: `FORMAT:acme.web.`. Other texts stay.
 */
export function withClosedGroup(text: string): string {
  const format = fileFormatOf(text)
  if (format === undefined) return text
  const at = endOfGroup(format, text)
  if (at < 0 || text[at - 1] === format.scopeSeparator) return text
  return text.slice(0, at) + format.scopeSeparator + text.slice(at)
}

/** @param text a name, perhaps with a version, or a pattern @returns -1 if it has no whole group */
function endOfGroup({ prefix, groupEnd, scopeCoversStem }: FileFormat, text: string): number {
  if (groupEnd !== undefined) return text.indexOf(groupEnd, prefix.length)
  if (!scopeCoversStem || text === prefix || text.endsWith('*')) return -1
  return text.includes('@') ? text.indexOf('@') : text.length
}

/** The reverse of {@link withClosedGroup}, for a name. */
export function withOpenGroup(text: string): string {
  const { groupEnd, scopeSeparator = '', scopeCoversStem } = fileFormatOf(text) ?? {}
  if (groupEnd !== undefined) return text.replace(scopeSeparator + groupEnd, groupEnd)
  return scopeCoversStem && text.endsWith(scopeSeparator) ? text.slice(0, -1) : text
}
