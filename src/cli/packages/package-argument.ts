import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { MarketplaceError } from '../../model/error.js'
import { hasNpmName, PACKAGE_MANAGERS } from '../../model/format.js'
import { OCI_PREFIX, toRepository } from '../../model/image-name.js'
import { hasGroups, prefixOf } from '../../model/name-prefix.js'
import { type PackageId, type PackageRef, splitAtVersion, withVersionText } from '../../model/package-id.js'
import { parseTypedPackage, storedSpelling } from '../../model/typed-namespace.js'
import type { Version } from '../../model/version.js'

/** Splits `NAME@REST`. After a name such as `pypi:requests`, the rest may follow as for pip: `==2.0` gives `2.0`, and `<2` stays. */
export function splitArgument(typed: string): { ref: string; rest?: string } {
  // Build tools write the version after a colon too.
  const text = hasGroups(typed) ? typed.replace(/^([^:@]*:[^:@]*:[^:@]*):/, '$1@') : storedSpelling(typed)
  const [, ref = '', rest = ''] = /^([^@=<>~!]+)((?:[=~!]=|[<>]).*)$/.exec(text) ?? []
  if (prefixOf(ref) === undefined) return splitAtVersion(text)
  return { ref: ref.trim(), rest: rest.replace(/^==(?=[^=*,]*$)/, '') }
}

/** As docker names an image: perhaps a host, then a name of several parts, and a tag or digest. */
const PULLED_IMAGE =
  /^(?:[\w.-]+:\d+\/|[\w-]+\.[\w.-]+\/(?=.*\/))?([a-z0-9._-]+(?:\/[a-z0-9._-]+)+(?::\w[\w.-]*|@sha256:\w+))$/

/** For commands that also take images: refuses one that lacks its prefix. @throws INVALID_NAME */
export function refuseBareImage(text: string): void {
  const [, image] = PULLED_IMAGE.exec(text) ?? []
  if (image === undefined) return
  throw new MarketplaceError({
    reason: 'INVALID_NAME',
    field: 'NAME',
    message: `${JSON.stringify(text)} is not the name of a package`,
    help: `for an image, write ${OCI_PREFIX}${image}`,
  })
}

/**
 * Parses `NAME` or `NAME@VERSION`.
 * @throws INVALID_NAME, INVALID_VERSION
 */
export function parseNameAndVersion(text: string): PackageRef & { readonly version?: Version } {
  const { ref, rest } = splitArgument(text)
  const name = parseTypedPackage(ref, 'NAME')
  return rest === undefined ? name : withVersionText(name, rest, 'VERSION')
}

/**
 * Parses `NAME@VERSION`.
 * @throws INVALID_NAME, INVALID_VERSION
 */
export function parseExactId(text: string): PackageId {
  const { ref, rest } = splitArgument(text)
  const name = parseTypedPackage(ref, 'NAME')
  if (rest !== undefined) return withVersionText(name, rest, 'VERSION')
  throw new MarketplaceError({
    reason: 'INVALID_VERSION',
    field: 'VERSION',
    message: `${JSON.stringify(text)} has no version`,
    help: `add one, as in ${ref}@1.2.0; \`ggen-market info ${ref} --versions\` lists all versions`,
  })
}

/** Whether a package is of ggen's own format. Those share their names with npm's, so only the registry can tell. */
export async function isGgenPackage(client: MarketplaceClient, ref: PackageRef): Promise<boolean> {
  if (!hasNpmName(ref)) return false
  // The spelling of a name is no reason to fail.
  const found = await client.getPackage(ref, { consistency: 'stale' }).catch(() => undefined)
  return !found?.versions.some(({ facts }) => facts.npm !== undefined)
}

/** Returns the packages and the repository that a name without a format may mean, each with its format. */
export async function namesInOtherFormats(client: MarketplaceClient, name: string): Promise<string[]> {
  const demand = { consistency: 'stale' } as const
  const ofPackages = PACKAGE_MANAGERS.map(async (format) => {
    await client.get(parseNameAndVersion(`${format}:${name}`), demand)
    return `${format}:${name}`
  })
  const ofImages = async () => {
    await client.images.listTags(toRepository(name), { ...demand, limit: 1 })
    return OCI_PREFIX + name
  }
  const answers = await Promise.allSettled([...ofPackages, ofImages()])
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))
}
