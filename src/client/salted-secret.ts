import { CLIENT_SECRET_SALT_BYTES, type ClientSecretChange } from '../access/client-secret.js'
import { sha256Hex } from '../trust/sha256.js'

/** Returns the change that sets the secret of an OAuth client, and the bytes that are sent beside it. */
export function clientSecretChange(
  issuer: string,
  secret: string,
): { readonly change: ClientSecretChange; readonly attachment: Uint8Array } {
  const salt = crypto.getRandomValues(new Uint8Array(CLIENT_SECRET_SALT_BYTES))
  const attachment = Uint8Array.from([...salt, ...new TextEncoder().encode(secret)])
  return { change: { action: 'setClientSecret', issuer, secretSha256: sha256Hex(attachment) }, attachment }
}
