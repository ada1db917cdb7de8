import { toAccountName } from '../../../src/access/account-name.js'
import { loginToken, passwordKeys, passwordRecord, unsealSeed } from '../../../src/client/password.js'
import { bytesToBase64 } from '../../../src/model/codec.js'
import type { KeyId } from '../../../src/model/metadata.js'
import type { ClusterId } from '../../../src/model/node-id.js'
import { sha256Hex } from '../../../src/trust/sha256.js'
import type { Typed } from '../../forms/form.js'
import { BrowserKey, makeTokenSeed } from './browser-key.js'
import { explain, explainError, hold } from './form-state.js'
import type { Place } from './place.js'
import { beginSession, goOn } from './session.js'
import { Refusal, SignedCalls } from './signed-calls.js'

/** Lets somebody sign in with name and password. The password never leaves the browser. */
export function offerPassword(offer: HTMLElement, place: Place, calls: SignedCalls): void {
  const form = document.querySelector<HTMLFormElement>('form#password')
  if (form === null) return
  form.addEventListener('submit', (event) => {
    event.preventDefault()
    hold(form, true)
    explain(form, '')
    signIn(place, calls, Object.fromEntries(new FormData(form)) as Typed).then(
      () => goOn(place, offer.dataset.next),
      (error) => explainError(form, error),
    )
  })
  hold(form, false)
}

async function signIn(place: Place, calls: SignedCalls, { name = '', password = '' }: Typed): Promise<void> {
  const account = name.trim().toLowerCase()
  const keys = await passwordKeys(place.clusterId as ClusterId, account, password)
  const sealed = await calls.logIn(account, keys.proof).catch((error: unknown) => {
    if (!(error instanceof Refusal) || error.reason !== 'CALLER_UNKNOWN') throw error
    throw new Error(
      `${error.message}. If you have no password, sign in in another way or ask an admin for an invitation`,
    )
  })
  const seed = unsealSeed(keys, sealed)
  if (seed === undefined)
    throw new Error('the registry sent a login token that this password does not unseal')
  const key = await BrowserKey.makeTemporary(place.clusterId, seed)
  await beginSession(place, key, new SignedCalls(key, place), account).catch(async (error: unknown) => {
    await key.forget()
    throw error
  })
}

/** Sets the reader's password. The old one works until the new one does. @param typed `replaces` has the ids of older login tokens */
export async function setPassword(
  { clusterId }: Place,
  calls: SignedCalls,
  { name: account = '', password = '', repeated, replaces = '' }: Typed,
): Promise<void> {
  if (password !== repeated) throw new Error('the two passwords differ')
  const name = toAccountName(account)
  const { seed, publicKey } = await makeTokenSeed()
  const record = passwordRecord(await passwordKeys(clusterId as ClusterId, name, password), seed)
  await calls.change({ action: 'createToken', name, publicKey, ...loginToken(Date.now()) })
  await calls.change(
    { action: 'setPassword', name, recordSha256: sha256Hex(record) },
    { password: bytesToBase64(record) },
  )
  // From cluster version 5, the node has revoked them already.
  for (const keyId of replaces.match(/\w+/g) ?? [])
    await calls.change({ action: 'revokeKey', keyId: keyId as KeyId })
}
