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
  const taken = new Map<string, ModuleEntry>()
  let bytes = 0
  for (const entry of entries) {
    const problem = nameProblem(entry) ?? collisionOf(entry, taken)
    if (problem !== undefined) return `${quoted(entry.path)} ${problem}`
    bytes += entry.sizeBytes
  }
  if (bytes > MODULE_LIMITS.bytesMax)
    return `its files have ${bytes} bytes, the limit is ${MODULE_LIMITS.bytesMax}`
  return undefined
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

/** Notes an entry and its folders. @param taken by their paths without case */
function collisionOf(entry: ModuleEntry, taken: Map<string, ModuleEntry>): string | undefined {
  for (
    let each = entry;
    each.path !== '';
    each = { path: folderOf(each.path), sizeBytes: 0, isFolder: true }
  ) {
    const folded = withoutCase(each.path)
    const other = taken.get(folded)
    if (other !== undefined && other.path !== each.path)
      return `differs only in case from ${quoted(other.path)}`
    if (other !== undefined) return other.isFolder && each.isFolder ? undefined : 'is there twice'
    taken.set(folded, each)
  }
  return undefined
}

/** Folds each letter by itself, as Go does: `ß` is not `ss`. */
function withoutCase(path: string): string {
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
