import { bytesToBase64 } from '../model/codec.js'

/** The Standard Webhooks specification allows 24 to 64. */
export const WEBHOOK_SECRET_BYTES = 32

/** Returns a secret as receivers take it. */
export function formatWebhookSecret(secret: Uint8Array): string {
  return `whsec_${bytesToBase64(secret)}`
}
