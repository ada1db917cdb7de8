import { isImageDigest, isImageTag } from '../../../model/image-name.js'
import { exceededJsonLimit } from '../../../model/json-limits.js'
import { LIMITS } from '../../../model/limit.js'
import { quietly } from '../../../model/quietly.js'
import { isTable } from '../../../model/table.js'

/** An entry of a list of referrers, with all fields that the registry gave it. */
export type Referrer = Readonly<Record<string, unknown>> & { readonly digest: string }

/** The valid entries, or the end of a sentence about the list, such as `has no tags`. */
export type ListPage<Entry> = { readonly entries: Entry[] } | { readonly problem: string }

/** The tags are sorted, so that the pages are quick to merge. */
export function readTagPage(body: Uint8Array, valuesMax: number): ListPage<string> {
  const page = readPage(body, valuesMax, 'tags', isImageTag)
  return 'problem' in page ? page : { entries: page.entries.sort() }
}

export function readReferrerPage(body: Uint8Array, valuesMax: number): ListPage<Referrer> {
  return readPage(body, valuesMax, 'manifests', isReferrer)
}

export function readCatalogPage(body: Uint8Array, valuesMax: number): ListPage<string> {
  return readPage(body, valuesMax, 'repositories', (each) => typeof each === 'string')
}

function readPage<Entry>(
  body: Uint8Array,
  valuesMax: number,
  field: string,
  isValid: (entry: unknown) => entry is Entry,
): ListPage<Entry> {
  const problem = exceededJsonLimit(body, { depthMax: LIMITS.nestingLevelsMax, valuesMax })
  if (problem !== undefined) return { problem }
  const entries = quietly(() => JSON.parse(new TextDecoder().decode(body))[field] ?? [])
  return Array.isArray(entries) ? { entries: entries.filter(isValid) } : { problem: `has no ${field}` }
}

function isReferrer(entry: unknown): entry is Referrer {
  return isTable(entry) && isImageDigest(entry.digest)
}
