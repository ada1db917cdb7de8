import type { AccessChange } from '../../src/access/access-change.js'
import { parseAccessScope } from '../../src/access/access-scope.js'
import type { AccountName } from '../../src/access/account-name.js'
import type { PeopleChange, PeopleChangeOf } from '../../src/access/people/people-change.js'
import { acceptanceBytes } from '../../src/trust/acceptance.js'
import { access, changes, realKey, signerOf } from './access.js'
import { NOON_MS, raise, register } from './history.js'
import { Replica } from './replica.js'

export const ISSUER = 'https://login.example.org'
export const DAY_MS = 86_400_000

const named = (name: string) => name as AccountName
type More<Action extends PeopleChange['action']> = Partial<PeopleChangeOf<Action>>

/** Changes to people in few words. The invitation for bob is the key `to bob`, and a person's subject is their name. */
const prefixChange = (action: 'linkPrefix' | 'unlinkPrefix') => (namespace: string, prefix: string) =>
  ({ action, scope: { namespace }, prefix }) as AccessChange

export const people = {
  linkPrefix: prefixChange('linkPrefix'),
  unlinkPrefix: prefixChange('unlinkPrefix'),
  team: (name: string): AccessChange => ({ action: 'createTeam', name: named(name) }),
  join: (team: string, name: string): AccessChange => ({
    action: 'addTeamMember',
    team: named(team),
    name: named(name),
  }),
  leave: (team: string, name: string): AccessChange => ({
    action: 'removeTeamMember',
    team: named(team),
    name: named(name),
  }),
  invite: (name: string, more: More<'invite'> = {}, key = `to ${name}`): AccessChange => ({
    name: named(name),
    publicKey: signerOf(key).publicKey,
    untilMs: NOON_MS + 7 * DAY_MS,
    teams: [],
    role: 'reader',
    scope: {},
    ...more,
    action: 'invite',
  }),
  accept: (name: string, key = name, invitation = `to ${name}`): AccessChange => ({
    action: 'acceptInvitation',
    name: named(name),
    publicKey: signerOf(key).publicKey,
    signature: signerOf(key).sign(acceptanceBytes(signerOf(invitation).publicKey)).value,
  }),
  service: (name: string, key: string, scope = '*', more: More<'createServiceToken'> = {}): AccessChange => ({
    name: named(name),
    publicKey: signerOf(key).publicKey,
    role: 'publisher',
    scope: parseAccessScope(scope),
    label: name,
    untilMs: NOON_MS + 90 * DAY_MS,
    ...more,
    action: 'createServiceToken',
  }),
  issuer: (): AccessChange => ({ action: 'setIssuer', issuer: ISSUER, title: 'Login', clientId: 'packages' }),
  rule: (more: More<'setSsoRule'> = {}): AccessChange => ({
    issuer: ISSUER,
    allow: ['*'],
    groupsClaim: 'groups',
    oauthScopes: [],
    expiresDays: 30,
    ...more,
    action: 'setSsoRule',
  }),
  map: (group: string, team: string): AccessChange => ({
    action: 'mapGroup',
    issuer: ISSUER,
    group,
    team: named(team),
  }),
  unmap: (group: string, team: string): AccessChange => ({
    action: 'unmapGroup',
    issuer: ISSUER,
    group,
    team: named(team),
  }),
  link: (name: string, subject = name): AccessChange => ({
    action: 'linkAccount',
    name: named(name),
    issuer: ISSUER,
    subject,
  }),
  signIn: (name: string, groups: readonly string[], first?: true, subject = name): AccessChange => ({
    action: 'signInWithSso',
    name: named(name),
    issuer: ISSUER,
    subject,
    groups,
    first,
  }),
  expire: (name: string): AccessChange => ({
    action: 'expireSsoAccount',
    name: named(name),
    issuer: ISSUER,
    subject: name,
  }),
  restrict: (scope: string): AccessChange => ({ action: 'restrictScope', scope: parseAccessScope(scope) }),
  unrestrict: (scope: string): AccessChange => ({
    action: 'unrestrictScope',
    scope: parseAccessScope(scope),
  }),
}

/** A guarded registry with the admin ada. Every change comes as if a node had verified a new token of an issuer. */
export class PeopleReplica {
  nowMs = NOON_MS
  #requests = 0

  private constructor(readonly replica: Replica) {}

  static async open(clusterVersion = 4): Promise<PeopleReplica> {
    const made = new PeopleReplica(await Replica.open())
    await made.replica.apply(raise(clusterVersion))
    await made.all(changes.claim('ada'), changes.mode('guarded'))
    return made
  }

  /** Returns `changed`, `same`, or the reason and message of the refusal. */
  async change(change: AccessChange, by = 'ada'): Promise<string> {
    const command = access(change, by, { signedAtMs: this.nowMs })
    const usedToken = { sha256: Buffer.from(command.requestId.padStart(64, '0'), 'hex') }
    const result = await this.replica.apply({ ...command, usedToken }, this.nowMs)
    if (result.type === 'refused') return `${result.reason}: ${result.message}`
    return result.type === 'accessChanged' && result.changed ? 'changed' : 'same'
  }

  /** Makes changes that must succeed, by ada unless a change comes with its signer. */
  async all(...all: readonly (AccessChange | readonly [AccessChange, by: string])[]): Promise<void> {
    for (const each of all) {
      const [change, by] = 'action' in each ? [each, 'ada'] : each
      const outcome = await this.change(change, by)
      if (outcome !== 'changed') throw new Error(`${change.action}: ${outcome}`)
    }
  }

  /** Publishes the next version of a package. Returns `ok`, or the reason of the refusal. */
  async publish(name: string, by: string): Promise<string> {
    const request = ++this.#requests
    const signatures = [
      { keyId: realKey(by).keyId, algorithm: 'ed25519', value: new Uint8Array(64) },
    ] as const
    const { rulesIndex } = this.replica.view().policies
    const command = register(`${name}@1.0.${request}`, { request, verifiedKeys: [realKey(by)], signatures })
    const result = await this.replica.apply(
      { ...command, ...(rulesIndex > 0 && { rulesIndex }), leaseEndMs: this.nowMs + DAY_MS },
      this.nowMs,
    )
    return result.type === 'refused' ? result.reason : 'ok'
  }

  get facts() {
    return this.replica.view().accessFacts(this.nowMs)
  }
}
