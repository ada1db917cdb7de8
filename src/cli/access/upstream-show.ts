import { gunzipSync } from 'node:zlib'
import type { ShownUpstreamRule, UpstreamPackage } from '../../client/calls/upstream-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { type FormatFlags, flaggedFormat, formatIn, nativeNameIn } from '../../client/typed-upstream.js'
import { ruleLine, wholenessText } from '../../client/upstream-text.js'
import { counted } from '../../model/count.js'
import { hasReason, MarketplaceError, undefinedOn } from '../../model/error.js'
import { FORMATS, type PackageManager } from '../../model/format.js'
import { formatDigest, isImageName, OCI_PREFIX } from '../../model/image-name.js'
import { splitAtVersion } from '../../model/package-id.js'
import { formatBytes } from '../../model/size.js'
import { parseTypedPackage } from '../../model/typed-namespace.js'
import { highestFirst, type UpstreamVersion } from '../../model/upstream-description.js'
import {
  containerOf,
  EVICTED,
  QUARANTINED,
  releaseOf,
  UPSTREAM_PROTOCOLS,
  type UpstreamProtocol,
  type UpstreamVersionId,
} from '../../model/upstream-package.js'
import { looksUpFiles } from '../../upstream/upstream-adapters.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { formatOption } from '../format-option.js'

/** Versions in one line. */
const SHOWN_MAX = 10

/** What is known about a version of another registry. */
interface VersionState {
  readonly version: string
  /** Name of the rule that holds it back. */
  readonly rule?: string
  /** Whether it is only kept here. */
  readonly isOnlyHere: boolean
  /** Set if the other registry has withdrawn it, and only lock files still get it. */
  readonly isWithdrawn?: true
}

/** `ggen-market upstream show NAME[@VERSION]` */
export const addUpstreamShowCommand: AddCommand = (parent, context) => {
  parent
    .command('show')
    .description('Show which versions of a package the upstreams have, and which rules block some')
    .argument('<package>', 'Name of the package there, optionally with @VERSION')
    .addOption(formatOption(UPSTREAM_PROTOCOLS))
    .option('--cargo', 'The same as --format cargo')
    .option('--pypi', 'The same as --format pypi')
    .option('--oci', 'The same as --format oci, which shows the cached tags')
    .addHelpText(
      'after',
      example('upstream show @types/node', 'upstream show cargo:serde@1.0.0', 'upstream show oci:nginx'),
    )
    .action((name, options, command) =>
      flaggedFormat(options, UPSTREAM_PROTOCOLS) === 'oci' || isImageName(name)
        ? showImage(context(command), name)
        : show(context(command), name, options),
    )
}

/** @param text a repository, perhaps with a tag */
async function showImage(context: CommandContext, text: string): Promise<void> {
  const [name = '', tag] = (isImageName(text) ? text.slice(OCI_PREFIX.length) : text).split(/[:@]/)
  const { upstream, versions } = await context.withCluster(({ upstreams }) =>
    upstreams.describe('oci', name, { mayAsk: false }),
  )
  const shown = versions.filter(({ version }) => version === (tag ?? version))
  if (tag !== undefined && shown.length === 0) throw unknownVersion(name, tag, 'oci')
  const tags = shown.map(({ version, sha256, sizeBytes = 0, isWhole, platforms, hold, heldBy }) => ({
    tag: version,
    digest: sha256 && formatDigest(sha256),
    sizeBytes,
    isWhole,
    platforms,
    rule: hold === 'takedown' ? hold : heldBy,
  }))
  context.output.result({ protocol: 'oci', name, upstream, tags }, [
    `${name}: ${counted(versions.length, 'cached tag')}${upstream === undefined ? '' : `, from ${upstream}`}`,
    ...tags.map(({ tag, digest, sizeBytes, rule }, at) => {
      const state = rule === undefined ? wholenessText(shown[at] as UpstreamVersion) : `blocked by ${rule}`
      return `  ${tag}  ${digest}  ${formatBytes(sizeBytes)}  ${state}`
    }),
  ])
}

