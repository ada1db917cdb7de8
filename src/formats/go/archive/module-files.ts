// Which files a module has: https://go.dev/ref/mod#zip-path-size-constraints. `go.sum` fixes their names and bytes.
import { quoted } from '../../../model/quoted.js'
import { isDeviceName } from '../model/module-path.js'

const MIB = 1024 * 1024

export const MODULE_LIMITS = {
  /** Of the zip, and of all its files together. */
  bytesMax: 500 * MIB,
  /** Of `go.mod` and of `LICENSE`. */
  manifestBytesMax: 16 * MIB,
  /** Of the directory of a zip. */
  listBytesMax: 32 * MIB,
} as const

export const GO_MOD = 'go.mod'

/** A file or a folder, by its path in the module. */
export interface ModuleEntry {
  readonly path: string
  readonly sizeBytes: number
  readonly isFolder?: boolean
}

const FILE_NAME = /^[\p{L}0-9!#$%&()+,\-.=@[\]^_{}~ ]+$/u

/** Says why Go would refuse a module with these entries; undefined if it takes them. */
export function entriesProblem(entries: readonly ModuleEntry[]): string | undefined {
  let bytes = 0
  for (const entry of entries) {
    const problem = nameProblem(entry)
    if (problem !== undefined) return `${quoted(entry.path)} ${problem}`
    bytes += entry.sizeBytes
  }
  if (bytes > MODULE_LIMITS.bytesMax)
    return `its files have ${bytes} bytes, the limit is ${MODULE_LIMITS.bytesMax}`
  return collisionIn(entries)
}

function nameProblem({ path, sizeBytes, isFolder }: ModuleEntry): string | undefined {
  const elements = path.split('/')
  if (!elements.every((each) => FILE_NAME.test(each) && !each.endsWith('.')))
    return 'has a name that Go does not allow'
  if (elements.some(isDeviceName)) return 'has a name that Windows does not allow'
  if (!isFolder && isGoMod(path) && path !== GO_MOD) return `must be ${GO_MOD} in the top folder`
  const isLimited = path === GO_MOD || path === 'LICENSE'
  if (isLimited && sizeBytes > MODULE_LIMITS.manifestBytesMax)
    return `has more than ${MODULE_LIMITS.manifestBytesMax} bytes`
  return undefined
}

/** Sorted without case, the entries of a folder follow it directly. So it is enough to compare neighbours, however deep the paths are. */
function collisionIn(entries: readonly ModuleEntry[]): string | undefined {
  // The zero byte sorts before every character of a name.
  const sorted = entries.map((entry) => ({ entry, key: withoutCase(entry.path).replaceAll('/', '\0') }))
  sorted.sort((one, other) => (one.key < other.key ? -1 : Number(one.key > other.key)))
  let earlier: ModuleEntry | undefined
  for (const { entry } of sorted) {
    const problem = earlier && collisionOf(earlier, entry)
    if (problem !== undefined) return `${quoted(entry.path)} ${problem}`
    earlier = entry
  }
  return undefined
}

function collisionOf(earlier: ModuleEntry, later: ModuleEntry): string | undefined {
  const elements = earlier.path.split('/')
  const others = later.path.split('/')
  const at = elements.findIndex((element, position) => element !== others[position])
  if (at < 0) {
    const areFolders = earlier.isFolder && (later.isFolder || others.length > elements.length)
    return areFolders ? undefined : 'is there twice'
  }
  if (withoutCase(elements[at] ?? '') !== withoutCase(others[at] ?? '')) return undefined
  return `differs only in case from ${quoted(elements.slice(0, at + 1).join('/'))}`
}

/** Folds each letter by itself, as Go does: `ß` is not `ss`. */
function withoutCase(path: string): string {
  if (/^[ -~]*$/.test(path)) return path.toLowerCase()
  return path.replace(/[A-Z]+|[^\0-\x7f]/gu, (letters) => {
    const capitals = letters.toUpperCase()
    return (capitals.length === letters.length ? capitals : letters).toLowerCase()
  })
}

function folderOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')))
}

function isGoMod(path: string): boolean {
  return path.slice(path.lastIndexOf('/') + 1).toLowerCase() === GO_MOD
}

/**
 * Leaves out what Go does not pack: modules in subfolders, and vendored packages.
 * @param files the regular files of a tree
 * @param language the `go` directive of its `go.mod`
 */
export function packedFiles<File extends { readonly path: string }>(
  files: readonly File[],
  language: string | undefined,
): File[] {
  const otherModules = new Set(files.filter(({ path }) => isGoMod(path)).map(({ path }) => folderOf(path)))
  const isInOtherModule = (path: string): boolean => {
    const folder = folderOf(path)
    return folder !== '' && (otherModules.has(folder) || isInOtherModule(folder))
  }
  const [major = 0, minor = 0] = (language?.match(/\d+/g) ?? []).map(Number)
  const isSince124 = major > 1 || (major === 1 && minor >= 24)
  return files.filter(
    ({ path }) => path !== '.hg_archival.txt' && !isVendored(path, isSince124) && !isInOtherModule(path),
  )
}

const VENDOR = 'vendor/'

/** Files directly in a folder `vendor` stay. */
function isVendored(path: string, isSince124: boolean): boolean {
  if (path.startsWith(VENDOR))
    return path.includes('/', VENDOR.length) || (isSince124 && path === 'vendor/modules.txt')
  const at = path.indexOf(`/${VENDOR}`)
  if (at < 0) return false
  if (isSince124) return path.includes('/', at + 1 + VENDOR.length)
  // Earlier releases search from a fixed byte of the path. Hashes depend on that mistake.
  return Buffer.from(path).includes('/', 1 + VENDOR.length)
}
