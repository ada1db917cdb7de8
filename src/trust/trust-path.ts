import type { AccessChange } from '../access/access-change.js'
import { type AccessScope, formatAccessScope, sameScope, WHOLE_REGISTRY } from '../access/access-scope.js'
import type { AccountName } from '../access/account-name.js'
import { isInScope } from '../access/name-scopes.js'
import type { NamespaceLink } from '../access/people/namespace-links.js'
import type { InvitationTerms } from '../access/people/people-change.js'
import { scopedRolesOf } from '../access/people/token-scopes.js'
import { includesRole, type Role } from '../access/role.js'
import { readSignedChange } from '../access/signed-change.js'
import { identityText } from '../access/trusted-identity.js'
import type { ChainLink, SigningClaim } from '../interface/trust-chain.js'
import type { KeyId } from '../model/metadata.js'
import type { ClusterId } from '../model/node-id.js'
import { keyIdOf } from './public-key.js'

/** An account that allowed the next one to publish a package, or that published it. */
export interface TrustStep {
  readonly name: string
  readonly role: Role
  /** `acme/web`, `acme/` for a namespace, or `*` for the whole registry. */
  readonly scope: string
  /** The label of the token that signed. Absent if a key of the account did. */
  readonly token?: string | undefined
  /** The identity through which the account signed in, if it did. */
  readonly identity?: string | undefined
  /** The team whose role it is, if it is not the account's own. */
  readonly team?: string | undefined
}

type Signer = Pick<TrustStep, 'token' | 'identity'> & { readonly name: AccountName }

type Grant = Omit<Extract<AccessChange, { action: 'grantRole' }>, 'action'>

interface ProvenRole {
  readonly role: Role
  readonly scope: AccessScope
  readonly untilMs: number
  /** From the first admin to this role. */
  readonly path: readonly TrustStep[]
}

/**
 * Returns who allowed whom to publish a package, from the first admin to the account that signed.
 * @param chain verified by `verifyTrust` for the same claim
 */
export function trustPath(chain: readonly ChainLink[], claim: SigningClaim): readonly TrustStep[] {
  const paths = new TrustPaths(claim)
  for (const { index, changedAtMs, statement } of [...chain].sort((one, other) => one.index - other.index)) {
    if (index >= claim.publishedIndex) break
    const { change } = readSignedChange(statement.text, claim.clusterId as ClusterId)
    paths.add(change, keyIdOf(statement.publicKey), changedAtMs)
  }
  return paths.of(keyIdOf(claim.publicKey), claim.publishedAtMs)
}

class TrustPaths {
  readonly #accountOf = new Map<KeyId, Signer>()
  readonly #roles = new Map<AccountName, readonly ProvenRole[]>()
  readonly #invitations = new Map<KeyId, InvitationTerms & { readonly by: readonly TrustStep[] }>()
  /** Pairs of a team and a member, or a group that gives it. */
  #members: { readonly team: AccountName; readonly member: string }[] = []
  readonly #groups = new Map<AccountName, readonly string[]>()
  #links: readonly NamespaceLink[] = []

  constructor(private readonly claim: SigningClaim) {}

