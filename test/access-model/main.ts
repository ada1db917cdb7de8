// Compares the registry with the model: `node .build/test/access-model/main.js HISTORIES [FIRST_SEED]`.
import { randomInt } from 'node:crypto'
import { resolve } from 'node:path'
import { consolePages } from '../../console/routes.js'
import { Coverage } from './coverage.js'
import { findWrongDecision } from './decisions.js'
import { formatFailure, shrink } from './failure.js'
import { historyOf } from './history.js'
import { play } from './run.js'

/** A run of this many histories must see each route allow and refuse. */
const LONG_RUN_HISTORIES = 1_000

const [histories = 0, firstSeed = randomInt(1_000_000_000)] = process.argv.slice(2).map(Number)
if (!Number.isInteger(histories) || histories < 1 || !Number.isInteger(firstSeed))
  throw new Error(`HISTORIES and SEED must be whole numbers, not ${process.argv.slice(2).join(' and ')}`)

const pages = consolePages(resolve('dist/console'))
const coverage = new Coverage()
console.log(`${histories} histories, beginning with seed ${firstSeed}`)
for (let count = 1; count <= histories; count++) {
  const seed = firstSeed + count - 1
  const wrongDecision = await findWrongDecision(seed)
  if (wrongDecision !== undefined) {
    console.log(formatFailure(seed, wrongDecision))
    process.exit(1)
  }
  const failure = await play(historyOf(seed), pages, coverage)
  if (failure !== undefined) {
    console.log(`seed ${seed} fails at step ${failure.steps.length}; shrinking`)
    console.log(formatFailure(seed, await shrink(failure, (steps) => play(steps, pages))))
    process.exit(1)
  }
  if (count % 100 === 0 || count === histories)
    console.log(`${count} histories agree with the model (${Math.round(process.uptime())} s)`)
}
console.log(coverage.format())
const gaps = histories >= LONG_RUN_HISTORIES ? coverage.gaps() : []
for (const gap of gaps) console.log(gap)
process.exitCode = gaps.length === 0 ? 0 : 1
