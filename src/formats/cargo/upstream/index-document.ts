import { unpackedText } from '../../../runtime/content/expansion.js'
import type { ReceivedDocument } from '../../../upstream/document-text.js'
import { checkNesting, documentText, textDocument } from '../../../upstream/document-text.js'
import type { MergedPart, OfferedVersion, ReadDocument } from '../../../upstream/upstream-document.js'
import { withinEntryLimit } from '../../../upstream/upstream-document.js'

/**
 * Reads the file of a crate in the index of a cargo registry. Lines that no cargo can use are left out.
 */
export function readIndexDocument(answer: ReceivedDocument, name: string): ReadDocument {
  const text = documentText(answer)
  const lines: string[] = []
  const versions: OfferedVersion[] = []
  for (const [line] of text.matchAll(/[^\n]+/g)) {
    if (line.trim() === '') continue
    let entry: Readonly<Record<string, unknown>> | null
    try {
      entry = JSON.parse(line)
    } catch {
      throw new Error(`it is not the index of a crate, and has the line ${JSON.stringify(line.slice(0, 40))}`)
    }
    if (typeof entry?.name !== 'string' || typeof entry.vers !== 'string' || typeof entry.cksum !== 'string')
      continue
    // The address of a download can repeat both many times.
    const fieldLengthMax = 256
    if (entry.vers.length > fieldLengthMax || entry.cksum.length > fieldLengthMax) continue
    if (entry.name.toLowerCase() !== name.toLowerCase()) throw new Error(`it is not the index of ${name}`)
    checkNesting(entry)
    lines.push(line)
    const publishedAtMs = Date.parse(String(entry.pubtime))
    versions.push({
      version: entry.vers,
      hash: entry.cksum,
      ...(publishedAtMs > 0 && { publishedAtMs }),
      ...(entry.name !== name && { spelling: entry.name }),
      ...(entry.yanked === true && { isYanked: true }),
    })
  }
  return { document: textDocument(`${lines.join('\n')}\n`), versions: withinEntryLimit(versions) }
}

/** Finds the line of a version. */
export function findIndexLine(
  document: Uint8Array,
  version: string,
): Readonly<Record<'line' | 'name' | 'cksum', string>> | undefined {
  for (const line of unpackedText(document).split('\n')) {
    if (!line.includes(JSON.stringify(version))) continue
    const { name, vers, cksum } = JSON.parse(line)
    if (vers === version) return { line, name, cksum }
  }
  return undefined
}

/** Joins the lines of several indexes. */
export function mergeIndexDocuments(parts: readonly MergedPart[]): Uint8Array {
  const lines = parts.flatMap(({ document, versions }) => {
    const taken = new Set(versions)
    const all = unpackedText(document).split('\n')
    return all.filter((line) => line !== '' && taken.has(JSON.parse(line).vers))
  })
  return textDocument(`${lines.join('\n')}\n`)
}

/**
 * Returns the address of a crate's archive.
 * @param template `dl` of the registry's settings, with or without markers
 */
export function crateUrl(template: string, name: string, version: string, cksum: string): string {
  const prefixOf = (text: string) => {
    if (text.length <= 2) return String(text.length)
    return text.length === 3 ? `3/${text[0]}` : `${text.slice(0, 2)}/${text.slice(2, 4)}`
  }
  const markers: Readonly<Record<string, string>> = {
    '{crate}': name,
    '{version}': version,
    '{prefix}': prefixOf(name),
    '{lowerprefix}': prefixOf(name.toLowerCase()),
    '{sha256-checksum}': cksum,
  }
  const filled = template.replace(/\{[a-z0-9-]+\}/g, (marker) => markers[marker] ?? marker)
  return filled === template ? `${template}/${name}/${version}/download` : filled
}
