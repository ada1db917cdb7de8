import { expect, test } from 'vitest'
import { access, changes, realKey } from '../../test/state/access.js'
import { configuration, NOON_MS, raise, register } from '../../test/state/history.js'
import { Replica } from '../../test/state/replica.js'
import type { AccessChange } from '../access/access-change.js'
import { parseAccessScope } from '../access/access-scope.js'
import { toAccountName } from '../access/account-name.js'
import { ROLES } from '../access/role.js'
import { RoleHistory } from '../access/role-history.js'
import { readSignedChange } from '../access/signed-change.js'
import type { SigningClaim } from '../interface/trust-chain.js'
import { parsePackageRef } from '../model/package-id.js'
import { nodeRandom } from '../runtime/node-random.js'
import { OpensslCrypto } from './openssl-crypto.js'
import { keyIdOf } from './public-key.js'

const ISSUER = 'https://login.example.org'
const setIssuer = {
  action: 'setIssuer',
  issuer: ISSUER,
  title: 'Login',
  audience: 'https://packages.example.org',
} as const
const { add, claim, end, grant, key, mode, revoke, token, withdraw } = changes
const NAMES = ['ada', 'bob', 'carl']
const BUILDS = ['build', 'build2']
const KEYS = [...NAMES, 'ada2', 'bob2', 'ci', 'ci2', ...BUILDS]
/** Without ada's first key: it is the root, which needs no role. */
const SIGNERS = KEYS.slice(1)
const PACKAGES = ['acme/web', 'acme/kit', 'zlib']
const SCOPES = ['*', 'acme/', 'acme/web', 'zlib']
const STEPS = 60
/** Made once, because making a key takes milliseconds. */
const REAL_KEYS = new Map(KEYS.map((who) => [who, realKey(who)]))
const keyOf = (who: string) => REAL_KEYS.get(who) ?? realKey(who)

/** Returns a source of choices that a seed decides (mulberry32). */
function chooser(seed: number) {
  let state = seed
  return <T>(choices: readonly T[]): T => {
    state = (state + 0x6d2b79f5) | 0
    let value = Math.imul(state ^ (state >>> 15), 1 | state)
    value = (value + Math.imul(value ^ (value >>> 7), 61 | value)) ^ value
    return choices[((value ^ (value >>> 14)) >>> 0) % choices.length] as T
  }
}

function identity(
  action: 'trustIdentity' | 'distrustIdentity' | 'signIn',
  of: string,
  at: string,
): AccessChange {
  const [name, scope] = [toAccountName(of), parseAccessScope(at)]
  return { action, name, use: 'build', issuer: ISSUER, claims: { sub: '7' }, scope }
}

function someChange(choose: ReturnType<typeof chooser>, nowMs: number): AccessChange {
  const [name, ofKey, scope] = [choose(NAMES), choose(KEYS), choose(SCOPES)]
  const untilMs = nowMs + choose([1, 5, 30]) * 60_000
  const [soon, never] = [untilMs, undefined]
  return choose([
    () => add(name, ofKey),
    () => key(name, ofKey, choose([soon, never])),
    () => token(name, ofKey, scope, untilMs),
    () => grant(name, choose(ROLES), scope, choose([soon, never])),
    () => grant(name, 'publisher', scope),
    () => withdraw(name, scope),
    () => identity(choose(['trustIdentity', 'distrustIdentity'] as const), name, scope),
    () => identity('trustIdentity', name, scope),
    () => identity('signIn', name, scope),
    () => identity('signIn', name, scope),
    () => choose([revoke(ofKey), revoke(ofKey, nowMs - 60_000), end(name), withdraw(name, scope)]),
  ])()
}

test.each([1, 2])(
  'whoever a guarded registry lets publish has a chain of trust, and nobody else: seed %i',
  async (seed) => {
    const choose = chooser(seed)
    const replica = await Replica.open()
    let nowMs = NOON_MS
    const change = (what: AccessChange, by: string) => {
      const command = access(what, by, { signedAtMs: nowMs })
      const usedToken = { sha256: Buffer.from(command.requestId.padStart(64, '0'), 'hex') }
      return replica.apply(what.action === 'signIn' ? { ...command, usedToken } : command, nowMs)
    }
    await replica.apply(raise(3))
    for (const first of [claim('ada'), mode('guarded'), add('bob'), add('carl'), setIssuer])
      await change(first, 'ada')
    const attempts: { readonly claim: SigningClaim; readonly allowed: boolean; readonly what: string }[] = []
    for (let step = 0; step < STEPS; step++) {
      nowMs += choose([0, 1_000, 60_000])
      const next = someChange(choose, nowMs)
      await change(next, choose(next.action === 'signIn' ? BUILDS : ['ada', 'ada', ...KEYS]))
      const [by, name] = [choose(SIGNERS), choose(PACKAGES)]
      const version = register(`${name}@1.0.${step}`, { request: step + 1, verifiedKeys: [keyOf(by)] })
      const result = await replica.apply(version, nowMs)
      attempts.push({
        claim: {
          clusterId: configuration().clusterId,
          package: parsePackageRef(name),
          publicKey: keyOf(by).publicKey,
          publishedIndex: replica.log.entries.at(-1)?.index ?? 0,
          publishedAtMs: nowMs,
        },
        allowed: result.type !== 'refused',
        what: `${by} publishes ${name} in step ${step}: ${result.type === 'refused' ? result.message : 'yes'}`,
      })
    }
    await using view = replica.view()
    const chain = await view.access.listAccessChanges(0, 1_000)
    const crypto = new OpensslCrypto(nodeRandom)
    crypto.addTrustedKey(keyOf('ada').publicKey)
    const history = new RoleHistory(keyIdOf)
    for (const { index, changedAtMs, statement } of chain) {
      const { change } = readSignedChange(statement.text, configuration().clusterId)
      history.add({ index, changedAtMs, signer: keyIdOf(statement.publicKey), change })
    }
    for (const { claim: signing, allowed, what } of attempts) {
      const verdict = [what, expect.objectContaining({ trusted: allowed })]
      expect([what, crypto.verifyTrust(chain, signing)]).toEqual(verdict)
      const keyId = keyIdOf(signing.publicKey)
      const deciding = new Set(history.deciding(signing.package, [keyId], signing.publishedIndex))
      const few = chain.filter(({ index }) => deciding.has(index))
      expect([what, crypto.verifyTrust(few, signing)]).toEqual(verdict)
    }
    const allowed = attempts.filter((each) => each.allowed).length
    expect(allowed).toBeGreaterThan(2)
    expect(allowed).toBeLessThan(attempts.length - 2)
  },
)
