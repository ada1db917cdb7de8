import { applyPatch } from 'diff'
import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { JobFailed } from '../page-jobs.js'
import { ResultCache } from '../result-cache.js'
import { changesOf, diffsOf } from './changes.js'
import { highlighted } from './highlight.js'
import { unifiedDiff } from './hunks.js'
import { FILE_LIMITS } from './limits.js'
import { Listing } from './listing.js'
import { processorMs } from './processor-time.js'
import { type Excerpt, excerptOf } from './text.js'
import { unpack } from './unpack.js'

const file = (path: string, sha256 = path) => ({ path, sha256, sizeBytes: 2, executable: false })
const shown = (content: string | Buffer, path = 'a.txt', line = 1) =>
  excerptOf(path, Buffer.from(content), line) as Excerpt
const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')
const pair = (before: string, after: string) => ({
  path: 'a.txt',
  before: Buffer.from(before, 'latin1'),
  after: Buffer.from(after, 'latin1'),
})
const diff = (before: string, after: string) => diffsOf([pair(before, after)])[0] as Excerpt

describe('an archive', () => {
  it('lists a folder in pages, its folders first', () => {
    const listing = Listing.of(['b', 'a.js', 'a/x', 'a/y/z', 'ab/c', 'z/😀'].map((path) => file(path)))
    const first = listing.folder('', 3)
    expect(
      first?.entries.map(({ name, fileCount, sizeBytes }) => `${name} ${fileCount} ${sizeBytes}`),
    ).toEqual(['a 2 4', 'ab 1 2', 'z 1 2'])
    expect(listing.folder('', 3, first?.next)).toMatchObject({
      entries: [{ name: 'a.js' }, { name: 'b' }],
      next: undefined,
    })
    expect(listing.folder('a', 9)?.entries.map(({ name }) => name)).toEqual(['y', 'x'])
    expect(['b', 'c', 'a\u0001y'].map((path) => listing.folder(path, 9))).toEqual([
      undefined,
      undefined,
      undefined,
    ])
    expect(['z/😀', 'a', 'zz'].map((path) => listing.file(path)?.path)).toEqual([
      'z/😀',
      undefined,
      undefined,
    ])
  })

  it('is kept in blocks, without the files that are too large', async () => {
    async function* entries() {
      for (const text of ['abc', 'de', 'too large', 'fg']) {
        const body = (async function* () {
          yield Buffer.from(text)
        })()
        yield { kind: 'file', segments: [text], sizeBytes: text.length, executable: false, body } as const
      }
    }
    const limits = { ...FILE_LIMITS, blockBytes: 4, fileBytesMax: 4 }
    const [first, second] = [await unpack(entries(), 0, limits), await unpack(entries(), 1, limits)]
    expect([`${first.bytes}`, `${second.bytes}`]).toEqual(['abcde', 'fg'])
    expect(Array.from(new Listing(first.listing), ({ place }) => place)).toEqual([
      [0, 0],
      [0, 3],
      [1, 0],
      undefined,
    ])
    await expect(unpack(entries(), 0, { ...limits, listingBytesMax: 200 })).rejects.toThrow(
      'more than 200 bytes',
    )
  })
})

describe('a file', () => {
  it.each([
    [
      'a\u202eb\u200b\u00a0\u{e0041} ❤️',
      'a<mark>U+202E</mark>b<mark>U+200B</mark><mark>U+00A0</mark><mark>U+E0041</mark> ❤️',
    ],
    [Buffer.from([0xe9, 0xc3, 0xa9, 0xed, 0xa0]), '<mark>0xE9</mark>é<mark>0xED</mark><mark>0xA0</mark>'],
    ['a\r\nb\n', 'a<mark>CR</mark>'],
    ['a\r\nb\r\n', '<code>a</code>'],
    ['#!/bin/sh\0', '<mark>U+0000</mark>'],
    ['<script>&', '&lt;script&gt;&amp;'],
    ['x'.repeat(3_000), 'x<mark>1,000 more characters</mark>'],
  ])('shows all that it has: case %#', (content, html) => expect(shown(content).html).toContain(html))

  it.each([
    ['UTF-8 with a BOM', Buffer.from('\ufeffé\n')],
    ['UTF-16LE', utf16('é\n')],
    ['UTF-16BE', utf16('é\n').swap16()],
  ])('in %s is a text, and its changes name the encoding', (encoding, before) => {
    for (const path of ['a.ps1', 'a.js'])
      expect(shown(before, path)).toMatchObject({
        html: expect.stringContaining('<code>é</code>'),
        notes: [`The encoding is ${encoding}.`],
      })
    expect(diffsOf([{ path: 'a', before, after: Buffer.from('é\n') }])).toMatchObject([
      { html: '', notes: [`The encoding differs: ${encoding} before, UTF-8 now.`] },
    ])
  })

  it('cannot hide a script behind the BOM of UTF-16', () => {
    expect(shown(Buffer.from('\xff\xfe\nharm\n', 'latin1'), 'a').html).toContain('harm')
    expect(shown(Buffer.from('\xff\xfe\nharm\n\0\0', 'latin1'), 'a.sh').html).toContain('harm')
  })

  it('has whole elements in each line, also inside a comment', () => {
    expect(shown('/* a\nb */ 1', 'a.js').html).toContain(
      '<code><span class="hljs-comment">b */</span> <span class="hljs-number">1</span></code>',
    )
  })

  it('has no colours if they take too long, and the next one has them', () => {
    const slow = 'a'.repeat(500_000)
    expect(highlighted(`1 ${slow}`, 'cpp', processorMs() + 1).slice(0, 3)).toBe('1 a')
    expect(highlighted('1', 'cpp', processorMs() + 60_000)).toContain('hljs-number')
  })

  it('is shown in pages, or not at all', () => {
    expect(shown('\n'.repeat(5_001)).next).toBe(5_001)
    expect(shown('\n'.repeat(5_001), 'a', 5_001)).toMatchObject({
      html: expect.stringMatching(/^<div id="L5001">/),
      next: undefined,
    })
    expect(shown(`${'\u0001'.repeat(2_000)}\n`.repeat(100)).html.length).toBeLessThan(
      1.1 * FILE_LIMITS.pageLengthMax,
    )
    expect([shown('\n'.repeat(200_001)), shown('\0')]).toEqual(['large', 'binary'])
  })
})

