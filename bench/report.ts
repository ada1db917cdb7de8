import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { cpus, totalmem } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { type Chart, drawChart } from './chart.js'
import { type Figure, formatNumber, goalText } from './figure.js'
import { MIB } from './size.js'

/** What was measured under one name of `--only`. */
export interface Section {
  readonly subject: string
  readonly figures: readonly Figure[]
  readonly charts: readonly Chart[]
}

/** What the report says of a subject. */
export interface SubjectText {
  readonly title: string
  /** What bounds its figures, in Markdown. Empty if they say enough. */
  readonly about: string
}

type Subjects = Readonly<Record<string, SubjectText>>

/** When and how a section was measured. */
interface Measured extends Section {
  readonly commit: string
  readonly rounds: number
}

const CHARTS = 'charts'
const RESULTS = 'results.json'

/**
 * Writes `README.md`, the charts that it shows, and `results.json` with every number. What an earlier run measured on the same machine stays, unless
 * it was measured again.
 * @param subjects all of them, as the report lists them
 */
export function writeReport(
  folder: string,
  rounds: number,
  found: readonly Section[],
  subjects: Subjects,
): void {
  const order = Object.keys(subjects)
  const machine = machineHere()
  const commit = commitHere()
  const again = new Set(found.map(({ subject }) => subject))
  const sections = [
    ...earlier(folder, machine).filter(({ subject }) => !again.has(subject)),
    ...found.map((section) => ({ ...section, commit, rounds })),
  ].sort((one, other) => order.indexOf(one.subject) - order.indexOf(other.subject))
  const charts = join(folder, CHARTS)
  mkdirSync(charts, { recursive: true })
  for (const file of readdirSync(charts)) rmSync(join(charts, file))
  for (const chart of sections.flatMap((section) => section.charts))
    writeFileSync(join(charts, fileOf(chart)), drawChart(chart))
  writeFileSync(join(folder, 'README.md'), reportText(machine, sections, subjects))
  writeFileSync(join(folder, RESULTS), `${JSON.stringify({ machine, sections }, undefined, 2)}\n`)
}

function earlier(folder: string, machine: Machine): readonly Measured[] {
  const file = join(folder, RESULTS)
  if (!existsSync(file)) return []
  const results: { readonly machine: Machine; readonly sections: readonly Measured[] } = JSON.parse(
    readFileSync(file, 'utf8'),
  )
  return isDeepStrictEqual(results.machine, machine) ? results.sections : []
}

interface Machine {
  readonly processor: string
  readonly cores: number
  readonly memoryMib: number
  readonly node: string
}

function machineHere(): Machine {
  const [first] = cpus()
  return {
    processor: first?.model.trim() || 'unknown',
    cores: cpus().length,
    memoryMib: Math.round(totalmem() / MIB),
    node: process.version,
  }
}

function commitHere(): string {
  return execFileSync('git', ['rev-parse', '--short=10', 'HEAD'], { encoding: 'utf8' }).trim()
}

/** The report as Markdown. */
function reportText(machine: Machine, sections: readonly Measured[], subjects: Subjects): string {
  const all = sections.flatMap(({ figures }) => figures)
  const missed = all.filter(({ met }) => met === false)
  const { processor, cores, memoryMib, node } = machine
  const rounds = sections.map((section) => section.rounds)
  return [
    '# Speed',
    '',
    '`make bench` measures this on your machine, and writes this page.',
    '',
    `- **Machine:** ${cores} cores of ${processor}, ${formatNumber(memoryMib)} MiB, Node.js ${node}. All nodes, peers and clients share it.`,
    `- **Commit:** ${[...new Set(sections.map(({ commit }) => commit))].join(', ')}`,
    `- **Values:** medians of at least ${Math.min(...rounds)} rounds. In each round, every program has its turn, so a slow moment of the machine touches all.`,
    '- **Ratios:** medians of the ratios in each round. So they can differ from the ratio of the two values.',
    '- **Sections** are measured at different times, with nodes of their own. Compare figures within a section only.',
    '- **Register** publishes a version without a package file.',
    `- **Goals:** ${all.filter(({ met }) => met).length} met, ${missed.length} not met.`,
    '',
    ...sections.flatMap((section) => sectionText(section, subjects[section.subject])),
  ].join('\n')
}

function sectionText({ subject, figures, charts }: Section, text?: SubjectText): string[] {
  return [
    `## ${text?.title ?? subject}`,
    '',
    ...(text?.about ? [text.about, ''] : []),
    `Measure it with \`node .build/bench/main.js --only ${subject}\`.`,
    '',
    ...(figures.length === 0
      ? []
      : [
          '| | Measured | Beside | Ratio | Goal | Met |',
          '|---|---|---|---|---|---|',
          ...figures.map(rowText),
          '',
        ]),
    ...charts.flatMap((chart) => [`![${chart.title}](${CHARTS}/${fileOf(chart)})`, '']),
  ]
}

function rowText(figure: Figure): string {
  const { name, value, unit, floor, others = [], ratio, met } = figure
  const beside = [...(floor === undefined ? [] : [floor]), ...others]
  const cells = [
    name,
    `${formatNumber(value)} ${unit}`,
    beside.map((each) => `${each.name}: ${formatNumber(each.value)}`).join(', '),
    ratio === undefined ? '' : ratio.toFixed(2),
    goalText(figure),
    met === undefined ? '' : met ? 'yes' : '**no**',
  ]
  return `| ${cells.join(' | ')} |`
}

function fileOf({ title }: Chart): string {
  return `${title.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-')}.svg`
}