async function show(context: CommandContext, text: string, options: FormatFlags): Promise<void> {
  const { ref: typed, rest: version } = splitAtVersion(text)
  const protocol = formatIn(options, typed)
  const name = nativeNameIn(protocol, typed)
  const { found, upstream, rules } = await context.withCluster(async (client) => {
    if (await isOwn(client, protocol, name)) throw ownPackage(name)
    return {
      ...(await findWithUpstream(client, protocol, name)),
      rules: (await client.upstreams.list()).rules,
    }
  })
  if (found === undefined) return
  const states = byRelease({ protocol, name }, statesOf(found, protocol))
  const { stale, failure, document } = found
  const left = document === undefined ? 'Only the cached versions are listed' : 'This is its last answer'
  const notes = stale ? [`${failure ?? 'no upstream has this name now'}. ${left}.`] : []
  if (version === undefined)
    return context.output.result({ protocol, name, upstream, stale, failure, versions: states }, [
      ...notes,
      ...overview(name, states, rules),
      ...(upstream === undefined ? [] : [`upstream: ${upstream}`]),
    ])
  const state = states.find((each) => each.version === version)
  if (state === undefined) throw unknownVersion(name, version, protocol)
  context.output.result({ protocol, name, upstream, stale, failure, ...state }, [
    ...notes,
    lineOf(name, state, rules, stale),
  ])
}

/** Also finds a package that its upstream has lost, and that installers are no longer shown. */
async function findWithUpstream(
  { upstreams }: MarketplaceClient,
  protocol: PackageManager,
  name: string,
): Promise<{ readonly found: UpstreamPackage | undefined; readonly upstream: string | undefined }> {
  const describe = () =>
    upstreams
      .describe(protocol, name, { mayAsk: false })
      .catch(undefinedOn('PACKAGE_NOT_FOUND', 'UNSUPPORTED'))
  try {
    return { found: await upstreams.find(protocol, name), upstream: (await describe())?.upstream }
  } catch (error) {
    const { upstream, versions = [] } = (hasReason(error, 'PACKAGE_NOT_FOUND') && (await describe())) || {}
    if (looksUpFiles(protocol) && versions.length > 0) {
      // Some repositories have files, and no list of them.
      const kept = versions.map(({ version, publishedAtMs }) => ({ version, manifest: '', publishedAtMs }))
      const lists = { hidden: [], kept, withdrawn: [], yanked: [] }
      return { found: { ...lists, revision: '', document: undefined, stale: false }, upstream }
    }
    const withdrawn = versions.filter(({ sha256 }) => sha256 !== undefined).map(({ version }) => version)
    if (withdrawn.length === 0 || FORMATS[protocol].files !== undefined) throw error
    const lists = { hidden: [], kept: [], withdrawn, yanked: [] }
    return { found: { ...lists, revision: '', document: undefined, stale: false }, upstream }
  }
}

/** Whether this registry has a package of this name. Then no other registry may learn of it. */
export async function isOwn(
  { registry }: MarketplaceClient,
  protocol: PackageManager,
  name: string,
): Promise<boolean> {
  try {
    const ref = parseTypedPackage(FORMATS[protocol].qualifiedName(name), 'name')
    return (await registry.getPackage(ref)).isUnhidden === undefined
  } catch (error) {
    const { reason } = error as MarketplaceError
    if (reason === 'PACKAGE_NOT_FOUND' || reason === 'INVALID_NAME') return false
    throw error
  }
}

function ownPackage(name: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'PACKAGE_NOT_FOUND',
    field: 'NAME',
    message: `${name} is a package of this registry, so no upstream is asked for it`,
    help: 'see `ggen-market info`. If it hides the one that you want, an admin runs `ggen-market upstream unhide`',
  })
}

/** Lists the versions, or the files, in the document of an upstream. */
export function offeredIn({ document }: UpstreamPackage, protocol: PackageManager): readonly string[] {
  return document === undefined ? [] : FORMATS[protocol].versionsIn(gunzipSync(document).toString())
}

