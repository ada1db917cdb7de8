import type { AccountName } from '../../src/access/account-name.js'
import { LOGIN_LIMITS } from '../../src/access/login-limits.js'
import { webRandom } from '../../src/client/transport/web-runtime.js'
import { hexToBytes } from '../../src/model/codec.js'
import type { KeyId } from '../../src/model/metadata.js'
import { approvalPath, isLoginCodeOf, newLoginCode } from '../../src/trust/login-code.js'
import { keyIdOf } from '../../src/trust/public-key.js'
import { formatToken } from '../../src/trust/token-text.js'
import { BrowserKey, makeTokenSeed } from './account/browser-key.js'
import { fill } from './account/fill.js'
import { placeOfPage } from './account/place.js'
import { beginSession } from './account/session.js'
import { Refusal, SignedCalls } from './account/signed-calls.js'

const DAY_MS = 86_400_000

const place = placeOfPage()
const name = place.viewer as AccountName

/** Shows the parts of the page that are for this state. */
function show(state: 'signs' | 'reads' | 'waits' | 'done'): void {
  for (const part of document.querySelectorAll<HTMLElement>('[data-if]'))
    part.hidden = part.dataset.if?.split(' ').includes(state) !== true
}

function explain({ message, help }: Error & { readonly help?: string }): void {
  fill(document, { refusal: `This did not work: ${[message, help].filter(Boolean).join('; ')}.` })
}

function offer(form: HTMLFormElement, work: () => Promise<void>): void {
  const hold = (isHeld: boolean) => form.querySelector('button')?.toggleAttribute('disabled', isHeld)
  form.addEventListener('submit', async (event) => {
    event.preventDefault()
    hold(true)
    fill(document, { refusal: '' })
    await work().then(() => show('done'), explain)
    hold(false)
  })
  show('signs')
}

function offerApproval(form: HTMLFormElement, key: BrowserKey, calls: SignedCalls): void {
  const { publicKey: hex = '', lastingKeys = '', accountExpires } = form.dataset
  const publicKey = hexToBytes(hex)
  // A key that expires must not give one that lasts, unless the whole account expires.
  const isLasting = accountExpires === 'true' || lastingKeys.split(' ').includes(key.keyId)
  fill(document, { end: isLasting ? 'as long as the account lasts' : `for ${LOGIN_LIMITS.keyDays} days` })
  offer(form, async () => {
    if (!isLoginCodeOf(String(new FormData(form).get('code')), publicKey))
      throw new Error('the code is mistyped, or this page is for another login')
    const untilMs = isLasting ? undefined : Date.now() + LOGIN_LIMITS.keyDays * DAY_MS
    await calls.change({ action: 'addKey', name, publicKey, untilMs })
  })
}

/** A form with an action gets the token. Otherwise the page shows it. */
function offerToken(form: HTMLFormElement, calls: SignedCalls): void {
  offer(form, async () => {
    const { seed, publicKey } = await makeTokenSeed()
    const [token, untilMs] = [formatToken(seed), Date.now() + LOGIN_LIMITS.tokenDays * DAY_MS]
    const wish = { role: 'publisher', scope: {}, label: form.dataset.label ?? '', untilMs } as const
    await calls.change({ action: 'createToken', name, publicKey, ...wish })
    if (!form.hasAttribute('action')) {
      return fill(document, { token })
    }
    const answer = await fetch(form.action, { method: 'POST', body: new URLSearchParams({ token }) })
    if (answer.ok) return
    await calls.change({ action: 'revokeKey', keyId: keyIdOf(publicKey) as KeyId })
    throw new Error(
      answer.status === 404
        ? 'this login has expired; start it again'
        : `the server answered ${answer.status}`,
    )
  })
}

async function waitForApproval(part: HTMLElement): Promise<void> {
  const key = await BrowserKey.open(place.clusterId)
  if (key === undefined) return show('reads')
  const calls = new SignedCalls(key, place)
  const address = `${part.dataset.url}${approvalPath(key.publicKey)}`
  fill(part, { address, code: newLoginCode(key.publicKey, webRandom) })
  for (;;) {
    const account = await calls.findAccount().catch((error: Error) => error)
    if (account instanceof Refusal && account.reason === 'KEY_REVOKED') {
      await key.forget()
      return waitForApproval(part)
    }
    if (typeof account === 'string') {
      await beginSession(place, key, calls, account)
      return location.replace(`${place.root}${part.dataset.next?.slice(1)}`)
    }
    show('waits')
    await new Promise((resolve) => setTimeout(resolve, LOGIN_LIMITS.pollMs))
  }
}

async function start(): Promise<void> {
  const waiting = document.querySelector<HTMLElement>('#new-browser')
  if (waiting !== null) return waitForApproval(waiting)
  const key = await BrowserKey.find(place.clusterId).catch(() => undefined)
  if (key === undefined || key.account !== name) return show('reads')
  const calls = new SignedCalls(key, place)
  const approval = document.querySelector<HTMLFormElement>('#approve-key')
  if (approval !== null && key.isPassword) return show('reads')
  if (approval !== null) offerApproval(approval, key, calls)
  const token = document.querySelector<HTMLFormElement>('#new-token')
  if (token !== null) offerToken(token, calls)
}

await start().catch(explain)
