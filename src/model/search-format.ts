import { FORMAT_IDS } from './format.js'

/** What a search can be narrowed to: the package formats, and repositories of images and charts. */
export const SEARCH_FORMATS = [...FORMAT_IDS, 'oci'] as const
export type SearchFormat = (typeof SEARCH_FORMATS)[number]

/** Case is ignored. */
export function isSearchFormat(text: string): boolean {
  return SEARCH_FORMATS.some((format) => format === text.toLowerCase())
}

/** Returns the capability that stands for a format in the search index. No package declares it, because metadata cannot hold NUL. */
export function formatMark(format: SearchFormat): string {
  return `\0${format}`
}
