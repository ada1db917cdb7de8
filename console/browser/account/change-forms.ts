import { webRandom } from '../../../src/client/transport/web-runtime.js'
import { formatWebhookSecret, WEBHOOK_SECRET_BYTES } from '../../../src/client/webhook-secret.js'
import { bytesToHex } from '../../../src/model/codec.js'
import type { KeyId } from '../../../src/model/metadata.js'
import { formatToken } from '../../../src/trust/token-text.js'
import { type Form, formatCommands, type Typed } from '../../forms/form.js'
import { FORMS, type FormName } from '../../forms/forms.js'
import { LIVE_EVENT, replaceLive } from '../live-part.js'
import { type BrowserKey, makeTokenSeed } from './browser-key.js'
import { fill } from './fill.js'
import { explain, explainError, hold, keepInput } from './form-state.js'
import { setPassword } from './password.js'
import { placeOfPage } from './place.js'
import { hasEnded, type SignedCalls } from './signed-calls.js'
import { readSignedPart } from './signed-part.js'

/** Signs and sends what the forms of the page ask for. */
export function sendForms(key: BrowserKey, calls: SignedCalls): void {
  markOwnKey(key)
  showCommands()
  for (const event of ['input', LIVE_EVENT]) document.addEventListener(event, showCommands)
  // Signing out removes such a key, so there is nothing to ask.
  if (key.isTemporary) document.querySelector('[popovertarget=sign-out]')?.setAttribute('type', 'submit')
  document.addEventListener('submit', (event) => {
    const { target, submitter } = event
    if (!(target instanceof HTMLFormElement)) return
    if (target.dataset.change !== undefined) {
      event.preventDefault()
      void send(target, calls)
        .catch((error) => explainError(target, error))
        // Somebody may have revoked the key of this browser, also with this form.
        .then(() => leaveIfEnded(key, calls))
        .then(() => markOwnKey(key))
    } else if (submitter?.hasAttribute('data-forget') === true) {
      event.preventDefault()
      void forget(key, calls).then(
        () => target.submit(),
        // Nobody could change access any more without the last key of an admin.
        (error) => explainError(target, error),
      )
    }
  })
}

function formOf({ dataset }: HTMLFormElement): Form {
  return FORMS[dataset.change as FormName]
}

function typedIn(form: HTMLFormElement): Typed {
  const data = new FormData(form)
  const valueIn = (name: string) => {
    const text = data.getAll(name).join('\n')
    return form.querySelector(`[name="${name}"][type=password]`) === null ? text.trim() : text
  }
  return Object.fromEntries([...data.keys()].map((name) => [name, valueIn(name)]))
}

function showCommands(): void {
  for (const form of document.querySelectorAll<HTMLFormElement>('form[data-change]')) {
    const command = formatCommands(formOf(form).commands(typedIn(form)))
    fill(form, { command })
  }
}

async function send(form: HTMLFormElement, calls: SignedCalls): Promise<void> {
  hold(form, true)
  explain(form, '')
  let secret: string | undefined
  /** The secret, once the registry has it. */
  let made: string | undefined
  const warnings: string[] = []
  const sent = formOf(form).send(typedIn(form), {
    nowMs: Date.now(),
    async change(change, proof) {
      await calls.change(change, proof)
      made = secret
    },
    async newToken() {
      const { seed, publicKey } = await makeTokenSeed()
      secret = formatToken(seed)
      return bytesToHex(publicKey)
    },
    setPassword: (typed) => setPassword(placeOfPage(), calls, typed),
    newSecret() {
      const bytes = webRandom.bytes(WEBHOOK_SECRET_BYTES)
      secret = formatWebhookSecret(bytes)
      return bytes
    },
    progress: (text) => explain(form, text),
    warn: (text) => warnings.push(text),
    tryIssuer: (issuer, privateNetwork) => calls.tryIssuer(issuer, privateNetwork),
    packages: calls,
  })
  await sent.catch((error: unknown) => {
    // Only a later change of this form has failed.
    if (made !== undefined) showToken(made)
    throw error
  })
  const { nextPage } = formOf(form)
  if (nextPage !== undefined) return location.replace(placeOfPage().root + nextPage)
  // The change is made, and a reload would lose the secret.
  const refresh = async () => (await readSignedPart(calls)) || replaceLive(location.href)
  const restore = keepInput(form)
  await refresh().catch(() => secret === undefined && location.reload())
  restore()
  showCommands()
  // A change may leave the page as it was.
  if (form.isConnected) {
    hold(form, false)
    explain(form, '')
    form.closest('dialog')?.hidePopover()
  }
  if (secret === undefined) document.querySelector<HTMLElement>('main')?.focus()
  else showToken(secret)
  sayDone()
  showWarnings(warnings)
}

/** The form itself may be gone by now, so they stand at the top of the page. */
function showWarnings(warnings: readonly string[]): void {
  for (const old of document.querySelectorAll('[data-warning]')) old.remove()
  for (const warning of warnings) {
    const notice = Object.assign(document.createElement('p'), {
      className: 'notice',
      role: 'alert',
      textContent: `Saved, but ${warning}.`,
    })
    notice.dataset.warning = ''
    document.querySelector('main')?.prepend(notice)
    notice.scrollIntoView()
  }
}

/** A new element, so that its animation starts again and screen readers read it again. */
function sayDone(): void {
  const done = Object.assign(document.createElement('p'), { textContent: 'Done' })
  document.querySelector('#done')?.replaceChildren(done)
}

function showToken(token: string): void {
  const made = document.querySelector<HTMLElement>('#made')
  if (made === null) return
  const text = `${made.dataset.before ?? ''}${token}`
  fill(made, { token: text })
  made.hidden = false
  made.focus()
}

/** Makes place for a new key if the registry takes this one no more. */
async function leaveIfEnded(key: BrowserKey, calls: SignedCalls): Promise<void> {
  try {
    await calls.findAccount()
  } catch (error) {
    if (!hasEnded(error)) return
    await key.forget()
    location.reload()
  }
}

/** Ends the key in the registry too, since nobody could use it any more. */
async function forget(key: BrowserKey, calls: SignedCalls): Promise<void> {
  await calls.change({ action: 'revokeKey', keyId: key.keyId as KeyId })
  await key.forget()
}

function markOwnKey({ keyId }: BrowserKey): void {
  document.querySelector(`[data-key-id="${keyId}"]`)?.setAttribute('data-here', '')
}
