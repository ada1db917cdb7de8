import { expect, test } from 'vitest'
import { PAGE_TYPES, pageTypeFor, projectPage } from './project-page.js'

const [TEXT, HTML, JSON_TYPE] = PAGE_TYPES

test.each([
  [`${JSON_TYPE}, ${HTML}; q=0.1, text/html; q=0.01`, JSON_TYPE],
  [`${JSON_TYPE};q=0.1, ${HTML};q=0.2`, HTML],
  [`text/html, ${JSON_TYPE}`, JSON_TYPE],
  ['application/vnd.pypi.simple.LATEST+json', JSON_TYPE],
  [`*/*, ${JSON_TYPE}`, JSON_TYPE],
  ['text/html;q=0, */*', HTML],
  [`${JSON_TYPE};q=0`, TEXT],
  ['*/*', TEXT],
  [undefined, TEXT],
])('Accept: %s gets %s', (accept, type) => expect(pageTypeFor(accept)).toBe(type))

test('a link has its hash and escaped attributes, and a yank without a reason is still marked', () => {
  const file = {
    name: 'a-1+x.whl',
    hash: ['sha256', 'ab'] as const,
    requiresPython: '>=3,<4',
    coreMetadata: 'cd',
    yanked: '"é" &',
  }
  const files = [file, { name: 'a-1.zip', yanked: true as const }]
  expect(projectPage(TEXT, { name: 'a', versions: [], files }).match(/<a .*<\/a>/g)).toEqual([
    '<a href="../../files/a/a-1%2Bx.whl#sha256=ab" data-requires-python="&gt;=3,&lt;4" data-core-metadata="sha256=cd" data-yanked="&quot;é&quot; &amp;">a-1+x.whl</a>',
    '<a href="../../files/a/a-1.zip" data-yanked="">a-1.zip</a>',
  ])
})
