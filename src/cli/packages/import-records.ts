import { type DebianIndex, debianMetadata, readDebianIndex } from '../../archive/debian/debian-index.js'
import { readMetadataRecord } from '../../archive/metadata-record.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { MarketplaceError } from '../../model/error.js'
import type { FileLine } from '../../model/file-text.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { formatPackageId, type Namespace, toNamespace } from '../../model/package-id.js'
import { bareNamespace } from '../../model/typed-namespace.js'
import { startingWith } from '../../runtime/streams.js'
import type { Signer } from '../../trust/signer.js'
import type { CommandContext } from '../command-context.js'
import { asMarketplaceError } from '../output.js'
import { startCount } from '../progress.js'
import { endAllRefused, isOutage } from './import.js'
import { importedLines } from './imported-lines.js'

export interface ImportRecordsOptions {
  readonly key?: string
  /** Namespace for the packages of a Debian index. */
  readonly namespace?: string
}

/** One record: its metadata, or the error if it cannot be read. */
type MetadataRecord =
  | { readonly metadata: PackageMetadata }
  | { readonly name: string; readonly error: MarketplaceError }

interface Refused {
  /** The id of the version, or the line of a record that cannot be read. */
  readonly record: string
  readonly error: MarketplaceError
}

/** Namespace of the packages of a Debian index. */
export const NAMESPACE_DEFAULT = 'debian'
/** Refusals that are listed in text output; `--json` lists all. */
const SHOWN_MAX = 20

/**
 * `ggen-market import records|debian FILE` registers metadata without content, many versions at a time, signed with the user's key. It
 * reports refused versions and continues. Running it again continues an interrupted import, because an existing version is a success.
 */
export async function importRecords(
  context: CommandContext,
  source: 'records' | 'debian',
  file: string | undefined,
  options: ImportRecordsOptions,
): Promise<void> {
  const { output } = context
  const namespace = toNamespace(bareNamespace(options.namespace ?? NAMESPACE_DEFAULT), '--namespace')
  const lines = importedLines(context.shell, source, file)
  const records = source === 'records' ? recordsOf(lines) : debianOf(lines, namespace)
  const first = await records.next()
  if (first.done === true) throw nothingIn(source)
  const { signer } = await context.signingKey(options.key, { make: true })
  const tally = { published: 0, unchanged: 0, refused: [] as Refused[] }
  const tell = startCount(output)
  const told = () =>
    `${tally.published} registered, ${tally.unchanged} already existed, ${tally.refused.length} refused`
  const importAll = async (client: MarketplaceClient) => {
    for await (const [record, outcome] of registered(client, signer, startingWith([first.value], records))) {
      if (outcome instanceof MarketplaceError) {
        if (isOutage(outcome)) throw outcome
        tally.refused.push({ record, error: outcome })
      } else if (outcome.created) tally.published++
      else tally.unchanged++
      tell(told)
    }
    return client.written.index
  }
  const index = await context.withClient(importAll).catch((error: unknown) => {
    output.note(`the import was interrupted: ${told()}`)
    throw error
  })
  const refused = tally.refused.map(({ record, error: { reason, message } }) => ({ record, reason, message }))
  const hidden = refused.length - SHOWN_MAX
  output.result({ ...tally, refused, index }, [
    ...refused.slice(0, SHOWN_MAX).map(({ record, message }) => `refused ${record}: ${message}`),
    ...(hidden > 0 ? [`… and ${hidden} more; --json lists them all`] : []),
    told(),
  ])
  endAllRefused(tally)
}

/** Yields the outcome of each record. A record that cannot be read is refused before it is sent. */
async function* registered(
  client: MarketplaceClient,
  signer: Signer,
  records: AsyncIterable<MetadataRecord>,
): AsyncGenerator<readonly [record: string, MarketplaceError | { readonly created: boolean }]> {
  const unread: (readonly [string, MarketplaceError])[] = []
  const underWay = new Map<number, string>()
  let position = 0
  const versions = async function* () {
    for await (const record of records) {
      if ('error' in record) unread.push([record.name, record.error])
      else {
        underWay.set(position++, formatPackageId(record.metadata.id))
        yield { version: { metadata: record.metadata, signers: [signer] } }
      }
    }
  }
  for await (const outcome of client.registerMany(versions())) {
    yield* unread.splice(0)
    const record = underWay.get(outcome.position) ?? ''
    underWay.delete(outcome.position)
    yield [record, 'error' in outcome ? outcome.error : outcome.receipt]
  }
  yield* unread
}

async function* recordsOf(lines: AsyncIterable<readonly FileLine[]>): AsyncGenerator<MetadataRecord, void> {
  let number = 0
  let first = true
  for await (const some of lines)
    for (const text of some) {
      const name = `line ${++number}`
      if (text?.trim() === '') continue
      if (first) refuseOtherJson(text?.trim() ?? '')
      first = false
      yield recordOf(name, () => readMetadataRecord(text, name))
    }
}

/**
 * Refuses a file that is JSON, but not one object a line. Line by line, most of it would be refused without the reason,
 * and a few lines could be registered.
 * @param start the first line that is not empty
 */
function refuseOtherJson(start: string): void {
  const isList = start.startsWith('[')
  if (!isList && start !== '{') return
  throw new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'FILE',
    message: `the input is ${isList ? 'a JSON list' : 'JSON with objects of several lines'} instead of one object a line`,
    help: `convert it with jq: jq -c ${isList ? "'.[]'" : '.'} FILE | ggen-market import records -`,
  })
}

async function* debianOf(
  lines: AsyncIterable<readonly FileLine[]>,
  namespace: Namespace,
): AsyncGenerator<MetadataRecord, void> {
  const { packages, unread } = await indexOf(lines)
  yield* unread
  for (const each of packages) yield recordOf(each.name, () => debianMetadata(each, namespace))
}

async function indexOf(lines: AsyncIterable<readonly FileLine[]>): Promise<DebianIndex> {
  const all: FileLine[] = []
  for await (const some of lines) for (const line of some) all.push(line)
  return readDebianIndex(all)
}

function nothingIn(source: 'records' | 'debian'): MarketplaceError {
  return new MarketplaceError({
    reason: 'FILE_INVALID',
    field: 'FILE',
    message: `nothing to import: the input contains no ${source === 'records' ? 'records' : 'packages'}`,
    help: 'check the file, or the command that wrote it',
  })
}

function recordOf(name: string, read: () => PackageMetadata): MetadataRecord {
  try {
    return { metadata: read() }
  } catch (error) {
    return { name, error: asMarketplaceError(error) }
  }
}
