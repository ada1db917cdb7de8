import { signInChange } from '../../../src/client/calls/sign-in-change.js'
import { BrowserKey } from './browser-key.js'
import { fill } from './fill.js'
import { explain, explainError } from './form-state.js'
import type { Place } from './place.js'
import { beginSession, goOn } from './session.js'
import { type IssuedTokens, Refusal, SignedCalls } from './signed-calls.js'

/** Where the browser keeps, during a visit to the issuer, which page asked for the sign-in. */
const NEXT = 'next'
/** Set from a sign-out until the next sign-in with SSO. Somebody else may come, so the issuer must ask again. */
const SIGNED_OUT = 'signed-out'

/** Lets somebody prove at an issuer who they are. The token that comes back names a new key of this browser, and counts for no other. */
export function offerIssuers(offer: HTMLElement, { root, clusterId }: Place): void {
  if (new URLSearchParams(location.search).has('out')) localStorage.setItem(SIGNED_OUT, '')
  for (const button of document.querySelectorAll<HTMLButtonElement>('button[data-issuer]')) {
    button.disabled = false
    button.addEventListener('click', async () => {
      const { publicKey } = await BrowserKey.makeTemporary(clusterId)
      const hash = new Uint8Array(await crypto.subtle.digest('SHA-256', Uint8Array.from(publicKey)))
      const nonce = btoa(String.fromCharCode(...hash))
        .replace(/\+/g, '-')
        .replace(/\//g, '_')
        .replace(/=+$/, '')
      sessionStorage.setItem(NEXT, offer.dataset.next ?? '')
      const query = new URLSearchParams({ issuer: button.dataset.issuer ?? '', nonce })
      if (localStorage.getItem(SIGNED_OUT) !== null) query.set('prompt', 'login')
      location.assign(`${root}sign-in/start?${query}`)
    })
  }
}

/** Begins to sign in whoever comes back from an issuer. @returns false for anybody else */
export function returnFromIssuer(page: HTMLElement, offer: HTMLElement, place: Place): boolean {
  const answer = new URLSearchParams(location.hash.slice(1))
  const [token, refusal] = [answer.get('id_token'), answer.get('error')]
  if (token === null && refusal === null) return false
  const next = sessionStorage.getItem(NEXT)
  sessionStorage.removeItem(NEXT)
  if (next) offer.dataset.next = next
  // Nobody else who looks at the history of this browser needs the token.
  const query = next ? `?${new URLSearchParams({ next })}` : location.search
  history.replaceState(null, '', location.pathname + query)
  const other = page.querySelector('[data-free]') as HTMLElement
  const attempt = async (name?: string) => {
    other.hidden = true
    explain(page, '')
    try {
      if (token === null) throw new Error(refusal ?? '')
      const isNew = await signIn(
        place,
        { identityToken: token, accessToken: answer.get('access_token') ?? undefined },
        name,
      )
      localStorage.removeItem(SIGNED_OUT)
      goOn(place, offer.dataset.next ?? (isNew ? '/account?welcome' : undefined))
    } catch (error) {
      explainError(page, error)
      const free = error instanceof Refusal ? error.details.free : undefined
      if (free === undefined) return
      fill(other, { free })
      other.hidden = false
      other.querySelector('button')?.addEventListener('click', () => attempt(free), { once: true })
    }
  }
  void attempt()
  return true
}

/** @returns whether this has made the account */
async function signIn(place: Place, tokens: IssuedTokens, name: string | undefined): Promise<boolean> {
  const key = await BrowserKey.findTemporary(place.clusterId)
  if (key === undefined) throw new Error('this sign-in was not started in this browser')
  const calls = new SignedCalls(key, place)
  const identity = await calls.findIdentity(tokens, name)
  if (identity === undefined)
    throw new Error(
      `no account here trusts this identity. Ask an admin to trust the claim sub=${subjectOf(tokens.identityToken)}`,
    )
  await calls.change(signInChange(identity), tokens)
  await beginSession(place, key, calls, identity.account)
  return identity.sso?.first === true
}

/** The registry has verified the token. Some issuers, such as Entra, show `sub` nowhere else. */
function subjectOf(token: string): string {
  const payload = atob((token.split('.')[1] ?? '').replace(/-/g, '+').replace(/_/g, '/'))
  return JSON.parse(new TextDecoder().decode(Uint8Array.from(payload, (each) => each.charCodeAt(0)))).sub
}
