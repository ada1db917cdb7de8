import { formatAccessScope } from '../../access/access-scope.js'
import { type AccountName, isAccountName, toAccountName } from '../../access/account-name.js'
import { isSelfGrant } from '../../access/people/self-grant.js'
import type { PackageAnswer } from '../../client/marketplace-client.js'
import { allEntries } from '../../client/pages.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageRef } from '../../model/package-id.js'
import type { Destination } from './move-version.js'

/** Somebody who maintains packages in the source, and has no account here. */
export interface MissingOwner {
  readonly name: string
  /** Scopes of the packages, such as `acme/web`. */
  readonly packages: readonly string[]
  /** What an admin runs to invite them, as owner of the first of them. */
  readonly command: string
}

/** Makes the maintainers of moved packages their owners here. */
export class Maintainers {
  readonly #missing = new Map<string, string[]>()
  readonly #given: { readonly package: string; readonly account: string }[] = []

  private constructor(
    private readonly accounts: ReadonlySet<string>,
    /** Accounts by the names that their people have in the source. */
    private readonly renamed: ReadonlyMap<string, string>,
  ) {}

  /** @param hasAccounts false for a registry on this machine, which knows only keys */
  static async open(
    { client }: Destination,
    renamed: ReadonlyMap<string, string>,
    hasAccounts: boolean,
  ): Promise<Maintainers> {
    const accounts = hasAccounts ? await allEntries((page) => client.access.accounts(page)) : []
    return new Maintainers(new Set(accounts.flatMap(({ name, ended }) => (ended ? [] : name))), renamed)
  }

  /** @throws NOT_ALLOWED if the importer may not name owners */
  async makeOwners(
    { client, signer }: Destination,
    ref: PackageRef,
    names: readonly string[],
    owners: PackageAnswer['owners'],
  ): Promise<void> {
    const scope = formatAccessScope(ref)
    for (const name of names) {
      const account = this.renamed.get(name) ?? name
      if (owners.some((owner) => owner.account === account)) continue
      if (!this.accounts.has(account)) {
        this.#missing.set(account, [...(this.#missing.get(account) ?? []), scope])
        continue
      }
      const change = { action: 'grantRole', name: toAccountName(account), role: 'owner', scope: ref } as const
      const { changed } = await client.access.change(signer, change).catch((error: unknown) => {
        // Whoever imports owns the package through another role already.
        if (isSelfGrant(error)) return { changed: false }
        throw error
      })
      if (changed) this.#given.push({ package: scope, account })
    }
  }

  get given(): readonly { readonly package: string; readonly account: string }[] {
    return this.#given
  }

  get missing(): readonly MissingOwner[] {
    return [...this.#missing].map(([name, packages]) => {
      const account = isAccountName(name) ? name : 'ACCOUNT'
      const command = `ggen-market invite ${account} --role owner --scope ${packages[0]}`
      return { name, packages, command }
    })
  }
}

/** Reads `NAME=ACCOUNT` of each `--owner`. @throws INVALID_ARGUMENT, INVALID_NAME */
export function readRenamed(texts: readonly string[]): ReadonlyMap<string, AccountName> {
  return new Map(
    texts.map((text) => {
      const at = text.lastIndexOf('=')
      if (at > 0) return [text.slice(0, at), toAccountName(text.slice(at + 1))] as const
      throw new MarketplaceError({
        reason: 'INVALID_ARGUMENT',
        field: '--owner',
        message: `invalid --owner ${JSON.stringify(text)}`,
        help: 'write the name in the other registry, = and the account here: --owner jane.doe=jane',
      })
    }),
  )
}
