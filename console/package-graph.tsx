import { Link } from './parts.js'

/** A package beside another one. */
export interface Neighbour {
  readonly name: string
  readonly note: string
  /** Absent if it has no page. */
  readonly to?: string | undefined
}

/** Height of a line in pixels, as in the style sheet. */
const LINE = 28
const WIDTH = 64

/** What needs a package, and what it needs. Each package leads to its own such picture, so one can walk. */
export function PackageGraph({
  center,
  left,
  right,
}: {
  readonly center: string
  readonly left: readonly Neighbour[]
  readonly right: readonly Neighbour[]
}) {
  const lines = Math.max(left.length, right.length, 1)
  return (
    <section class="graph" aria-label="Dependency graph">
      <Side title="Dependents" of={left} empty="nothing here" />
      <Edges count={left.length} lines={lines} from="left" />
      <div class="center">
        <p>{center}</p>
      </div>
      <Edges count={right.length} lines={lines} from="right" />
      <Side title="Dependencies" of={right} empty="nothing" />
    </section>
  )
}

function Side({
  title,
  of,
  empty,
}: {
  readonly title: string
  readonly of: readonly Neighbour[]
  readonly empty: string
}) {
  return (
    <div>
      <h2>{title}</h2>
      <ul>
        {of.map(({ name, note, to }) => (
          <li>
            {to === undefined ? (
              name
            ) : (
              <Link to={to} class="name">
                {name}
              </Link>
            )}{' '}
            <span class="soft">{note}</span>
          </li>
        ))}
        {of.length === 0 && <li class="soft">{empty}</li>}
      </ul>
    </div>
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
