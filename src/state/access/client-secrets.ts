import { checkListed } from '../../access/apply-identity-change.js'
import {
  CLIENT_SECRET_SALT_BYTES,
  type ClientSecretChange,
  checkClientSecret,
} from '../../access/client-secret.js'
import { bytesToHex } from '../../model/codec.js'
import { MarketplaceError } from '../../model/error.js'
import type { ApplyContext } from '../apply-context.js'
import { sha256 } from '../chain-hash.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { readAccessSettings, StateAccessStore } from './state-access-store.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

interface StoredSecret {
  /** The client that the issuer had when the secret was set. */
  readonly clientId: string
  readonly secret: string
}

/** Returns the secret of an issuer's OAuth client. No call may answer with it. */
export function readClientSecret(reader: StateReader, issuer: string): string | undefined {
  return readStored(reader, issuer)?.secret
}

/**
 * Sets or removes the secret of an issuer's OAuth client.
 * @param attachment salt and secret
 * @returns whether something changed
 * @throws INVALID_ARGUMENT, NOT_ALLOWED
 */
export function changeClientSecret(
  context: ApplyContext,
  { issuer, secretSha256 }: ClientSecretChange,
  attachment: Uint8Array | undefined,
): boolean {
  const { writer } = context
  checkListed(new StateAccessStore(context), { issuer, use: 'person' })
  const before = readStored(writer, issuer)
  if (secretSha256 === undefined) {
    if (before !== undefined) writer.delete(keys.clientSecret(issuer))
    return before !== undefined
  }
  if (attachment === undefined || bytesToHex(sha256(attachment)) !== secretSha256) throw otherSecret()
  const text = Buffer.from(attachment.subarray(CLIENT_SECRET_SALT_BYTES)).toString('latin1')
  const secret = checkClientSecret(text, 'attachment')
  if (before?.secret === secret) return false
  const body = bodyEncoder()
    .text(clientIdOf(writer, issuer) ?? '')
    .text(secret)
  writer.put(keys.clientSecret(issuer), body.view())
  return true
}

/** A secret goes with its client: when the issuer is removed, or gets another one. */
export function removeStaleClientSecret(writer: StateWriter, issuer: string): void {
  const stored = readStored(writer, issuer)
  if (stored !== undefined && stored.clientId !== clientIdOf(writer, issuer))
    writer.delete(keys.clientSecret(issuer))
}

function clientIdOf(reader: StateReader, issuer: string): string | undefined {
  return readAccessSettings(reader)?.issuers?.find((each) => each.issuer === issuer)?.clientId
}

function readStored(reader: StateReader, issuer: string): StoredSecret | undefined {
  return readBody(reader, keys.clientSecret(issuer), (input) => ({
    clientId: input.text(),
    secret: input.text(),
  }))
}

function otherSecret(): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'attachment',
    message: 'the client secret is not the one whose hash was signed',
    help: 'send salt and secret together with the signed text',
  })
}
