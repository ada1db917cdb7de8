import { readOsvRecord } from '../../advisory/osv-record.js'
import type { AdvisoryCalls } from '../../client/calls/advisory-calls.js'
import {
  type Advisory,
  type AdvisoryImport,
  type Ecosystem,
  ecosystemsAt,
  isOfLaterEcosystem,
} from '../../model/advisory.js'
import { encodeAdvisory, encodeBatch } from '../../model/advisory-codec.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { quoted } from '../../model/quoted.js'
import type { Signer } from '../../trust/signer.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'
import { asMarketplaceError } from '../output.js'
import { startCount } from '../progress.js'
import { CHANGE_SECONDS_DEFAULT } from '../time-limit.js'
import { downloadedFiles, OSV_ARCHIVES } from './advisory-downloads.js'
import { advisoryRecords, type NamedRecord } from './advisory-files.js'

/** Advisories that are compared with the registry at once. */
const COMPARED = 5_000
/** Nodes apply a change at once, and answer nobody else meanwhile. A single advisory may be longer. */
const BATCH_BYTES = LIMITS.advisoryBatchBytesMax / 2
/** Refusals that are listed in text output; `--json` lists all. */
const SHOWN_MAX = 20

interface ReadAdvisory {
  readonly id: string
  readonly modifiedMs: number
  readonly isWithdrawn: boolean
  /** An earlier release may have imported only a part of it, so it is always sent. */
  readonly isMixed: boolean
  readonly bytes: Uint8Array
}

/**
 * `ggen-market import advisories FILE…` brings security advisories into the registry. It sends only what the registry lacks, and continues after
 * records that it cannot read. Running it again continues an interrupted import.
 */
export async function importAdvisories(
  context: CommandContext,
  files: readonly string[],
  options: { readonly key?: string },
): Promise<void> {
  const { output, shell } = context
  if (files.length === 0) throw noFile()
  const { signer } = await context.signingKey(options.key, { make: false })
  const tally = new Tally()
  const tell = startCount(output)
  const index = await context
    .withCluster(async (client) => {
      const sender = new Sender(client.advisories, signer, tally)
      const known = ecosystemsAt((await client.clusterStatus()).clusterVersion ?? 0)
      const download = (address: string) =>
        downloadedFiles(address, known, (url) => output.note(`skipped ${url}: there is no such file`))
      for await (const record of advisoryRecords(shell, files, download)) {
        const advisory = tally.read(record, known)
        if (advisory !== undefined) await sender.add(advisory)
        tell(() => tally.text)
      }
      await sender.end(tally.imports)
      return client.written.index
    }, CHANGE_SECONDS_DEFAULT)
    .catch((error: unknown) => {
      if (tally.count > 0) output.note(`the import was interrupted: ${tally.text}`)
      throw error
    })
  const { imported, withdrawn, unchanged, leftOut, refused, imports } = tally
  const hidden = refused.length - SHOWN_MAX
  output.result(
    {
      imported,
      withdrawn,
      unchanged,
      leftOut,
      refused,
      index,
      ecosystems: imports.map(({ ecosystem, advisories, newestMs }) => ({
        ecosystem,
        advisories,
        newestAt: new Date(newestMs).toISOString(),
      })),
    },
    [
      ...refused.slice(0, SHOWN_MAX).map(({ record, message }) => `refused ${record}: ${message}`),
      ...(hidden > 0 ? [`… and ${hidden} more; --json lists them all`] : []),
      tally.text,
    ],
  )
  if (refused.length > 0 && imported + withdrawn + unchanged === 0) throw new ToldInResult(EXIT.usage)
}

/** What became of each record. */
class Tally {
  imported = 0
  withdrawn = 0
  unchanged = 0
  /** Records about other ecosystems. */
  leftOut = 0
  readonly refused: { readonly record: string; readonly message: string }[] = []
  readonly #imports = new Map<Ecosystem, AdvisoryImport>()

  get count(): number {
    return this.imported + this.withdrawn + this.unchanged + this.leftOut + this.refused.length
  }

