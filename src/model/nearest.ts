/** With more edits than this, a name counts as a different word and not as a misspelling. */
const EDITS_MAX = 5

/** Returns the name with the fewest edits, ignoring case, or undefined if none is similar. */
export function nearest(given: string, names: readonly string[], editsMax = EDITS_MAX): string | undefined {
  let best: string | undefined
  let bestEdits = Math.min(editsMax, Math.ceil(given.length / 2)) + 1
  for (const name of names) {
    // A key without its section counts as one edit, however long the section is.
    const last = name.slice(name.lastIndexOf('.') + 1)
    const edits = Math.min(
      distance(given.toLowerCase(), name.toLowerCase(), bestEdits),
      1 + distance(tail(given), tail(last), bestEdits),
    )
    if (edits < bestEdits) {
      best = name
      bestEdits = edits
    }
  }
  return best
}

function tail(key: string): string {
  return key.slice(key.lastIndexOf('.') + 1).toLowerCase()
}

/** Returns the Levenshtein distance: insertions, deletions and replacements. Stops as soon as that reaches `editsMax`. */
function distance(a: string, b: string, editsMax: number): number {
  if (Math.abs(a.length - b.length) >= editsMax) return editsMax
  let row = Array.from({ length: b.length + 1 }, (_, i) => i)
  for (let i = 1; i <= a.length; i++) {
    const next = [i]
    for (let j = 1; j <= b.length; j++) {
      const replace = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1)
      next.push(Math.min((next[j - 1] ?? 0) + 1, (row[j] ?? 0) + 1, replace))
    }
    if (Math.min(...next) >= editsMax) return editsMax
    row = next
  }
  return row[b.length] ?? 0
}
