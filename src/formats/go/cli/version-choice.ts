// Which commit `publish` packs, and as which version. Go must get the same files for that version from the repository.
import type { Output } from '../../../cli/output.js'
import { MarketplaceError } from '../../../model/error.js'
import { quoted } from '../../../model/quoted.js'
import type { Version } from '../../../model/version.js'
import { GO_MOD } from '../archive/module-files.js'
import { GO_VERSIONS, isIncompatible } from '../model/go-versions.js'
import { majorOfPath } from '../model/module-path.js'
import { type PseudoVersion, parsePseudoVersion, REVISION_LENGTH } from '../model/pseudo-version.js'
import type { GitCheckout } from './git-checkout.js'
import { ModuleCommit, versionTags, withoutMajor } from './module-commit.js'

/** Such a text is meant as a version, also if it is not a valid one. */
const LIKE_VERSION = /^v?\d+\.\d/
const COMMIT_FIRST = 'commit the module first: only what is committed is published'
const FETCH_HISTORY = 'git fetch --unshallow --tags'

export interface ChoiceContext {
  readonly checkout: GitCheckout
  /** The path of the module in the checkout. */
  readonly current: string
  readonly output: Pick<Output, 'note'>
}

export interface VersionChoice {
  readonly commit: ModuleCommit
  readonly version: Version
}

/**
 * @param wanted a version, a tag, a commit or a branch. Default: the commit of the checkout
 * @throws INVALID_ARGUMENT, INVALID_VERSION, FILE_INVALID
 */
export async function chooseVersion(
  context: ChoiceContext,
  wanted: string | undefined,
): Promise<VersionChoice> {
  const { checkout, output } = context
  const head = await checkout.commit('HEAD')
  if (head === undefined) throw invalid('PATH', 'the repository has no commit', COMMIT_FIRST)
  const choice = await choose(context, head, wanted)
  const { commit, version } = choice
  const isHead = commit.hash === head
  // At the top of a repository, Go also takes code from before it had a go.mod.
  const mayLackGoMod = checkout.subfolder === '' && (!isHead || isIncompatible(version))
  if (!commit.hasGoMod && !mayLackGoMod)
    throw new MarketplaceError({
      reason: 'FILE_INVALID',
      field: 'PATH',
      message: `the commit ${commit.revision} has no ${checkout.subfolder}${GO_MOD}`,
      help: COMMIT_FIRST,
    })
  if (!isHead) output.note(`${version} is at another commit than your checkout. That commit is packed`)
  else if (await checkout.hasChanges()) output.note('warning: changes that are not committed are left out')
  return choice
}

function choose(context: ChoiceContext, head: string, wanted: string | undefined): Promise<VersionChoice> {
  if (wanted === undefined) return ofHead(context, head)
  const prefix = context.checkout.tagPrefix(context.current)
  const name = wanted.startsWith(prefix) ? wanted.slice(prefix.length) : wanted
  if (!LIKE_VERSION.test(name)) return ofRevision(context, wanted)
  const version = GO_VERSIONS.parse(name, '--version')
  const pseudo = parsePseudoVersion(version)
  return pseudo === undefined ? ofTag(context, head, version) : ofPseudoVersion(context, version, pseudo)
}

/** The tag of the checkout counts even if it is retracted: a version may retract itself. */
async function ofHead(context: ChoiceContext, head: string): Promise<VersionChoice> {
  const commit = await moduleAt(context, head, 'HEAD')
  const tagged = await commit.taggedVersions()
  const fitted = await Promise.all(tagged.map((version) => commit.fitted(version)))
  const fitting = fitted.filter((version) => version !== undefined)
  if (fitting.length > 1)
    throw invalid(
      '--version',
      `this commit is tagged as ${fitting.join(' and ')}`,
      'choose one with --version',
    )
  // The check of the version says what is wrong with a tag that does not fit.
  const version = fitting[0] ?? tagged.at(-1) ?? (await workOutPseudoVersion(context, commit))
  return { commit, version }
}

async function ofRevision(context: ChoiceContext, name: string): Promise<VersionChoice> {
  const hash = await context.checkout.commit(name)
  if (hash === undefined)
    throw new MarketplaceError({
      reason: 'INVALID_VERSION',
      field: '--version',
      message: `${quoted(name)} is no version, and no commit or branch of this clone`,
      help: 'write a version such as v1.2.0, or fetch the commit',
    })
  const commit = await moduleAt(context, hash, name)
  const version = (await commit.taggedVersion()) ?? (await workOutPseudoVersion(context, commit))
  return { commit, version }
}

