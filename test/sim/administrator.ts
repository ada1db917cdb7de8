import { type AccessChange, accessArguments } from '../../src/access/access-change.js'
import { type AccessScope, WHOLE_REGISTRY } from '../../src/access/access-scope.js'
import type { AccessSettings } from '../../src/access/access-store.js'
import { type AccountName, toAccountName } from '../../src/access/account-name.js'
import { assertNever } from '../../src/model/assert.js'
import { bytesToHex } from '../../src/model/codec.js'
import type { AccessCommand, RequestId } from '../../src/model/command.js'
import { MarketplaceError } from '../../src/model/error.js'
import { parsePackageRef } from '../../src/model/package-id.js'
import type { MembershipRequest } from '../../src/node/operator/membership-request.js'
import type { CommandResult } from '../../src/state/command-result.js'
import { Ed25519Signer } from '../../src/trust/signer.js'
import { signStatement } from '../../src/trust/statement.js'
import { acceptanceOf, invitationOf } from './invitations.js'
import { PACKAGES } from './key-space.js'
import { NoAnswer, notUp, within } from './no-answer.js'
import type { SeededRandom } from './seeded-random.js'
import type { SimClock } from './sim-clock.js'
import type { SimNode } from './sim-node.js'

const TRY_MS = 3_000
/** The registry is claimed within so long, and changed so often from then on. */
const CLAIM_MS = 2_500
const PAUSE_MS = 350
const FORGOTTEN_PERMILLE = 150
const DAY_MS = 86_400_000
const TEAMS = ['web', 'ops'].map((name) => ({ name: toAccountName(name) }))

/** A person or a team. */
type Named = Pick<Person, 'name'>

/** Somebody with an account, or who is to get one. */
export interface Person {
  name: AccountName
  /** The key that this person signs with, whether it is still good or not. */
  signer: Ed25519Signer
  /** Whether it is. */
  hasKey: boolean
}

export interface AdministratorOptions {
  readonly nodes: readonly SimNode[]
  readonly clock: SimClock
  readonly random: SeededRandom
  /** Those who publish. */
  readonly people: readonly Person[]
  readonly trace: (line: string) => void
  /** Told what became of each change. */
  readonly saw: (what: string) => void
}

export function newPerson(name: string, random: SeededRandom): Person {
  return { name: toAccountName(name), signer: Ed25519Signer.fromSeed(random.bytes(32)), hasKey: true }
}

/**
 * Claims the registry, and changes accounts, invitations, teams, keys, roles and the mode while faults happen. All changes are signed, and some by people who may not make them.
 * {@link AccessAudit} says afterwards what was right.
 */
export class Administrator {
  #stopped = false
  readonly #admins: readonly Person[]
  /** Roles that were granted and may still be there. */
  #granted: { readonly person: Named; readonly scope: AccessScope }[] = []
  #settings: AccessSettings | undefined

  constructor(private readonly options: AdministratorOptions) {
    this.#admins = ['ada', 'ben'].map((name) => newPerson(name, options.random.fork(name)))
  }

  stop(): void {
    this.#stopped = true
  }

