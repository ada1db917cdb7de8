import { diffArrays } from 'diff'
import { withProcessorTime } from './processor-time.js'

/** Unchanged lines around a change, as in `diff -u`. */
const CONTEXT_LINES = 3

/** A line of a unified diff. `@` begins a hunk. */
export interface DiffLine {
  readonly sign: ' ' | '-' | '+' | '@'
  /** Lines of the old text that come before it. */
  readonly old: number
  /** Lines of the new text that come before it. */
  readonly new: number
  /** Of a hunk: `@@ -1,4 +1,5 @@`. */
  readonly header?: string
}

/** Returns the unified diff of two lists of lines. If the shortest one takes more processor time than `allowedMs`, one change covers all that differs. */
export function unifiedDiff(before: readonly string[], after: readonly string[], allowedMs: number) {
  const { pairs, isShortest } = commonLines(before, after, allowedMs)
  const all: DiffLine[] = []
  let [old, now] = [0, 0]
  for (const [oldEnd, newEnd] of [...pairs, [before.length, after.length] as const]) {
    while (old < oldEnd) all.push({ sign: '-', old: old++, new: now })
    while (now < newEnd) all.push({ sign: '+', old, new: now++ })
    if (old < before.length) all.push({ sign: ' ', old: old++, new: now++ })
  }
  const hunks: [first: number, end: number][] = []
  all.forEach(({ sign }, at) => {
    if (sign === ' ') return
    const last = hunks.at(-1)
    if (last !== undefined && at - CONTEXT_LINES <= last[1]) last[1] = at + 1 + CONTEXT_LINES
    else hunks.push([Math.max(at - CONTEXT_LINES, 0), at + 1 + CONTEXT_LINES])
  })
  const lines = hunks.flatMap(([first, end]): DiffLine[] => {
    const [from, to = { old, new: now }] = [all[first]!, all[end]]
    const header = `@@ -${range(from.old, to.old)} +${range(from.new, to.new)} @@`
    return [{ ...from, sign: '@', header }, ...all.slice(first, end)]
  })
  return { lines, isShortest, removed: before.length - pairs.length, added: after.length - pairs.length }
}

function range(first: number, end: number): string {
  return end === first + 1 ? `${end}` : `${end === first ? first : first + 1},${end - first}`
}

/** Returns the positions of a longest common subsequence. */
function commonLines(before: readonly string[], after: readonly string[], allowedMs: number) {
  const shorter = Math.min(before.length, after.length)
  let [head, tail] = [0, 0]
  while (head < shorter && before[head] === after[head]) head++
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++
  // The time grows with the square of the differences. Lines that only one side has need no search.
  const shared = (own: readonly string[], other: readonly string[]) => {
    const known = new Set(other)
    return [...own.keys()].slice(head, own.length - tail).filter((at) => known.has(own[at]!))
  }
  const [olds, news] = [shared(before, after), shared(after, before)]
  const oldLines = olds.map((at) => before[at])
  const newLines = news.map((at) => after[at])
  const parts = withProcessorTime(allowedMs, (timeout) => diffArrays(oldLines, newLines, { timeout }))
  const pairs = Array.from({ length: head }, (_, at): readonly [number, number] => [at, at])
  let [old, now] = [0, 0]
  for (const { added, removed, count } of parts ?? []) {
    if (added) now += count
    else if (removed) old += count
    else for (let left = count; left > 0; left--) pairs.push([olds[old++]!, news[now++]!])
  }
  for (let left = tail; left > 0; left--) pairs.push([before.length - left, after.length - left])
  return { pairs, isShortest: parts !== undefined }
}
