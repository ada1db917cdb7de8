import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ratioFigure, valueFigure } from './figure.js'
import { HEADLINES } from './headline.js'
import { missing } from './needs.js'
import { type Section, writeReport } from './report.js'

const sections = [
  {
    subject: 'register',
    seconds: 42,
    figures: [
      ratioFigure(
        'Register',
        'calls/s',
        [400, 500, 600],
        { name: 'etcd put', values: [1_000, 1_000, 1_000] },
        {
          kind: 'ratio at least',
          of: 0.8,
        },
      ),
      valueFigure('memory', 120, 'MiB', 250),
    ],
    charts: [
      {
        title: 'Writes with more clients',
        x: { name: 'clients' },
        y: { name: 'calls', unit: 'per second' },
        lines: [
          {
            name: 'etcd',
            points: [
              [1, 300],
              [64, 1_100],
            ] as const,
          },
        ],
      },
    ],
  },
]

test('a report has a row for each figure, its charts, and all numbers for programs', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'ggen-report-'))
  try {
    writeReport(folder, 3, sections, { register: { title: 'Writes', about: 'The disk bounds them.' } })
    const text = await readFile(join(folder, 'README.md'), 'utf8')
    expect(text).toMatch(
      /## Writes\n\nThe disk bounds them.\n\nMeasured at commit \w{10} in 42 s. Measure it with `node .build\/bench\/main.js --only register`.\n/,
    )
    expect(text).toContain('| Register | 500 calls/s | etcd put: 1,000 | 0.50 | ≥ 0.8 | **no** |')
    expect(text).toContain('| memory | 120 MiB |  |  | < 250 | yes |')
    expect(text).toContain('1 met, 1 not met')
    expect(text).toContain('![Writes with more clients](charts/writes-with-more-clients.svg)')
    expect(await readdir(join(folder, 'charts'))).toEqual(['writes-with-more-clients.svg'])
    const svg = await readFile(join(folder, 'charts/writes-with-more-clients.svg'), 'utf8')
    expect(svg).toMatch(/^<svg .*calls \(per second\).*<\/svg>$/s)
    expect(JSON.parse(await readFile(join(folder, 'results.json'), 'utf8'))).toMatchObject({
      sections: [{ ...sections[0], rounds: 3 }],
    })
  } finally {
    await rm(folder, { recursive: true })
  }
})

test('what is measured again takes the place of its earlier figures, and the others stay', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'ggen-report-'))
  const text = (title: string) => ({ title, about: '' })
  const of = (subject: string, name: string) => ({
    subject,
    figures: [valueFigure(name, 1, 'ms')],
    charts: [],
  })
  const write = (rounds: number, ...found: Section[]) =>
    writeReport(folder, rounds, found, { first: text('1'), second: text('2') })
  try {
    write(5, of('second', 'stays'), of('first', 'old'))
    write(2, of('first', 'new'))
    const report = await readFile(join(folder, 'README.md'), 'utf8')
    expect(report).toMatch(/at least 2 rounds.*## 1.*\| new .*## 2.*\| stays /s)
    expect(report).not.toContain('| old ')
  } finally {
    await rm(folder, { recursive: true })
  }
})

async function newFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'ggen-report-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  return folder
}

const titled = (title: string, isLarge = false) => ({ title, about: '', isLarge })