function statesOf(found: UpstreamPackage, protocol: PackageManager): VersionState[] {
  const { hidden, kept, withdrawn } = found
  const there = offeredIn(found, protocol)
  const rules = new Map(hidden.map(({ version, rule }) => [version, rule]))
  const known = [
    ...there.flatMap((version) =>
      kept.some((each) => each.version === version) ? [] : [{ version, isOnlyHere: false }],
    ),
    ...kept.map(({ version }) => ({ version, isOnlyHere: true })),
    ...withdrawn
      .filter((version) => !kept.some((each) => each.version === version))
      .map((version) => ({ version, isOnlyHere: true, isWithdrawn: true as const })),
  ]
  return known.map((each) => {
    const rule = rules.get(each.version)
    return rule === undefined ? each : { ...each, rule }
  })
}

/** If versions have several files, returns each version with the state of its best file, the lowest first. */
function byRelease(of: Omit<UpstreamVersionId, 'version'>, states: VersionState[]): VersionState[] {
  if (FORMATS[of.protocol].files === undefined) return states
  const best = new Map<string, VersionState>()
  for (const each of states) {
    const id = { ...of, version: each.version }
    const version = releaseOf(id)
    // A repository without lists is shown by its cached versions.
    const isVersion = version !== each.version || (each.isOnlyHere && looksUpFiles(of.protocol))
    const isAside =
      containerOf(id) !== undefined || FORMATS[of.protocol].files?.isExemptFromRules?.(each.version)
    if (!isVersion || (isAside && version !== each.version)) continue
    if (!best.has(version) || (each.rule === undefined && best.get(version)?.rule !== undefined))
      best.set(version, { ...each, version })
  }
  return highestFirst([...best.values()], of).reverse()
}

function overview(
  name: string,
  states: readonly VersionState[],
  rules: readonly ShownUpstreamRule[],
): readonly string[] {
  const free = states.filter(({ rule, isOnlyHere }) => rule === undefined && !isOnlyHere)
  const onlyHere = states.filter(
    ({ rule, isOnlyHere, isWithdrawn }) => isOnlyHere && !isWithdrawn && rule === undefined,
  )
  const withdrawn = states.filter(({ isWithdrawn }) => isWithdrawn)
  const stopping = new Set(states.flatMap(({ rule }) => (rule === undefined ? [] : [rule])))
  const held = [...stopping].map((name) => {
    const versions = states.filter(({ rule }) => rule === name)
    return `blocked: ${shortList(versions)}, by ${described(name, rules)}`
  })
  const offered = [...free, ...onlyHere]
  return [
    `${name}: ${counted(offered.length, 'version')}${offered.length === 0 ? '' : `, ${shortList(offered)}`}`,
    ...(onlyHere.length === 0 ? [] : [`only kept here: ${shortList(onlyHere)}`]),
    ...(withdrawn.length === 0 ? [] : [`withdrawn there, and kept for lock files: ${shortList(withdrawn)}`]),
    ...held,
  ]
}

/** The last ones, which are usually the newest. */
function shortList(states: readonly VersionState[]): string {
  const last = states.slice(-SHOWN_MAX).map(({ version }) => version)
  return `${states.length > SHOWN_MAX ? '… ' : ''}${last.join(' ')}`
}

function lineOf(
  name: string,
  { version, rule, isOnlyHere, isWithdrawn }: VersionState,
  rules: readonly ShownUpstreamRule[],
  stale: boolean,
): string {
  const id = `${name}@${version}`
  if (rule !== undefined) return `${id} is blocked by ${described(rule, rules)}`
  if (!isOnlyHere) return `${id} can be installed`
  if (isWithdrawn) return `${id} is kept here for lock files; the other registry has withdrawn it`
  return stale ? `${id} is kept here` : `${id} is kept here; the other registry has withdrawn it`
}

function described(name: string, rules: readonly ShownUpstreamRule[]): string {
  if (name === EVICTED) return 'its eviction from the cache, until the upstream answers'
  if (name === QUARANTINED) return 'a quarantine at its upstream'
  const rule = rules.find((each) => each.name === name)
  if (rule !== undefined) return `the rule ${ruleLine(rule)}`
  return name === name.toLowerCase() ? `the rule ${name}` : `the malware advisory ${name}`
}

function unknownVersion(name: string, version: string, protocol: UpstreamProtocol): MarketplaceError {
  const flag = protocol === formatIn({}) ? '' : ` --${protocol}`
  return new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'VERSION',
    message: `${name} has no version ${version}`,
    help: `list them with \`ggen-market upstream show ${name}${flag}\``,
  })
}
