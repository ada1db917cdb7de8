import { displayName } from '../../access/display-name.js'
import type { NamePattern } from '../../access/upstream/upstream.js'
import { covers } from '../../access/upstream/upstream-names.js'
import { findShared, hidingWarnings } from '../../client/hidden-names.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { allEntries } from '../../client/pages.js'
import { type FormatFlags, flaggedFormat, formatIn, nativeNameIn } from '../../client/typed-upstream.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import { FORMATS, PACKAGE_MANAGERS, upstreamNameOf } from '../../model/format.js'
import { isImageName, isRepository, OCI_PREFIX, toRepository } from '../../model/image-name.js'
import { toIndexAlias } from '../../model/index-alias.js'
import { type PackageRef, parsePackageRef } from '../../model/package-id.js'
import { parseTypedPackage } from '../../model/typed-namespace.js'
import { UPSTREAM_PROTOCOLS } from '../../model/upstream-package.js'
import type { Signer } from '../../trust/signer.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatOption } from '../format-option.js'

/** `ggen-market upstream alias URL` and `ggen-market upstream unhide NAME…`: they correct a move. */
export const addUpstreamMoveCommands: AddCommand = (parent, context) => {
  parent
    .command('alias')
    .summary('Let the old address of a cargo index mean this registry')
    .description(
      'Let the old address of a cargo index mean this registry. Crates that name it for a dependency then get that from here. No version changes.',
    )
    .argument('<url>', 'The address, as `registry-index` in the Cargo.toml of a moved crate has it')
    .option('--remove', 'Let it mean the other registry again')
    .addHelpText('after', example('upstream alias sparse+https://crates.example.org/index/'))
    .action((url, options, command) => alias(context(command), url, options.remove === true))
  parent
    .command('unhide')
    .summary("Serve an upstream's package instead of the one here, or beside it")
    .description(
      "Let installers get an upstream's package, although its name is reserved or a package here has it. That one stays, and `upstream reserve` brings it back.",
    )
    .argument('<names...>', 'Names, such as lodash, @types/node or oci:nginx')
    .option('--merge', 'Serve the versions of both. If both have a version, the one here wins')
    .addOption(formatOption(UPSTREAM_PROTOCOLS))
    .option('--cargo', 'The same as --format cargo')
    .option('--pypi', 'The same as --format pypi')
    .addHelpText(
      'after',
      example('upstream unhide lodash', 'upstream unhide maven:org.yaml:snakeyaml --merge'),
    )
    .action((names, options, command) =>
      unhide(
        context(command),
        names.map((name: string) => refOf(name, options, names[0])),
        options.merge,
      ),
    )
}

async function alias(context: CommandContext, given: string, removes: boolean): Promise<void> {
  const url = toIndexAlias(given, 'URL')
  const { changed, index } = await context.changeAccess({
    action: removes ? 'removeIndexAlias' : 'addIndexAlias',
    url,
  })
  const removed = changed ? `${url} is no longer an alias` : `${url} was not an alias`
  context.output.result({ url, isAlias: !removes, changed, index }, [
    removes ? removed : `dependencies on crates in ${url} come from this registry`,
  ])
}

/** @param first the first of all names. Its format counts for those that name none. @throws INVALID_NAME, INVALID_ARGUMENT */
function refOf(name: string, flags: FormatFlags, first = name): PackageRef {
  if (isImageName(name)) return toRepository(name.slice(OCI_PREFIX.length), 'NAMES')
  const hasFormat = name.includes(':')
  if (flaggedFormat(flags, UPSTREAM_PROTOCOLS) === 'oci' || (isImageName(first) && !hasFormat))
    return toRepository(name, 'NAMES')
  const manager = formatIn(flags, isImageName(first) ? name : first)
  return parseTypedPackage(FORMATS[manager].qualifiedName(nativeNameIn(manager, name)), 'NAMES')
}

async function unhide(
  context: CommandContext,
  refs: readonly PackageRef[],
  merge: true | undefined,
): Promise<void> {
  const { signer } = await context.signingKey(undefined, { make: false })
  const done = await context.withCluster(async (client) => {
    const done = []
    for (const ref of refs) done.push(await unhideOne(client, signer, ref, merge))
    return done
  })
  context.output.result(
    { names: done },
    done.map(
      ({ name, upstream }) =>
        `${name} comes from ${merge ? 'this registry and ' : ''}the upstream ${upstream}`,
    ),
  )
}

/** A reservation of exactly this name ends too, and a reserved prefix stays for all others. @throws INVALID_ARGUMENT if the upstream would still not be asked, PACKAGE_NOT_FOUND */
async function unhideOne(
  { access, upstreams }: MarketplaceClient,
  signer: Signer,
  ref: PackageRef,
  merge: true | undefined,
) {
  const [shared] = await upstreams.sharedNames([ref])
  if (shared === undefined)
    throw refused(
      `no upstream is for ${displayName(ref)}`,
      'add one first: ggen-market upstream add. A restricted name reaches none',
    )
  const { name, upstream } = shared
  const reserved = (await upstreams.list()).reserved as readonly NamePattern[]
  const of = isRepository(ref) ? { protocol: 'oci' as const, name } : upstreamNameOf(ref)
  const exact = reserved.filter((pattern) => !pattern.endsWith('*') && covers(pattern, of))
  const { changed } = await access.change(signer, { action: 'unhidePackage', ref, merge })
  for (const packages of exact) await access.change(signer, { action: 'releaseNames', packages })
  const [after] = await upstreams.sharedNames([ref])
  if (isRepository(ref) && after?.isOwn && !after.isMerged)
    throw refused(
      `another repository here still hides ${name}`,
      'unhide that one too: its name differs only by library/',
    )
  if (after?.isReserved)
    throw refused(`${name} is still reserved by a prefix`, 'upgrade all nodes, and repeat this command')
  return { name, upstream, changed: changed || exact.length > 0 }
}

function refused(message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: 'NAMES', message, help })
}

/** Returns warnings about the packages here that may hide those of an upstream, and whose names are not reserved. */
export async function warningsAboutUpstream(client: MarketplaceClient, upstream: string): Promise<string[]> {
  const all = await allEntries((page) => client.registry.listPackages(undefined, page))
  const shared = await client.upstreams.sharedNames(all.map(({ id }) => id))
  return hidingWarnings(
    shared.filter((each) => each.upstream === upstream && each.isOwn && !each.isReserved && !each.isMerged),
  )
}

/** Returns warnings about names that are about to be reserved, although projects install them from an upstream. */
export async function warningsBeforeReserving(
  client: MarketplaceClient,
  patterns: readonly NamePattern[],
): Promise<string[]> {
  const warnings: string[] = []
  for (const pattern of patterns) {
    const refs = PACKAGE_MANAGERS.flatMap(
      (id) => unlessRefused(() => parsePackageRef(FORMATS[id].qualifiedName(pattern))) ?? [],
    )
    for (const { name, upstream, isCached, isOwn, isReserved, isMerged } of await findShared(client, refs))
      if (isCached && (isMerged || !isOwn) && !isReserved)
        warnings.push(
          `projects install ${name} from the upstream ${upstream}, and the reservation hides it. To undo it: ggen-market upstream release ${pattern}`,
        )
  }
  return warnings
}
