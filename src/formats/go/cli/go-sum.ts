import { basename } from 'node:path'
import { LockProblem, type LockReader, type UsedVersion } from '../../../cli/audit/lock-reader.js'
import { type FileKind, fileName } from '../model/go-format.js'

const LINE = /^(\S+)\s+(v[^\s/]+)(\/go\.mod)?\s+h\d+:\S+$/
/** The lines `go` and `toolchain` of a `go.mod` are lower bounds: a newer Go builds with its own library. */
const STANDARD_LIBRARY =
  "Go's standard library, whose version is that of the Go that builds. To include it, audit a CycloneDX file that lists it"

/** A line with `/go.mod` is about a version that Go has only read the requirements of. */
export const GO_SUM: LockReader = {
  names: ['go.sum'],
  recognizes: (path, text) =>
    basename(path) === 'go.sum' || LINE.test(text.trimStart().split('\n', 1)[0]?.trim() ?? ''),
  read(path, text) {
    const [used, consulted] = [new Map<string, UsedVersion>(), new Map<string, UsedVersion>()]
    for (const [at, line] of text.split(/\r\n?|\n/).entries()) {
      if (line.trim() === '') continue
      const [, name, version, isManifest] = LINE.exec(line.trim()) ?? []
      if (name === undefined || version === undefined)
        throw new LockProblem(`line ${at + 1} is not MODULE VERSION HASH`)
      const kinds: FileKind[] = isManifest ? ['mod'] : ['mod', 'zip']
      const files = kinds.map((kind) => fileName(version, kind))
      const list = isManifest ? consulted : used
      list.set(`${name} ${version}`, { ecosystem: 'Go', name, version, files })
    }
    return {
      path,
      own: [],
      used: [...used.values()],
      consulted: [...consulted.values()],
      leftOut: 0,
      unlisted: STANDARD_LIBRARY,
    }
  },
}
