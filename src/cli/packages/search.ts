import type { Command } from 'commander'
import type { MarketplaceClient, SearchAnswer, SearchRequest } from '../../client/marketplace-client.js'
import { allHits, foundItem } from '../../client/search-hits.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageId } from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import { SEARCH_FORMATS } from '../../model/search-format.js'
import { bareNamespace } from '../../model/typed-namespace.js'
import { type AddCommand, example, staleOption } from '../add-command.js'
import { type CommandContext, readDemand, type StaleOption } from '../command-context.js'
import { numberOption } from '../number-option.js'
import { formatId } from './format-version.js'
import { pipedSearch, terminalSearch } from './search-lines.js'

interface SearchOptions extends StaleOption {
  readonly format?: string[]
  readonly kind?: string[]
  readonly namespace?: string[]
  readonly keyword?: string[]
  readonly capability?: string[]
  readonly limit?: string
  readonly pageToken?: string
  readonly explain?: boolean
}

interface Terminal {
  readonly columns: number
  readonly isBold: boolean
}

/** An argument whose blanks belong to one value. Others may be whole searches, such as `license:MIT web`. */
const UNQUOTED =
  /^(-?(?:author|category):|-?license:(?=[^"]*\s(?:OR|AND|WITH)\s)|-(?![a-z]+:))([^"]*\s[^"]*)$/i
const LIMIT_DEFAULT = 20
const LIMIT_MAX = 1_000
const COLUMNS_DEFAULT = 80

/** `ggen-market search QUERY…` */
export const searchCommand: AddCommand = (parent, context) => {
  parent
    .command('search')
    .description(
      'Search packages of all formats, images and charts by words. The last word may be incomplete. `format:`, `name:`, `author:`, `deps:` and `license:` narrow, `-` excludes.',
    )
    // `-word` is an exclusion.
    .allowUnknownOption()
    .argument('[words...]', 'Words to search for (default: show all packages)')
    .option(
      '--format <formats>',
      `Only these formats, separated by commas: ${SEARCH_FORMATS.join(', ')}`,
      (value: string, before: string[] = []) => [...before, ...value.split(',').map((each) => each.trim())],
    )
    .option('--kind <kind...>', 'Only these kinds, such as template, validator, plugin, library, tool')
    .option('--namespace <namespace...>', 'Only these namespaces')
    .option('--keyword <keyword...>', 'Only packages with one of these keywords')
    .option('--capability <capability...>', 'Only packages with one of these capabilities')
    .option('--limit <n>', `Number of packages, up to ${LIMIT_MAX} (default: ${LIMIT_DEFAULT})`)
    .option('--page-token <token>', 'Show the next page: nextPageToken from the last --json result')
    .option('--explain', 'Show what each score consists of')
    .addOption(staleOption())
    .addHelpText(
      'after',
      example(
        'search web framework',
        'search json license:MIT -parser',
        'search --format npm,oci web',
        'search --kind validator --capability json-schema --json',
      ),
    )
    .action((words: readonly string[], options: SearchOptions, command: Command) => {
      if (!endsOptions(command)) refuseOptions(words)
      return search(context(command), words, options)
    })
}

async function search(
  context: CommandContext,
  words: readonly string[],
  options: SearchOptions,
): Promise<void> {
  const terminal = terminalOf(context)
  const request: SearchRequest = {
    query: queryOf(words),
    filter: {
      ...(options.format && { formats: options.format }),
      kinds: options.kind ?? [],
      namespaces: options.namespace?.map(bareNamespace) ?? [],
      keywords: options.keyword ?? [],
      capabilities: options.capability ?? [],
    },
    pageSize: numberOption(options.limit, '--limit', LIMIT_MAX, LIMIT_DEFAULT),
    explain: options.explain,
    images: true,
    highlight: terminal?.isBold,
    ...readDemand(options),
    ...(options.pageToken !== undefined && { pageToken: options.pageToken }),
  }
  const { answer, didYouMean } = await context.withClient(async (client) => {
    const found = await searchAfterOwnWrites(context, client, request)
    return { answer: found, didYouMean: await correction(client, request, found) }
  })
  const { hits, total, index, stateIndex, read, nextPageToken } = answer
  if (read !== undefined && !context.output.json)
    context.output.note(`read as: ${read}  (words in quotes are searched for as typed)`)
  if (options.format !== undefined && hits.some(({ summary }) => summary.format === undefined))
    context.output.note('the node is of an earlier release, and ignores --format')
  const shown = { answer, didYouMean }
  context.output.result(
    {
      results: allHits(answer).map((hit) => ({ ...foundItem(hit), scoreParts: hit.scoreParts })),
      hits: hits.map(({ id, score, scoreParts }) => ({
        id: formatId(id),
        score,
        ...(scoreParts !== undefined && { scoreParts }),
      })),
      total,
      index,
      ...(stateIndex > index && { stateIndex }),
      ...(nextPageToken !== undefined && { nextPageToken }),
      ...(read !== undefined && { read }),
      // `didYouMean` is a word for another search, `didYouMeanId` the package itself.
      ...(didYouMean !== undefined && { didYouMean: didYouMean.name, didYouMeanId: formatId(didYouMean) }),
    },
    terminal === undefined ? pipedSearch(shown) : terminalSearch(shown, { ...terminal, nowMs: Date.now() }),
  )
}

/** Returns how the terminal shows results. Undefined for a file, a pipe and JSON. */
function terminalOf({ output, shell }: CommandContext): Terminal | undefined {
  const { stdout, env } = shell
  if (output.json || stdout.isTTY !== true) return undefined
  // Some terminals report 0 columns.
  return { columns: stdout.columns || COLUMNS_DEFAULT, isBold: !env.NO_COLOR && env.TERM !== 'dumb' }
}

/** Whether `--` was typed: everything behind it is text. */
function endsOptions(command: Command): boolean {
  const { parent, rawArgs } = command as Command & { readonly rawArgs?: readonly string[] }
  return parent === null ? (rawArgs?.includes('--') ?? false) : endsOptions(parent)
}

/** @throws INVALID_ARGUMENT for an unknown option */
export function refuseOptions(words: readonly string[]): void {
  const option = words.find((word) => /^--./.test(word))
  if (option === undefined) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: option,
    message: `unknown option ${quoted(option)}`,
    help: '`ggen-market search --help` lists the options. To search for such a text, put `--` before it',
  })
}

/**
 * Returns the arguments as one search text. The shell has removed the quotes of `author:"Jane Doe"`, `license:"MIT OR ISC"` and
 * `-"two words"`, so they are put back.
 */
export function queryOf(words: readonly string[]): string {
  return words.map((word) => word.replace(UNQUOTED, '$1"$2"')).join(' ')
}

/**
 * Searches an index that includes the user's last write and everything that the node has applied. Usually the search index includes both.
 * If it is behind, for example while it is rebuilt after a restore, a second search waits for it. It does not wait for the remembered log
 * index, because a registry that was reset would never reach it.
 */
async function searchAfterOwnWrites(
  context: CommandContext,
  client: MarketplaceClient,
  request: SearchRequest,
): Promise<SearchAnswer> {
  const answer = await client.search(request)
  const { index, stateIndex, historyId } = answer
  const isBehind = stateIndex > index
  if (request.consistency === 'stale') {
    if (isBehind) tellLag(context, answer)
    return answer
  }
  const written = (await context.written.read()).find((each) => each.historyId === historyId)
  const lacksOwn = written !== undefined && written.index > index
  if (!lacksOwn && !isBehind) return answer
  try {
    return await client.search({
      ...request,
      ...(lacksOwn ? { consistency: 'linearizable' } : { minIndex: stateIndex, historyId }),
    })
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    if (error.reason === 'INDEX_NOT_REACHED') tellLag(context, answer)
    else if (error.code !== 'UNAVAILABLE') throw error
    else if (lacksOwn)
      context.output.note('the cluster has no majority: your latest publish may be missing here')
    return answer
  }
}

/**
 * Returns the package that the user probably meant, if words have typing errors: the first hit. Nodes of earlier releases do not correct
 * them in a search. There it takes a second one, which is only a hint, so its errors are ignored.
 */
async function correction(
  client: MarketplaceClient,
  { pageToken, ...request }: SearchRequest,
  { relaxed, total, read, hits }: SearchAnswer,
): Promise<PackageId | undefined> {
  if (pageToken !== undefined) return undefined
  if (read !== undefined) return hits[0]?.id
  if (total > 0 && !relaxed) return undefined
  try {
    const { text } = await (await client.searchEngine()).autocorrect(request.query)
    if (text === undefined) return undefined
    const better = await client.search({ ...request, query: text, pageSize: 1 })
    return better.relaxed ? undefined : better.hits[0]?.id
  } catch (error) {
    if (error instanceof MarketplaceError) return undefined
    throw error
  }
}

function tellLag({ output }: CommandContext, { index, stateIndex }: SearchAnswer): void {
  output.note(
    `recent packages may be missing here: the search index is at log index ${index}, the registry at ${stateIndex}`,
  )
}
