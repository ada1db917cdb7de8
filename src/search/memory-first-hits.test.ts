import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { CORPUS_HELP, type CorpusPackage, readCorpus } from '../../bench/search/corpus.js'
import { readJudged } from '../../bench/search/judged-query.js'
import { documents } from '../../bench/search/registry-engine.js'
import type { HistoryId } from '../model/node-id.js'
import { nodeClock } from '../runtime/node-clock.js'
import { MemorySearchIndex } from './memory-index.js'
import { openNativeIndex } from './native-index.js'
import type { SearchIndex } from './search-index.js'

/** With `WHOLE_DEBIAN=1`, all packages of this machine's Debian index are searched, and the share of equal first hits is shown. */
const WHOLE = process.env.WHOLE_DEBIAN === '1'

const bench = join(import.meta.dirname, '../../bench/search')
const history = 'history-1' as HistoryId

function readSample(): CorpusPackage[] {
  const lines = readFileSync(join(bench, 'sample.tsv'), 'utf8').split('\n')
  return lines
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => {
      const [name = '', section = '', dependents, description = ''] = line.split('\t')
      return { name, section, dependents: Number(dependents), description }
    })
}

async function firstHits(index: SearchIndex, packages: readonly CorpusPackage[], texts: readonly string[]) {
  await index.rebuild(documents(packages), 1)
  await index.setPopularity(packages.map(({ dependents }, at) => [at + 1, dependents]))
  const hits = new Map<string, string | undefined>()
  for (const text of texts) hits.set(text, (await index.search({ text, limit: 1 })).hits[0]?.key)
  return hits
}

test('both engines have the same first hit for each judged query', {
  timeout: WHOLE ? 1_800_000 : 60_000,
}, async () => {
  const packages = WHOLE ? readCorpus() : readSample()
  if (packages === undefined) throw new Error(CORPUS_HELP)
  const queries = readJudged(readFileSync(join(bench, 'judged.tsv'), 'utf8'))
  const texts = queries.map(({ text }) => text)
  const folder = mkdtempSync(join(tmpdir(), 'ggen-first-hits-'))
  try {
    await using native = await openNativeIndex(folder, history)
    await using memory = new MemorySearchIndex(nodeClock, history)
    const expected = await firstHits(native, packages, texts)
    const found = await firstHits(memory, packages, texts)
    const different = texts.filter((text) => found.get(text) !== expected.get(text))
    if (WHOLE) console.log(`${texts.length - different.length} of ${texts.length} first hits are equal`)
    expect(different.map((text) => [text, found.get(text), expected.get(text)])).toEqual([])
  } finally {
    rmSync(folder, { recursive: true })
  }
})
