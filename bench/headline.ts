import type { Figure } from './figure.js'

/** One of the figures with which the report begins. Of those with a peer, more is better. */
export interface Headline {
  readonly label: string
  /** Its name of `--only`. The file of the same name measures it. */
  readonly subject: string
  /** Name of the figure, without a count in parentheses at its end. */
  readonly figure: string
}

export const HEADLINES: readonly Headline[] = [
  {
    label: 'npm: download 50 KB, three nodes',
    subject: 'gateway',
    figure: 'npm archive of 50 KB, 64 in flight',
  },
  {
    label: 'npm: publish 50 KB, three nodes',
    subject: 'gateway',
    figure: 'npm publish of 50 KB, three nodes, 1 in flight',
  },
  { label: 'cargo: download 50 KB, one node', subject: 'cargo', figure: 'crate of 50 KB, 64 in flight' },
  { label: 'cargo: publish 50 KB, one node', subject: 'cargo', figure: 'publish of 50 KB, 1 in flight' },
  { label: 'Python: download 50 KB, one node', subject: 'python', figure: 'wheel of 50 KB' },
  { label: 'Python: publish 50 KB, one node', subject: 'python', figure: 'upload of a wheel of 50 KB' },
  { label: 'Images: pull a layer, one node', subject: 'images', figure: 'pull of a layer' },
  { label: 'Images: push a layer, one node', subject: 'images', figure: 'push of a layer' },
  { label: 'Search: relevance, from 0 to 1', subject: 'search', figure: 'nDCG@10, even lines' },
  {
    label: 'Fail-over: pause after the leader dies',
    subject: 'failover',
    figure: 'leader killed under load, next write, median',
  },
]

/** Returns the figure beside its best peer alone. */
export function figureOf(headline: Headline, figures: readonly Figure[]): Figure | undefined {
  const found = figures.find(({ name }) => name.replace(/ \(\d[^()]*\)$/, '') === headline.figure)
  if (found === undefined) return undefined
  const { others = [], ...figure } = found
  const [best] = others.toSorted((one, other) => other.value - one.value)
  return figure.floor !== undefined || best === undefined
    ? figure
    : { ...figure, floor: best, ratio: figure.value / best.value }
}
