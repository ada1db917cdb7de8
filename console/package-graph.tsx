import type { PackageRef } from '../src/model/package-id.js'
import { Link, PackageLink } from './parts.js'
import { packagePage } from './site.js'

/** A package beside another one. */
export interface Neighbour {
  readonly ref: PackageRef
  readonly note: string
  /** Whether this registry does not have it. */
  readonly isMissing?: boolean
}

/** Height of a line in pixels, as in the style sheet. */
const LINE = 28
const WIDTH = 64

/** What needs a package, and what it needs. Each package leads to its own such picture, so one can walk. */
export function PackageGraph({
  center,
  left,
  right,
  hasMore,
}: {
  readonly center: PackageRef
  readonly left: readonly Neighbour[]
  readonly right: readonly Neighbour[]
  readonly hasMore: boolean
}) {
  const lines = Math.max(left.length + (hasMore ? 1 : 0), right.length, 1)
  return (
    <section class="graph" aria-label="Dependency graph">
      <div>
        <h2>Dependents</h2>
        <ul>
          {left.map(({ ref, note }) => (
            <li>
              <PackageLink
                to={{ ...(ref.namespace && { namespace: ref.namespace }), name: ref.name }}
                part="dependencies"
              />{' '}
              <span class="soft">{note}</span>
            </li>
          ))}
          {hasMore && (
            <li>
              <Link to={packagePage(center, 'dependents')}>All dependents</Link>
            </li>
          )}
          {left.length === 0 && <li class="soft">nothing here</li>}
        </ul>
      </div>
      <Edges count={left.length} lines={lines} from="left" />
      <div class="center">
        <p>{center.namespace === undefined ? center.name : `${center.namespace}/${center.name}`}</p>
      </div>
      <Edges count={right.length} lines={lines} from="right" />
      <div>
        <h2>Dependencies</h2>
        <ul>
          {right.map(({ ref, note, isMissing }) => (
            <li>
              {isMissing === true ? (
                <span title="This registry does not have it">
                  {ref.namespace !== undefined && `${ref.namespace}/`}
                  {ref.name}
                </span>
              ) : (
                <PackageLink
                  to={{ ...(ref.namespace && { namespace: ref.namespace }), name: ref.name }}
                  part="dependencies"
                />
              )}{' '}
              <span class="soft">{isMissing === true ? 'not in this registry' : note}</span>
            </li>
          ))}
          {right.length === 0 && <li class="soft">nothing</li>}
        </ul>
      </div>
    </section>
  )
}

/** Lines from each neighbour to the middle. */
function Edges({
  count,
  lines,
  from,
}: {
  readonly count: number
  readonly lines: number
  readonly from: 'left' | 'right'
}) {
  const height = lines * LINE
  const middle = height / 2
  const [near, far] = from === 'left' ? [0, WIDTH] : [WIDTH, 0]
  return (
    <svg viewBox={`0 0 ${WIDTH} ${height}`} width={WIDTH} height={height} aria-hidden="true">
      {Array.from({ length: count }, (_, at) => {
        const y = (lines - count) * (LINE / 2) + at * LINE + LINE / 2
        return <path d={`M${near} ${y}C${WIDTH / 2} ${y} ${WIDTH / 2} ${middle} ${far} ${middle}`} />
      })}
    </svg>
  )
}
