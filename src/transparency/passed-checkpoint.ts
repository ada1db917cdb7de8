import { bytesEqual } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import type { StateView } from '../state/state-view.js'
import type { SignatureVerifier } from '../trust/public-key.js'
import { isAgreed, parseCheckpoint } from '../trust/transparency/checkpoint.js'
import { addedFileOf } from '../trust/transparency/file-event.js'
import { judgeCheckpoint, type LogFault, type OfferedCheckpoint } from '../trust/transparency/known-log.js'
import { decodeEvent } from '../trust/transparency/registry-event.js'

/** Leaves after the newest checkpoint that one question may read. */
export const UNSIGNED_LEAVES_MAX = 5_000

/** Returns how many leaves of this node's tree a majority has signed with a checkpoint. 0 if it belongs to another tree. */
export function signedSize({ tree }: StateView, note: string, verifier: SignatureVerifier): number {
  const checkpoint = parseCheckpoint(note)
  if (checkpoint === undefined || checkpoint.head.size > tree.size) return 0
  const { size, root } = checkpoint.head
  const isOwn = bytesEqual(tree.root(size), root)
  return isOwn && isAgreed(checkpoint, signersOf(tree, size), verifier) ? size : 0
}

/**
 * Whether a version with this file is among the first `size` leaves, which a majority has signed. The state knows the versions of a file
 * by their number only, so this counts those after the signed ones.
 */
export function isFileSigned(view: StateView, digest: Digest, size: number): boolean {
  const { tree } = view
  const references = view.blobs.reference(digest)?.references ?? 0
  if (size === 0 || tree.size - size > UNSIGNED_LEAVES_MAX) return false
  let unsigned = 0
  for (let position = size; position < tree.size; position++) {
    const leaf = tree.leaf(position)
    const event = leaf && decodeEvent(leaf)
    if (addedFileOf(event)?.sha256 === digest) unsigned++
    if (event?.action !== 'publish') continue
    const version = view.version(event.id)
    if (version?.content?.sha256 === digest || version?.metadata.readmeSha256 === digest) unsigned++
  }
  return references > unsigned
}

/**
 * Judges a checkpoint that a peer has passed on, by the newest one that this node knows and by its own tree.
 * @returns `ahead` if it is right, but has more leaves than this node
 */
export function judgePassed(
  { tree }: StateView,
  knownNote: string,
  offered: OfferedCheckpoint,
  verifier: SignatureVerifier,
): { readonly size: number } | 'ahead' | LogFault {
  const size = parseCheckpoint(offered.note)?.head.size ?? 0
  const known = { note: knownNote, sets: tree.signerSets().length, signers: signersOf(tree, size) }
  const verdict = judgeCheckpoint(known, offered, [], verifier)
  if (!verdict.accepted) return verdict.fault
  if (size > tree.size) return 'ahead'
  return bytesEqual(tree.root(size), verdict.head.root) ? { size } : 'forked'
}

/** Returns whose signatures count for a checkpoint of this size. */
function signersOf(tree: StateView['tree'], size: number) {
  return tree.signerSets().findLast(({ position }) => position < size)?.signers ?? []
}
