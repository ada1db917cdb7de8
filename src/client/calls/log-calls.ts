import { defined } from '../../model/assert.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { versionsOf } from '../../model/name-prefix.js'
import { formatPackageId, type PackageId } from '../../model/package-id.js'
import { OpensslVerifier } from '../../trust/openssl-verifier.js'
import { type LogSigner, parseCheckpoint } from '../../trust/transparency/checkpoint.js'
import { cosignaturesBy, type WitnessDemand } from '../../trust/transparency/cosignature.js'
import { addedFileOf } from '../../trust/transparency/file-event.js'
import {
  describeSigners,
  judgeCheckpoint,
  type KnownLog,
  type LogFault,
  needsSigners,
  type OfferedCheckpoint,
  provenEvent,
} from '../../trust/transparency/known-log.js'
import { decodeEvent } from '../../trust/transparency/registry-event.js'
import { entryTile, TILE_WIDTH, type TileId } from '../../trust/transparency/tile.js'
import type { TreeHead } from '../../trust/transparency/tree-proof.js'
import { required } from '../../wire/message.js'
import { packageIdToMessage } from '../../wire/package-id-message.js'
import type { RpcClient } from '../transport/rpc-client.js'
import { type LogEntry, readEntries, verifyHashes } from './log-events.js'

export type { WitnessDemand } from '../../trust/transparency/cosignature.js'
export type { KnownLog } from '../../trust/transparency/known-log.js'
export type { LogEntry } from './log-events.js'

/** A version whose metadata and signatures are verified already. */
export interface VersionToProve {
  readonly id: PackageId
  /** Set to prove one of its files instead. */
  readonly fileName?: string | undefined
  /** SHA-256 of what its author signed: `publishForm`, or `fileForm`. */
  readonly signedFormSha256: Digest
}

/** The transparency log of a cluster. Available as `client.log`. Each call checks what the registry answers. */
export class LogCalls {
  readonly #verifier = new OpensslVerifier()

  /** @param demand outside witnesses that must have signed what is accepted; default: none */
  constructor(
    private readonly cluster: () => Promise<RpcClient>,
    private readonly demand?: WitnessDemand | undefined,
  ) {}

  /** Returns the same calls, which accept only what enough of these outside witnesses have signed too. */
  witnessedBy(demand: WitnessDemand): LogCalls {
    return new LogCalls(this.cluster, demand)
  }

