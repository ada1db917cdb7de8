import { foldedKey, type Namespace, type PackageRef } from '../../model/package-id.js'
import type { AccessScope } from '../access-scope.js'
import type { AccessContext } from '../access-store.js'
import { isHiddenFrom, type KeyHolder } from '../authority.js'

/** Which packages exist for a caller. Restricted scopes without a role look absent. */
export class Visibility {
  #lists: { readonly namespaces: readonly string[]; readonly exceptions: readonly string[] } | undefined

  /**
   * @param hidden restricted namespaces in which the caller has no role
   * @param exceptions packages in those that it has a role for, by `foldedKey`
   */
  constructor(
    readonly hidden: ReadonlySet<Namespace>,
    readonly exceptions: ReadonlySet<string>,
  ) {}

  get seesAll(): boolean {
    return this.hidden.size === 0
  }

  /** Both sets as lists, for searches. Always the same object, so that the search index can cache what it makes of them. */
  get lists() {
    this.#lists ??= { namespaces: [...this.hidden], exceptions: [...this.exceptions] }
    return this.#lists
  }

  /** Whether it can read a package, or all of a namespace. */
  sees({ namespace, name }: AccessScope): boolean {
    if (namespace === undefined || !this.hidden.has(namespace)) return true
    return name !== undefined && this.exceptions.has(foldedKey({ namespace, name }))
  }

  /** Whether it can read a namespace, or a package in it. */
  seesPartOf(namespace: Namespace | undefined): boolean {
    return this.sees({ namespace }) || [...this.exceptions].some((key) => key.startsWith(`${namespace}/`))
  }

  /** The same as {@link sees}, for a scope, a package or a pattern of names as people and npm write them: `acme/`, `@acme/web`, `@acme/*`. */
  seesNamed(text: string): boolean {
    const [, namespace, name] = /^@?([^/]+)\/([^@]*)/.exec(text) ?? []
    return this.sees({ namespace: namespace?.toLowerCase(), name } as AccessScope)
  }
}

export const SEES_ALL = new Visibility(new Set(), new Set())

/** @param holder undefined for an anonymous caller */
export function visibilityOf(context: AccessContext, holder: KeyHolder | undefined): Visibility {
  const { restricted = [] } = context.book.settings ?? {}
  const isHidden = (scope: AccessScope) => holder === undefined || isHiddenFrom(context, holder, scope)
  const hidden = new Set(restricted.filter((namespace) => isHidden({ namespace })))
  if (hidden.size === 0) return SEES_ALL
  const exceptions = [holder?.key?.token, ...(holder?.roles ?? [])].flatMap((each) => {
    const { namespace, name } = each?.scope ?? {}
    if (namespace === undefined || name === undefined || !hidden.has(namespace)) return []
    const ref: PackageRef = { namespace, name }
    return isHidden(ref) ? [] : [foldedKey(ref)]
  })
  return new Visibility(hidden, new Set(exceptions))
}
