import { posix } from 'node:path'
import { unescape as percentDecoded } from 'node:querystring'
import MarkdownIt from 'markdown-it'
import sanitize from 'sanitize-html'
import { fileAddress } from './files/addresses.js'
import { highlighted } from './files/highlight.js'
import { FILE_LIMITS } from './files/limits.js'
import { Listing, type ListingData } from './files/listing.js'
import { processorMs } from './files/processor-time.js'

/** What is nested deeper is left out. */
const NESTING_MAX = 100
/** References can repeat a long address thousands of times. */
const HTML_LENGTH_MAX = 4 * 1024 * 1024
/** In front of the ids in a readme, so that none is one of the page itself. */
const ID_PREFIX = 'readme-'

const markdown = new MarkdownIt({ html: true, linkify: true })
markdown.set({ maxNesting: NESTING_MAX })
// Other words with a dot in them, such as file names, are no addresses.
markdown.linkify.set({ fuzzyLink: false, fuzzyEmail: false })

// The tokens of a reference share its address and title. Only rendering copies them, so they are counted before.
markdown.core.ruler.push('reference_length', ({ tokens }) => {
  let length = 0
  for (const block of tokens)
    for (const inline of block.children ?? [])
      for (const [, value] of inline.attrs ?? []) length += String(value).length
  checkLength(length)
})

function checkLength(htmlLength: number): void {
  if (htmlLength > HTML_LENGTH_MAX) throw new Error(`its HTML has more than ${HTML_LENGTH_MAX} characters`)
}

const TEXT_TAGS = [
  'a',
  'abbr',
  'b',
  'blockquote',
  'br',
  'caption',
  'code',
  'dd',
  'del',
  'details',
  'div',
  'dl',
  'dt',
  'em',
  'h2',
  'h3',
  'h4',
  'h5',
  'h6',
  'hr',
  'i',
  'ins',
  'kbd',
  'li',
  'mark',
  'ol',
  'p',
  'pre',
  'q',
  's',
  'samp',
  'small',
  'span',
  'strong',
  'sub',
  'summary',
  'sup',
  'table',
  'tbody',
  'td',
  'tfoot',
  'th',
  'thead',
  'tr',
  'u',
  'ul',
  'var',
]

/** The files of the package of a readme. */
export interface ReadmeFiles {
  readonly listing: ListingData
  /** Path of the page of the version, for browsers. */
  readonly page: string
  /** Of the readme. It tells the folder in which relative paths begin. */
  readonly sha256: string
}

export interface FormattedReadme {
  readonly html: string
  /** Whether it has a relative address. Only then the files of the package matter. */
  readonly namesFiles: boolean
}

/**
 * Returns the HTML of a readme. Only text, lists, tables, links and pictures of the package are left: no scripts, no styles, and no pictures of
 * other servers, which would tell those who reads the page. Their descriptions stay.
 * @param repository where relative links lead that the package has no file for, if it is a known one
 */
