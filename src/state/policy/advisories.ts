import type { AdvisoryChange } from '../../access/advisory-change.js'
import type { AffectedVersions } from '../../model/advisory.js'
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
  readAffected,
  readPackage,
  readPackageAdvisory,
  readText,
  writeAffected,
  writePackage,
  writePackageAdvisory,
  writeText,
} from '../../model/advisory-codec.js'
import { bytesToHex, DecodeError, type Decoder, type Encoder } from '../../model/codec.js'
import { INVENTORY_CLUSTER_VERSION, isDistribution } from '../../model/distribution.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import type { ApplyContext } from '../apply-context.js'
import { sha256 } from '../chain-hash.js'
import { keys, ranges, successor } from '../key-layout.js'
import { encodeNumber, readNumber } from '../meta.js'
import type { RangeReader } from '../range-reader.js'
import { bodyEncoder, decodeBody, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import type { AdvisoryNews } from './advisory-news.js'
import { appendNews, readNewsAfter } from './advisory-news.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/** The last complete import of an ecosystem, with its log time. `newestMs` is that of all imports. */
export interface StoredImport extends Omit<AdvisoryImport, 'ecosystem'> {
  readonly importedAtMs: number
}

/** Which packages an advisory is about. It stays when the advisory is withdrawn, so that an older import does not bring it back. */
interface KnownAdvisory {
  readonly modifiedMs: number
  readonly packages: readonly EcosystemPackage[]
  /** Each has a row that leads to it. Absent if it was imported before cluster version 5. */
  readonly aliases?: readonly string[] | undefined
}

/** One of the packages that an advisory is about. */
export interface AdvisedPackage extends EcosystemPackage {
  readonly advisory: PackageAdvisory
}

/** A distribution has thousands of advisories about one package, and dozens of packages in one advisory. So each pair has a row, without the text. */
interface SourceRow extends AffectedVersions {
  readonly id: string
}

function sourceRowIn({ ecosystem }: EcosystemPackage): (input: Decoder) => SourceRow {
  return (input) => ({ id: input.text(), ...readAffected(input, ecosystem) })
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

  /** Changes whenever an advisory does. Undefined before the first such change in cluster version 5. */
  get changedIndex(): number | undefined {
    return readNumber(this.reader, keys.advisoryIndex())
  }

  /** Returns the advisory with this id, and those that have it as an alias, with each of their packages. */
  async named(id: string): Promise<AdvisedPackage[]> {
    const range = { ...ranges.advisoryAliases(id), limit: LIMITS.pageEntriesMax }
    const others = await this.rangeReader.list(range, (key, body) =>
      decodeBody(key, body, (input) => input.text()),
    )
    return [...new Set([id, ...others])].flatMap((each) => this.withId(each))
  }

  withId(id: string): AdvisedPackage[] {
    return (readKnown(this.reader, id)?.packages ?? []).flatMap((of) => {
      const advisory = isDistribution(of.ecosystem)
        ? this.#withText(
            readBody(this.reader, keys.sourceAdvisory(of.ecosystem, of.name, id), sourceRowIn(of)),
          )
        : this.of(of).find((each) => each.id === id)
      return advisory === undefined ? [] : [{ ...of, advisory }]
    })
  }

  /** As {@link of}, also for the source package of a distribution. @param isWanted saves reading the texts of the others */
  async about(
    of: EcosystemPackage,
    isWanted: (affected: AffectedVersions) => boolean = () => true,
  ): Promise<PackageAdvisory[]> {
    if (!isDistribution(of.ecosystem)) return this.of(of).filter(isWanted)
    const found: PackageAdvisory[] = []
    for await (const [key, body] of this.rangeReader.pairs(ranges.sourceAdvisories(of.ecosystem, of.name))) {
      const row = decodeBody(key, body, sourceRowIn(of))
      const advisory = isWanted(row) ? this.#withText(row) : undefined
      if (advisory !== undefined) found.push(advisory)
    }
    return found
  }

  #withText(row: SourceRow | undefined): PackageAdvisory | undefined {
    const text = row && readBody(this.reader, keys.advisoryText(row.id), readText)
    return text && { ...text, ...row }
  }

  /** See {@link readNewsAfter}. */
  newsAfter(index: number): AdvisoryNews[] {
    return readNewsAfter(this.reader, index)
  }

  /** Whether the cluster has aliases, and this advisory was imported without them. Importing it again adds them. */
  lacksAliases(id: string): boolean {
    const clusterVersion = readNumber(this.reader, keys.clusterVersion()) ?? 0
    return clusterVersion >= INVENTORY_CLUSTER_VERSION && readKnown(this.reader, id)?.aliases === undefined
  }

  /** By id, for a format of this registry. The name may have any spelling that the ecosystem allows. */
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
  context: ApplyContext,
  { batchSha256 }: AdvisoryChange,
  batch: Uint8Array | undefined,
): boolean {
  const { writer, counters, clusterVersion, index } = context
  if (batch === undefined || bytesToHex(sha256(batch)) !== batchSha256) throw otherBatch()
  if (batch.length > LIMITS.advisoryBatchBytesMax) throw tooLong(batch.length)
  const { imports, advisories } = readBatch(batch, clusterVersion)
  const hasInventory = clusterVersion >= INVENTORY_CLUSTER_VERSION
  const changed = new Advised(writer, hasInventory)
  for (const advisory of advisories) changed.merge(advisory)
  changed.write()
  if (hasInventory && changed.size > 0) writer.put(keys.advisoryIndex(), encodeNumber(index))
  if (hasInventory && changed.news.size > 0) appendNews(context, [...changed.news])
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

  /** Rows that only cluster version 5 has, in the order of writing. One without a body is deleted. */
  readonly #rows: { readonly key: Uint8Array; readonly body?: Uint8Array }[] = []
  /** Advisories that name a package for the first time. The first import of an ecosystem is no news. */
  readonly news = new Set<string>()

  constructor(
    private readonly writer: StateWriter,
    private readonly hasAliases: boolean,
  ) {}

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
    const gainsAliases = this.hasAliases && before?.modifiedMs === modifiedMs && before.aliases === undefined
    if (before !== undefined && before.modifiedMs >= modifiedMs && !completes && !gainsAliases) return
    if (before !== undefined) this.#remove(id, before)
    for (const { ecosystem, name, ranges, versions } of affected) {
      this.#add({ ecosystem, name }, { ...text, ranges, versions })
      const isNew = !before?.packages.some((each) => each.ecosystem === ecosystem && each.name === name)
      if (isNew && readImport(this.writer, ecosystem) !== undefined) this.news.add(id)
    }
    if (affected.some(({ ecosystem }) => isDistribution(ecosystem)))
      this.#put(keys.advisoryText(id), (out) => writeText(out, text))
    const aliases = this.hasAliases ? (affected.length === 0 ? [] : text.aliases) : undefined
    for (const alias of aliases ?? []) this.#put(keys.advisoryAlias(alias, id), (out) => out.text(id))
    const packages = affected.map(({ ecosystem, name }) => ({ ecosystem, name }))
    this.#known.set(id, { modifiedMs, packages, aliases })
  }

  #remove(id: string, { packages, aliases = [] }: KnownAdvisory): void {
    for (const each of packages) {
      if (isDistribution(each.ecosystem))
        this.#rows.push({ key: keys.sourceAdvisory(each.ecosystem, each.name, id) })
      else this.#change(each, (all) => all.filter((other) => other.id !== id))
    }
    if (packages.some(({ ecosystem }) => isDistribution(ecosystem)))
      this.#rows.push({ key: keys.advisoryText(id) })
    for (const alias of aliases) this.#rows.push({ key: keys.advisoryAlias(alias, id) })
  }

  #add(of: EcosystemPackage, advisory: PackageAdvisory): void {
    const { id } = advisory
    if (isDistribution(of.ecosystem))
      this.#put(keys.sourceAdvisory(of.ecosystem, of.name, id), (out) =>
        writeAffected(out.text(id), advisory),
      )
    else this.#change(of, (all) => [...all.filter((other) => other.id !== id), advisory])
  }

  #put(key: Uint8Array, write: (out: Encoder) => void): void {
    const out = bodyEncoder()
    write(out)
    this.#rows.push({ key, body: out.finish() })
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
    for (const { key, body } of this.#rows) {
      if (body === undefined) this.writer.delete(key)
      else this.writer.put(key, body)
    }
    for (const [id, { modifiedMs, packages, aliases }] of this.#known) {
      const out = bodyEncoder().uint(modifiedMs)
      out.list(packages, (each) => writePackage(out, each))
      if (aliases !== undefined) out.list(aliases, (alias) => out.text(alias))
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
    aliases: input.remaining === 0 ? undefined : input.list(() => input.text()),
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
