import type { ComponentChildren } from 'preact'
import { formatAge } from '../src/model/age.js'
import { formatCount } from '../src/model/count.js'
import type { MarketplaceError } from '../src/model/error.js'
import type { FormatId } from '../src/model/format.js'
import type { ImageKind } from '../src/model/image.js'
import type { PackageId, PackageRef } from '../src/model/package-id.js'
import type { SearchFormat } from '../src/model/search-format.js'
import type { TextPart } from '../src/model/search-hit.js'
import { type PackagePart, packagePage, shownName, useSite } from './site.js'

const HOUR_MS = 3_600_000

/** A link to another page of the console. */
export function Link({
  to,
  class: className,
  current,
  children,
}: {
  readonly to: string
  readonly class?: string
  readonly current?: boolean
  readonly children: ComponentChildren
}) {
  const { path } = useSite()
  return (
    <a href={path(to)} class={className} aria-current={current ? 'page' : undefined}>
      {children}
    </a>
  )
}

/** The name of a package in its own tool, with its namespace less prominent. */
export function PackageLink({
  to,
  part,
  format,
}: {
  readonly to: PackageRef & Partial<PackageId>
  readonly part?: PackagePart
  /** Absent if it is not known. */
  readonly format?: FormatId | undefined
}) {
  const name = shownName(to, format)
  const prefix = name.slice(0, -to.name.length)
  return (
    <Link to={packagePage(to, part)} class="name">
      {prefix !== '' && <span class="namespace">{prefix}</span>}
      {name.slice(prefix.length)}
    </Link>
  )
}

/** Says which tools a package is for. */
export function FormatLabel({ of }: { readonly of: SearchFormat | ImageKind | undefined }) {
  return of === undefined ? null : (
    <span class="format" data-format={of}>
      {of}
    </span>
  )
}

/** How long ago something was. The exact time shows when one points at it. */
export function Age({ atMs }: { readonly atMs: number }) {
  const { nowMs } = useSite()
  const time = new Date(atMs).toISOString()
  return (
    <time dateTime={time} title={`${time.slice(0, 16).replace('T', ' ')} UTC`}>
      {formatAge(atMs, nowMs)}
    </time>
  )
}

/** A text to copy. @param text absent if a script fills it in */
export function Command({
  text = '',
  children = text,
}: {
  readonly text?: string
  readonly children?: ComponentChildren
}) {
  return (
    <div class="command">
      <code>{children}</code>
      <button type="button" class="copy">
        Copy
      </button>
    </div>
  )
}

/** How long ago a key was used at least. The registry notes only the hour. */
export function LastUse({ hourMs }: { readonly hourMs: number }) {
  const { nowMs } = useSite()
  return <Age atMs={Math.min(nowMs, hourMs + HOUR_MS)} />
}

/** The day on which something ends. */
export function Day({ atMs }: { readonly atMs: number | undefined }) {
  if (atMs === undefined) return <span class="soft">never</span>
  const time = new Date(atMs).toISOString()
  return <time dateTime={time}>{time.slice(0, 10)}</time>
}

export function Count({
  of,
  one,
  many = `${one}s`,
}: {
  readonly of: number
  readonly one: string
  readonly many?: string
}) {
  return (
    <>
      <span class="number">{formatCount(of)}</span> {of === 1 ? one : many}
    </>
  )
}

/** A message of the registry, in which commands stand between backticks. */
export function Prose({ children: text }: { readonly children: string }) {
  // A name at the start, such as `debug@4.3.4`, keeps its case.
  const whole = text && `${text.replace(/^(?!\S*[@/])./, (first) => first.toUpperCase()).replace(/\.$/, '')}.`
  return <>{whole.split('`').map((part, at) => (at % 2 === 1 ? <code>{part}</code> : part))}</>
}

export function Refusal({
  of: { message, help },
}: {
  readonly of: Pick<MarketplaceError, 'message' | 'help'>
}) {
  return (
    <p class="refusal" role="alert">
      <Prose>{message}</Prose> <Prose>{help}</Prose>
    </p>
  )
}

/** A text with what matched a search. */
export function Matched({ parts }: { readonly parts: readonly TextPart[] }) {
  return <>{parts.map(({ text, matched }) => (matched ? <mark>{text}</mark> : text))}</>
}

/** What is wrong with a version, if anything. */
export function Flags({
  yanked,
  deprecated,
}: {
  readonly yanked: boolean
  readonly deprecated?: string | undefined
}) {
  return (
    <>
      {yanked && <span class="flag">yanked</span>}
      {deprecated !== undefined && <span class="flag">deprecated</span>}
    </>
  )
}

/** Leads to the next page of a list, if there is one. */
export function NextPage({
  to,
  cursor,
  query = {},
  label = 'Pages',
}: {
  readonly to: string
  readonly cursor: string | undefined
  readonly query?: Readonly<Record<string, string>>
  /** Tells the lists of one page apart. */
  readonly label?: string
}) {
  const { path } = useSite()
  if (cursor === undefined) return null
  return (
    <nav class="pages" aria-label={label}>
      <a href={path(`${to}?${new URLSearchParams({ ...query, cursor })}`)} rel="next">
        Next page
      </a>
    </nav>
  )
}