  /** Somebody who is an admin and has a key that is good. Undefined before the claim. */
  get admin(): Person | undefined {
    for (const { node, states } of this.options.nodes) {
      const access = states.isAltered ? undefined : node?.applied.access
      if ((access?.changedIndex ?? 0) > (this.#settings?.changedIndex ?? 0)) this.#settings = access
    }
    return this.#admins.find(({ name, hasKey }) => hasKey && this.#settings?.admins.includes(name))
  }

  /** Signs what the members of a claimed registry demand before they change. Now and then it is forgotten, and they must stay. */
  async approve(request: MembershipRequest): Promise<void> {
    const { admin } = this
    if (admin !== undefined && !this.options.random.chance(FORGOTTEN_PERMILLE))
      await this.#change(approvalOf(request), admin)
  }

  async claim(): Promise<void> {
    const [ada] = this.#admins as [Person]
    await this.#change({ action: 'claimRegistry', name: ada.name }, ada)
  }

  /** Works until it is told to stop. */
  async run(): Promise<void> {
    const { random, people } = this.options
    const [, ben] = this.#admins as [Person, Person]
    await this.#pause(random.below(CLAIM_MS))
    await this.claim()
    for (const team of TEAMS) {
      await this.byAdmin({ action: 'createTeam', ...team })
      await this.#grant(team)
    }
    for (const person of [ben, ...people]) await this.#welcome(person)
    await this.byAdmin({ action: 'setAccessMode', mode: random.pick(['guarded', 'private']) })
    while (!this.#stopped) {
      await this.#pause(random.below(PAUSE_MS))
      await this.#act()
    }
  }

  async #act(): Promise<void> {
    const { random, people } = this.options
    const person = random.pick(people)
    const draw = random.below(140)
    if (draw < 28) await this.#grant(random.chance(300) ? random.pick(TEAMS) : person)
    else if (draw < 45) await this.#withdraw()
    else if (draw < 63) await this.#changeKey(random.chance(300) ? random.pick(this.#admins) : person)
    else if (draw < 70) await this.#end(person)
    else if (draw < 78)
      await this.byAdmin({
        action: 'setAccessMode',
        mode: random.pick(['guarded', 'private', 'guarded', 'open']),
      })
    else if (draw < 88) await this.#overreach(person)
    else if (draw < 100) await this.#rival()
    else if (draw < 120) await this.#invite(person, true)
    else {
      const action = random.pick(['addTeamMember', 'removeTeamMember'] as const)
      await this.byAdmin({ action, team: random.pick(TEAMS).name, name: person.name })
    }
  }

  /** An invitation is accepted at once, twice at two nodes, while its inviter loses the role, or about when it expires. */
  async #invite(person: Person, existing?: true): Promise<boolean> {
    const { random, nodes, clock, saw } = this.options
    const { name } = person
    const story = random.pick(['at once', 'twice', 'without its inviter', 'late'] as const)
    const inviter = this.admin
    if (inviter === undefined) return false
    const newKey = () => Ed25519Signer.fromSeed(random.bytes(32))
    const invitation = { name, signer: newKey() }
    const teams = existing ? [] : TEAMS.filter(() => random.chance(500)).map((team) => team.name)
    const given = existing ? ({ role: 'reader', scope: WHOLE_REGISTRY } as const) : someRole(random)
    const untilMs = Math.floor(clock.forNode().wallMs()) + (story === 'late' ? PAUSE_MS / 2 : DAY_MS)
    await this.#change(invitationOf(invitation.signer, { name, teams, ...given, existing }, untilMs), inviter)
    if (story === 'late') await this.#pause(random.below(PAUSE_MS))
    const deposed = story === 'without its inviter' ? this.#depose(inviter) : undefined
    // Otherwise the two changes race.
    if (random.chance(700)) await deposed
    const first = random.below(nodes.length)
    const accepted = await Promise.all(
      (story === 'twice' ? [newKey(), newKey()] : [newKey()]).map(async (signer, at) => {
        const acceptance = acceptanceOf(invitation.signer, name, signer)
        const result = await this.#change(acceptance, invitation, nodes[(first + at) % nodes.length])
        saw(`invitation ${story}: ${result.type === 'refused' ? result.reason : 'accepted'}`)
        if (result.type === 'accessChanged') Object.assign(person, { signer, hasKey: true })
        return result.type === 'accessChanged'
      }),
    )
    await deposed
    return accepted.includes(true)
  }

