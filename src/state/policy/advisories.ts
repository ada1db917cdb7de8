import type { AdvisoryChange } from '../../access/advisory-change.js'
import {
  type Advisory,
  type AdvisoryImport,
  ECOSYSTEM_RULES,
  type Ecosystem,
  type EcosystemPackage,
  isOfLaterEcosystem,
  type PackageAdvisory,
} from '../../model/advisory.js'
import {
  type AdvisoryBatch,
  decodeBatch,
  readPackage,
  readPackageAdvisory,
  writePackage,
  writePackageAdvisory,
} from '../../model/advisory-codec.js'
import { bytesToHex, DecodeError } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { ApplyContext } from '../apply-context.js'
import { sha256 } from '../chain-hash.js'
import { keys, ranges, successor } from '../key-layout.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The last complete import of an ecosystem, with its log time. `newestMs` is that of all imports. */
export interface StoredImport extends Omit<AdvisoryImport, 'ecosystem'> {
  readonly importedAtMs: number
}

/** Which packages an advisory is about. It stays when the advisory is withdrawn, so that an older import does not bring it back. */
interface KnownAdvisory {
  readonly modifiedMs: number
  readonly packages: readonly EcosystemPackage[]
}

/** Reads the security advisories of one frozen state. */
export class StoredAdvisories {
  constructor(
    private readonly reader: StateReader,
    private readonly rangeReader: RangeReader,
  ) {}

  /** Lists the names of the packages that have advisories, in their order. */
  names(ecosystem: Ecosystem, after: string, limit: number): Promise<string[]> {
    const range = ranges.advisedPackages(ecosystem)
    const from = successor(keys.advisories(ecosystem, after))
    // Without the two bytes that end a text.
    const nameIn = (key: Uint8Array) => new TextDecoder().decode(key.subarray(range.from.length, -2))
    return this.rangeReader.list({ ...range, from, limit }, nameIn)
  }

  /** By id. The name may have any spelling that the ecosystem allows. */
  of({ ecosystem, name }: EcosystemPackage): readonly PackageAdvisory[] {
    return readAdvisories(this.reader, { ecosystem, name: ECOSYSTEM_RULES[ecosystem].storedName(name) })
  }

  /** When the source changed an advisory last, as far as it was imported. Also of withdrawn ones. */
  modifiedMs(id: string): number | undefined {
    return readKnown(this.reader, id)?.modifiedMs
  }

  /** Undefined if the ecosystem was never imported completely. */
  lastImport(ecosystem: Ecosystem): StoredImport | undefined {
    return readImport(this.reader, ecosystem)
  }
}

/**
 * Adds advisories. One that is not newer than the stored one with its id changes nothing, unless it brings an ecosystem that was left out.
 * @param batch as the command brings it along
 * @returns whether something changed
 * @throws INVALID_ARGUMENT, LIMIT_EXCEEDED
 */
export function importAdvisories(
  { writer, counters, clusterVersion }: ApplyContext,
  { batchSha256 }: AdvisoryChange,
  batch: Uint8Array | undefined,
): boolean {
  if (batch === undefined || bytesToHex(sha256(batch)) !== batchSha256) throw otherBatch()
  if (batch.length > LIMITS.advisoryBatchBytesMax) throw tooLong(batch.length)
  const { imports, advisories } = readBatch(batch, clusterVersion)
  const changed = new Advised(writer)
  for (const advisory of advisories) changed.merge(advisory)
  changed.write()
  for (const { ecosystem, advisories, newestMs } of imports) {
    const newest = Math.max(newestMs, readImport(writer, ecosystem)?.newestMs ?? 0)
    const out = bodyEncoder().uint(counters.logTimeMs).uint(advisories).uint(newest)
    writer.put(keys.advisoryImport(ecosystem), out.view())
  }
  return changed.size > 0 || imports.length > 0
}

/** What a batch changes. It is written at the end, so that a refusal writes nothing, and each package once. */
class Advised {
  readonly #known = new Map<string, KnownAdvisory>()
  readonly #packages = new Map<string, { of: EcosystemPackage; advisories: readonly PackageAdvisory[] }>()

