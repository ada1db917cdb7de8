import { createHash } from 'node:crypto'
import { type AccessChange, accessArguments } from '../../src/access/access-change.js'
import { parseAccessScope } from '../../src/access/access-scope.js'
import { type AccountName, toAccountName } from '../../src/access/account-name.js'
import type { Role } from '../../src/access/role.js'
import type { AccessCommand, ChangeCommand, OwnerCommand, VerifiedKey } from '../../src/model/command.js'
import type { ClusterId } from '../../src/model/node-id.js'
import { changeForm, ownerChangeForm } from '../../src/trust/signed-form.js'
import { Ed25519Signer, type Signer } from '../../src/trust/signer.js'
import { signStatement } from '../../src/trust/statement.js'
import { configuration, NOON_MS, ownerChange, requestId } from './history.js'

const signers = new Map<string, Signer>()

/** The real key of somebody: the state verifies what these keys sign. */
export function signerOf(who: string): Signer {
  const signer = signers.get(who) ?? Ed25519Signer.fromSeed(seedOf(who))
  signers.set(who, signer)
  return signer
}

export function seedOf(who: string): Uint8Array {
  return new Uint8Array(createHash('sha256').update(`seed of ${who}`).digest())
}

export function realKey(who: string): VerifiedKey {
  const { keyId, publicKey } = signerOf(who)
  return { keyId, publicKey }
}

let lastRequest = 0x10_0000

/** A signed change to access. */
export function access(
  change: AccessChange,
  by: string,
  parts: { readonly request?: number; readonly signedAtMs?: number; readonly clusterId?: ClusterId } = {},
): AccessCommand {
  const id = requestId(parts.request ?? ++lastRequest)
  const statement = signStatement(signerOf(by), 'change', {
    action: change.action,
    arguments: accessArguments(change),
    clusterId: parts.clusterId ?? configuration().clusterId,
    requestId: id,
    signedAtMs: parts.signedAtMs ?? NOON_MS,
  })
  return { type: 'access', requestId: id, statement }
}

/** A change of owners with a real signature. */
export function signedOwnerChange(
  type: OwnerCommand['type'],
  scope: string,
  owner: string,
  by: string,
): OwnerCommand {
  const command = ownerChange(type, scope, owner, { request: ++lastRequest })
  const key = realKey(owner)
  return signedBy(by, { ...command, owner: type === 'removeOwner' ? { keyId: key.keyId } : key })
}

/** Returns a yank, an unyank, a deprecation or a change of owners with the real key and signature of somebody. */
export function signedBy<Signed extends ChangeCommand | OwnerCommand>(
  who: string,
  command: Signed,
  clusterId: ClusterId = configuration().clusterId,
): Signed {
  const signature = signerOf(who).sign(formOf(command, clusterId)).value
  return { ...command, verifiedKey: realKey(who), signature }
}

function formOf(command: ChangeCommand | OwnerCommand, clusterId: ClusterId): Uint8Array {
  if ('id' in command) return changeForm({ ...command, action: command.type, clusterId })
  const { keyId, publicKey } = command.owner
  const owner = publicKey === undefined ? { keyId } : { publicKey }
  return ownerChangeForm({ ...command, action: command.type, owner, clusterId })
}

/** The changes of these tests in few words. Each person's key has the person's name. */
export const changes = {
  claim: (name: string): AccessChange => ({ action: 'claimRegistry', name: toAccountName(name) }),
  mode: (mode: 'open' | 'guarded' | 'private'): AccessChange => ({ action: 'setAccessMode', mode }),
  add: (name: string, key = name): AccessChange => ({
    action: 'addAccount',
    name: toAccountName(name),
    kind: 'person',
    publicKey: signerOf(key).publicKey,
  }),
  end: (name: string): AccessChange => ({ action: 'endAccount', name: toAccountName(name) }),
  key: (name: string, key: string, untilMs?: number): AccessChange => ({
    action: 'addKey',
    name: toAccountName(name),
    publicKey: signerOf(key).publicKey,
    untilMs,
  }),
  token: (name: string, key: string, scope = '*', untilMs = NOON_MS + 3_600_000): AccessChange => ({
    action: 'createToken',
    name: toAccountName(name),
    publicKey: signerOf(key).publicKey,
    role: 'publisher',
    scope: parseAccessScope(scope),
    label: 'build',
    untilMs,
  }),
  revoke: (key: string, compromisedSinceMs?: number): AccessChange => ({
    action: 'revokeKey',
    keyId: signerOf(key).keyId,
    compromisedSinceMs,
  }),
  grant: (name: string, role: Role, scope = '*', untilMs?: number): AccessChange => ({
    action: 'grantRole',
    name: name as AccountName,
    role,
    scope: parseAccessScope(scope),
    untilMs,
  }),
  withdraw: (name: string, scope = '*'): AccessChange => ({
    action: 'withdrawRole',
    name: name as AccountName,
    scope: parseAccessScope(scope),
  }),
}