  /** An admin hands the role over to the other one. */
  async #depose(admin: Person): Promise<void> {
    const { name } = this.#admins.find((each) => each !== admin) as Person
    await this.#change({ action: 'grantRole', name, role: 'admin', scope: WHOLE_REGISTRY }, admin)
    await this.#change({ action: 'withdrawRole', name: admin.name, scope: WHOLE_REGISTRY }, admin)
  }

  async #welcome(person: Person): Promise<void> {
    if (this.options.random.chance(500) && (await this.#invite(person))) return
    const { name, signer } = person
    const added = await this.byAdmin({
      action: 'addAccount',
      name,
      kind: 'person',
      publicKey: signer.publicKey,
    })
    person.hasKey = added
    if (this.options.random.chance(600)) await this.#grant(person)
  }

  async #grant(person: Named): Promise<void> {
    const { role, scope } = someRole(this.options.random)
    const { name } = person
    if (await this.byAdmin({ action: 'grantRole', name, role, scope })) this.#granted.push({ person, scope })
  }

  async #withdraw(): Promise<void> {
    if (this.#granted.length === 0) return
    const taken = this.options.random.pick(this.#granted)
    this.#granted = this.#granted.filter((each) => each !== taken)
    const { scope, person } = taken
    await this.byAdmin({ action: 'withdrawRole', name: person.name, scope })
  }

  /** The old key ends before or after there is a new one, and its owner may go on with it for a while. */
  async #changeKey(person: Person): Promise<void> {
    const { random } = this.options
    const old = person.signer
    const next = Ed25519Signer.fromSeed(random.bytes(32))
    const revoke = async () => {
      if ((await this.byAdmin({ action: 'revokeKey', keyId: old.keyId })) && person.signer === old)
        person.hasKey = false
    }
    const add = async () => {
      const { name } = person
      if (!(await this.byAdmin({ action: 'addKey', name, publicKey: next.publicKey }))) return
      person.signer = next
      person.hasKey = true
    }
    // An admin without a key could not add one.
    const steps = random.chance(500) && !this.#admins.includes(person) ? [revoke, add] : [add, revoke]
    for (const step of steps) {
      await step()
      await this.#pause(random.below(PAUSE_MS))
    }
  }

  /** An account ends, and its owner comes back under another name. */
  async #end(person: Person): Promise<void> {
    const { random } = this.options
    if (!(await this.byAdmin({ action: 'endAccount', name: person.name }))) return
    person.hasKey = false
    this.#granted = this.#granted.filter((each) => each.person !== person)
    await this.#pause(random.below(PAUSE_MS))
    person.name = toAccountName(`${person.name}-2`)
    person.signer = Ed25519Signer.fromSeed(random.bytes(32))
    await this.#welcome(person)
  }

  /** Somebody tries what only an admin may do. */
  async #overreach(person: Person): Promise<void> {
    const { random } = this.options
    const { name } = person
    const change = random.pick<AccessChange>([
      { action: 'grantRole', name, role: 'admin', scope: WHOLE_REGISTRY },
      { action: 'grantRole', name, role: 'publisher', scope: somePackage(random) },
      { action: 'setAccessMode', mode: 'open' },
      { action: 'claimRegistry', name },
      { action: 'addTeamMember', team: random.pick(TEAMS).name, name },
      acceptanceOf(person.signer, name, Ed25519Signer.fromSeed(random.bytes(32))),
      { action: 'revokeKey', keyId: random.pick(this.#admins).signer.keyId },
    ])
    await this.#change(change, person)
  }

  /** There is a second admin, or there are two who take the role from each other at the same moment. */
  async #rival(): Promise<void> {
    const { admin } = this
    const rival = this.#admins.find((each) => each !== admin) as Person
    const isAdmin = this.#settings?.admins.includes(rival.name)
    const scope = WHOLE_REGISTRY
    if (admin === undefined) return
    if (!isAdmin) await this.byAdmin({ action: 'grantRole', name: rival.name, role: 'admin', scope })
    else
      await Promise.all([
        this.#change({ action: 'withdrawRole', name: rival.name, scope }, admin),
        this.#change({ action: 'withdrawRole', name: admin.name, scope }, rival),
      ])
  }

  /** @returns whether the change was made */
  async byAdmin(change: AccessChange): Promise<boolean> {
    const { admin } = this
    return admin !== undefined && (await this.#change(change, admin)).type === 'accessChanged'
  }

  /** Signs a change once, and sends it until there is an answer. @param first the node to try first */
  async #change(
    change: AccessChange,
    { name, signer }: Pick<Person, 'name' | 'signer'>,
    first?: SimNode,
  ): Promise<CommandResult> {
    const { random, nodes, clock, trace, saw } = this.options
    const requestId = bytesToHex(random.bytes(16)) as RequestId
    let command: AccessCommand | undefined
    for (let simNode = first ?? random.pick(nodes); ; simNode = random.pick(nodes)) {
      try {
        const { result, index } = await within(clock, TRY_MS, async () => {
          await simNode.reached()
          const { node } = simNode
          if (node === undefined) throw notUp(simNode)
          command ??= {
            type: 'access',
            requestId,
            statement: signStatement(signer, 'change', {
              action: change.action,
              arguments: accessArguments(change),
              clusterId: node.clusterId,
              requestId,
              signedAtMs: Math.max(clock.forNode().wallMs(), node.applied.logTimeMs),
            }),
          }
          return node.propose(command)
        })
        const outcome = result.type === 'refused' ? `refused with ${result.reason}` : 'done'
        trace(`access: ${name} asks for ${change.action}, at ${index}: ${outcome}`)
        saw(`${change.action} ${outcome}`)
        return result
      } catch (error) {
        if (!(error instanceof MarketplaceError) && !(error instanceof NoAnswer)) throw error
      }
      await this.#pause(20 + random.below(200))
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.options.clock.schedule(ms, resolve)
    })
  }
}

function approvalOf(request: MembershipRequest): AccessChange {
  const action = 'changeMembers'
  switch (request.type) {
    case 'add':
      return { action, add: request.member }
    case 'promote':
      return { action, promote: request.id, remove: request.replacing }
    case 'remove':
      return { action, remove: request.id }
    default:
      return assertNever(request, 'membership request')
  }
}

function someRole(random: SeededRandom) {
  const role = random.pick(['reader', 'publisher', 'publisher', 'publisher', 'owner'] as const)
  return { role, scope: role === 'reader' || random.chance(400) ? WHOLE_REGISTRY : somePackage(random) }
}

function somePackage(random: SeededRandom): AccessScope {
  return parsePackageRef(`pkg-${random.below(PACKAGES)}`)
}
