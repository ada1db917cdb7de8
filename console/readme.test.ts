import { describe, expect, it } from 'vitest'
import { Listing } from './files/listing.js'
import { formatReadme } from './readme.js'

const html = (text: string, repository?: string) => formatReadme(text, repository).html.trim()

describe('the HTML of a readme', () => {
  it.each([
    ['a script', '<script>alert(1)</script>'],
    ['a frame', '<iframe src="https://a.example"></iframe>'],
    ['a drawing with a script', '<svg><script>alert(1)</script></svg>'],
    ['a style', '<style>body { display: none }</style>'],
    ['a form', '<form action="/packages"><input name="a"></form>'],
    [
      'a row of badges',
      '[![build](https://a.example/b.svg)](https://a.example) <a href="x"><img src="y"></a>',
    ],
    ['pictures inside blocks', '<div align="center"><p><img src="a.png"></p></div>'],
  ])('has nothing of %s', (_, text) => {
    expect(html(text)).toBe('')
  })

  it('keeps the text of what it does not allow', () => {
    expect(html('<b onclick="alert(1)">bold</b>')).toBe('<p><b>bold</b></p>')
    expect(html('<a href="javascript:alert(1)">press</a>')).toContain('>press</a>')
    expect(html('<a href="javascript:alert(1)">press</a>')).not.toContain('javascript')
    expect(html('![a tree](https://a.example/t.png)')).toContain('[picture: a tree]')
  })

  it('has headings below that of the page, to which links lead', () => {
    const text = '# Web & more\n\n## Use `it`\n\n## Use `it`\n\n[there](#use-it)'
    expect(html(text)).toBe(
      [
        '<h2 id="readme-web--more">Web &amp; more</h2>',
        '<h3 id="readme-use-it">Use <code>it</code></h3>',
        '<h3 id="readme-use-it-1">Use <code>it</code></h3>',
        '<p><a href="#readme-use-it">there</a></p>',
      ].join('\n'),
    )
  })

  it.each([
    ['<a name="top"></a>', 'top'],
    ['<div id="Part"></div>', 'Part'],
    ['<h1 id="own">Title</h1>', 'own'],
    ['<h1 id="own">Title</h1>', 'title'],
    ['## Über uns', 'Über-uns'],
    ['## ✂️ Cut', '%EF%B8%8F-cut'],
    ['## हिन्दी', 'हिन्दी'],
    ['## Use', 'user-content-use'],
  ])('has a target in %s for a link to #%s', (target, fragment) => {
    const made = html(`${target}\n\n[there](#${fragment})`)
    expect(made).toContain(` id="${/href="#(readme-[^"]*)"/.exec(made)?.[1]}"`)
  })

  it.each([
    ['<a name="a"></a>', '<a id="readme-a"></a>'],
    ['<pre id="live">a</pre><p id="made">b</p>', /^(?!.*id="(live|made)")/s],
    ['[up](#)', '<a href="#">'],
    ['[far](//a.example/b)', 'href="https://a.example/b"'],
    ['| a |\n|--:|\n| 1 |', '<td align="right">1'],
  ])('keeps the meaning of %j', (text, expected) => {
    expect(html(text, 'https://github.com/acme/web')).toMatch(expected)
  })

  it.each([
    ['git+https://github.com/acme/web.git', 'https://github.com/acme/web/blob/HEAD/docs/a.md'],
    ['https://gitlab.com/acme/web', 'https://gitlab.com/acme/web/-/blob/HEAD/docs/a.md'],
    ['https://git.acme.example/web', undefined],
    ['https://github.com.evil.example/acme/web', undefined],
  ])('leads to the files of %s', (repository, address) => {
    const link = html('[more](./docs/a.md)', repository)
    if (address === undefined) expect(link).not.toContain('href')
    else expect(link).toContain(`href="${address}"`)
  })

  it('has syntax colours, and no other classes', () => {
    expect(html('```rust,no_run\nfn a() {} // <b>\n```')).toContain(
      '<span class="hljs-comment">// &lt;b&gt;</span>',
    )
    expect(html('```unknown\n<b>\n```')).toContain('&lt;b&gt;')
    expect(html('<span class="notice">a</span>')).toBe('<p><span>a</span></p>')
  })

  it.each([
    ['![logo](./a%20b.png#dark)', '<img src="/v/raw/docs/a%20b.png" alt="logo" loading="lazy" />'],
    [
      '<img src="/top.png" width="90" height="x" srcset="//a.example 2x">',
      '<img src="/v/raw/top.png" alt="top.png" loading="lazy" width="90" />',
    ],
    ['[![logo](../top.png)](README.md#L2)', '<a href="/v/files/docs/README.md#L2"><img src="/v/raw/top.png"'],
    ['[all](/docs/)', '<a href="/v/files/docs">'],
    ['[gone](gone.md)', 'href="https://github.com/acme/web/blob/HEAD/gone.md"'],
    [
      '![gone](gone.png) ![no picture](README.md) ![out](../../top.png) ![far](//top.png)',
      '<p><span class="soft">[picture: gone]</span> <span class="soft">[picture: no picture]</span> <span class="soft">[picture: out]</span> <span class="soft">[picture: far]</span></p>',
    ],
  ])('looks for %s in the package', (text, expected) => {
    const file = (path: string) => ({
      path,
      sha256: path,
      sizeBytes: 1,
      executable: false,
      picture: path.endsWith('.png') ? 'image/png' : undefined,
    })
    const listing = Listing.of(['docs/README.md', 'docs/a b.png', 'top.png'].map(file)).data
    const files = { listing, page: '/v', sha256: 'docs/README.md' }
    expect(formatReadme(text, 'https://github.com/acme/web', files).html).toContain(expected)
  })

  it('is refused if references make megabytes of it', () => {
    expect(() => html(`${'[a] '.repeat(500)}\n\n[a]: ${'b'.repeat(9_000)}`)).toThrow('its HTML has more than')
  })

  it.each(['[a] ', '![a] '])('is refused before the references %j are written out', (use) => {
    // Their HTML would be longer than any string can be.
    const text = `${use.repeat(12_000)}\n\n[a]: b "${'c'.repeat(60_000)}"`
    expect(() => html(text)).toThrow('its HTML has more than')
  })

  it('is refused while relative links gain a long repository', () => {
    const repository = `https://github.com/a/${'b'.repeat(1_000)}`
    expect(() => html('[a](b) '.repeat(5_000), repository)).toThrow('its HTML has more than')
  })

  it('ends also if 128 KB are one nested list', () => {
    const nested = Array.from({ length: 360 }, (_, depth) => `${'  '.repeat(depth)}- item`).join('\n')
    expect(nested.length).toBeGreaterThan(128 * 1024)
    expect(html(nested)).toContain('item')
  })
})
