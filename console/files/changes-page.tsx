import type { ComponentChildren } from 'preact'
import { counted, formatCount } from '../../src/model/count.js'
import { formatBytes } from '../../src/model/size.js'
import { Link, NextPage } from '../parts.js'
import { useSite } from '../site.js'
import { changesAddress, fileAddress } from './addresses.js'
import type { BrowsedVersion } from './browsed-version.js'
import type { FileChange, FileDiff } from './changes.js'
import { noFile } from './file-pages.js'
import { Lines, Picture, Visible } from './file-parts.js'
import type { VersionFiles } from './version-files.js'

/** With more versions, the reader types one. */
const CHOICES_MAX = 500

interface Pair {
  readonly from: BrowsedVersion
  readonly to: BrowsedVersion
}

/**
 * Returns the page with the changes between two versions.
 * @param from absent if there is no version before
 * @param path of the only file to show
 * @param cursor where it begins: a changed file, or a line of the diff of that one file
 */
export async function changesPage(
  files: VersionFiles,
  from: BrowsedVersion | undefined,
  to: BrowsedVersion,
  path: string | undefined,
  cursor: number,
) {
  const framed = (children: ComponentChildren) =>
    to.framed(
      'changes',
      <div class="wide files">
        <Choice from={from} to={to} />
        {children}
      </div>,
    )
  if (typeof to.archive === 'string') return framed(<p>{to.archive}</p>)
  if (from === undefined)
    return framed(
      <p>
        There is no earlier archive to compare with.{' '}
        <Link to={fileAddress(to.page, 'files')}>See the files of {to.version}</Link>.
      </p>,
    )
  if (typeof from.archive === 'string')
    return framed(
      <p>
        {from.version}: {from.archive}
      </p>,
    )
  const [pair, here, query] = [{ from, to }, changesAddress(to.page), { from: from.version }]
  if (path !== undefined) {
    const found = await files.change(from.archive, to.archive, path, Math.max(cursor, 1))
    if (found === undefined) throw noFile(to, path)
    const next = typeof found.diff === 'string' ? undefined : found.diff.next
    return framed(
      <>
        <p>
          <Link to={changesAddress(to.page, query)}>All changes</Link>
        </p>
        <Change {...pair} {...found} isAlone />
        <NextPage to={here} query={{ ...query, file: path }} cursor={next?.toString()} />
      </>,
    )
  }
  const { counts, files: changes, diffs, next } = await files.changes(from.archive, to.archive, cursor)
  const total = counts.added + counts.removed + counts.changed
  if (total === 0) return framed(<p>Both versions have the same files. Choose two others.</p>)
  const shown = changes.map((change, at) => ({ change, diff: diffs[at] ?? 'omitted' }))
  const kinds = Object.entries(counts).flatMap(([kind, count]) =>
    count === 0 ? [] : `${formatCount(count)} ${kind}`,
  )
  return framed(
    <>
      <section>
        <header>
          <h2>
            {counted(total, 'file')}: {kinds.join(', ')}
          </h2>
          {shown.length < total && <span>{formatCount(shown.length)} on this page</span>}
        </header>
        <ul>
          {shown.map(({ change, diff }) => (
            <li>
              <a href={`#${idOf(change)}`}>
                <Visible>{change.path}</Visible>
              </a>
              <Summary change={change} diff={diff} />
            </li>
          ))}
        </ul>
      </section>
      {shown.map((each) => (
        <Change {...pair} {...each} />
      ))}
      <NextPage to={here} query={query} cursor={next?.toString()} />
    </>,
  )
}

function Choice({ from, to }: { readonly from: BrowsedVersion | undefined; readonly to: BrowsedVersion }) {
  const { path } = useSite()
  const versions = to.versions().toReversed()
  if (versions.length < 2) return null
  const field = (name: string, value: string) =>
    versions.length > CHOICES_MAX ? (
      <input id={name} name={name} value={value} size={12} required />
    ) : (
      <select id={name} name={name}>
        {versions.map((each) => (
          <option selected={each === value}>{each}</option>
        ))}
      </select>
    )
  return (
    <form action={path(changesAddress(to.page))}>
      <label for="from">From</label>
      {field('from', (from ?? to).version)}
      <label for="to">to</label>
      {field('to', to.version)}
      <button type="submit">Compare</button>
    </form>
  )
}

interface Shown {
  readonly change: FileChange
  readonly diff: FileDiff
}

function idOf({ path }: FileChange): string {
  return `file-${encodeURIComponent(path)}`
}

function Summary({ change: { before, after }, diff }: Shown) {
  const flag = before === undefined ? 'added' : after === undefined ? 'removed' : undefined
  const wasExecutable = before?.executable ?? false
  return (
    <>
      {flag && <span class="flag plain">{flag}</span>}
      {after !== undefined && after.executable !== wasExecutable && (
        <span class="flag plain">{wasExecutable ? 'no longer executable' : 'now executable'}</span>
      )}
      <span class="number">
        {typeof diff === 'string' ? (
          [before, after].flatMap((each) => (each ? formatBytes(each.sizeBytes) : [])).join(' → ')
        ) : (
          <>
            <span class="plus">+{formatCount(diff.added)}</span>{' '}
            <span class="minus">−{formatCount(diff.removed)}</span>
          </>
        )}
      </span>
    </>
  )
}

function Change({ from, to, change, diff, isAlone = false }: Pair & Shown & { readonly isAlone?: boolean }) {
  const { path, before, after } = change
  const isSame = before?.sha256 === after?.sha256
  const isCut = diff === 'omitted' || (typeof diff !== 'string' && diff.next !== undefined)
  return (
    <section id={idOf(change)}>
      <header>
        <h2>
          <Visible>{path}</Visible>
        </h2>
        <Summary change={change} diff={diff} />
        <Link to={fileAddress((after ? to : from).page, 'files', path)}>View file</Link>
      </header>
      {isSame ? (
        <p>Its content is the same.</p>
      ) : (before?.picture ?? after?.picture) ? (
        <p>
          <Picture of={from} file={before} /> {before?.picture && after?.picture && '→'}{' '}
          <Picture of={to} file={after} />
        </p>
      ) : (
        diff === 'binary' && <p>This file is binary.</p>
      )}
      {diff === 'large' && <p>This file is too large to compare.</p>}
      {typeof diff !== 'string' && <Lines of={diff} class="diff" />}
      {isCut && !isAlone && (
        <p>
          <Link to={changesAddress(to.page, { from: from.version, file: path })}>
            Show all changes of this file
          </Link>
        </p>
      )}
    </section>
  )
}
