import { bytesToHex } from '../../../src/model/codec.js'
import type { BrowserKey } from './browser-key.js'
import { fill } from './fill.js'
import type { Place } from './place.js'
import { beginSession, goOn } from './session.js'
import { hasEnded, type SignedCalls } from './signed-calls.js'

/** Between two questions whether the key belongs to an account. */
const PAUSE_MS = 2_000

export interface KeyOffer {
  /** The part of the page that shows the key. */
  readonly offer: HTMLElement
  readonly place: Place
  readonly key: BrowserKey
  readonly calls: SignedCalls
  /** Whether to wait for a click, since somebody has just signed out. */
  readonly isOut: boolean
}

/** Shows the key of this browser, and signs in as soon as it belongs to an account, however it got there. */
export async function offerKey({ offer, place, key, calls, isOut }: KeyOffer): Promise<void> {
  const publicKey = bytesToHex(key.publicKey)
  fill(document, { publicKey, account: key.account ?? '' })
  if (isOut)
    await new Promise((resolve) => document.querySelector('[data-again]')?.addEventListener('click', resolve))
  else fill(offer, { status: 'Waiting for the key to be added…' })
  try {
    const account = await waitForAccount(calls, (status) => fill(offer, { status }))
    fill(offer, { status: `The key belongs to ${account}. Signing in…` })
    await beginSession(place, key, calls, account)
    goOn(place, offer.dataset.next)
  } catch (error) {
    if (hasEnded(error)) {
      await key.forget()
      location.reload()
      return
    }
    // Another try would make another token.
    fill(document, { refusal: `This did not work: ${messageOf(error)}. Load the page again to retry.` })
  }
}

/** @throws Refusal if the key has ended */
async function waitForAccount(calls: SignedCalls, tell: (status: string) => void): Promise<string> {
  for (;;) {
    try {
      const account = document.hidden ? undefined : await calls.findAccount()
      if (account !== undefined) return account
    } catch (error) {
      if (hasEnded(error)) throw error
      tell(`Still waiting: ${messageOf(error)}`)
    }
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
