import { LRUCache } from 'lru-cache'
import type { PackageRef } from '../../model/package-id.js'
import { keys } from '../key-layout.js'
import type { StateWriter } from '../stored-value.js'
import { encodeRef } from './package-refs.js'

/**
 * The form under which an author is looked up: ASCII letters in lower case, each run of white space as one space. Other
 * letters keep their case on purpose: case tables differ between Node versions, and replicas must not.
 */
export function foldAuthor(text: string): string {
  return text
    .replace(/[\t\n\r ]+/g, ' ')
    .replace(/^ | $/g, '')
    .replace(/[A-Z]/g, (letter) => letter.toLowerCase())
}

/** All forms that find an author: the whole text and, for `Name <mail>`, the name and the mail address alone. */
export function authorForms(text: string): readonly string[] {
  return cachedForms.memo(text)
}

function formsOf(text: string): string[] {
  const whole = foldAuthor(text)
  const parts = /^([^<>]+) ?<([^<>]+)>$/.exec(whole)
  const forms = [whole, foldAuthor(parts?.[1] ?? ''), foldAuthor(parts?.[2] ?? '')]
  return [...new Set(forms)].filter((form) => form.length > 0)
}

/** Authors whose forms are remembered. The same few people publish most versions. */
export const AUTHORS_REMEMBERED_MAX = 1_024

const cachedForms = new LRUCache<string, string[]>({ max: AUTHORS_REMEMBERED_MAX, memoMethod: formsOf })

/** Records that some version of the package names these authors. Entries stay for ever, as versions do. */
export function indexAuthors(
  writer: StateWriter,
  ref: PackageRef,
  authors: readonly string[],
  isNew: boolean,
): void {
  for (const author of authors) {
    for (const form of authorForms(author)) {
      const key = keys.author(form, ref)
      // A new package has no entries yet, so there is nothing to look up.
      if (isNew || writer.get(key) === undefined) writer.put(key, encodeRef(ref))
    }
  }
}
