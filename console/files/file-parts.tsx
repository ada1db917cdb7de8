import { Link } from '../parts.js'
import { useSite } from '../site.js'
import { fileAddress } from './addresses.js'
import type { BrowsedVersion } from './browsed-version.js'
import { INVISIBLE, nameOf } from './invisible.js'
import type { ListedFile } from './listing.js'
import type { Excerpt } from './text.js'

/** A path, with a mark for each invisible character. */
export function Visible({ children: text }: { readonly children: string }) {
  return <>{text.split(INVISIBLE).map((part, at) => (at % 2 === 1 ? <mark>{nameOf(part)}</mark> : part))}</>
}

export function Lines({
  of: { notes, html },
  class: kind,
}: {
  readonly of: Excerpt
  readonly class: string
}) {
  return (
    <>
      {notes.length > 0 && (
        <p>
          <strong>{notes.join(' ')}</strong>
        </p>
      )}
      {/* The worker that made it has escaped every character of the file. */}
      {html !== '' && <div class={`code ${kind}`} dangerouslySetInnerHTML={{ __html: html }} />}
    </>
  )
}

export function Picture({
  of,
  file,
}: {
  readonly of: BrowsedVersion
  readonly file: ListedFile | undefined
}) {
  const { path } = useSite()
  if (file?.picture === undefined) return null
  return (
    <img
      src={path(fileAddress(of.page, 'raw', file.path))}
      alt={`${file.path} in ${of.version}`}
      loading="lazy"
    />
  )
}

/** Leads to a file, or to its archive if the file is too large. */
export function Download({ of, file }: { readonly of: BrowsedVersion; readonly file: ListedFile }) {
  if (file.place !== undefined) return <Link to={fileAddress(of.page, 'raw', file.path)}>Download</Link>
  return of.download === undefined ? null : <Link to={of.download}>Download the archive</Link>
}
