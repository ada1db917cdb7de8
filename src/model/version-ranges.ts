import type { RangeScheme } from './file-format.js'
import { fileFormatOf } from './name-prefix.js'
import { SEMVER_RANGES } from './semver-ranges.js'

/** Returns how people write ranges of the versions of a package. @param name with its format, if it has one */
export function rangesOf({ name }: { readonly name: string }): RangeScheme {
  return fileFormatOf(name)?.ranges ?? SEMVER_RANGES
}
