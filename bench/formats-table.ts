import type { Figure } from './figure.js'
import { figureOf } from './headline.js'

/** A format, and the figures that set one node beside its fastest peer. Of the others, Gitea is the only registry that was measured. */
const FORMATS: readonly {
  readonly title: string
  readonly peer?: { readonly subject: string; readonly read: string; readonly write: string }
}[] = [
  {
    title: 'npm',
    peer: {
      subject: 'gateway',
      read: 'npm archive of 50 KB, 64 in flight',
      write: 'npm publish of 50 KB, one node, 8 in flight',
    },
  },
  { title: 'cargo' },
  {
    title: 'Python',
    peer: { subject: 'python', read: 'wheel of 50 KB', write: 'upload of a wheel of 50 KB' },
  },
  { title: 'Images', peer: { subject: 'images', read: 'pull of a layer', write: 'push of a layer' } },
  { title: 'Plain files' },
  { title: 'Maven' },
  { title: 'Go' },
  { title: 'NuGet' },
]

/** Returns the lines of a table with our rate as a multiple of that of other registries. */
export function formatsTable(figuresOf: (subject: string) => readonly Figure[]): string[] {
  const cell = (subject: string, figure: string) => {
    const { floor, ratio } = figureOf({ label: '', subject, figure }, figuresOf(subject)) ?? {}
    if (floor === undefined || ratio === undefined) return 'not measured'
    return subject === 'formats' ? ratio.toFixed(2) : `${ratio.toFixed(2)} (${floor.name})`
  }
  const rows = FORMATS.map(({ title, peer }) => [
    title,
    cell('formats', `${title}: read`),
    cell('formats', `${title}: write`),
    peer === undefined ? '' : cell(peer.subject, peer.read),
    peer === undefined ? '' : cell(peer.subject, peer.write),
  ])
  return [
    '| | Read, beside Gitea | Write, beside Gitea | Read, beside the fastest peer | Write, beside the fastest peer |',
    '|---|---|---|---|---|',
    ...rows.map((cells) => `| ${cells.join(' | ')} |`),
  ]
}
