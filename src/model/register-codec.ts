import type { Decoder, Encoder } from './codec.js'
import type { RegisterCommand, RequestId, SignedStatement, VerifiedKey } from './command.js'
import type { Digest } from './content-hash.js'
import { extended } from './extended.js'
import type { KeyId } from './metadata.js'
import {
  decodeContent,
  decodeMetadata,
  decodeSignatures,
  encodeContent,
  encodeMetadata,
  encodeSignatures,
} from './metadata-codec.js'
import type { NodeId } from './node-id.js'

/** The forms of a publish. Each has the parts of those before it, and more at the end. New parts go into the tagged tail. */
export type RegisterForm = 'first' | 'extended' | 'judged'

/** Returns the oldest form that holds all parts of a publish. */
export function formOf(command: RegisterCommand): RegisterForm {
  const { tagging, facts, npmSignature, rulesIndex } = command
  if (rulesIndex !== undefined) return 'judged'
  return tagging !== undefined || facts !== undefined || npmSignature !== undefined ? 'extended' : 'first'
}

export function encodeRegister(out: Encoder, command: RegisterCommand): void {
  encodeMetadata(out, command.metadata)
  encodeSignatures(out, command.signatures)
  out.list(command.verifiedKeys, (key) => encodeVerifiedKey(out, key))
  out.hex(command.signedFormSha256, 32)
  out.optional(command.content, (content) => encodeContent(out, content))
  out.list(command.holders, (holder) => out.text(holder))
  out.uint(command.leaseEndMs)
  const form = formOf(command)
  if (form === 'first') return
  out.optional(command.tagging, (statement) => encodeStatement(out, statement))
  out.optional(command.facts, (facts) => out.bytes(facts))
  out.optional(command.npmSignature, ({ publicKey, signature }) => out.bytes(publicKey).bytes(signature))
  if (form === 'judged') out.uint(command.rulesIndex ?? 0)
}

export function decodeRegister(input: Decoder, requestId: RequestId, form: RegisterForm): RegisterCommand {
  const command: RegisterCommand = {
    type: 'register',
    requestId,
    metadata: decodeMetadata(input),
    signatures: decodeSignatures(input),
    verifiedKeys: input.list(() => decodeVerifiedKey(input)),
    signedFormSha256: input.hex(32) as Digest,
    content: input.optional(() => decodeContent(input)),
    holders: input.list(() => input.text() as NodeId),
    leaseEndMs: input.uint(),
  }
  if (form === 'first') return command
  const longer = extended(command, {
    tagging: input.optional(() => decodeStatement(input)),
    facts: input.optional(() => input.bytes()),
    npmSignature: input.optional(() => ({ publicKey: input.bytes(), signature: input.bytes() })),
  })
  return form === 'judged' ? extended(longer, { rulesIndex: input.uint() }) : longer
}

export function encodeVerifiedKey(out: Encoder, key: VerifiedKey): void {
  out.hex(key.keyId, 8).bytes(key.publicKey)
}

export function decodeVerifiedKey(input: Decoder): VerifiedKey {
  return { keyId: input.hex(8) as KeyId, publicKey: input.bytes() }
}

export function encodeStatement(out: Encoder, { text, publicKey, signature }: SignedStatement): void {
  out.text(text).bytes(publicKey).bytes(signature)
}

export function decodeStatement(input: Decoder): SignedStatement {
  return { text: input.text(), publicKey: input.bytes(), signature: input.bytes() }
}
