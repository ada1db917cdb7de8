import { MarketplaceError } from '../model/error.js'
import { hasNpmName, managerOf } from '../model/format.js'
import { prefixOf } from '../model/name-prefix.js'
import { type PackageRef, parsePackageRef } from '../model/package-id.js'
import type { SharedName } from '../model/upstream-package.js'
import type { MarketplaceClient } from './marketplace-client.js'
import { formatFlags } from './typed-upstream.js'

/** Names in one warning. */
const NAMED_MAX = 10

/** The registry has no upstreams, or the caller cannot read. Then the publish itself says what is wrong, if anything is. */
const NO_ANSWER = ['UNSUPPORTED', 'CALLER_UNKNOWN', 'KEY_REVOKED', 'NOT_ALLOWED']

/**
 * Whether a package here hides one of an upstream, or would. No upstream is asked, since that would give secret names away. So only cached
 * versions make it certain. A reserved name counts as meant once it has a package, and at once if it has a scope or a format before it,
 * since teams reserve those by pattern.
 */
export function mayHide({ package: key, name, isOwn, isReserved, isCached, isMerged }: SharedName): boolean {
  if (isMerged) return false
  return isOwn ? !isReserved : isCached || !isReserved || !(name.startsWith('@') || prefixOf(key))
}

/** Returns those of some packages that {@link mayHide} one of an upstream. */
export async function findHiding(
  client: MarketplaceClient,
  refs: readonly PackageRef[],
): Promise<SharedName[]> {
  return (await findShared(client, refs)).filter(mayHide)
}

/** Returns those of some packages whose names an upstream is for. None if the registry does not tell. */
export async function findShared(
  client: MarketplaceClient,
  refs: readonly PackageRef[],
): Promise<SharedName[]> {
  try {
    // Most publishes concern no upstream, and should not wait for a majority twice. But a name is often reserved just before.
    const known = await client.upstreams.sharedNames(refs, { consistency: 'stale' })
    return known.length === 0 ? [] : await client.upstreams.sharedNames(refs)
  } catch (error) {
    if (error instanceof MarketplaceError && NO_ANSWER.includes(error.reason)) return []
    throw error
  }
}

/** Returns what to say before a publish. Nothing about a new name that is not reserved: its refusal says it. */
export async function warningsBeforePublish(client: MarketplaceClient, ref: PackageRef): Promise<string[]> {
  return hidingWarnings(
    (await findHiding(client, [ref])).filter(({ isOwn, isReserved }) => isOwn || isReserved),
  )
}

/** Returns one warning for each group of names of which the same is true. */
export function hidingWarnings(hiding: readonly SharedName[]): string[] {
  const groups = new Map<string, readonly [first: SharedName, names: string[]]>()
  for (const each of hiding) {
    const key = [each.upstream, each.isCached, each.isReserved].join()
    const group = groups.get(key) ?? [each, []]
    group[1].push(each.name)
    groups.set(key, group)
  }
  return [...groups.values()].map(([first, names]) => warningOf(first, names))
}

function warningOf(first: SharedName, names: readonly string[]): string {
  const { upstream, isCached, isReserved } = first
  const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : ''
  const what = isCached
    ? `the package of the upstream ${upstream}, which projects install through this registry`
    : `any package of the same name in the upstream ${upstream}`
  const name = names.length === 1 ? first.name : 'NAME'
  const ref = parsePackageRef(first.package)
  const flag = hasNpmName(ref) ? '' : ` ${formatFlags(managerOf(ref)).join(' ')}`
  const confirm = isReserved
    ? ''
    : `confirm that with \`ggen-market upstream reserve ${prefixOf(ref.name) ?? ''}${name}\`, or `
  return (
    `${names.slice(0, NAMED_MAX).join(', ')}${more}: a package here hides ${what}. ` +
    `An admin can ${confirm}undo it with \`ggen-market upstream unhide ${name}${flag}\``
  )
}