  /**
   * Returns the log as it is now, after a check that it only grew since it was `known`.
   * @throws VERIFICATION_FAILED, UNSUPPORTED, NO_QUORUM
   */
  async follow(known?: KnownLog): Promise<KnownLog> {
    const cluster = await this.cluster()
    const offered = await cluster.read('transparency', 'getCheckpoint', {
      knownSize: sizeOf(known),
      witnessed: this.#isWitnessed,
    })
    return (await this.#judge(cluster, known, offered)).log
  }

  /**
   * Proves that versions are in the log, with one request for up to 5,000 of them. Returns the log as it is now.
   * @throws VERIFICATION_FAILED, UNSUPPORTED, NO_QUORUM
   */
  async prove(versions: readonly VersionToProve[], known?: KnownLog): Promise<KnownLog> {
    if (versions.length === 0) return this.follow(known)
    const cluster = await this.cluster()
    let log = known
    for (let from = 0; from < versions.length; from += LIMITS.provenVersionsMax)
      ({ log } = await this.#proveSome(cluster, versions.slice(from, from + LIMITS.provenVersionsMax), log))
    return log as KnownLog
  }

  /**
   * Proves that one version is in the log, and returns where: 0 is the first entry.
   * @throws as {@link prove}
   */
  async locate(
    version: VersionToProve,
    known?: KnownLog,
  ): Promise<{ readonly log: KnownLog; readonly position: number }> {
    const { log, positions } = await this.#proveSome(await this.cluster(), [version], known)
    return { log, position: defined(positions[0], 'the place of the only version') }
  }

  /**
   * Yields the entries of the log after the first `from` ones. They are checked when the last one has come: until then, do not rely on them.
   * @param log as `follow` returned it
   * @throws VERIFICATION_FAILED at the end, if they are not the ones that the members signed
   */
  async *entries(log: KnownLog, from = 0): AsyncGenerator<LogEntry, void, undefined> {
    const checkpoint = defined(parseCheckpoint(log.note), 'a known checkpoint')
    yield* readEntries(await this.cluster(), from, checkpoint.head)
  }

  /** Checks the hashes of all entries, for a reader from whom restricted scopes hide the entries. @throws VERIFICATION_FAILED */
  async verifyHashes(log: KnownLog): Promise<void> {
    await verifyHashes(await this.cluster(), defined(parseCheckpoint(log.note), 'a known checkpoint').head)
  }

  /** Returns the newest checkpoint as a signed note. It is not checked here. */
  async note(): Promise<string> {
    const cluster = await this.cluster()
    const { note } = await cluster.read('transparency', 'getCheckpoint', {})
    return note
  }

  /** Returns the voters that sign the log, with their keys. This is not checked here. Empty until the leader has named them. */
  async signers(): Promise<readonly LogSigner[]> {
    const { sets } = await (await this.cluster()).read('transparency', 'listSigners', { knownSets: 0 })
    const leaf = sets.at(-1)?.leaf
    const event = leaf && decodeEvent(leaf)
    return event?.action === 'signers' ? event.signers : []
  }

  /** Returns a tile in the form of c2sp.org/tlog-tiles. It is not checked here. @throws INVALID_ARGUMENT if the log is shorter */
  async tile({ level, number, width }: TileId): Promise<Uint8Array> {
    const cluster = await this.cluster()
    if (level !== 'entries') {
      const { hashes } = await cluster.read('transparency', 'getTile', { level, number, width })
      return hashes
    }
    const entries: Uint8Array[] = []
    while (entries.length < width) {
      const place = { position: number * TILE_WIDTH + entries.length, limit: width - entries.length }
      const { leaves } = await cluster.read('transparency', 'listLeaves', place)
      if (leaves.length === 0) throw noEntry(place.position)
      entries.push(...leaves)
    }
    return entryTile(entries)
  }

  async #proveSome(
    cluster: RpcClient,
    versions: readonly VersionToProve[],
    known: KnownLog | undefined,
  ): Promise<{ readonly log: KnownLog; readonly positions: readonly number[] }> {
    const ids = versions.map(({ id }) => packageIdToMessage(id))
    const fileNames = versions.some(({ fileName }) => fileName)
      ? versions.map(({ fileName = '' }) => fileName)
      : []
    const request = { ids, fileNames, knownSize: sizeOf(known), witnessed: this.#isWitnessed }
    const answer = await cluster.read('transparency', 'proveVersions', request)
    const { log, head } = await this.#judge(cluster, known, answer)
    const positions = versions.map((version, at) => {
      const { position, leaf, path } = required(answer.leaves[at], 'leaves')
      const hashes = path.map((place) => answer.hashes[place] ?? new Uint8Array())
      const event = provenEvent(head, { position, leaf, path: hashes })
      const { identity } = versionsOf(version.id)
      const subject = version.fileName ? addedFileOf(event) : event?.action === 'publish' ? event : undefined
      const isProven =
        subject !== undefined &&
        event?.proofSha256 === version.signedFormSha256 &&
        identity(subject.id.version) === identity(version.id.version)
      if (!isProven) throw notInLog(version)
      return position
    })
    return { log, positions }
  }

  async #judge(
    cluster: RpcClient,
    known: KnownLog | undefined,
    offered: OfferedCheckpoint,
  ): Promise<{ readonly log: KnownLog; readonly head: TreeHead }> {
    const sets = needsSigners(known, offered.note, this.#verifier)
      ? await cluster.read('transparency', 'listSigners', { knownSets: known?.sets ?? 0 })
      : { sets: [] }
    const verdict = judgeCheckpoint(known, offered, sets.sets, this.#verifier)
    if (!verdict.accepted) throw logBroken(verdict.fault, known, offered.note, this.#verifier)
    this.#checkWitnesses(offered.note)
    return verdict
  }

  get #isWitnessed(): boolean {
    return this.demand !== undefined
  }

  /** @throws VERIFICATION_FAILED */
  #checkWitnesses(note: string): void {
    const checkpoint = parseCheckpoint(note)
    if (this.demand === undefined || checkpoint === undefined) return
    const { witnesses, min } = this.demand
    const signed = cosignaturesBy(witnesses, checkpoint, this.#verifier).map(({ name }) => name)
    if (signed.length < min) throw notWitnessed(this.demand, signed, note)
  }
}

function sizeOf(known: KnownLog | undefined): number {
  return Number(known?.note.split('\n')[1] ?? 0)
}

const FAULTS: Readonly<Record<LogFault, string>> = {
  unreadable: 'the registry answered with something that is no checkpoint',
  otherLog: 'this is another registry than before, or it was restored from a backup',
  signers: 'too few of the known members have signed it, and they have not named others in their place',
  rewound:
    'the log is shorter than before: the registry was restored from a backup, or somebody hides its newest entries',
  forked: 'the log does not continue the one that this machine knows',
}

function logBroken(
  fault: LogFault,
  known: KnownLog | undefined,
  note: string,
  verifier: OpensslVerifier,
): MarketplaceError {
  const signed = known === undefined ? '' : ` (signed by ${describeSigners(known, note, verifier)})`
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'log',
    message: `the transparency log cannot be trusted: ${FAULTS[fault]}${signed}`,
    help: 'ask an admin of the registry whether it was restored or recovered; if so, run `ggen-market log accept`',
    details: { fault, known: known?.note ?? '', offered: note },
  })
}

function notWitnessed(
  { witnesses, min }: WitnessDemand,
  signed: readonly string[],
  note: string,
): MarketplaceError {
  const missing = witnesses.map(({ name }) => name).filter((name) => !signed.includes(name))
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'log',
    message: `the transparency log is signed by ${signed.length} of the outside witnesses that you name, and you want ${min}. Missing: ${missing.join(', ')}`,
    help: 'try again in a few seconds, because witnesses sign new entries a little later. If it stays so, ask an admin of the registry whether its nodes ask these witnesses (`transparency.witnesses`)',
    details: { missing: missing.join(' '), offered: note },
  })
}

function noEntry(position: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'number',
    message: `the transparency log has no entry ${position} yet`,
    help: 'ask for tiles within the size of the newest checkpoint',
  })
}

function notInLog({ id, fileName }: VersionToProve): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'log',
    message: `${fileName ?? formatPackageId(id)} is not in the transparency log as this node shows it`,
    help: 'nothing was installed. Tell the operator of the registry: one of its nodes may be in the hands of somebody else',
  })
}
