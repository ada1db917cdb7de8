import type { Grades } from './ranking-quality.js'

/** What is difficult about a query. */
export const QUERY_CLASSES = [
  'exact',
  'typo',
  'partial',
  'phrase',
  'plural',
  'acronym',
  'word-order',
  'category',
  'sentence',
] as const
export type QueryClass = (typeof QUERY_CLASSES)[number]

/** A query and the packages that somebody who types it would want. */
export interface JudgedQuery {
  readonly kind: QueryClass
  readonly text: string
  readonly grades: Grades
  /** Odd lines of the file are for tuning, even ones for reporting. */
  readonly half: 'odd' | 'even'
  /** Whether it is of the second set, which has only hard classes. */
  readonly isHard: boolean
}

const HARD_LINE_MIN = 648
const ENTRY = /^([a-z0-9][a-z0-9.+-]+):([123])$/

/**
 * Reads judged.tsv, which explains its own format.
 * @throws an error with the number of the line that is wrong
 */
export function readJudged(text: string): JudgedQuery[] {
  const seen = new Set<string>()
  return text.split('\n').flatMap((line, at): JudgedQuery[] => {
    if (line === '' || line.startsWith('#')) return []
    const fail = (why: string) => new Error(`line ${at + 1} of the judged queries ${why}`)
    const [name, query, packages, ...rest] = line.split('\t')
    const kind = QUERY_CLASSES.find((each) => each === name)
    if (kind === undefined) throw fail(`has the unknown class ${name}`)
    if (!query || !packages || rest.length > 0) throw fail('has not three columns')
    if (seen.has(query)) throw fail(`repeats the query ${query}`)
    seen.add(query)
    const grades = new Map<string, number>()
    for (const entry of packages.split(' ')) {
      const [, key, grade] = ENTRY.exec(entry) ?? []
      if (key === undefined) throw fail(`has ${entry} instead of a package and a grade from 1 to 3`)
      if (grades.has(key)) throw fail(`repeats the package ${key}`)
      grades.set(key, Number(grade))
    }
    return [
      { kind, text: query, grades, half: at % 2 === 0 ? 'odd' : 'even', isHard: at + 1 >= HARD_LINE_MIN },
    ]
  })
}
