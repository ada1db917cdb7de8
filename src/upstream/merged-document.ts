import type { SideModules } from '../runtime/side-thread.js'

// These functions run on a side thread, so they use nothing outside themselves. Documents are compressed with gzip.

/** A document, and the versions to take from it. */
export interface MergedPart {
  readonly document: Uint8Array
  readonly versions: readonly string[]
}

/** Everything but versions and their times comes from the first document, also the tags. */
export function mergeNpmDocuments({ zlib }: SideModules, parts: readonly MergedPart[]): Uint8Array {
  const documents = parts.map(({ document }) => JSON.parse(zlib.gunzipSync(document).toString()))
  const entriesOf = (field: string) =>
    parts.flatMap(({ versions }, at) => versions.map((version) => [version, documents[at][field]?.[version]]))
  const merged = {
    ...documents[0],
    versions: Object.fromEntries(entriesOf('versions')),
    time: { ...documents[0].time, ...Object.fromEntries(entriesOf('time')) },
  }
  return new Uint8Array(zlib.gzipSync(JSON.stringify(merged)))
}

export function mergeIndexDocuments({ zlib }: SideModules, parts: readonly MergedPart[]): Uint8Array {
  const lines = parts.flatMap(({ document, versions }) => {
    const taken = new Set(versions)
    const all = zlib.gunzipSync(document).toString().split('\n')
    return all.filter((line) => line !== '' && taken.has(JSON.parse(line).vers))
  })
  return new Uint8Array(zlib.gzipSync(`${lines.join('\n')}\n`))
}

export function mergePypiDocuments({ zlib }: SideModules, parts: readonly MergedPart[]): Uint8Array {
  const files = parts.flatMap(({ document, versions }) => {
    const taken = new Set(versions)
    const all: { readonly filename: string }[] = JSON.parse(zlib.gunzipSync(document).toString())
    return all.filter(({ filename }) => taken.has(filename))
  })
  return new Uint8Array(zlib.gzipSync(JSON.stringify(files)))
}
