import { isUtf8 } from 'node:buffer'
import { hash } from 'node:crypto'
import { fitReadme } from '../../../archive/readme.js'
import type { Digest } from '../../../model/content-hash.js'
import { LIMITS } from '../../../model/limit.js'
import type { Dependency, PackageMetadata } from '../../../model/metadata.js'
import { UNRESOLVABLE } from '../../../model/metadata-rules.js'
import { type PackageName, parsePackageRef, withVersionText } from '../../../model/package-id.js'
import { quoted, startOfText } from '../../../model/quoted.js'
import { normalPypiName, PYPI_PREFIX } from '../model/pypi-format.js'
import { licenseOf } from './license.js'
import { markdownOf } from './long-description.js'
import { invalid, tooLarge } from './refusal.js'

/** What the registry keeps of a `METADATA` or `PKG-INFO`. */
export interface CoreMetadata {
  readonly metadata: PackageMetadata
  /** Markdown. */
  readonly readme: Uint8Array | undefined
  readonly requiresPython: string | undefined
}

/** Shares of `metadataBytesMax`. The lists together leave room for the single texts. */
const LIST_BYTES_MAX = LIMITS.metadataBytesMax / 16
const DEPENDENCIES_BYTES_MAX = (LIMITS.metadataBytesMax * 11) / 16

/**
 * Reads core metadata 1.0 to 2.5. What exceeds the registry's limits is left out: installers read the file itself.
 * @param path names the file in errors
 * @throws ARCHIVE_INVALID, LIMIT_EXCEEDED, INVALID_NAME, INVALID_VERSION
 */
export function readCoreMetadata(bytes: Uint8Array, path: string): CoreMetadata {
  const buffer = withLfEndings(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length))
  const { fields, body } = splitMessage(buffer.toString(isUtf8(buffer) ? 'utf8' : 'latin1'))
  // distutils wrote UNKNOWN for what the author left out.
  const isStated = (text: string | undefined): text is string => !!text && text !== 'UNKNOWN'
  const all = (name: string, bytesMax?: number) =>
    (fields.get(name) ?? []).map((value) => oneLine(value, bytesMax)).filter(isStated)
  const only = (name: string) => {
    const [first, second] = new Set((fields.get(name.toLowerCase()) ?? []).map((value) => value.trim()))
    if (second !== undefined)
      throw invalid(`${quoted(path)} has ${name} twice, the second is ${quoted(second)}`)
    return first
  }
  const required = (name: string) => {
    const value = only(name)
    if (!value) throw invalid(`${quoted(path)} has no ${name}`)
    return value
  }
  const id = withVersionText(
    parsePackageRef(PYPI_PREFIX + required('Name'), 'file'),
    required('Version'),
    'file',
  )
  const python = only('Requires-Python') ?? ''
  if (Buffer.byteLength(python) > LIMITS.textBytesMax)
    throw tooLarge(`its Requires-Python has ${Buffer.byteLength(python)} bytes`, LIMITS.textBytesMax)
  const long = body.trim() === '' ? unfolded(fields.get('description')?.[0] ?? '') : body
  const markdown =
    isStated(long.trim()) &&
    markdownOf(startOfText(long, LIMITS.readmeBytesMax), all('description-content-type')[0])
  const whole = markdown ? Buffer.from(markdown) : undefined
  const readme = whole && whole.length > LIMITS.readmeBytesMax ? fitReadme(whole).bytes : whole
  const classifiers = all('classifier')
  const texts = {
    description: all('summary', LIMITS.descriptionBytesMax)[0],
    license:
      all('license-expression')[0] ?? oneLine(licenseOf(fields.get('license')?.[0] ?? '', classifiers) ?? ''),
    ...linksOf(all('home-page'), all('project-url')),
  }
  const keywords = all('keywords', LIST_BYTES_MAX)
    .slice(0, LIMITS.keywordsMax)
    .flatMap((text) => text.split(text.includes(',') ? ',' : ' '))
  const topics = classifiers
    .filter((each) => each.startsWith('Topic :: '))
    .map((each) => each.split('::').at(-1) as string)
  const authors = peopleOf(all('author'), all('author-email'))
  const metadata: PackageMetadata = {
    id,
    kind: 'library',
    language: 'python',
    ...Object.fromEntries(Object.entries(texts).filter(([, text]) => isStated(text))),
    authors: listOf(
      authors.length > 0 ? authors : peopleOf(all('maintainer'), all('maintainer-email')),
      LIMITS.authorsMax,
    ),
    keywords: listOf(keywords, LIMITS.keywordsMax),
    categories: listOf(topics, LIMITS.categoriesMax),
    capabilities: [],
    dependencies: dependenciesOf(all('requires-dist'), id.name),
    ...(readme && { readmeSha256: hash('sha256', readme, 'hex') as Digest }),
  }
  return { metadata, readme, requiresPython: [oneLine(python)].find(isStated) }
}

/** Replaces CRLF and CR. A regular expression would need memory for each of millions of lines. */
function withLfEndings(bytes: Buffer): Buffer {
  const CR = 0x0d
  const LF = 0x0a
  if (!bytes.includes(CR)) return bytes
  const replaced = Buffer.alloc(bytes.length)
  let length = 0
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] !== CR) replaced[length++] = bytes[at] as number
    else if (bytes[at + 1] !== LF) replaced[length++] = LF
  }
  return replaced.subarray(0, length)
}

