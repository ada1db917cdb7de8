import { bytesToHex } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { formatPackageId, type PackageId } from '../../model/package-id.js'
import { quoted } from '../../model/quoted.js'
import type { StateView } from '../../state/state-view.js'
import type { OfferedCheckpoint } from '../../trust/transparency/known-log.js'
import { hashTile, leavesOfTile, TILE_WIDTH, type TileId } from '../../trust/transparency/tile.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { requirePackage, versionNotFound } from '../package/lookup.js'
import { openView, tryCatchUp } from '../read-view.js'
import { awaitWitnessed, preferWitnessed } from './witnessed-checkpoint.js'

/** Bytes of leaves in one answer. */
const LEAVES_BYTES_MAX = 1024 * 1024

type LogContext = Pick<RegistryContext, 'state' | 'log' | 'clock' | 'isMirror'>

export interface CheckpointOptions extends CallOptions {
  /** Whether the caller wants the signatures of outside witnesses, even if the checkpoint is older then. */
  readonly witnessed?: boolean
}

/** A version, or one of its files. */
type WantedLeaf = PackageId & { readonly fileName?: string | undefined }

export interface ProvenVersions extends OfferedCheckpoint {
  /** One for each version, in the same order. */
  readonly leaves: readonly {
    readonly position: number
    readonly leaf: Uint8Array
    /** Positions in `hashes`. */
    readonly path: readonly number[]
  }[]
  readonly hashes: readonly Uint8Array[]
}

/**
 * Returns a checkpoint with every acknowledged write. A mirror, and a node without a majority, answer with what they have.
 * @throws UNSUPPORTED, NO_QUORUM
 */
export async function newestCheckpoint(
  context: LogContext,
  knownSize: number,
  { witnessed = false, deadlineMs }: CheckpointOptions = {},
): Promise<OfferedCheckpoint> {
  const log = logOf(context)
  await tryCatchUp(context)
  // This node may be behind the one that the caller asked before.
  const known = knownSize === 0 ? 0 : await sizeUpTo(context, knownSize)
  let found = witnessed ? await awaitWitnessed(context, known, deadlineMs) : undefined
  // A mirror takes its checkpoint of a moment ago, so that its readers cannot keep the voters signing.
  const sizeMin = context.isMirror ? undefined : await flushedSize(context)
  found ??= await log.checkpoint(sizeMin).catch(async (error: unknown) => {
    const newest = context.isMirror ? await log.newest() : undefined
    // Cut off, a mirror goes on with what it has.
    if (newest !== undefined && newest.size >= Math.max(known, 1)) return newest
    throw error
  })
  if (found.size < known) found = await log.checkpoint(known)
  // Stale is enough: this node's tree has every checkpoint that it returns.
  await using view = await context.state.view({ consistency: 'stale' })
  const { note, size } = preferWitnessed(view, found, context, knownSize === 0)
  return { note, consistency: consistencyOf(view, knownSize, size) }
}

/**
 * Proves that versions are in the log. Proofs share most of their hashes, so each hash is returned once.
 * @throws UNSUPPORTED, NO_QUORUM, VERSION_NOT_FOUND, INVALID_ARGUMENT, LIMIT_EXCEEDED
 */
export async function proveVersions(
  context: LogContext,
  ids: readonly WantedLeaf[],
  knownSize: number,
  options: CheckpointOptions = {},
): Promise<ProvenVersions> {
  const log = logOf(context)
  if (ids.length === 0 || ids.length > LIMITS.provenVersionsMax) throw wrongCount(ids.length)
  let positions: readonly number[]
  let sizeMin: number
  {
    await using view = await viewToProve(context, ids, knownSize, options)
    positions = ids.map((id) => positionOf(view, id))
    sizeMin = Math.max(Math.min(knownSize, view.tree.size), ...positions.map((position) => position + 1))
  }
  const witnessed = options.witnessed && (await awaitWitnessed(context, sizeMin, options.deadlineMs))
  const found = witnessed || (await log.checkpoint(sizeMin))
  // Stale is enough: this node's tree has every checkpoint that it returns.
  await using view = await context.state.view({ consistency: 'stale' })
  const { note, size } = preferWitnessed(view, found, context, false)
  const hashes: Uint8Array[] = []
  const known = new Map<string, number>()
  const place = (hash: Uint8Array) => {
    const key = bytesToHex(hash)
    const found = known.get(key) ?? hashes.push(hash) - 1
    known.set(key, found)
    return found
  }
  const leaves = positions.map((position) => ({
    position,
    leaf: view.tree.leaf(position) ?? new Uint8Array(),
    path: view.tree.inclusionProof(position, size).map(place),
  }))
  return { note, consistency: consistencyOf(view, knownSize, size), leaves, hashes }
}

/** Lists who signs or signed the log, with the proof that the ones before named them. */
export async function listSigners(context: LogContext, knownSets: number) {
  logOf(context)
  // The caller may have a checkpoint of new members from another node.
  await tryCatchUp(context)
  await using view = await context.state.view({ consistency: 'stale' })
  const { tree } = view
  return tree.signerSets(knownSets).map(({ position, note = '' }) => {
    const size = Number(note.split('\n')[1] ?? 0)
    const inclusion = size > position ? tree.inclusionProof(position, size) : []
    return { position, leaf: tree.leaf(position) ?? new Uint8Array(), note, inclusion }
  })
}