  constructor(private readonly writer: StateWriter) {}

  /** Number of advisories that change. */
  get size(): number {
    return this.#known.size
  }

  merge({ affected, ...text }: Advisory): void {
    const { id, modifiedMs } = text
    const before = this.#known.get(id) ?? readKnown(this.writer, id)
    const completes =
      before?.modifiedMs === modifiedMs &&
      affected.some(isOfLaterEcosystem) &&
      !before.packages.some(isOfLaterEcosystem)
    if (before !== undefined && before.modifiedMs >= modifiedMs && !completes) return
    for (const each of before?.packages ?? [])
      this.#change(each, (all) => all.filter((other) => other.id !== id))
    for (const { ecosystem, name, ranges, versions } of affected)
      this.#change({ ecosystem, name }, (all) => [
        ...all.filter((other) => other.id !== id),
        { ...text, ranges, versions },
      ])
    this.#known.set(id, {
      modifiedMs,
      packages: affected.map(({ ecosystem, name }) => ({ ecosystem, name })),
    })
  }

  #change(
    of: EcosystemPackage,
    change: (all: readonly PackageAdvisory[]) => readonly PackageAdvisory[],
  ): void {
    const key = `${of.ecosystem} ${of.name}`
    const before = this.#packages.get(key)?.advisories ?? readAdvisories(this.writer, of)
    this.#packages.set(key, { of, advisories: change(before) })
  }

  /** @throws LIMIT_EXCEEDED */
  write(): void {
    const bodies = [...this.#packages.values()].map(({ of, advisories }) => {
      const sorted = [...advisories].sort((one, other) => (one.id < other.id ? -1 : 1))
      const out = bodyEncoder()
      out.list(sorted, (each) => writePackageAdvisory(out, each))
      if (out.length > LIMITS.packageAdvisoriesBytesMax) throw tooMany(of)
      return { key: keys.advisories(of.ecosystem, of.name), body: sorted.length > 0 && out.finish() }
    })
    for (const { key, body } of bodies) {
      if (body !== false) this.writer.put(key, body)
      else if (this.writer.get(key) !== undefined) this.writer.delete(key)
    }
    for (const [id, { modifiedMs, packages }] of this.#known) {
      const out = bodyEncoder().uint(modifiedMs)
      out.list(packages, (each) => writePackage(out, each))
      this.writer.put(keys.advisory(id), out.view())
    }
  }
}

function readAdvisories(reader: StateReader, { ecosystem, name }: EcosystemPackage) {
  const read = () =>
    readBody(reader, keys.advisories(ecosystem, name), (input) =>
      input.list(() => readPackageAdvisory(input, ecosystem)),
    )
  return read() ?? []
}

function readImport(reader: StateReader, ecosystem: Ecosystem): StoredImport | undefined {
  return readBody(reader, keys.advisoryImport(ecosystem), (input) => ({
    importedAtMs: input.uint(),
    advisories: input.uint(),
    newestMs: input.uint(),
  }))
}

function readKnown(reader: StateReader, id: string): KnownAdvisory | undefined {
  return readBody(reader, keys.advisory(id), (input) => ({
    modifiedMs: input.uint(),
    packages: input.list(() => readPackage(input)),
  }))
}

function readBatch(batch: Uint8Array, clusterVersion: number): AdvisoryBatch {
  try {
    return decodeBatch(batch, clusterVersion)
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'attachment',
      message: 'the advisories cannot be read',
      help: 'use the same release on the client and on all members',
    })
  }
}

function otherBatch(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'attachment',
    message: 'the advisories are not those whose hash was signed',
    help: 'send the advisories together with the signed text',
  })
}

function tooLong(bytes: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'attachment',
    message: `the advisories have ${bytes} bytes, the limit is ${LIMITS.advisoryBatchBytesMax}`,
    help: 'send them in several changes',
  })
}

function tooMany({ ecosystem, name }: EcosystemPackage): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'attachment',
    message: `the advisories about ${name} of ${ecosystem} have more than ${LIMITS.packageAdvisoriesBytesMax} bytes`,
    help: 'leave out some of them',
  })
}
