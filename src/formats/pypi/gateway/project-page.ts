import { escapedHtml } from '../../../gateway/files/escaped-html.js'

/** A wheel or a source archive as a project page lists it, hosted or proxied. */
export interface ListedFile {
  readonly name: string
  /** Absent only if an upstream gives no strong one. */
  readonly hash?: readonly [algorithm: string, hex: string] | undefined
  readonly sizeBytes?: number | undefined
  /** Such as `2025-01-01T00:00:00Z`. */
  readonly uploadTime?: string | undefined
  readonly requiresPython?: string | undefined
  /** The SHA-256 of its `METADATA`, or true if that is unknown. Set it only if `.metadata` is served: a 404 there ends an install. */
  readonly coreMetadata?: string | true | undefined
  /** The reason, or true if there is none. */
  readonly yanked?: string | true | undefined
}

export interface Project {
  /** In normal form, without `pypi:`. */
  readonly name: string
  readonly versions: readonly string[]
  readonly files: readonly ListedFile[]
  /** Such as `archived` (PEP 792). Absent: active. */
  readonly status?: string | undefined
}

/** The media types of the simple repository API (PEP 691). Among those that a client likes equally, the first counts. */
export const PAGE_TYPES = [
  'text/html',
  'application/vnd.pypi.simple.v1+html',
  'application/vnd.pypi.simple.v1+json',
] as const
export type PageType = (typeof PAGE_TYPES)[number]

/** Returns the type that an `Accept` header prefers (RFC 9110 §12.5.1). HTML if it takes none, as PEP 691 allows. */
export function pageTypeFor(accept: string | undefined): PageType {
  const weights = new Map<string, number>()
  for (const range of (accept ?? '').toLowerCase().split(',')) {
    const type = (range.split(';', 1)[0] as string).trim().replace('.latest+', '.v1+')
    weights.set(type, Number(/;\s*q=([\d.]+)/.exec(range)?.[1] ?? 1) || 0)
  }
  let [best, bestWeight]: [PageType, number] = [PAGE_TYPES[0], 0]
  for (const type of PAGE_TYPES) {
    const named = weights.get(type)
    // A weight has three decimals. So a type that is named wins only a tie with a wildcard.
    const weight = named
      ? named + 1e-4
      : (named ?? weights.get(`${type.split('/')[0]}/*`) ?? weights.get('*/*'))
    const isTie = weight === bestWeight && Boolean(named)
    if (weight !== undefined && (weight > bestWeight || (isTie && isJson(type))))
      [best, bestWeight] = [type, weight]
  }
  return best
}

/** Returns the page at `simple/NAME/` (PEP 503, 592, 691, 700, 714). Its links are relative, so it is right for every address of a gateway. */
export function projectPage(type: PageType, { name, versions, files, status }: Project): string {
  // Links keep `+` encoded: some proxies turn it into a blank.
  const urlOf = (file: ListedFile) => `../../files/${name}/${encodeURIComponent(file.name)}`
  if (!isJson(type))
    return html(
      `Links for ${name}`,
      files.map((file) => fileLink(file, urlOf(file))),
      status,
    )
  const entries = files.map((file) => ({
    filename: file.name,
    url: urlOf(file),
    hashes: file.hash ? { [file.hash[0]]: file.hash[1] } : {},
    size: file.sizeBytes,
    'upload-time': file.uploadTime,
    'requires-python': file.requiresPython,
    // Never `dist-info-metadata`: some releases of pip crash on it.
    'core-metadata':
      typeof file.coreMetadata === 'string' ? { sha256: file.coreMetadata } : file.coreMetadata,
    yanked: file.yanked === undefined ? false : file.yanked || true,
  }))
  // Version 1.1 promises the size of each file, and an upstream may not give it.
  const version = files.every(({ sizeBytes }) => sizeBytes !== undefined) ? '1.1' : '1.0'
  const about = status === undefined ? {} : { 'project-status': { status } }
  return JSON.stringify({ meta: { 'api-version': version }, name, ...about, versions, files: entries })
}

/** Returns the page at `simple/`. @param names in normal form */
export function projectList(type: PageType, names: readonly string[]): string {
  if (isJson(type))
    return JSON.stringify({ meta: { 'api-version': '1.1' }, projects: names.map((name) => ({ name })) })
  return html(
    'Simple index',
    names.map((name) => `<a href="${name}/">${name}</a>`),
  )
}

/** Returns the header `Content-Type`. pip reads HTML as Latin-1 unless that says otherwise. */
export function contentTypeOf(type: PageType): string {
  return isJson(type) ? type : `${type}; charset=utf-8`
}

function isJson(type: PageType): boolean {
  return type.endsWith('+json')
}

function fileLink(file: ListedFile, url: string): string {
  const { hash, coreMetadata, yanked } = file
  const attributes = Object.entries({
    href: hash === undefined ? url : `${url}#${hash.join('=')}`,
    'data-requires-python': file.requiresPython,
    'data-core-metadata':
      typeof coreMetadata === 'string' ? `sha256=${coreMetadata}` : coreMetadata && 'true',
    'data-yanked': yanked === true ? '' : yanked,
    // No standard has these two, but uv reads them.
    'data-upload-time': file.uploadTime,
    'data-size': file.sizeBytes?.toString(),
  }).flatMap(([key, value]) => (value === undefined ? [] : [`${key}="${escapedHtml(value)}"`]))
  return `<a ${attributes.join(' ')}>${escapedHtml(file.name)}</a>`
}

function html(title: string, links: readonly string[], status?: string): string {
  const marker =
    status === undefined ? '' : `<meta name="pypi:project-status" content="${escapedHtml(status)}">`
  return `<!DOCTYPE html>
<html>
<head><meta charset="utf-8"><meta name="pypi:repository-version" content="1.1">${marker}<title>${escapedHtml(title)}</title></head>
<body>
${links.map((link) => `${link}<br>\n`).join('')}</body>
</html>
`
}