test('a report begins with the shared cores, then ten figures with their peers, links and one chart', async () => {
  const folder = await newFolder()
  const verdaccio = { name: 'verdaccio', values: [100] }
  const goal = { kind: 'ratio at least', of: 0.7 } as const
  const publish = ratioFigure('npm publish of 50 KB, three nodes, 1 in flight', '/s', [40], verdaccio, goal)
  const others = [
    { name: 'SQLite', value: 0.2 },
    { name: 'Lucene', value: 0.4 },
  ]
  const relevance = { name: 'nDCG@10, even lines (321)', value: 0.6, unit: '', others }
  const found = [
    { subject: 'gateway', figures: [publish], charts: [] },
    { subject: 'search', figures: [relevance], charts: [] },
  ]
  writeReport(folder, 3, found, { gateway: titled('npm, beside verdaccio'), search: titled('Finding') })
  const [first, ten = ''] = (await readFile(join(folder, 'README.md'), 'utf8')).split('\n## ')
  expect(first).toContain(`Three nodes and their clients share ${availableParallelism()} core`)
  expect(ten.match(/^\| \[/gm)).toHaveLength(10)
  expect(ten).toContain('(#npm-beside-verdaccio) | 40.0 /s | verdaccio: 100 | 0.40 | ≥ 0.7 | **no** |')
  expect(ten).toContain('(#finding) | 0.600  | Lucene: 0.400 | 1.50 |')
  expect(ten.match(/not measured/g)).toHaveLength(8)
  const charts = [...ten.matchAll(/!\[.*\]\((.*)\)/g)].map(([, path = '']) => join(folder, path))
  expect(charts).toHaveLength(1)
  const svg = await readFile(charts[0] ?? '', 'utf8')
  expect(svg.match(/[\d.]+ ×/g)).toEqual(['0.40 ×', '1.50 ×'])
})

test('the table of formats has a row for each, with its ratios', async () => {
  const folder = await newFolder()
  const beside = (peer: string, name: string, value: number) =>
    ratioFigure(name, '/s', [value], { name: peer, values: [100] })
  const found = [
    { subject: 'formats', figures: [beside('Gitea', 'Python: read', 900)], charts: [] },
    { subject: 'python', figures: [beside('devpi', 'upload of a wheel of 50 KB', 50)], charts: [] },
  ]
  writeReport(folder, 3, found, { formats: titled('Every format'), python: titled('Python') })
  const report = await readFile(join(folder, 'README.md'), 'utf8')
  expect(report).toContain('| Python | 9.00 | not measured | not measured | 0.50 (devpi) |')
  expect(report).toContain('| Go | not measured | not measured |  |  |')
})

test.each(HEADLINES)('$subject.ts still names the figure "$figure"', async ({ subject, figure }) => {
  const source = await readFile(join(import.meta.dirname, `${subject}.ts`), 'utf8')
  // The search puts its names together of a measure and a group.
  for (const text of subject === 'search' ? figure.split(/, (.*)/, 2) : [figure])
    expect(source).toContain(`'${text}'`)
})

test('of another machine only the large sections stay, with their commit and machine, run after run', async () => {
  const folder = await newFolder()
  const machine = { processor: 'Z80', cores: 1, memoryMib: 512, node: 'v20.0.0' }
  const of = (subject: string) => ({ subject, figures: [valueFigure(`of ${subject}`, 1, 'ms')], charts: [] })
  const old = ['large', 'small', 'gone'].map((subject) => ({ ...of(subject), commit: 'abc', rounds: 3 }))
  await writeFile(join(folder, 'results.json'), JSON.stringify({ machine, sections: old }))
  const subjects = { large: titled('Large', true), small: titled('Small'), new: titled('New') }
  for (let run = 0; run < 2; run++) writeReport(folder, 3, [of('new')], subjects)
  const report = await readFile(join(folder, 'README.md'), 'utf8')
  expect(report).toContain('commit abc, on **another machine** (1 core of Z80, 512 MiB, Node.js v20.0.0)')
  expect(report.match(/(?<=\| of )\w+/g)).toEqual(['large', 'new'])
  expect(report).toContain('- **Left out:** [Small](#small).')
})

test('a section that was left out says what it needs, and loses its earlier figures', async () => {
  const folder = await newFolder()
  const lacking = missing([
    { name: 'Node.js', help: 'is here', probe: [process.execPath, '--version'] },
    { name: 'an index', help: 'update it', probe: [process.execPath, '-e', ''] },
    { name: 'a peer', help: 'install it', probe: [join(folder, 'peer')] },
  ])
  expect(lacking).toEqual(['an index (update it)', 'a peer (install it)'])
  const subjects = { register: titled('Writes') }
  writeReport(folder, 3, sections, subjects)
  writeReport(folder, 3, [{ subject: 'register', figures: [], charts: [], gap: 'It needs Go.' }], subjects)
  const report = await readFile(join(folder, 'README.md'), 'utf8')
  expect(report).toContain('- **Left out:** [Writes](#writes).')
  expect(report).toContain('## Writes\n\n**It needs Go.**')
  expect(report).not.toContain('| Register |')
})
