import { displayNamespace } from '../../access/display-name.js'
import { EVERYWHERE, formatPolicyScope, type PolicyScope } from '../../access/policy-scope.js'
import type { Requirable } from '../../access/publish-rules.js'
import { fits } from '../../access/upstream/upstream-names.js'
import { MarketplaceError } from '../../model/error.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { fileFormatOf, isPath, prefixOf } from '../../model/name-prefix.js'
import { formatPackageId, type PackageId } from '../../model/package-id.js'
import { quoted, shellWord } from '../../model/quoted.js'
import type { Policy } from '../../state/policy/policies.js'
import { isLicensed } from '../../upstream/upstream-rules.js'

/** A rule that a version breaks. */
export interface BrokenRule {
  readonly scope: PolicyScope
  /** As the options of `policy set` name it. */
  readonly rule: 'licenses' | 'names' | 'require' | 'min-dependency-age'
  readonly field: string
  readonly message: string
}

/** Finds the rules that the metadata alone breaks. */
export function brokenRules(
  { scope, publish }: Policy,
  metadata: PackageMetadata,
  isNewPackage: boolean,
): readonly BrokenRule[] {
  const { id, license } = metadata
  // A path has no manifest that could state anything, and its name is no name of a package.
  if (isPath(id)) return []
  const { licenses, names, required } = publish
  const broken: BrokenRule[] = []
  if (licenses.length > 0 && (license === undefined || !isLicensed(license, licenses))) {
    const what = license === undefined ? 'it has no license' : `its license is ${quoted(license)}`
    const message = `${what}, and ${licenses.join(', ')} can be used`
    broken.push({ scope, rule: 'licenses', field: 'metadata.license', message })
  }
  // Packages cannot be renamed, so those that exist keep their names.
  if (
    isNewPackage &&
    names.length > 0 &&
    !names.some((name) => fits(name, id.name.slice(prefixOf(id.name)?.length)))
  ) {
    const message = `its name ${quoted(id.name)} does not fit ${names.join(', ')}`
    broken.push({ scope, rule: 'names', field: 'metadata.id.name', message })
  }
  // Such a manifest has no place for a readme.
  const hasReadmes = fileFormatOf(id.name)?.isManifest === undefined
  for (const each of required.filter((field) => hasReadmes || field !== 'readme'))
    if (!isStated(metadata, each))
      broken.push({ scope, rule: 'require', field: `metadata.${each}`, message: `it has no ${each}` })
  return broken
}

function isStated(metadata: PackageMetadata, field: Requirable): boolean {
  const value = metadata[field === 'readme' ? 'readmeSha256' : field]
  return value !== undefined && value.length > 0
}

/** Returns the error that names all broken rules, and who can change the first of them. */
export function publishRefused(
  id: PackageId,
  broken: readonly [BrokenRule, ...BrokenRule[]],
  admins: readonly string[],
): MarketplaceError {
  const [{ scope, rule, field }] = broken
  const place = formatPolicyScope(scope)
  const admin = `an admin${admins.length === 0 ? '' : ` (${admins.join(', ')})`}`
  const isNamespace = scope !== undefined && scope !== EVERYWHERE
  const who = isNamespace ? `an owner of ${displayNamespace(scope)} or ${admin}` : admin
  return new MarketplaceError({
    reason: 'PUBLISH_REFUSED',
    field,
    message: `the rules for ${scope === EVERYWHERE ? 'the whole registry' : displayNamespace(place)} do not allow ${formatPackageId(id)}: ${broken.map(({ message }) => message).join('; ')}`,
    help: `change the package, or ask ${who} to change or turn off the rule: ggen-market policy set ${shellWord(displayNamespace(place))} --${rule} off`,
    details: { scope: place, rules: [...new Set(broken.map((each) => each.rule))].join(',') },
  })
}
