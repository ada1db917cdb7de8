import type { ShownUpstreamRule } from '../../src/client/calls/upstream-calls.js'
import type { PackageManager } from '../../src/model/format.js'
import { Link } from '../parts.js'
import { Table } from '../table.js'
import type { Source } from './dependency-sources.js'
import { HoldWords } from './hold.js'
import { nativePage, UPSTREAM_FORMATS } from './upstream-formats.js'

const ROWS_MAX = 1_000

/** The dependencies of a version, each with what its tool gets. */
export function DependencyTables({
  protocol,
  sources,
  rules,
}: {
  readonly protocol: PackageManager
  readonly sources: readonly Source[]
  readonly rules: readonly ShownUpstreamRule[]
}) {
  const rowOf = ({ name, requirement, notes, hasPage, version, words, held, isMissing }: Source) => [
    <>
      {hasPage ? (
        <Link to={nativePage({ protocol, name }, version, 'dependencies')} class="name">
          {name}
        </Link>
      ) : (
        name
      )}
      {notes.map((note) => (
        <>
          {' '}
          <span class="flag plain">{note}</span>
        </>
      ))}
    </>,
    <code>{requirement}</code>,
    <>
      {version !== undefined && <b class="version">{version}</b>}
      {isMissing && <span class="flag">none</span>} <span class="soft">{words}</span>
      {held && (
        <p>
          <Link to={nativePage({ protocol, name }, held.version)}>{held.version}</Link>:{' '}
          <HoldWords of={held} rules={rules} />
        </p>
      )}
    </>,
  ]
  const shown = sources.slice(0, ROWS_MAX)
  const [needed, dev] = [shown.filter(({ isDev }) => !isDev), shown.filter(({ isDev }) => isDev)]
  const [tool] = Object.keys(UPSTREAM_FORMATS[protocol].install('', '', ''))
  const columns = ['Package', 'Requires', 'Gets']
  return (
    <section class="wide">
      <h2>What {tool} gets for a new project</h2>
      <Table class="sources" columns={columns} rows={needed.map(rowOf)} empty="It has no dependencies." />
      {dev.length > 0 && (
        <details>
          <summary>Only to develop it ({dev.length})</summary>
          <Table class="sources" columns={columns} rows={dev.map(rowOf)} />
        </details>
      )}
      {sources.length > ROWS_MAX && <p class="soft">And {sources.length - ROWS_MAX} more.</p>}
    </section>
  )
}
