import { bytesEqual } from '../../model/codec.js'
import { LIMITS } from '../../model/limit.js'
import { NPM_KEY_BYTES, NPM_SIGNATURE_BYTES_MAX, type NpmSignature } from '../../model/npm-signature.js'
import type { PackageId } from '../../model/package-id.js'
import { type RefusedResult, refused } from '../command-result.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'

/** The signature of a version for npm clients. Undefined if its publish had none. */
export function readNpmSignature(reader: StateReader, id: PackageId): NpmSignature | undefined {
  return readBody(reader, keys.npmSignature(id, id.version), (input) => ({
    publicKey: input.bytes().slice(),
    signature: input.bytes().slice(),
  }))
}

/** The keys of all nodes that ever signed a version for npm clients, oldest first. */
export function readNpmKeys(reader: StateReader): readonly Uint8Array[] {
  return readBody(reader, keys.npmKeys(), (input) => input.list(() => input.bytes().slice())) ?? []
}

/** Stores a signature and its key. Without room for a new key nobody could check the signature, so it is left out. */
export function writeNpmSignature(
  writer: StateWriter,
  id: PackageId,
  { publicKey, signature }: NpmSignature,
): void {
  const known = readNpmKeys(writer)
  if (!known.some((key) => bytesEqual(key, publicKey))) {
    if (known.length >= LIMITS.npmKeysMax) return
    const out = bodyEncoder()
    writer.put(keys.npmKeys(), out.list([...known, publicKey], (key) => out.bytes(key)).view())
  }
  writer.put(keys.npmSignature(id, id.version), bodyEncoder().bytes(publicKey).bytes(signature).view())
}

export function removeNpmSignature(writer: StateWriter, id: PackageId): void {
  const key = keys.npmSignature(id, id.version)
  if (writer.get(key) !== undefined) writer.delete(key)
}

/** Nodes make no other sizes. This protects the state from a node that does. */
export function checkNpmSignature(given: NpmSignature | undefined): RefusedResult | undefined {
  if (given === undefined) return undefined
  const { publicKey, signature } = given
  if (publicKey.length === NPM_KEY_BYTES && signature.length <= NPM_SIGNATURE_BYTES_MAX) return undefined
  return refused({
    reason: 'INVALID_ARGUMENT',
    field: 'npm_signature',
    message: `the signature for npm has ${signature.length} bytes and its key ${publicKey.length}; they have at most ${NPM_SIGNATURE_BYTES_MAX} and exactly ${NPM_KEY_BYTES}`,
    help: 'run the same release on all members',
  })
}
