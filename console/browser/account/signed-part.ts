import { showLive } from '../live-part.js'
import type { SignedCalls } from './signed-calls.js'

/**
 * Gets the part of a page that needs more than a session.
 * @returns false if the page has no such part
 */
export async function readSignedPart(calls: SignedCalls): Promise<boolean> {
  const part = document.querySelector<HTMLElement>('[data-signed-call]')
  const { signedCall, arguments: signed = '{}' } = part?.dataset ?? {}
  if (signedCall === undefined) return false
  const answer = await calls.readPage(location.href, signedCall, JSON.parse(signed))
  showLive(await answer.text(), location.href)
  return true
}
