import { integrityOf } from '../../../cli/audit/lock-hashes.js'
import type { UsedVersion } from '../../../cli/audit/lock-reader.js'
import { isTable, type Table } from '../../../model/table.js'
import { normalPypiName } from '../model/pypi-format.js'

/** In one folder, the first one counts: a `pylock.toml` is often exported from another. */
export const PYPI_LOCK_NAMES = ['uv.lock', 'poetry.lock', 'pdm.lock', 'pylock.toml']
/** Further names of PEP 751, such as `pylock.dev.toml`. */
export const NAMED_PYLOCK = /^pylock\.[^.]+\.toml$/

/** Each of these tools writes one of the keys, and cargo writes none. */
export function isPypiLock(text: string): boolean {
  return /^["']?(requires-python|content[-_]hash|lock-version)["']?\s*=/m.test(text)
}

/** Returns the versions from an index, and the number of other packages: folders, files and repositories. Undefined if it is no lock. */
export function readPypiLock(lock: Table): { used: UsedVersion[]; leftOut: number } | undefined {
  // The lock of an empty project may have no list.
  const hasHead = ['lock-version', 'metadata', 'version'].some((key) => key in lock)
  const entries = lock.packages ?? lock.package ?? []
  if (!hasHead || !Array.isArray(entries)) return undefined
  const used = entries
    .filter(isTable)
    .filter(isFromIndex)
    .flatMap((entry): UsedVersion[] => {
      const { name, version } = entry
      if (typeof name !== 'string' || typeof version !== 'string') return []
      return [
        { ecosystem: 'PyPI', name: normalPypiName(name), version, integrity: integrityOf(hashesIn(entry)) },
      ]
    })
  return { used, leftOut: entries.length - used.length }
}

/** uv and PEP 751 list files in `sdist` and `wheels`, poetry and pdm in `files`. Only PEP 751 has a table of hashes. */
function hashesIn({ sdist, wheels, files }: Table): unknown[] {
  const all = [sdist, wheels, files].flat().filter(isTable)
  return all.map(({ hash, hashes }) => (isTable(hashes) ? hashes.sha256 : hash))
}

/** The keys of PEP 751 and of pdm for other origins. */
const ELSEWHERE = ['vcs', 'directory', 'archive', 'git', 'hg', 'svn', 'bzr', 'path', 'url']

function isFromIndex(entry: Table): boolean {
  const { source } = entry
  // uv has `registry`. poetry calls every index but PyPI `legacy`.
  if (isTable(source)) return 'registry' in source || source.type === 'legacy'
  return !ELSEWHERE.some((key) => key in entry)
}
