import { isCratePrefix } from '../formats/cargo/model/crate-prefix.js'
import { namesImage } from './image-name.js'
import { withClosedGroup } from './name-prefix.js'
import { foldName, splitAtVersion } from './package-id.js'
import { keyStartOf, normalPattern } from './prefix-scope.js'
import { canonicalScope } from './typed-namespace.js'

/** Which entries of the audit log to list. All conditions hold. An absent or empty one holds for every entry. */
export interface WriteFilter {
  /** What this account wrote, and what others wrote about it. */
  readonly account?: string | undefined
  /** The action or some of its words: `grantRole` and `grant role` are the same, and `role` also finds `withdrawRole`. */
  readonly action?: string | undefined
  /** A namespace (`@acme`, `acme/`), a package, a version or a repository. */
  readonly scope?: string | undefined
  readonly refused?: boolean | undefined
  /** At this time or later, in milliseconds since the epoch. */
  readonly sinceMs?: number | undefined
  /** Before this time. */
  readonly untilMs?: number | undefined
}

/** Their entries name a namespace without its slash. */
export const NAMESPACE_ACTIONS = [
  'setQuota',
  'setPolicy',
  'setRetentionRule',
  'setCleanupRule',
  'removeRetentionRule',
]

/** Actions whose signed names differ from the words of commands and pages. */
const WORDS = new Map([
  ['addFile', 'publish file'],
  ['putManifest', 'push image'],
  ['deleteManifest', 'delete image'],
  ['linkBlob', 'push blob'],
  ['unlinkBlob', 'delete blob'],
  ['endAccount', 'delete account'],
  ['withdrawRole', 'revoke role'],
])

/** `grantRole` → `grant role` */
export function actionInWords(action: string): string {
  return WORDS.get(action) ?? action.replace(/([a-z])([A-Z])/g, '$1 $2').toLowerCase()
}

/** Checks all conditions but the times. */
export function matchesWrite(
  { account, action, scope, refused }: WriteFilter,
  write: { readonly action: string; readonly outcome: string } & Partial<
    Readonly<Record<'scope' | 'about' | 'account', string | undefined>>
  >,
): boolean {
  if (account && write.account !== account && write.about !== account) return false
  if (refused && write.outcome === 'ok') return false
  if (action && !` ${actionInWords(write.action)} `.includes(` ${actionInWords(action)} `)) return false
  if (!scope) return true
  if (namesImage(scope)) return write.scope === scope.replace(/^@?oci:([^/]*\/)/, '$1oci:').replace(/^@/, '')
  const plain = (text: string) => foldName(text.replace(/^@/, ''))
  if (isCratePrefix(scope) && scope.endsWith('*'))
    return write.scope === scope || plain(write.scope ?? '').startsWith(keyStartOf(scope))
  const pattern = normalPattern(scope)
  if (pattern?.endsWith('*'))
    return withClosedGroup(write.scope ?? '').startsWith(withClosedGroup(pattern).slice(0, -1))
  const wanted = plain(pattern ?? canonicalScope(scope))
  const found = plain(`${write.scope ?? ''}${NAMESPACE_ACTIONS.includes(write.action) ? '/' : ''}`)
  return wanted.endsWith('/') ? found.startsWith(wanted) : [found, splitAtVersion(found).ref].includes(wanted)
}
