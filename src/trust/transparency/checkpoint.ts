import { hash } from 'node:crypto'
import { bytesEqual, bytesToBase64 } from '../../model/codec.js'
import type { ClusterId, NodeId } from '../../model/node-id.js'
import type { SignatureVerifier } from '../public-key.js'
import { SIGNATURE_BYTES } from '../public-key.js'
import { HASH_BYTES } from './tree-hash.js'
import type { TreeHead } from './tree-proof.js'

// Signed notes (c2sp.org/signed-note) that hold a checkpoint (c2sp.org/tlog-checkpoint). Go's golang.org/x/mod/sumdb/note reads them too.

/** First byte of a key in a note: Ed25519. */
export const ED25519 = 0x01
const KEY_HASH_BYTES = 4
const NOTE_BYTES_MAX = 64 * 1024
/** Members and witnesses. */
const SIGNATURES_MAX = 64

/** A member whose signature counts. */
export interface LogSigner {
  readonly id: NodeId
  /** 32 bytes. */
  readonly publicKey: Uint8Array
}

export interface NoteSignature {
  readonly name: string
  /** First four bytes of a hash of name and key. */
  readonly keyHash: Uint8Array
  readonly signature: Uint8Array
}

/** A tree head that was signed, as it stands in a note. */
export interface Checkpoint {
  /** Names the log. */
  readonly origin: string
  readonly head: TreeHead
  /** What the signatures cover. */
  readonly text: string
  readonly signatures: readonly NoteSignature[]
}

/** Names the log of a cluster. */
export function originOf(clusterId: ClusterId): string {
  return `ggen-marketplace/${clusterId}`
}

/** Names a member in notes. */
export function signerName(origin: string, id: NodeId): string {
  return `${origin}/${id}`
}

/** Returns what members sign. */
export function checkpointText(origin: string, { size, root }: TreeHead): string {
  return `${origin}\n${size}\n${bytesToBase64(root)}\n`
}

/** Returns one line of a note. @param signature over the text of the checkpoint */
export function signatureLine(name: string, publicKey: Uint8Array, signature: Uint8Array): string {
  return `— ${name} ${bytesToBase64(Buffer.concat([keyHashOf(name, publicKey), signature]))}\n`
}

export function formatNote(text: string, lines: readonly string[]): string {
  return `${text}\n${lines.join('')}`
}

/** Returns the key of a member as Go and other tools for notes take it. */
export function verifierKey(name: string, publicKey: Uint8Array): string {
  const keyHash = Buffer.from(keyHashOf(name, publicKey)).toString('hex')
  return `${name}+${keyHash}+${bytesToBase64(Buffer.concat([Uint8Array.of(ED25519), publicKey]))}`
}

/** Reads a note. Returns undefined for any text that holds no checkpoint. */
export function parseCheckpoint(note: string): Checkpoint | undefined {
  if (note.length > NOTE_BYTES_MAX) return undefined
  const end = note.lastIndexOf('\n\n')
  if (end < 0 || !note.endsWith('\n')) return undefined
  const text = note.slice(0, end + 1)
  const [origin, size, root] = text.split('\n')
  if (!origin || size === undefined || !/^(0|[1-9][0-9]{0,15})$/.test(size) || root === undefined)
    return undefined
  const head = { size: Number(size), root: fromBase64(root) }
  const signatures = note
    .slice(end + 2, -1)
    .split('\n')
    .map(parseSignature)
  const isWhole = signatures.every((each) => each !== undefined) && signatures.length <= SIGNATURES_MAX
  if (!Number.isSafeInteger(head.size) || head.root?.length !== HASH_BYTES || !isWhole) return undefined
  return { origin, head: head as TreeHead, text, signatures }
}

/** Returns which of these members have signed the checkpoint. */
export function signersAmong(
  { origin, text, signatures }: Checkpoint,
  members: readonly LogSigner[],
  verifier: SignatureVerifier,
): readonly NodeId[] {
  const message = new TextEncoder().encode(text)
  return members.flatMap(({ id, publicKey }) => {
    const name = signerName(origin, id)
    const keyHash = keyHashOf(name, publicKey)
    const isSigned = signatures.some(
      (each) =>
        each.name === name &&
        bytesEqual(each.keyHash, keyHash) &&
        verifier.verify(publicKey, message, each.signature),
    )
    return isSigned ? id : []
  })
}

/** Whether a majority of these members has signed the checkpoint. */
export function isAgreed(
  checkpoint: Checkpoint,
  members: readonly LogSigner[],
  verifier: SignatureVerifier,
): boolean {
  return signersAmong(checkpoint, members, verifier).length > members.length / 2
}

/** Reads one line of a note, without its end. */
export function parseSignature(line: string): NoteSignature | undefined {
  const [, name, encoded] = /^— (\S+) (\S+)$/.exec(line) ?? []
  const bytes = encoded === undefined ? undefined : fromBase64(encoded)
  // Witnesses add a time to theirs.
  if (name === undefined || bytes === undefined || bytes.length < KEY_HASH_BYTES + SIGNATURE_BYTES)
    return undefined
  return { name, keyHash: bytes.subarray(0, KEY_HASH_BYTES), signature: bytes.subarray(KEY_HASH_BYTES) }
}

/** @param type first byte of the key in a note */
export function keyHashOf(name: string, publicKey: Uint8Array, type = ED25519): Uint8Array {
  const bytes = Buffer.concat([Buffer.from(`${name}\n`), Uint8Array.of(type), publicKey])
  return new Uint8Array(Buffer.from(hash('sha256', bytes, 'hex').slice(0, 2 * KEY_HASH_BYTES), 'hex'))
}

/** Other spellings of the same bytes are refused, so that a note has one form. */
export function fromBase64(text: string): Uint8Array | undefined {
  const bytes = Buffer.from(text, 'base64')
  return bytes.toString('base64') === text ? new Uint8Array(bytes) : undefined
}
