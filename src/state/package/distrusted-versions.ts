import { MarketplaceError } from '../../model/error.js'
import type { Pushed } from '../../model/image.js'
import { formatImage, type ManifestReference } from '../../model/image-name.js'
import type { KeyId } from '../../model/metadata.js'
import { formatPackageId, type PackageId, type PackageRef, packageKey } from '../../model/package-id.js'
import type { ReleaseFile } from '../../model/release-file.js'
import type { Version } from '../../model/version.js'
import { type DistrustedTimes, readDistrustedTimes } from '../access/distrusted-keys.js'
import { StateAccessReader } from '../access/state-access-store.js'
import type { StateReader } from '../stored-value.js'
import { type PackageRecord, readPackage } from './packages.js'
import { readSigners, type SignedVersion } from './versions.js'

interface StolenKey {
  readonly keyId: KeyId
  readonly sinceMs: number
}

/**
 * Tells which versions and files only stolen keys signed. Nothing marks the versions themselves, so revoking a key costs the same however much it
 * published.
 */
export class DistrustedVersions {
  /** Undefined if no key is distrusted. */
  readonly times: DistrustedTimes | undefined
  #book: StateAccessReader | undefined

  /** @param same of the same state, which saves a read */
  constructor(
    private readonly reader: StateReader,
    same?: DistrustedVersions,
  ) {
    this.times = same === undefined ? readDistrustedTimes(reader) : same.times
  }

  /** Whether every signer of a version was distrusted when it was published. */
  has(id: PackageId, publishedAtMs: number): boolean {
    return this.#isWithin(publishedAtMs) && this.#firstOf(readSigners(this.reader, id)) !== undefined
  }

  /** Whether every signer of a file was distrusted when it was added. Its version may be older, and trusted. */
  hasFile(file: ReleaseFile): boolean {
    return this.#firstOfFile(file) !== undefined
  }

  /** Returns the error for whoever asks for a file; undefined if it is trusted. */
  fileRefusal(id: PackageId, file: ReleaseFile): MarketplaceError | undefined {
    const stolen = this.#firstOfFile(file)
    return stolen && refused(id, stolen, true, file.name)
  }

  /** Whether the key that pushed a manifest or a tag was distrusted then. */
  hasPush(pushed: Pushed): boolean {
    return this.#firstOfPush(pushed) !== undefined
  }

  /** Returns the error for whoever pulls a manifest or a tag; undefined if it is trusted. */
  pushRefusal(ref: PackageRef, reference: ManifestReference, pushed: Pushed): MarketplaceError | undefined {
    const stolen = this.#firstOfPush(pushed)
    const instead = 'use another image, or have it pushed again with another key'
    return stolen && distrusted(formatImage(ref, reference), stolen, instead)
  }

  /** The package without these versions and their tags. No version may be left. */
  without(record: PackageRecord): PackageRecord {
    if (this.times === undefined) return record
    const { ref, tags } = record
    const versions = record.versions.filter(
      ({ version, publishedAtMs }) => !this.has({ ...ref, version }, publishedAtMs),
    )
    if (versions.length === record.versions.length) return record
    const left = new Set(versions.map(({ version }) => version))
    return {
      ...record,
      versions,
      ...(tags === undefined ? {} : { tags: tags.filter(({ version }) => left.has(version)) }),
    }
  }

  /** Returns the error for whoever asks for a version; undefined if it is trusted or does not exist. */
  refusal(id: PackageId): MarketplaceError | undefined {
    const stolen = this.times && this.#firstOf(readSigners(this.reader, id))
    if (stolen === undefined) return undefined
    const record = readPackage(this.reader, id)
    const hasOther = record !== undefined && this.without(record).versions.length > 0
    return refused(id, stolen, hasOther)
  }

  /** Returns the error for whoever asks for any version that meets a requirement, if one does and is distrusted. */
  refusalOfAny(ref: PackageRef, meets: (version: Version) => boolean): MarketplaceError | undefined {
    const record = this.times && readPackage(this.reader, ref)
    const found = record?.versions.findLast(
      ({ version, publishedAtMs }) => this.has({ ...record.ref, version }, publishedAtMs) && meets(version),
    )
    return record && found && this.refusal({ ...record.ref, version: found.version })
  }

  #isWithin(publishedAtMs: number): boolean {
    const { times } = this
    return times !== undefined && publishedAtMs >= times.fromMs && publishedAtMs <= times.throughMs
  }

  #firstOfPush({ keyId, pushedAtMs }: Pushed): StolenKey | undefined {
    return this.#firstOf({ publishedAtMs: pushedAtMs, signers: [keyId] })
  }

  #firstOfFile({ addedAtMs, signatures }: ReleaseFile): StolenKey | undefined {
    if (!this.#isWithin(addedAtMs)) return undefined
    return this.#firstOf({ publishedAtMs: addedAtMs, signers: signatures.map(({ keyId }) => keyId) })
  }

  /** The first signer, if all of them were distrusted at the time. */
  #firstOf(version: SignedVersion | undefined): StolenKey | undefined {
    if (version === undefined || !this.#isWithin(version.publishedAtMs)) return undefined
    this.#book ??= new StateAccessReader(this.reader)
    const book = this.#book
    const found = version.signers.map((keyId) => ({ keyId, sinceMs: book.key(keyId)?.distrustedSinceMs }))
    const isDistrusted = found.every(
      ({ sinceMs }) => sinceMs !== undefined && sinceMs <= version.publishedAtMs,
    )
    const [first] = found
    return isDistrusted && first?.sinceMs !== undefined ? { ...first, sinceMs: first.sinceMs } : undefined
  }
}

function refused(
  id: PackageId,
  stolen: StolenKey,
  hasOther: boolean,
  what = formatPackageId(id),
): MarketplaceError {
  const instead = hasOther
    ? `use another version: \`ggen-market info ${packageKey(id)} --versions\` lists them`
    : 'it has no other version, so use another package'
  return distrusted(what, stolen, instead)
}

function distrusted(what: string, { keyId, sinceMs }: StolenKey, instead: string): MarketplaceError {
  const since = new Date(sinceMs).toISOString()
  return new MarketplaceError({
    reason: 'VERSION_DISTRUSTED',
    field: 'version',
    message: `${what} is distrusted: it was signed with key ${keyId}, which somebody else may have had since ${since}`,
    help: `${instead}. If you have installed it, remove it and check what it did`,
    details: { keyId, since },
  })
}
