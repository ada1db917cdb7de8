import type { ComponentChildren, HTMLAttributes } from 'preact'

/** The heading of a column. An empty one is over buttons. */
export type Column = string | { readonly name: string; readonly class: string }

export type Row =
  | readonly ComponentChildren[]
  | ({ readonly cells: readonly ComponentChildren[] } & HTMLAttributes<HTMLTableRowElement> & {
        readonly [data: `data-${string}`]: string
      })

/** A table whose first column names each row. On a phone, each row is a block with a line for each cell. */
export function Table({
  columns,
  rows,
  class: className = '',
  empty,
}: {
  readonly columns: readonly Column[]
  readonly rows: readonly Row[]
  readonly class?: string
  /** Shown instead of a table without rows. */
  readonly empty?: ComponentChildren
}) {
  if (rows.length === 0) return empty === undefined ? null : <p class="soft">{empty}</p>
  const heads = columns.map((each) => (typeof each === 'string' ? { name: each, class: undefined } : each))
  return (
    <table class={`rows ${className}`.trim()}>
      <thead>
        <tr>
          {heads.map((head) => (
            <th scope="col" class={head.class}>
              {head.name || <span class="unseen">Actions</span>}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => {
          const { cells, ...attributes } = 'cells' in row ? row : { cells: row }
          return (
            <tr {...attributes}>
              <th scope="row">{cells[0]}</th>
              {heads.slice(1).map((head, at) => (
                <td class={head.class} data-label={head.name || undefined}>
                  {cells[at + 1]}
                </td>
              ))}
            </tr>
          )
        })}
      </tbody>
    </table>
  )
}
