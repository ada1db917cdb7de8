import { FILE_FORMATS } from '../model/file-formats.js'

/** The namespace under which the search index has the names with a prefix. It has no letter, so no word finds it, and no package has it. */
export const INDEX_NAMESPACES: ReadonlyMap<string, string> = new Map(
  Object.values(FILE_FORMATS).map(({ prefix }, at) => [prefix, ':'.repeat(at + 1)]),
)

/** Before the namespace of each repository of images in the search index. */
export const IMAGE_MARK = ';'