/** Returns leaves from a position on, as many as fit. @throws NOT_ALLOWED if packages are hidden from the caller */
export async function listLeaves(
  context: LogContext,
  position: number,
  limit: number,
  { caller }: CallOptions = {},
): Promise<Uint8Array[]> {
  logOf(context)
  await using view = await viewWith(context, position + Math.max(limit, 1))
  await caller?.confirm?.()
  if (caller?.visibility?.seesAll === false) throw entriesHidden()
  const leaves: Uint8Array[] = []
  let bytes = 0
  while (limit === 0 || leaves.length < limit) {
    const leaf = view.tree.leaf(position + leaves.length)
    bytes += leaf?.length ?? 0
    if (leaf === undefined || bytes > LEAVES_BYTES_MAX) break
    leaves.push(leaf)
  }
  return leaves
}

/** @throws INVALID_ARGUMENT if the tree does not have so many leaves */
export async function readTile(
  context: LogContext,
  tile: TileId & { readonly level: number },
): Promise<Uint8Array> {
  logOf(context)
  await using view = await viewWith(context, leavesOfTile(tile))
  const isTile = tile.level >= 0 && tile.number >= 0 && tile.width > 0 && tile.width <= TILE_WIDTH
  if (!isTile || leavesOfTile(tile) > view.tree.size) throw noTile(tile, view.tree.size)
  return hashTile(view.tree.subtree, tile.level, tile)
}

/** This node may be behind the one whose checkpoint the caller knows. */
async function viewWith({ state }: LogContext, leaves: number): Promise<StateView> {
  const view = await state.view({ consistency: 'stale' })
  if (view.tree.size >= leaves) return view
  await view[Symbol.asyncDispose]()
  return state.view()
}

/** A mirror answers by itself, unless the caller knows more than it has. */
async function viewToProve(
  context: LogContext,
  ids: readonly WantedLeaf[],
  knownSize: number,
  options: CallOptions,
): Promise<StateView> {
  if (context.isMirror) {
    const view = await openView(context, { consistency: 'stale' }, options)
    if (view.tree.size >= knownSize && ids.every((id) => (id.fileName ? fileOf(view, id) : view.version(id))))
      return view
    await view[Symbol.asyncDispose]()
  }
  return openView(context, { consistency: 'linearizable' }, options)
}

async function flushedSize({ state }: LogContext): Promise<number> {
  await using view = await state.view({ consistency: 'stale' })
  return view.tree.size
}

async function sizeUpTo(context: LogContext, size: number): Promise<number> {
  await using view = await viewWith(context, size)
  return Math.min(size, view.tree.size)
}

function logOf({ log }: LogContext): NonNullable<RegistryContext['log']> {
  if (log !== undefined) return log
  throw new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: 'this registry has no signed transparency log',
    help: 'only the members of a cluster sign one',
  })
}

/** A caller that knows more than the log has finds out by itself: the checkpoint is smaller. */
function consistencyOf({ tree }: StateView, knownSize: number, size: number): readonly Uint8Array[] {
  return knownSize === 0 || knownSize > size ? [] : tree.consistencyProof(knownSize, size)
}

function fileOf(view: StateView, id: WantedLeaf) {
  return view.storedFiles(id).find(({ name }) => name === id.fileName)
}

function positionOf(view: StateView, id: WantedLeaf): number {
  const version = view.version(id)
  if (version === undefined) throw versionNotFound(requirePackage(view, id), id.version)
  const file = fileOf(view, id)
  if (id.fileName && file === undefined)
    throw new MarketplaceError({
      reason: 'VERSION_NOT_FOUND',
      field: 'file_names',
      message: `${formatPackageId(id)} has no file ${quoted(id.fileName)}`,
      help: `\`ggen-market info ${formatPackageId(id)}\` lists its files`,
    })
  const position = view.tree.positionOf(file?.addedIndex ?? version.publishedIndex)
  // The leaf of a first file follows that of its publish. So does that of a manifest, which publishes the version again.
  const followsPublish =
    file && (file.addedIndex === version.publishedIndex || view.superseded.version(file.addedIndex))
  if (position !== undefined) return followsPublish ? position + 1 : position
  throw new MarketplaceError({
    reason: 'UNSUPPORTED',
    message: `${formatPackageId(id)} is not in the transparency log yet`,
    help: 'the cluster adds what is older than its log, a thousand versions at a time; try again soon',
  })
}

function entriesHidden(): MarketplaceError {
  return new MarketplaceError({
    reason: 'NOT_ALLOWED',
    field: 'position',
    message:
      'the entries of the log name restricted packages, so only those who can read all packages get them',
    help: 'ask an admin. Installs still prove their packages, and `ggen-market log verify` of a newer release checks the hashes of the log',
  })
}

function wrongCount(count: number): MarketplaceError {
  const max = LIMITS.provenVersionsMax
  return new MarketplaceError({
    reason: count === 0 ? 'INVALID_ARGUMENT' : 'LIMIT_EXCEEDED',
    field: 'ids',
    message: `${count} versions to prove; one call takes 1 to ${max}`,
    help: 'name the versions, in several calls if there are more',
  })
}

function noTile({ level, number, width }: TileId, size: number): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'number',
    message: `a log of ${size} leaves has no tile ${number} of width ${width} at level ${level}`,
    help: 'ask for tiles within the size of the newest checkpoint',
  })
}
