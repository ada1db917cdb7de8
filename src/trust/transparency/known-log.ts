import { DecodeError } from '../../model/codec.js'
import type { SignatureVerifier } from '../public-key.js'
import { type Checkpoint, isAgreed, type LogSigner, parseCheckpoint, signersAmong } from './checkpoint.js'
import { decodeEvent, type RegistryEvent } from './registry-event.js'
import { leafHash } from './tree-hash.js'
import { type TreeHead, verifyConsistency, verifyInclusion } from './tree-proof.js'

/** What somebody remembers of a transparency log. */
export interface KnownLog {
  /** The newest checkpoint that was accepted. */
  readonly note: string
  /** How many sets of signers there have been, and the last one. */
  readonly sets: number
  readonly signers: readonly LogSigner[]
}

/** A checkpoint as a registry offers it. */
export interface OfferedCheckpoint {
  readonly note: string
  /** Proves that the log only grew since the known checkpoint. */
  readonly consistency: readonly Uint8Array[]
}

/** New signers, as a registry offers them. */
export interface OfferedSigners {
  readonly position: number
  readonly leaf: Uint8Array
  /** Signed by those before them. Empty: by nobody. */
  readonly note: string
  /** Proves that the leaf is in the tree of that note. */
  readonly inclusion: readonly Uint8Array[]
}

/**
 * What is wrong with an offered checkpoint:
 *
 * - `unreadable`: it is no checkpoint
 * - `otherLog`: it belongs to another registry
 * - `signers`: too few of the known members have signed it, and nothing shows that they handed over to others
 * - `rewound`: it has fewer leaves than the known one
 * - `forked`: the log did not grow from the known checkpoint
 */
export type LogFault = 'unreadable' | 'otherLog' | 'signers' | 'rewound' | 'forked'

export type LogVerdict =
  | { readonly accepted: true; readonly log: KnownLog; readonly head: TreeHead }
  | { readonly accepted: false; readonly fault: LogFault }

/** Whether the signers that somebody knows are enough to judge a checkpoint. If not, the newer ones are needed. */
export function needsSigners(
  known: KnownLog | undefined,
  note: string,
  verifier: SignatureVerifier,
): boolean {
  const offered = parseCheckpoint(note)
  return offered !== undefined && (known === undefined || !isAgreed(offered, known.signers, verifier))
}

/**
 * Judges a checkpoint by what is known of the log. Without anything known, it accepts the members that the registry names.
 * @param sets the signers after the known ones; all of them if nothing is known
 */
export function judgeCheckpoint(
  known: KnownLog | undefined,
  { note, consistency }: OfferedCheckpoint,
  sets: readonly OfferedSigners[],
  verifier: SignatureVerifier,
): LogVerdict {
  const offered = parseCheckpoint(note)
  if (offered === undefined) return refused('unreadable')
  const before = known && parseCheckpoint(known.note)
  if (before !== undefined && before.origin !== offered.origin) return refused('otherLog')
  // The signers come from a later call than the checkpoint, and may have changed in between.
  const named = sets.filter(({ position }) => position < offered.head.size)
  const signers =
    known === undefined ? signersIn(named.at(-1)?.leaf) : successors(known.signers, named, offered, verifier)
  if (signers === undefined || !isAgreed(offered, signers, verifier)) return refused('signers')
  const { head } = offered
  if (before !== undefined) {
    if (before.head.size > head.size) return refused('rewound')
    if (!verifyConsistency(before.head, head, consistency)) return refused('forked')
  }
  return { accepted: true, log: { note, sets: (known?.sets ?? 0) + named.length, signers }, head }
}

/** Returns the event of a leaf if it is in the tree. */
export function provenEvent(
  head: TreeHead,
  {
    position,
    leaf,
    path,
  }: { readonly position: number; readonly leaf: Uint8Array; readonly path: readonly Uint8Array[] },
): RegistryEvent | undefined {
  return verifyInclusion(leafHash(leaf), position, head, path) ? eventIn(leaf) : undefined
}

/** Follows the members from one set to the next: each must have been named in a checkpoint that a majority of those before signed. */
function successors(
  known: readonly LogSigner[],
  sets: readonly OfferedSigners[],
  { origin }: Checkpoint,
  verifier: SignatureVerifier,
): readonly LogSigner[] | undefined {
  let signers = known
  for (const { position, leaf, note, inclusion } of sets) {
    const handOver = parseCheckpoint(note)
    if (handOver?.origin !== origin || !isAgreed(handOver, signers, verifier)) return undefined
    if (!verifyInclusion(leafHash(leaf), position, handOver.head, inclusion)) return undefined
    const next = signersIn(leaf)
    if (next === undefined) return undefined
    signers = next
  }
  return signers
}

function signersIn(leaf: Uint8Array | undefined): readonly LogSigner[] | undefined {
  const event = leaf && eventIn(leaf)
  return event?.action === 'signers' ? event.signers : undefined
}

function eventIn(leaf: Uint8Array): RegistryEvent | undefined {
  try {
    return decodeEvent(leaf)
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}

/** Names who of the known members signed a checkpoint, for a message. */
export function describeSigners({ signers }: KnownLog, note: string, verifier: SignatureVerifier): string {
  const offered = parseCheckpoint(note)
  const signed = offered === undefined ? [] : signersAmong(offered, signers, verifier)
  return `${signed.length} of ${signers.length} known members`
}

function refused(fault: LogFault): LogVerdict {
  return { accepted: false, fault }
}
