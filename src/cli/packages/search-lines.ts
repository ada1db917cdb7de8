import { displayName } from '../../access/display-name.js'
import type { SearchAnswer } from '../../client/marketplace-client.js'
import { allHits, type RepositoryHit } from '../../client/search-hits.js'
import { formatAge } from '../../model/age.js'
import { isOwnFormat } from '../../model/format.js'
import { OCI_PREFIX, repositoryName } from '../../model/image-name.js'
import { formatPackageId, type PackageId, packageKey } from '../../model/package-id.js'
import { startOfText } from '../../model/quoted.js'
import type { ScoreParts, TextPart } from '../../model/search-hit.js'
import { cutLine, type StyledLine } from '../styled-line.js'

type Hit = SearchAnswer['hits'][number]

/** A search answer to show. */
export interface ShownSearch {
  readonly answer: SearchAnswer
  /** The package that the user probably meant. */
  readonly didYouMean: PackageId | undefined
}

const PIPED_LENGTH_MAX = 100
const INDENT = '  '

/** Returns the result for a file or a pipe: a line for each package. These lines stay as they are, because scripts read them. */
export function pipedSearch({ answer, didYouMean }: ShownSearch): readonly string[] {
  const lines = allHits(answer).flatMap((hit) => {
    const [id, description] =
      'id' in hit
        ? [formatPackageId(hit.id), hit.summary.description]
        : [imageId(hit), hit.repository.details.description]
    return [[id, oneLine(description)].filter((text) => text !== '').join('  '), ...scoreLines(hit)]
  })
  if (answer.relaxed) lines.unshift(RELAXED)
  if (didYouMean !== undefined) lines.push(`did you mean: ${packageKey(didYouMean)}`)
  return [...lines, footer(answer)]
}

/** Returns the result for a terminal: two lines for each package, not wider than the terminal. */
export function terminalSearch(
  { answer, didYouMean }: ShownSearch,
  { columns, nowMs }: { readonly columns: number; readonly nowMs: number },
): readonly StyledLine[] {
  const lines: StyledLine[] = answer.relaxed ? [[{ text: RELAXED }]] : []
  for (const hit of allHits(answer)) {
    const { highlight } = hit
    const {
      name,
      facts,
      description = '',
    } = 'id' in hit ? packageHead(hit, nowMs) : repositoryHead(hit, nowMs)
    lines.push([...styled(name), { text: `  ${facts.join('  ')}` }])
    const text = description.trim()
    const matched = highlight === undefined ? [{ text, matched: false }] : trimmed(highlight.description)
    if (text !== '') lines.push([{ text: INDENT }, ...cutLine(styled(matched), columns - INDENT.length)])
    for (const line of scoreLines(hit)) lines.push([{ text: line }])
  }
  // With `read`, the line above the result says it already.
  if (didYouMean !== undefined && answer.read === undefined)
    lines.push([{ text: `did you mean: ${packageKey(didYouMean)}` }])
  return [...lines, [{ text: footer(answer) }]]
}

const RELAXED = 'no package matches all words; these match some:'

/** What a terminal shows of a hit. */
interface Head {
  readonly name: readonly TextPart[]
  readonly facts: readonly string[]
  readonly description: string | undefined
}

function packageHead({ id, summary, highlight }: Hit, nowMs: number): Head {
  const { description, publishedAtMs, deprecated, format } = summary
  const facts = [
    id.version,
    ...(format === undefined ? [] : [format]),
    formatAge(publishedAtMs, nowMs),
    ...(deprecated === undefined ? [] : ['deprecated']),
  ]
  const key = packageKey(id)
  const shown = displayName(id, isOwnFormat(format))
  // The marks are in the stored name, which the name of a crate does not end with.
  if (highlight === undefined || !shown.endsWith(key))
    return { name: [{ text: shown, matched: false }], facts, description }
  const prefix = shown === key ? [] : [{ text: shown.slice(0, -key.length), matched: false }]
  return { name: [...prefix, ...highlight.name], facts, description }
}

function repositoryHead({ repository, highlight }: RepositoryHit, nowMs: number): Head {
  const { ref, shownTag = 'no tag', changedAtMs, details } = repository
  const name = highlight?.name ?? [{ text: repositoryName(ref), matched: false }]
  const facts = [shownTag, `oci ${details.kind}`, formatAge(changedAtMs, nowMs)]
  return { name: [{ text: OCI_PREFIX, matched: false }, ...name], facts, description: details.description }
}

/** As `info` takes it: `oci:acme/web:1.0`. */
function imageId({ repository: { ref, shownTag } }: RepositoryHit): string {
  return `${OCI_PREFIX}${repositoryName(ref)}${shownTag === undefined ? '' : `:${shownTag}`}`
}

function footer({ hits, repositories, total }: SearchAnswer): string {
  if (repositories !== undefined)
    return `${hits.length + repositories.length} of ${total} ${total === 1 ? 'result' : 'results'}`
  return `${hits.length} of ${total} ${total === 1 ? 'package' : 'packages'}`
}

function styled(parts: readonly TextPart[]): StyledLine {
  return parts.map(({ text, matched }) => ({ text, bold: matched }))
}

/** Drops blanks at the start. */
function trimmed([first, ...rest]: readonly TextPart[]): readonly TextPart[] {
  return first === undefined ? [] : [{ ...first, text: first.text.trimStart() }, ...rest]
}

/** Returns the parts of a score, if the search asked for them. */
function scoreLines({ score, scoreParts }: Hit | RepositoryHit): readonly string[] {
  if (scoreParts === undefined) return []
  const parts: readonly (keyof ScoreParts)[] = ['relevance', 'popularity', 'quality', 'recency']
  const exact = Math.round(score - parts.reduce((sum, part) => sum + scoreParts[part], 0))
  const sum = parts.map((part) => `${part} ${scoreParts[part].toFixed(2)}`)
  if (exact > 0) sum.unshift(`exact name ${exact}`)
  return [`${INDENT}score ${score.toFixed(2)} = ${sum.join(' + ')}`]
}

function oneLine(text = ''): string {
  const line = text.replace(/\s+/g, ' ').trim()
  return line.length > PIPED_LENGTH_MAX ? `${startOfText(line, PIPED_LENGTH_MAX - 1)}…` : line
}
