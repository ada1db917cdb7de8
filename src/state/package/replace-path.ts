// The errors of this file are stored with their requests and hashed, so released texts never change.

import { scopesOf } from '../../access/name-scopes.js'
import { linkOf } from '../../access/people/namespace-links.js'
import type { PolicyScope } from '../../access/policy-scope.js'
import { EVERYWHERE } from '../../access/policy-scope.js'
import { isPath, versionsOf, withoutPrefix } from '../../model/name-prefix.js'
import type { PackageId } from '../../model/package-id.js'
import { wordsInPrefix } from '../../model/prefix-scope.js'
import { readAccessSettings } from '../access/state-access-store.js'
import type { RefusedResult } from '../command-result.js'
import { refused } from '../command-result.js'
import { readPolicy } from '../policy/policies.js'
import { fitsPattern } from '../policy/retention.js'
import type { StateReader } from '../stored-value.js'
import { readPackage } from './packages.js'

/**
 * Refuses a new content for a path that has had one, unless a rule allows that. A deleted path counts too: whoever has its address
 * expects the same bytes. Accepts every version of other formats.
 */
export function checkReplacing(reader: StateReader, id: PackageId): RefusedResult | undefined {
  const newest = isPath(id) ? readPackage(reader, id)?.versions.at(-1) : undefined
  if (newest === undefined) return undefined
  if (versionsOf(id).compare(id.version, newest.version) <= 0)
    return refused({
      reason: 'VERSION_EXISTS',
      field: 'metadata.id.version',
      message: `${id.name} has had version ${newest.version} already`,
      help: 'publish a higher one',
    })
  const settings = readAccessSettings(reader)
  const scopes = scopesOf(settings, id).filter((scope) => scope !== undefined)
  const link = linkOf(settings, id)
  for (const scope of [...scopes, EVERYWHERE] as const) {
    // The patterns of a namespace begin below its linked folder.
    const folder = scope === link?.namespace ? link.prefix : scope
    if (fitsAny(reader, scope, pathIn(folder, id))) return undefined
  }
  const widest = scopes.find((scope) => wordsInPrefix(scope) === 1) ?? EVERYWHERE
  // The command replaces the list.
  const patterns = [...readPolicy(reader, widest).replaceable, pathIn(widest, id)]
  return refused({
    reason: 'VERSION_EXISTS',
    field: 'metadata.id.name',
    message: `${id.name} ${newest.yanked ? 'had another content before it was deleted' : 'has another content'}, and no rule allows replacing it`,
    help: `use another path. Or an owner or an admin adds it to the rule: ggen-market policy set '${widest}' --replaceable '${patterns.join(',')}'`,
    details: { rule: 'replaceable' },
  })
}

/** Whether the rule of a scope lets a path be replaced. */
function fitsAny(reader: StateReader, scope: NonNullable<PolicyScope>, path: string): boolean {
  return readPolicy(reader, scope).replaceable.some((pattern) => fitsPattern(pattern, path))
}

/** Returns the part of a path that follows a scope. */
function pathIn(scope: NonNullable<PolicyScope>, { name }: PackageId): string {
  return scope === EVERYWHERE ? withoutPrefix(name) : name.slice(scope.length - 1)
}
