// Speeds beside floors measured in the same run: `make bench`, or `node .build/bench/main.js [--only NAME]… [--rounds N] [--packages N] [--alone] [--json] [--report FOLDER]`.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { parseArgs } from 'node:util'
import { type Chart, isChart } from './chart.js'
import { type Figure, formatFigure, formatNumber } from './figure.js'
import { type Section, writeReport } from './report.js'
import { SUBJECTS } from './subjects.js'

/** Whatever happens, the machine is given back. */
const RUN_MS_MAX = 4 * 60 * 60_000

const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true, default: Object.keys(SUBJECTS) },
    rounds: { type: 'string', default: '3' },
    packages: { type: 'string', default: '60000' },
    alone: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
    report: { type: 'string' },
  },
})
const rounds = Number(values.rounds)
const packages = Number(values.packages)
const unknown = values.only.filter((name) => !(name in SUBJECTS))
if (unknown.length > 0 || ![rounds, packages].every((count) => Number.isInteger(count) && count >= 1)) {
  console.error(
    `usage: --only ${Object.keys(SUBJECTS).join('|')} (repeatable), --rounds 1…, --packages 1… (of import), --alone (search without other programs), --json, --report FOLDER`,
  )
  process.exit(2)
}

const limit = setTimeout(() => {
  console.error(`the bench did not end within ${RUN_MS_MAX / 60_000} minutes`)
  process.exit(1)
}, RUN_MS_MAX)
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))

/** Prints each figure as it comes. Undefined if it fails. Its process has said why. */
async function measure(name: string): Promise<(Figure | Chart)[] | undefined> {
  const given = [name, rounds, packages, values.alone].map(String)
  const child = fork(new URL('./subject-main.js', import.meta.url), given, { serialization: 'advanced' })
  const found: (Figure | Chart)[] = []
  let isWhole = false
  child.on('message', (message: Figure | Chart | 'end') => {
    if (message === 'end') isWhole = true
    else {
      found.push(message)
      if (!isChart(message)) say(`  ${formatFigure(message)}`)
    }
  })
  await once(child, 'close')
  return isWhole ? found : undefined
}

const failed: string[] = []
const sections: Section[] = []
const say = values.json ? console.error : console.log
say(
  `medians of ${rounds} alternating rounds; three nodes and the client share this machine; the client is bare stubs`,
)
for (const name of values.only) {
  say(`\n${name}`)
  const beganMs = performance.now()
  // Twice: on a machine that stalls, a leader may be replaced in the middle of a measurement.
  const found = (await measure(name)) ?? (await measure(name))
  if (found === undefined) {
    failed.push(name)
    continue
  }
  const figures = found.filter((each): each is Figure => !isChart(each))
  const charts = found.filter(isChart)
  for (const { title, lines } of charts)
    for (const line of lines)
      say(
        `  ${title}, ${line.name}: ${line.points.map((point) => point.map(formatNumber).join(': ')).join('; ')}`,
      )
  say(`  measured in ${Math.round((performance.now() - beganMs) / 1_000)} s`)
  sections.push({ subject: name, figures, charts })
  // What was measured so far is kept if the run is stopped.
  if (values.report !== undefined) writeReport(values.report, rounds, sections, SUBJECTS)
}
const figures = sections.flatMap((section) => section.figures)
const missed = figures.filter((figure) => figure.met === false)
if (values.json) console.log(JSON.stringify(figures, undefined, 2))
say(`\n${figures.filter((figure) => figure.met).length} goals met, ${missed.length} not met`)
if (failed.length > 0) console.error(`not measured: ${failed.join(', ')}`)
clearTimeout(limit)
process.exitCode = failed.length === 0 ? 0 : 1