  add(change: AccessChange, signer: KeyId, atMs: number): void {
    switch (change.action) {
      case 'claimRegistry':
        this.#accountOf.set(signer, { name: change.name })
        this.#grant({ name: change.name, role: 'admin', scope: WHOLE_REGISTRY }, [])
        break
      case 'addAccount':
      case 'addKey':
        this.#accountOf.set(keyIdOf(change.publicKey), { name: change.name })
        break
      case 'createToken':
        this.#accountOf.set(keyIdOf(change.publicKey), { name: change.name, token: change.label })
        break
      case 'signIn':
        this.#accountOf.set(signer, { name: change.name, identity: identityText(change) })
        break
      case 'invite':
        this.#invitations.set(keyIdOf(change.publicKey), { ...change, by: this.of(signer, atMs) })
        break
      case 'acceptInvitation': {
        const { name } = change
        this.#accountOf.set(keyIdOf(change.publicKey), { name })
        const terms = this.#invitations.get(signer)
        if (terms === undefined || terms.existing) break
        this.#grant({ name, role: terms.role, scope: terms.scope }, terms.by)
        this.#members.push(...terms.teams.map((team) => ({ team, member: name })))
        break
      }
      case 'createServiceToken': {
        const { name, label } = change
        this.#accountOf.set(keyIdOf(change.publicKey), { name, token: label })
        for (const { role, scope } of scopedRolesOf(change)) {
          const before = this.#roles.get(name)?.find((each) => sameScope(each.scope, scope))
          if (!includesRole(before?.role, role)) this.#grant({ name, role, scope }, this.of(signer, atMs))
        }
        break
      }
      case 'signInWithSso':
        this.#accountOf.set(signer, { name: change.name, identity: `SSO at ${change.issuer}` })
        this.#groups.set(
          change.name,
          change.groups.map((group) => `${change.issuer} ${group}`),
        )
        break
      case 'addTeamMember':
      case 'removeTeamMember':
        this.#setMember(change.team, change.name, change.action === 'addTeamMember')
        break
      case 'mapGroup':
      case 'unmapGroup':
        this.#setMember(change.team, `${change.issuer} ${change.group}`, change.action === 'mapGroup')
        break
      case 'linkPrefix':
      case 'unlinkPrefix': {
        const { prefix, scope } = change
        const namespace = change.action === 'linkPrefix' ? scope.namespace : undefined
        this.#links = [
          ...this.#links.filter((each) => each.prefix !== prefix),
          { prefix, namespace, index: 0 },
        ]
        break
      }
      case 'endAccount':
        this.#roles.delete(change.name)
        break
      case 'grantRole':
        this.#grant(change, this.of(signer, atMs))
        break
      case 'withdrawRole':
        this.#roles.set(change.name, this.#others(change.name, change.scope))
        break
    }
  }

  of(keyId: KeyId, atMs: number): readonly TrustStep[] {
    const holder = this.#accountOf.get(keyId)
    if (holder === undefined) return []
    const roles = [...(this.#roles.get(holder.name) ?? []), ...this.#teamRoles(holder.name)].filter(
      ({ scope, untilMs }) => isInScope({ links: this.#links }, this.claim.package, scope) && untilMs > atMs,
    )
    const [first, ...others] = roles
    if (first === undefined) return []
    const { path } = others.reduce((most, each) => (includesRole(most.role, each.role) ? most : each), first)
    const last = path.at(-1)
    const { name: _, ...how } = holder
    return last === undefined ? path : [...path.slice(0, -1), { ...last, ...how }]
  }

  #setMember(team: AccountName, member: string, isMember: boolean): void {
    this.#members = this.#members.filter((each) => each.team !== team || each.member !== member)
    if (isMember) this.#members.push({ team, member })
  }

  #teamRoles(name: AccountName): ProvenRole[] {
    const groups = this.#groups.get(name) ?? []
    const teams = this.#members.filter(({ member }) => member === name || groups.includes(member))
    return teams.flatMap(({ team }) =>
      (this.#roles.get(team) ?? []).map((proven) => {
        const step = { name, role: proven.role, scope: formatAccessScope(proven.scope), team }
        return { ...proven, path: [...proven.path.slice(0, -1), step] }
      }),
    )
  }

  #grant({ name, role, scope, untilMs = Number.POSITIVE_INFINITY }: Grant, by: readonly TrustStep[]): void {
    const path = [...by, { name, role, scope: formatAccessScope(scope) }]
    this.#roles.set(name, [...this.#others(name, scope), { role, scope, untilMs, path }])
  }

  #others(name: AccountName, scope: AccessScope): readonly ProvenRole[] {
    return (this.#roles.get(name) ?? []).filter((each) => !sameScope(each.scope, scope))
  }
}

/** Writes a path in one line: `ada (admin) > bob (publisher of acme/)`. */
export function formatTrustPath(path: readonly TrustStep[]): string {
  return path
    .map(({ name, role, scope, token, identity, team }) => {
      const where = scope === formatAccessScope(WHOLE_REGISTRY) ? '' : ` of ${scope}`
      const how = token === undefined ? '' : `, with ${token === '' ? 'a token' : `the token "${token}"`}`
      const through = identity === undefined ? '' : `, through ${identity}`
      return `${name} (${role}${where}${team === undefined ? '' : `, in the team ${team}`}${how}${through})`
    })
    .join(' > ')
}