export function formatReadme(
  text: string,
  repository: string | undefined,
  known?: ReadmeFiles,
): FormattedReadme {
  const files = repository && filesOf(repository)
  const own = known && packageFiles(known)
  let namesFiles = false
  const find = (address: string, part: 'files' | 'raw') => {
    if (/^(#|\/\/|$)/.test(address) || URL.canParse(address)) return undefined
    namesFiles = true
    return own?.(address, part)
  }
  const untilMs = processorMs() + FILE_LIMITS.stepMs
  // As in `rust,no_run`.
  markdown.set({ highlight: (code, info) => highlighted(code, info.split(',')[0], untilMs) })
  const rendered = markdown.render(text)
  let length = rendered.length
  checkLength(length)
  const clean = sanitize(rendered, {
    allowedTags: [...TEXT_TAGS, 'img'],
    allowedAttributes: {
      '*': ['id'],
      a: ['href', 'rel'],
      img: ['alt', 'src', 'width', 'height', 'loading'],
      pre: ['tabindex'],
      table: ['tabindex'],
      ol: ['start'],
      details: ['open'],
      td: ['align', 'colspan', 'rowspan'],
      th: ['align', 'colspan', 'rowspan'],
    },
    allowedClasses: { span: ['hljs-*'] },
    allowedSchemes: ['https', 'http', 'mailto'],
    allowProtocolRelative: false,
    nestingLimit: NESTING_MAX * 3,
    nonTextTags: [
      'script',
      'style',
      'textarea',
      'option',
      'noscript',
      'template',
      'svg',
      'math',
      'iframe',
      'title',
    ],
    transformTags: {
      // The title of the page is above them.
      h1: 'h2',
      h2: 'h3',
      h3: 'h4',
      h4: 'h5',
      h5: 'h6',
      // Whoever has no mouse can scroll a long line too.
      pre: scrollable,
      table: scrollable,
      td: aligned,
      th: aligned,
      a: (tagName, { href = '', name = '', id = name }) => {
        const file = find(href, 'files')
        return { tagName, attribs: { id, ...(file === undefined ? linkTo(href, files) : { href: file }) } }
      },
      // It runs after the others.
      '*': (tagName, { id, ...attribs }) => {
        // Each relative address has gained that of the repository or of the package.
        length += (attribs.href ?? attribs.src ?? '').length
        checkLength(length)
        return { tagName, attribs: { ...(id && { id: idOf(id) }), ...attribs } }
      },
      img: (tagName, { src = '', alt = '', width = '', height = '' }) => {
        const file = find(src, 'raw')
        if (file === undefined) return { tagName, attribs: { ...(alt && { alt }) } }
        const sizes = Object.entries({ width, height }).filter(([, size]) => /^\d{1,4}(%|px)?$/.test(size))
        const attribs = { src: file, alt: alt || posix.basename(src), loading: 'lazy' }
        return { tagName, attribs: { ...attribs, ...Object.fromEntries(sizes) } }
      },
    },
  })
  return {
    html: withIds(withoutEmpty(clean.replace(BADGE, '').replace(PICTURE, placeOfPicture))),
    namesFiles,
  }
}

/** Returns a function that finds the page or the picture that a relative address means. */
function packageFiles({ page, sha256, ...known }: ReadmeFiles) {
  const listing = new Listing(known.listing)
  const folder = posix.dirname(listing.withHash(sha256)?.path ?? '')
  return (address: string, part: 'files' | 'raw'): string | undefined => {
    const written = percentDecoded(address.replace(/[?#].*/s, ''))
    for (const start of written.startsWith('/') ? ['.'] : [folder, '.']) {
      const path = posix.join(start, written).replace(/\/$/, '')
      const file = listing.file(path)
      const isThere = part === 'raw' ? file?.picture : (file ?? listing.folder(path, 0))
      if (isThere) return `${fileAddress(page, part, path)}${/#L\d+$/.exec(address)?.[0] ?? ''}`
    }
    return undefined
  }
}

/** One that is not in the package. */
const PICTURE = /<img(?: alt="([^"]*)")? \/>/g
/** If such a picture is a link, it nearly always shows the state of a build. */
const BADGE = /<a[^>]*>\s*(<img(?: alt="[^"]*")? \/>\s*)+<\/a>/g
const EMPTY = /<(p|div)>\s*(?:<br \/>\s*)*<\/\1>/g

/** Pages load nothing from other servers. The text of such a picture alone would read as stray words. */
function placeOfPicture(_: string, alt: string | undefined): string {
  return alt ? `<span class="soft">[picture: ${alt}]</span>` : ''
}

function scrollable(tagName: string) {
  return { tagName, attribs: { tabindex: '0' } }
}

/** Markdown aligns columns with a style, which pages cannot have. */
function aligned(tagName: string, { style = '', ...attribs }: sanitize.Attributes) {
  const align = /^text-align:(\w+)$/.exec(style)?.[1]
  return { tagName, attribs: { ...attribs, ...(align && { align }) } }
}

/** Blocks that had only pictures, also if they were inside each other. */
function withoutEmpty(html: string): string {
  const left = html.replace(EMPTY, '').replace(/^(?:\s*<br \/>)+/, '')
  return left.length === html.length ? html : withoutEmpty(left)
}

/** Lets links lead to headings. */
function withIds(html: string): string {
  const counts = new Map<string, number>()
  return html.replace(/<(h[2-6])( id="[^"]*")?>(.*?)<\/\1>/gs, (_, tag: string, id = '', inside: string) => {
    const slug = slugOf(inside)
    const count = counts.get(slug) ?? 0
    counts.set(slug, count + 1)
    const made = ` id="${ID_PREFIX}${slug}${count === 0 ? '' : `-${count}`}"`
    return `<${tag}${made}>${id && id !== made ? `<span${id}></span>` : ''}${inside}</${tag}>`
  })
}

/** Some authors copy the prefix that GitHub gives ids. */
function idOf(fragment: string): string {
  return `${ID_PREFIX}${percentDecoded(fragment)
    .toLowerCase()
    .replace(/^user-content-/, '')}`
}

function linkTo(written: string, files: string | undefined): Record<string, string> {
  const href = written.replace(/^\/\//, 'https://')
  if (href === '') return {}
  if (href.startsWith('#')) return { href: href === '#' ? href : `#${idOf(href.slice(1))}` }
  if (URL.canParse(href)) return { href, rel: 'nofollow noopener ugc' }
  const path = href.replace(/^\/+/, '')
  if (files === undefined || !URL.canParse(path, files)) return {}
  return { href: new URL(path, files).href, rel: 'nofollow noopener ugc' }
}

/** Returns the address of the files of a repository, for the hosts that most packages use. */
function filesOf(repository: string): string | undefined {
  const [, host, path] = REPOSITORY.exec(repository) ?? []
  if (host === undefined || path === undefined) return undefined
  const name = path.replace(/\.git$/, '')
  if (host === 'codeberg.org') return `https://${host}/${name}/src/branch/HEAD/`
  return `https://${host}/${name}/${host === 'gitlab.com' ? '-/' : ''}blob/HEAD/`
}

const REPOSITORY =
  /^(?:git\+)?(?:https?|git|ssh):\/\/(?:[^@/]*@)?(github\.com|gitlab\.com|codeberg\.org)\/([^/]+\/[^/#?]+)/

/** Names a heading as the sites do on which most readmes are written, so that links inside them work. */
function slugOf(html: string): string {
  return html
    .replace(/<[^>]*>|&[a-z]+;|&#\d+;/gi, '')
    .trim()
    .toLowerCase()
    .replace(/[^\p{L}\p{M}\p{N}\s_-]/gu, '')
    .replace(/\s/g, '-')
}