  get text(): string {
    const { imported, withdrawn, unchanged, leftOut, refused } = this
    return `${imported} imported, ${withdrawn} withdrawn, ${unchanged} unchanged, ${leftOut} of other ecosystems left out, ${refused.length} refused`
  }

  get imports(): readonly AdvisoryImport[] {
    return [...this.#imports.values()]
  }

  read(record: NamedRecord, known: readonly Ecosystem[]): ReadAdvisory | undefined {
    const { name } = record
    if ('problem' in record) {
      this.refused.push({ record: name, message: record.problem })
      return undefined
    }
    try {
      const advisory = readOsvRecord(record.value, known)
      if (advisory === undefined) {
        this.leftOut++
        return undefined
      }
      const { id, modifiedMs, affected } = advisory
      const bytes = encodeAdvisory(advisory)
      if (bytes.length > LIMITS.advisoryBytesMax) throw tooLong(id, bytes.length)
      this.#note(advisory)
      const isMixed = affected.some(isOfLaterEcosystem) && !affected.every(isOfLaterEcosystem)
      return { id, modifiedMs, isWithdrawn: affected.length === 0, isMixed, bytes }
    } catch (error) {
      this.refused.push({ record: name, message: asMarketplaceError(error).message })
      return undefined
    }
  }

  #note({ affected, modifiedMs }: Advisory): void {
    for (const ecosystem of new Set(affected.map((each) => each.ecosystem))) {
      const { advisories = 0, newestMs = 0 } = this.#imports.get(ecosystem) ?? {}
      const newest = Math.max(newestMs, modifiedMs)
      this.#imports.set(ecosystem, { ecosystem, advisories: advisories + 1, newestMs: newest })
    }
  }
}

/** Sends what the registry lacks, many advisories in one signed change. */
class Sender {
  #read: ReadAdvisory[] = []
  #batch: { readonly bytes: Uint8Array; readonly counts: 'imported' | 'withdrawn' | 'unchanged' }[] = []
  #batchBytes = 0

  constructor(
    private readonly advisories: AdvisoryCalls,
    private readonly signer: Signer,
    private readonly tally: Tally,
  ) {}

  async add(advisory: ReadAdvisory): Promise<void> {
    this.#read.push(advisory)
    if (this.#read.length >= COMPARED) await this.#compare()
  }

  /** Says that the import is complete. Until then, the registry gives no answers from a first import: they would lack advisories. */
  async end(imports: readonly AdvisoryImport[]): Promise<void> {
    await this.#compare()
    if (this.#batch.length > 0 || imports.length > 0) await this.#send(imports)
  }

  async #compare(): Promise<void> {
    const read = this.#read
    this.#read = []
    if (read.length === 0) return
    const newIds = await this.advisories.compare(read.map(({ id, modifiedMs }) => ({ id, modifiedMs })))
    for (const { id, isWithdrawn, isMixed, bytes } of read) {
      if (!newIds.has(id) && !isMixed) {
        this.tally.unchanged++
        continue
      }
      if (this.#batchBytes + bytes.length > BATCH_BYTES) await this.#send([])
      this.#batch.push({
        bytes,
        counts: !newIds.has(id) ? 'unchanged' : isWithdrawn ? 'withdrawn' : 'imported',
      })
      this.#batchBytes += bytes.length
    }
  }

  async #send(imports: readonly AdvisoryImport[]): Promise<void> {
    const sent = this.#batch
    this.#batch = []
    this.#batchBytes = 0
    const encoded = encodeBatch(
      imports,
      sent.map(({ bytes }) => bytes),
    )
    await this.advisories.import(this.signer, encoded)
    for (const { counts } of sent) this.tally[counts]++
  }
}

function tooLong(id: string, bytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'FILE',
    message: `${quoted(id)} names so many versions that it has ${bytes} bytes, the limit is ${LIMITS.advisoryBytesMax}`,
    help: 'leave it out',
  })
}

function noFile(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'FILE',
    message: 'nothing to import: no file was named',
    help: `name a file or an address, such as ${OSV_ARCHIVES}npm/all.zip`,
  })
}