describe('changes', () => {
  it('are a patch that makes the new text of the old one, also if there is no time for the shortest', () => {
    const lines = fc.array(fc.constantFrom('a\n', 'a\n', 'b\n', 'c\n', 'd\n'), { maxLength: 40, size: 'max' })
    fc.assert(
      fc.property(lines, lines, lines, fc.constantFrom(-1, 60_000), (one, other, same, timeoutMs) => {
        const [before, after] = [
          [...one, ...same, ...other],
          [...other, ...same],
        ]
        const patch = unifiedDiff(before, after, timeoutMs).lines.map((line) =>
          line.sign === '@'
            ? `${line.header}\n`
            : `${line.sign}${line.sign === '-' ? before[line.old] : after[line.new]}`,
        )
        expect(applyPatch(before.join(''), patch.join(''))).toBe(after.join(''))
      }),
    )
    expect(unifiedDiff(['a', 'b', 'c'], ['c', 'a', 'b'], -1)).toMatchObject({ isShortest: false, added: 3 })
    expect(unifiedDiff(['a', 'b', 'c'], ['c', 'a', 'b'], 60_000)).toMatchObject({
      isShortest: true,
      added: 1,
    })
  })

  it('name what is hard to see', () => {
    expect(diff('a\nb\n', 'a\r\nb\r\n')).toMatchObject({
      html: '',
      notes: ['Only line endings differ: LF before, CRLF now.'],
    })
    expect(diff('a\n', 'b\r\n').html).toContain('b<mark>CR</mark>')
    expect(diff('a\n', 'a').html).toContain('</ins><div class="hunk">\\ No newline')
    expect(diff('\xe8\n', '\xe9\n').html).toMatch(/<del>.*0xE8.*<ins>.*0xE9/)
    expect(diff('\0', 'run\n').html).toContain('run')
  })

  it('begin with the manifest, and come in pages', () => {
    const many = Array.from({ length: 100 }, (_, at) => file(`new/${at}`))
    const before = Listing.of([file('package.json'), file('bin'), file('gone'), file('same')]).data
    const after = Listing.of([
      file('package.json', 'other'),
      { ...file('bin'), executable: true },
      file('same'),
      ...many,
    ]).data
    const { counts, files, next = 0 } = changesOf(before, after, 0)
    expect(counts).toEqual({ added: 100, removed: 1, changed: 2 })
    expect(files.slice(0, 3).map(({ path }) => path)).toEqual(['package.json', 'bin', 'gone'])
    expect(changesOf(before, after, next).files).toHaveLength(3)
  })

  it('share the lines of a page', () => {
    const diffs = diffsOf(Array(10).fill(pair('', 'a\n'.repeat(700)))) as Excerpt[]
    expect(diffs.map(({ next }) => next)).toEqual([...Array(8).fill(601), 201, 1])
  })
})

it('a cache shares work, keeps results and failed tasks within its size, and keeps nothing that was under way at a purge', async () => {
  const cache = new ResultCache(3_000)
  let made = 0
  const get = (key: string, error?: Error) =>
    cache
      .get([key], async () => (++made && error ? Promise.reject(error) : new Uint8Array(1_500)))
      .catch(() => {})
  const costOf = async (...asks: (() => unknown)[]) => {
    made = 0
    for (const ask of asks) await ask()
    return made
  }
  const [a, b] = [() => get('a'), () => get('b')]
  expect(await costOf(() => Promise.all([a(), a()]), a)).toBe(1)
  expect(await costOf(b, a)).toBe(2)
  expect(await costOf(() => Promise.all([b(), cache.clear()]), b)).toBe(2)
  expect(
    await costOf(
      () => get('c', new Error()),
      () => get('c', new JobFailed('')),
      () => get('c'),
    ),
  ).toBe(2)
})
