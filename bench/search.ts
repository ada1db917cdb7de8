import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Bed } from './bed.js'
import { type Figure, median, percentile, ratioFigure, valueFigure } from './figure.js'
import { rootFile } from './nodes.js'
import { CORPUS_HELP, type CorpusPackage, readCorpus } from './search/corpus.js'
import type { Engine } from './search/engine.js'
import { type JudgedQuery, QUERY_CLASSES, readJudged } from './search/judged-query.js'
import { lineEngine } from './search/line-engine.js'
import { luceneEngine } from './search/lucene-engine.js'
import { miniSearchEngine } from './search/minisearch-engine.js'
import { ndcg, successAtOne } from './search/ranking-quality.js'
import { registryEngine } from './search/registry-engine.js'

/** What an engine found, and how long it took. Both are in the order of the queries. */
interface Run {
  readonly name: string
  readonly hits: readonly (readonly string[])[]
  readonly times: readonly number[]
}

/** A run of each engine, ours first. */
type Round = [Run, ...Run[]]

/** Its times are compared with ours. */
const TIMED_PEER = 'SQLite'
/** The groups of queries that have a goal for nDCG@10. */
const NDCG_MIN: Readonly<Record<string, number>> = {
  'even lines': 0.65,
  'even lines, hard set': 0.68,
  'even lines, typo': 0.7,
}
const MEASURES = { 'nDCG@10': ndcg, 'success@1': successAtOne } as const

/** How good searches are: judged queries over Debian's packages, beside other engines. */
export async function search(bed: Bed): Promise<Figure[]> {
  const packages = readCorpus()
  if (packages === undefined) {
    console.error(`  left out: ${CORPUS_HELP}`)
    return []
  }
  const queries = readJudged(readFileSync(new URL(rootFile('bench/search/judged.tsv')), 'utf8'))
  const engines: Engine[] = []
  try {
    for (const open of enginesOf(packages, bed)) {
      try {
        engines.push(await open())
      } catch (error) {
        if (engines.length === 0) throw error
        console.error(`  an engine is left out: ${error instanceof Error ? error.message : error}`)
      }
    }
    const cold = await runEach(engines, queries)
    const timed = engines.filter(({ name }, at) => at === 0 || name === TIMED_PEER)
    const warm: Round[] = []
    for (let round = 0; round < bed.rounds; round++) warm.push(await runEach(timed, queries))
    const [own, ...others] = cold
    writeTuning(own, queries)
    return [...qualities(own, others, queries), ...times(cold, warm)]
  } finally {
    for (const engine of engines) await engine[Symbol.asyncDispose]()
  }
}

/** The index of this project first. */
function enginesOf(packages: readonly CorpusPackage[], bed: Bed): (() => Engine | Promise<Engine>)[] {
  const own = () => registryEngine(packages, mkdtempSync(join(bed.folder, 'search-')))
  if (bed.alone) return [own]
  const folder = fileURLToPath(rootFile('.build/search'))
  const sqlite = fileURLToPath(rootFile('bench/search/sqlite.py'))
  return [
    own,
    () => lineEngine(TIMED_PEER, packages, 'python3', [sqlite]),
    () => miniSearchEngine(packages, folder),
    () => luceneEngine(packages, folder),
  ]
}

async function runEach(engines: readonly Engine[], queries: readonly JudgedQuery[]): Promise<Round> {
  const runs: Run[] = []
  for (const engine of engines) runs.push(await run(engine, queries))
  return runs as Round
}

async function run(engine: Engine, queries: readonly JudgedQuery[]): Promise<Run> {
  const hits: (readonly string[])[] = []
  const times: number[] = []
  for (const { text } of queries) {
    const startMs = performance.now()
    hits.push(await engine.search(text))
    times.push(performance.now() - startMs)
  }
  return { name: engine.name, hits, times }
}

function qualities(own: Run, others: readonly Run[], queries: readonly JudgedQuery[]): Figure[] {
  const groups: [string, (query: JudgedQuery) => boolean][] = [
    ['even lines', ({ half }) => half === 'even'],
    ['even lines, hard set', ({ half, isHard }) => half === 'even' && isHard],
    ...QUERY_CLASSES.map((name): [string, (query: JudgedQuery) => boolean] => [
      `even lines, ${name}`,
      ({ half, kind }) => half === 'even' && kind === name,
    ]),
    ['odd lines, for tuning', ({ half }) => half === 'odd'],
  ]
  return Object.entries(MEASURES).flatMap(([measure, score]) =>
    groups.map(([group, isIn]): Figure => {
      const asked = [...queries.entries()].filter(([, query]) => isIn(query))
      const value = ({ hits }: Run) =>
        asked.reduce((sum, [at, { grades }]) => sum + score(hits[at] ?? [], grades), 0) / asked.length
      const least = score === ndcg ? NDCG_MIN[group] : undefined
      return {
        name: `${measure}, ${group} (${asked.length})`,
        value: value(own),
        unit: '',
        others: others.map((run) => ({ name: run.name, value: value(run) })),
        ...(least !== undefined && { goal: { kind: 'value at least', of: least }, met: value(own) >= least }),
      }
    }),
  )
}

function times(cold: Round, warm: readonly Round[]): Figure[] {
  const figure = (when: string, rounds: readonly Round[], percent: number, ratioMax?: number) => {
    const name = `time of a search, ${when}, p${percent}`
    const ours = rounds.map(([own]) => percentile(own.times, percent))
    const values = rounds
      .flat()
      .flatMap((run) => (run.name === TIMED_PEER ? [percentile(run.times, percent)] : []))
    if (values.length === 0) return valueFigure(name, median(ours), 'ms')
    const goal = ratioMax === undefined ? undefined : ({ kind: 'ratio at most', of: ratioMax } as const)
    return ratioFigure(name, 'ms', ours, { name: TIMED_PEER, values }, goal)
  }
  const slowest = figure('warm', warm, 99)
  return [
    figure('cold', [cold], 50),
    figure('cold', [cold], 99),
    figure('warm', warm, 50, 1),
    { ...slowest, ...valueFigure(slowest.name, slowest.value, 'ms', 4) },
  ]
}

/** Lists what was found for the queries for tuning, worst first. */
function writeTuning({ hits }: Run, queries: readonly JudgedQuery[]): void {
  const lines = [...queries.entries()]
    .filter(([, { half }]) => half === 'odd')
    .map(([at, { kind, text, grades }]) => ({
      score: ndcg(hits[at] ?? [], grades),
      rest: [kind, text, hits[at]?.slice(0, 5).join(' ')],
    }))
    .sort((a, b) => a.score - b.score)
    .map(({ score, rest }) => [score.toFixed(2), ...rest].join('\t'))
  mkdirSync(new URL(rootFile('.build/search')), { recursive: true })
  writeFileSync(new URL(rootFile('.build/search/tuning.tsv')), `${lines.join('\n')}\n`)
}
