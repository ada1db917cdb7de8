import semver from 'semver'
import type { RangeScheme } from './file-format.js'
import { quietly } from './quietly.js'

/** As npm writes them. cargo's versions are named so too. */
export const SEMVER_RANGES: RangeScheme = {
  parse(text) {
    const range = quietly(() => new semver.Range(text, { includePrerelease: true, loose: true }))
    return range && ((version) => version === text || range.test(version))
  },
  isOnly: (text, version) => text === version,
  noun: 'range of versions',
  help: "use one such as '<1.2.3' or 1.x, several versions such as '1.0.0 || 1.0.1', or * for all",
}
