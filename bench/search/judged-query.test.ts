import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { QUERY_CLASSES, readJudged } from './judged-query.js'

test('the judged queries can be read, each class has some in both halves, and every query has a best package', () => {
  const queries = readJudged(readFileSync(new URL('judged.tsv', import.meta.url), 'utf8'))
  for (const kind of QUERY_CLASSES)
    for (const half of ['odd', 'even'])
      expect(
        queries.filter((query) => query.kind === kind && query.half === half).length,
        `${kind}, ${half}`,
      ).toBeGreaterThanOrEqual(20)
  const withoutBest = queries.filter(({ grades }) => ![...grades.values()].includes(3))
  expect(withoutBest.map(({ text }) => text)).toEqual([])
})

test('comments are skipped, and lines are counted with them', () => {
  const queries = readJudged('# explains\nexact\tgit\tgit:3 gitk:1\ntypo\tgti\tgit:3\n')
  expect(queries).toEqual([
    {
      kind: 'exact',
      text: 'git',
      half: 'even',
      isHard: false,
      grades: new Map([
        ['git', 3],
        ['gitk', 1],
      ]),
    },
    { kind: 'typo', text: 'gti', half: 'odd', isHard: false, grades: new Map([['git', 3]]) },
  ])
})

test.each([
  ['an unknown class', 'odd\tgit\tgit:3', 'line 1 of the judged queries has the unknown class odd'],
  ['no package', 'exact\tgit', 'has not three columns'],
  ['a grade of 0', 'exact\tgit\tgit:0', 'has git:0 instead of a package and a grade from 1 to 3'],
  ['a grade of 4', 'exact\tgit\tgit:4', 'has git:4'],
  ['a package twice', 'exact\tgit\tgit:3 git:2', 'repeats the package git'],
  [
    'a query twice',
    'exact\tgit\tgit:3\ntypo\tgit\tgit:3',
    'line 2 of the judged queries repeats the query git',
  ],
])('%s is refused', (_, text, message) => {
  expect(() => readJudged(text)).toThrow(message)
})
