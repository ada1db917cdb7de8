import { MANIFEST_NAMES } from '../../src/archive/manifest-names.js'
import { type DiffLine, unifiedDiff } from './hunks.js'
import { FILE_LIMITS } from './limits.js'
import { type ListedFile, Listing, type ListingData, versionless } from './listing.js'
import { processorMs } from './processor-time.js'
import { type Excerpt, FileText, fill, type NoText, newRoom, type Room, warningsOf } from './text.js'

const MANIFESTS: readonly string[] = [
  ...MANIFEST_NAMES,
  '/dist-info/METADATA',
  'PKG-INFO',
  'pyproject.toml',
  'setup.py',
]

/** A file that was added, removed or changed. */
export interface FileChange {
  readonly path: string
  readonly before?: ListedFile | undefined
  readonly after?: ListedFile | undefined
}

/** `omitted`: the page has no room or time for it. */
export type FileDiff = (Excerpt & { readonly added: number; readonly removed: number }) | NoText | 'omitted'

/** The contents of a changed file. A side that lacks it is empty. */
export interface Contents {
  readonly path: string
  readonly before: Uint8Array
  readonly after: Uint8Array
}

/** Returns a page of the files that differ, and counts all. Manifests come first: they say what an update runs and what it needs. */
export function changesOf(from: ListingData, to: ListingData, cursor: number) {
  const old = new Map(Array.from(new Listing(from), (file) => [versionless(file.path), file]))
  const all: FileChange[] = []
  for (const after of new Listing(to)) {
    const before = old.get(versionless(after.path))
    old.delete(versionless(after.path))
    if (before?.sha256 !== after.sha256 || before.executable !== after.executable)
      all.push({ path: after.path, before, after })
  }
  for (const before of old.values()) all.push({ path: before.path, before })
  const rank = ({ path }: FileChange) => Number(!MANIFESTS.includes(versionless(path)))
  all.sort((one, other) => rank(one) - rank(other) || (one.path < other.path ? -1 : 1))
  const end = cursor + FILE_LIMITS.changedFilesMax
  const added = all.filter(({ before }) => before === undefined).length
  return {
    counts: { added, removed: old.size, changed: all.length - added - old.size },
    files: all.slice(cursor, end),
    next: end < all.length ? end : undefined,
  }
}

/** Returns the diffs of one page. @param first the first line of the diff, if the page has only one file */
export function diffsOf(files: readonly (Contents | 'large' | 'omitted')[], first?: number): FileDiff[] {
  const page = newRoom()
  const untilMs = processorMs() + FILE_LIMITS.stepMs
  return files.map((file) => {
    if (typeof file === 'string') return file
    // Colours end first, so that they do not take the time of later files.
    if (processorMs() > untilMs + FILE_LIMITS.stepMs) return 'omitted'
    const lines = Math.min(page.lines, first === undefined ? FILE_LIMITS.changeLinesMax : page.lines)
    const room = { lines, length: page.length }
    const diff = diffOf(file, room, first ?? 1, untilMs)
    page.lines -= lines - room.lines
    page.length = room.length
    return diff
  })
}

function diffOf({ path, ...bytes }: Contents, room: Room, first: number, untilMs: number): FileDiff {
  const [before, after] = [FileText.of(path, bytes.before), FileText.of(path, bytes.after)]
  // A binary file that has become a text is read as a new one.
  const old = before === 'binary' && bytes.after.length > 0 ? FileText.of(path, new Uint8Array()) : before
  if (typeof after === 'string') return after
  if (typeof old === 'string') return old
  const [was, is] = [old.endings ?? after.endings, after.endings ?? old.endings]
  const withLf = ({ whole }: FileText) => whole.replaceAll('\r\n', '\n')
  const isRecoded =
    old.encoding !== after.encoding && old === before && bytes.before.length > 0 && bytes.after.length > 0
  if (!isRecoded && old.whole !== after.whole && withLf(old) === withLf(after))
    return { html: '', added: 0, removed: 0, notes: [`Only line endings differ: ${was} before, ${is} now.`] }
  const { lines, isShortest, added, removed } = unifiedDiff(old.lines, after.lines, FILE_LIMITS.stepMs)
  const row = (at: number) => {
    const line = lines[at] as DiffLine
    if (line.sign === '@') return `<div class="hunk">${line.header}</div>`
    const [text, index] = line.sign === '-' ? [old, line.old] : [after, line.new]
    const tag = ({ '-': 'del', '+': 'ins', ' ': 'div' } as const)[line.sign]
    const numbers = `<i>${line.sign === '+' ? '' : line.old + 1}</i><i>${line.sign === '-' ? '' : line.new + 1}</i>`
    const end = text.lines[index]?.endsWith('\n')
      ? ''
      : '<div class="hunk">\\ No newline at end of file</div>'
    return `<${tag}>${numbers}<code>${text.html(index, was !== is || is === 'mixed', untilMs)}</code></${tag}>${end}`
  }
  const notes = [
    ...warningsOf(
      lines.flatMap(
        (line) => ({ '-': old.lines[line.old], '+': after.lines[line.new] })[line.sign as '-'] ?? [],
      ),
    ),
    ...(was === is ? [] : [`Line endings differ too: ${was} before, ${is} now.`]),
    ...(isRecoded ? [`The encoding differs: ${old.encoding} before, ${after.encoding} now.`] : []),
    ...(old === before ? [] : ['It was a binary file before.']),
    ...(isShortest
      ? []
      : ['There are too many differences to match the lines. Some of these may be unchanged.']),
  ]
  return { ...fill(room, first, lines.length, row), notes, added, removed }
}
