import { expect, test } from 'vitest'
import { debianParagraphs } from './debian-paragraph.js'

const read = (text: string) =>
  [...debianParagraphs(text.split('\n'), new Set(['package', 'depends']))].map(({ line, fields, fault }) => ({
    line,
    ...Object.fromEntries(fields),
    ...(fault !== undefined && { fault }),
  }))

test('names of fields are read without regard to case, values without the blanks around them', () => {
  expect(read('PACKAGE : web \ndepends:\ta')).toEqual([{ line: 1, package: 'web', depends: 'a' }])
})

test('line ends of Windows, several empty lines and lines of blanks separate packages', () => {
  const text = '\r\nPackage: web\r\n\r\n\r\nPackage: wire\r\n \t\r\nPackage: last'
  expect(read(text)).toEqual([
    { line: 2, package: 'web' },
    { line: 5, package: 'wire' },
    { line: 7, package: 'last' },
  ])
})

test('a value goes on with lines that begin with a blank; comments are no part of it', () => {
  expect(read('# a comment\nDepends: a,\r\n# b,\n\tc\nOther: x\n d\nPackage: web')).toEqual([
    { line: 2, depends: 'a,\n\tc', package: 'web' },
  ])
})

test('a line that is no field, and a field given again, are faults of their package alone', () => {
  expect(read('Package: web\n<html>\n\n more\n\nPackage: a\nPackage: b\n\nPackage: c')).toEqual([
    {
      line: 1,
      package: 'web',
      fault: 'line 2 is not a field, because it does not begin with a name and a colon',
    },
    { line: 4, fault: 'line 4 begins with white space, but there is no field to continue' },
    {
      line: 6,
      package: 'a',
      fault: 'line 7 repeats the field package; packages must be separated by an empty line',
    },
    { line: 9, package: 'c' },
  ])
})

test.each(['\u001b[32mDepends: a', 'Depends\u200b: a', 'Depends a', ': a'])('%j is no field', (line) => {
  expect(read(`Package: web\n${line}`)[0]?.fault).toMatch(/^line 2 is not a field/)
})

test('a line that is not UTF-8 is a fault of its package', () => {
  const [web, wire] = debianParagraphs(['Package: web', undefined, '', 'Package: wire'], new Set(['package']))
  expect([web?.fault, wire?.fault]).toEqual(['line 2 is not UTF-8 text', undefined])
})