/** A version that has no tag, neither here nor in the remote, is the commit of the checkout. */
async function ofTag(context: ChoiceContext, head: string, version: Version): Promise<VersionChoice> {
  const { checkout, current, output } = context
  const tag = checkout.tagPrefix(current) + version.replace('+incompatible', '')
  const tagged = await checkout.commit(`refs/tags/${tag}`)
  if (tagged === undefined) {
    const remote = (await remoteTags(context)).get(tag)
    if (remote !== undefined && remote !== head)
      throw invalid(
        '--version',
        `this clone lacks the tag ${tag}, and the remote has it at another commit than your checkout`,
        'run `git fetch --tags`, and repeat this command',
      )
    if (remote === undefined)
      output.note(
        `there is no tag ${tag}, so the commit ${head.slice(0, REVISION_LENGTH)} of your checkout is packed`,
      )
  }
  const commit = await moduleAt(context, tagged ?? head, tagged === undefined ? 'HEAD' : tag)
  return { commit, version: (await commit.fitted(version)) ?? version }
}

async function ofPseudoVersion(
  context: ChoiceContext,
  version: Version,
  pseudo: PseudoVersion,
): Promise<VersionChoice> {
  const { checkout } = context
  const { revision } = pseudo
  const isShallow = await checkout.isShallow()
  const hash = await checkout.commit(revision)
  // A branch or a tag can have a name that looks like a hash.
  if (hash === undefined || !hash.startsWith(revision))
    throw invalid(
      '--version',
      `${version} names the commit ${revision}, which this clone does not have`,
      `run \`${isShallow ? FETCH_HISTORY : 'git fetch'}\`, and repeat this command`,
    )
  const commit = await moduleAt(context, hash, revision)
  const problem = await pseudoVersionProblem(commit, pseudo, isShallow)
  if (problem !== undefined)
    throw invalid(
      '--version',
      `Go does not take ${version} for that commit: ${problem}`,
      `let this command work it out: --version ${commit.revision}`,
    )
  return { commit, version: (await commit.fitted(version)) ?? version }
}

/** Says why Go would refuse a pseudo-version for a commit. Any earlier tag can be its base, because the highest one may have come later. */
async function pseudoVersionProblem(
  commit: ModuleCommit,
  { major, base, time, revision }: PseudoVersion,
  isShallow: boolean,
): Promise<string | undefined> {
  const stamp = await commit.stamp()
  if (time !== stamp.time || revision !== stamp.revision)
    return `it must end with ${stamp.time}-${stamp.revision}`
  if (base === undefined) {
    const needsV0 = major === 'v1' && majorOfPath(commit.module) === undefined
    return needsV0 ? 'without a base, it begins with v0.0.0' : undefined
  }
  if ((await commit.taggedVersions()).includes(base as Version)) return `the commit itself is ${base}`
  // A shallow clone cannot tell. The files are those of the commit either way.
  const followsBase = isShallow || (await commit.earlierVersions()).includes(base as Version)
  return followsBase ? undefined : `no earlier commit of this clone is tagged as ${base}`
}

/** @throws INVALID_ARGUMENT if the clone lacks commits or tags that could change the result */
async function workOutPseudoVersion(context: ChoiceContext, commit: ModuleCommit): Promise<Version> {
  const { checkout, current, output } = context
  const prefix = checkout.tagPrefix(current)
  const untagged = `the commit ${commit.revision} has no tag such as ${prefix}v1.2.3`
  if (await checkout.isShallow())
    throw invalid(
      '--version',
      `${current} needs a version: ${untagged}, and this shallow clone lacks the history for a pseudo-version`,
      `run \`${FETCH_HISTORY}\`, or name a version with --version`,
    )
  const local = new Set(await checkout.tags())
  const remote = [...(await remoteTags(context)).keys()]
  const missing = versionTags(
    remote.filter((tag) => !local.has(tag)),
    prefix,
  ).at(-1)
  if (missing !== undefined)
    throw invalid(
      '--version',
      `${current} needs a version: ${untagged}, and this clone lacks the tag of ${missing.version} for a pseudo-version`,
      'run `git fetch --tags`, or name a version with --version',
    )
  const version = await commit.pseudoVersion()
  output.note(`${untagged}, so it gets the pseudo-version ${version}`)
  return version
}

/** A job may have no right to read the remote after its checkout. That must not stop a release. */
async function remoteTags({ checkout, output }: ChoiceContext): Promise<ReadonlyMap<string, string>> {
  const tags = await checkout.remoteTags()
  if (tags === undefined)
    output.note('warning: the remote of this clone did not list its tags, so only those of the clone count')
  return tags ?? new Map()
}

/**
 * Returns the module in a commit. Its path may be that of another major version.
 * @param name of the commit, for messages
 * @throws INVALID_ARGUMENT if it was another module then
 */
async function moduleAt(
  { checkout, current }: ChoiceContext,
  hash: string,
  name: string,
): Promise<ModuleCommit> {
  const commit = await ModuleCommit.of(checkout, hash, current)
  const { module } = commit
  if (withoutMajor(module) === withoutMajor(current)) return commit
  throw invalid(
    '--version',
    `at ${name}, ${GO_MOD} names the module ${module}, and in your checkout ${current}`,
    `commit your ${GO_MOD}, and tag that commit. To publish ${module}, check out ${name}`,
  )
}

export function invalid(field: string, message: string, help: string): MarketplaceError {
  return new MarketplaceError({ reason: 'INVALID_ARGUMENT', field, message, help })
}
