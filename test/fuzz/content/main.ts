// Measures each reader of content with each of its generators: `make fuzz-content`.
// That gives V8 one thread and a large young generation, so that its compiler and its garbage collector add little to the time of a reader.
import { parseArgs } from 'node:util'
import { COST_LIMITS, type Growth, IN_PLACE_FILL_BYTES, measureGrowth, measureInPlaceMs } from './cost.js'
import type { ReaderRow } from './reader-row.js'
import { READER_TABLE } from './reader-table.js'
import { SORTING_READERS } from './upstream-rows.js'

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    quick: { type: 'boolean', default: false },
    only: { type: 'string' },
  },
})
const seed = Number(values.seed)
const growthMax = values.quick ? COST_LIMITS.quickGrowthMax : COST_LIMITS.growthMax
const chosen = READER_TABLE.filter(({ title }) => title.includes(values.only ?? ''))
if (chosen.length === 0) throw new Error(`no format, reader or generator is named ${values.only}`)

let failures = 0
let worstInPlace = { ms: 0, title: 'none' }

/** A job in place that costs less changes nothing in the result. */
function notableMs(): number {
  return Math.min(worstInPlace.ms, COST_LIMITS.inPlaceMsMax)
}

function fail({ title }: ReaderRow, why: string): void {
  failures++
  console.error(`FAILED ${title}: ${why}`)
}

function formatGrowth({ sizeBytes, largeMs, smallMs, rounds }: Growth): string {
  const large = `${sizeBytes} bytes take ${largeMs.toFixed(1)} ms`
  return smallMs === undefined ? large : `${large}, and a tenth ${smallMs.toFixed(2)} ms, in round ${rounds}`
}

async function checkGrowth(row: ReaderRow, sizeBytes: number): Promise<Growth> {
  const factor = SORTING_READERS.includes(row.reader) ? COST_LIMITS.sortingFactor : 1
  const growth = await measureGrowth(row, seed, sizeBytes, factor * growthMax)
  if (!growth.isProportional) fail(row, formatGrowth(growth))
  else if (values.only !== undefined) console.log(`${row.title}: ${formatGrowth(growth)}`)
  return growth
}

async function checkInPlace(row: ReaderRow, sizeBytes: number): Promise<void> {
  const ms = await measureInPlaceMs(row, seed, sizeBytes, notableMs())
  if (ms > worstInPlace.ms) worstInPlace = { ms, title: row.title }
  if (ms > COST_LIMITS.inPlaceMsMax) fail(row, `it takes ${ms.toFixed(0)} ms in place`)
}

async function check(row: ReaderRow): Promise<void> {
  const { sizeBytes, largeMs, isProportional } = await checkGrowth(row, IN_PLACE_FILL_BYTES)
  if (!isProportional) return
  const isAccepted = sizeBytes === IN_PLACE_FILL_BYTES
  // The main thread does the whole job at most.
  const mayBeWorst = !isAccepted || largeMs > notableMs()
  if (row.format !== 'web UI' && mayBeWorst) await checkInPlace(row, sizeBytes)
  if (!values.quick && isAccepted) await checkGrowth(row, 10 * sizeBytes)
}

for (const row of chosen) await check(row).catch((error) => fail(row, String(error)))

const readers = new Set(chosen.map(({ reader }) => reader.name))
console.log(`${readers.size} readers, ${chosen.length} kinds of input, seed ${seed}: ${failures} failed`)
console.log(
  `worst case in place: ${worstInPlace.ms.toFixed(0)} ms of at most ${COST_LIMITS.inPlaceMsMax} (${worstInPlace.title})`,
)
process.exitCode = failures > 0 ? 1 : 0
