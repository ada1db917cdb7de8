import type { Generators } from '../filler.js'

/** The contents of files, by their paths. */
export type Files = Readonly<Record<string, string>>

/** Files that any archive can have beside its manifest. @param entryBytes what an entry takes beside its path */
function filesOf(entryBytes: number): Generators<Files> {
  return {
    'depth: folders': (fill) => ({ [`${fill.half.repeat('A/')}x.go`]: '' }),
    'depth: many deep paths': (fill) =>
      Object.fromEntries(fill.list((name) => [`${name}/${'É/'.repeat(60)}x.go`, ''], entryBytes + 180)),
    'width: files': (fill) => Object.fromEntries(fill.list((name) => [`${name}/x.go`, ''], entryBytes)),
    'width: files with a percent sign': (fill) =>
      Object.fromEntries(fill.list((name) => [`${name}%`, ''], entryBytes)),
    'length: a name': (fill) => ({ [`x${fill.half.pattern(['a', 'É', '.', '-', ' ', '@', '%41'])}x`]: '' }),
    'length: a file': (fill) => ({ data: fill.join((name) => name) }),
  }
}

export const ZIP_FILES = filesOf(80)
export const TAR_FILES = filesOf(512)
