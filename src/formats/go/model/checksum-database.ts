// Go's checksum database is a Merkle tree, which clients read in tiles: https://go.dev/ref/mod#checksum-database. The cache holds the record of
// a version as a file of its module, and each tile as a version of a module with the name of the database.

export const CHECKSUM_DATABASE = 'sum.golang.org'

export const HASH_BYTES = 32
const FULL_WIDTH = 256

/** Some hashes of one level of the tree. A narrower tile at the same place has the first of them. */
export interface Tile {
  readonly level: number
  readonly number: number
  readonly width: number
}

/** Reads a path such as `tile/8/0/x001/234.p/5`. */
export function tileAt(path: string): Tile | undefined {
  const [, level, digits, width = FULL_WIDTH] =
    /^tile\/8\/(\d)\/((?:x\d{3}\/){0,3}\d{3})(?:\.p\/(\d{1,3}))?$/.exec(path) ?? []
  if (digits === undefined) return undefined
  const tile = { level: Number(level), number: Number(digits.replace(/\D/g, '')), width: Number(width) }
  return tile.width > 0 && pathOfTile(tile) === path ? tile : undefined
}

export function pathOfTile({ level, number, width }: Tile): string {
  const digits = String(number)
  const groups = digits.padStart(Math.ceil(digits.length / 3) * 3, '0').match(/.{3}/g) ?? []
  const folders = groups.slice(0, -1).map((group) => `x${group}/`)
  return `tile/8/${level}/${folders.join('')}${groups.at(-1)}${width < FULL_WIDTH ? `.p/${width}` : ''}`
}

export function versionOfTile({ level, number, width }: Tile): string {
  return `v0.0.0-tile.${level}.${number}.${width}`
}

export function tileOfVersion(version: string): Tile | undefined {
  const [, level, number, width] = /^v0\.0\.0-tile\.(\d)\.(\d{1,12})\.(\d{1,3})$/.exec(version) ?? []
  return level === undefined
    ? undefined
    : { level: Number(level), number: Number(number), width: Number(width) }
}

/** An upstream has a document of this name if it serves the database. */
export const CHECKSUM_SUPPORT = `${CHECKSUM_DATABASE}@supported`
