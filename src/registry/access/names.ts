import { type AccessScope, formatAccessScope } from '../../access/access-scope.js'
import type { AccessReader } from '../../access/access-store.js'
import { isInScope } from '../../access/name-scopes.js'
import { isTeam } from '../../access/people/membership.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId, PackageVersion } from '../../model/metadata.js'
import type { PackageOwners, RoleOwner } from '../../model/package-description.js'
import type { PackageRef } from '../../model/package-id.js'
import type { RefusedResult } from '../../state/command-result.js'
import type { StateView } from '../../state/state-view.js'
import type { RegistryContext } from '../context.js'
import { accountIndexOf } from './account-index.js'

/** Says who is behind the keys and roles of a view. Whoever can read a package learns who published it and who owns it. */
export class Names {
  readonly #book: AccessReader
  /** Most versions of a package have the same signer. */
  readonly #keys = new Map<KeyId, ReturnType<AccessReader['key']>>()

  constructor(private readonly view: StateView) {
    this.#book = view.accessFacts().book
  }

  accountOf(keyId: KeyId): string | undefined {
    return this.#key(keyId)?.account
  }

  /** Whether the first signer is a CI job. */
  isFromJob({ signatures: [first] }: Pick<PackageVersion, 'signatures'>): boolean {
    return first !== undefined && this.#key(first.keyId)?.signedIn === 'build'
  }

  #key(keyId: KeyId) {
    if (!this.#keys.has(keyId)) this.#keys.set(keyId, this.#book.key(keyId))
    return this.#keys.get(keyId)
  }

  /** The account of the first signer, or else the id of its key. */
  publisherOf({ signatures: [first] }: Pick<PackageVersion, 'signatures'>): string | undefined {
    return first && (this.accountOf(first.keyId) ?? first.keyId)
  }

  async ownersOf(context: Pick<RegistryContext, 'state' | 'clock'>, ref: PackageRef): Promise<PackageOwners> {
    const keyIds = this.view.owners.of(ref)?.keyIds ?? []
    const owners = keyIds.map((keyId) => ({ keyId, account: this.accountOf(keyId) }))
    const roleOwners = await this.roleOwnersOf(context, ref)
    return { owners, ...(roleOwners.length > 0 && { roleOwners }) }
  }

  /** The first `LIMITS.ownersMax` accounts and teams with the role owner. Those in the whole registry come last. */
  async roleOwnersOf(
    context: Pick<RegistryContext, 'state' | 'clock'>,
    scope: AccessScope,
  ): Promise<RoleOwner[]> {
    if (this.#book.settings === undefined) return []
    const facts = { book: this.#book, nowMs: Math.max(this.view.logTimeMs, context.clock.wallMs()) }
    return (await accountIndexOf(context, this.view))
      .grants(facts, scope)
      .filter((each) => each.role === 'owner' && isInScope(facts.book.settings, scope, each.scope))
      .slice(0, LIMITS.ownersMax)
      .map(({ account, scope }) => ({
        name: account.name,
        scope: formatAccessScope(scope),
        hasMembers: isTeam(account),
      }))
  }

  /** Puts accounts in place of the keys in a NOT_OWNER. Apply cannot, since its texts never change. */
  inRefusal(refusal: RefusedResult): RefusedResult {
    const { owners, signers } = refusal.details
    if (refusal.reason !== 'NOT_OWNER' || owners === undefined || signers === undefined) return refusal
    const named = (list: string, prefix: string) => {
      const keyIds = list.split(', ') as KeyId[]
      if (!keyIds.some((keyId) => this.accountOf(keyId))) return `${prefix}${list}`
      return [...new Set(keyIds.map((keyId) => this.accountOf(keyId) ?? `key ${keyId}`))].join(', ')
    }
    const message = refusal.message
      .replace(`key ${owners};`, `${named(owners, 'key ')};`)
      .replace(`by ${signers}`, `by ${named(signers, '')}`)
    return { ...refusal, message }
  }
}