/** Splits fields and body like Python's `email` package: the fields end at the first line that is none, and continues none. */
function splitMessage(whole: string): { fields: ReadonlyMap<string, readonly string[]>; body: string } {
  const text = whole.replace(/^\ufeff/, '')
  const fields = new Map<string, string[]>()
  const [name, end] = [/[!-9;-~]*:/y, /\n(?![ \t])/g]
  let at = 0
  for (let count = 1; name.test(text); name.lastIndex = at, count++) {
    if (count > LIMITS.distributionFieldsMax)
      throw tooLarge(`its metadata has at least ${count} fields`, LIMITS.distributionFieldsMax)
    const key = text.slice(at, name.lastIndex - 1).toLowerCase()
    end.lastIndex = name.lastIndex
    at = end.test(text) ? end.lastIndex : text.length
    const values = fields.get(key) ?? []
    values.push(text.slice(name.lastIndex, at).trim())
    fields.set(key, values)
  }
  return { fields, body: text.slice(at).replace(/^\n/, '') }
}

/** Before metadata 2.1, the description is a field whose lines are indented by eight spaces, or by seven and a bar. */
function unfolded(value: string): string {
  // At most nine characters become one, so this part fills a readme.
  return startOfText(value, 9 * LIMITS.readmeBytesMax).replace(/\n(?: {7}[ |]|\t)/g, '\n')
}

/** Returns a text without line breaks and control characters, cut to the limit. */
function oneLine(value: string, bytesMax: number = LIMITS.textBytesMax): string {
  const text = startOfText(value, bytesMax)
    .replace(/[\s\p{Cc}]{2,}|[^\S ]|\p{Cc}/gu, ' ')
    .trim()
  if (text.length * 3 <= bytesMax) return text
  return text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(bytesMax)).read)
}

/** Returns the first items that fit. Each needs a few bytes beside its text. */
function fitting<T>(
  items: Iterable<T>,
  countMax: number,
  bytesMax: number,
  textOf: (item: T) => string,
): T[] {
  let bytes = 0
  return [...items].slice(0, countMax).filter((item) => {
    bytes += Buffer.byteLength(textOf(item)) + 32
    return bytes <= bytesMax
  })
}

function listOf(texts: readonly string[], countMax: number): string[] {
  const unique = new Set(
    texts
      .slice(0, 2 * countMax)
      .map((text) => oneLine(text))
      .filter((text) => text !== ''),
  )
  return fitting(unique, countMax, LIST_BYTES_MAX, (text) => text)
}

/** Old tools write a name and a bare address, new ones a list of `Name <address>`. */
function peopleOf([name]: readonly string[], [addresses = '']: readonly string[]): string[] {
  const listed = (addresses.match(/(?:"[^"]*"|[^,"])+/g) ?? []).map((each) => each.replaceAll('"', '').trim())
  if (name === undefined) return listed
  if (listed.length === 1 && !addresses.includes('<')) return [`${name} <${listed[0]}>`]
  const named = listed.filter((each) => each.includes('<'))
  return named.some((each) => each.startsWith(name)) ? named : [name, ...named]
}

function linksOf(
  homePages: readonly string[],
  labelled: readonly string[],
): Record<'homepage' | 'repository', string | undefined> {
  const links = [...homePages.map((url) => `homepage,${url}`), ...labelled].flatMap((text) => {
    const [, label = '', url] = /^([^,]*), ?(https?:\/\/\S+)$/i.exec(text) ?? []
    // PEP 753: labels are compared without case, spaces and punctuation.
    return url === undefined ? [] : [{ label: label.toLowerCase().replace(/[^a-z]/g, ''), url }]
  })
  const find = (label: RegExp) => links.find((link) => label.test(link.label))?.url
  const forge = /^https?:\/\/(?:github\.com|gitlab\.com|codeberg\.org|bitbucket\.org)\/[^/]+\/[^/]+\/?$/
  return {
    homepage: find(/^home(?:page)?$/) ?? find(/^(?:documentation|docs)$/),
    repository:
      find(/^(?:source|sources|sourcecode|repository|code|github)$/) ??
      links.find(({ url }) => forge.test(url))?.url,
  }
}

/** A dependency keeps all that follows its name (PEP 508): extras, versions and markers. */
function dependenciesOf(requirements: readonly string[], own: PackageName): Dependency[] {
  const found = new Map<string, Dependency>()
  for (const text of requirements) {
    const [, project, rest = ''] = /^([a-z0-9](?:[\w.-]*[a-z0-9])?) ?(.*)$/i.exec(text) ?? []
    const name = (PYPI_PREFIX + normalPypiName(project ?? '')) as PackageName
    if (project === undefined || name === own || name.length > LIMITS.nameLengthMax) continue
    const original = rest
      .replace(/^(\[[^\]]*\])? ?\(([^)]*)\)/, '$1$2')
      .replace(/ ?; ?(?=\S)/, (mark) => (rest.startsWith('@') ? mark : '; '))
    const originalRequirement = oneLine(/^(?:;|$)/.test(original) ? `*${original}` : original)
    const kind = /\bextra ?==|== ?extra\b/.test(rest) ? 'optional' : 'normal'
    found.set(`${name} ${originalRequirement}`, {
      name,
      requirement: UNRESOLVABLE,
      kind,
      originalRequirement,
    })
  }
  // If not all fit, those of extras are left out first.
  const sorted = [...found.values()].sort(
    (a, b) => Number(a.kind === 'optional') - Number(b.kind === 'optional'),
  )
  return fitting(
    sorted,
    LIMITS.dependenciesMax,
    DEPENDENCIES_BYTES_MAX,
    (each) => each.name + each.originalRequirement,
  )
}
