import { scopesOf } from '../../access/name-scopes.js'
import type { Visibility } from '../../access/people/visibility.js'
import { EVERYWHERE } from '../../access/policy-scope.js'
import { MarketplaceError } from '../../model/error.js'
import type { IndexMetadata } from '../../model/index-metadata.js'
import type { PackageMetadata } from '../../model/metadata.js'
import { checkMetadata } from '../../model/metadata-rules.js'
import { lacksMetadata, PENDING_KIND } from '../../model/pending-version.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { FileHead } from '../../model/release-file.js'
import type { SignedVersion } from '../../model/signed-write.js'
import { refusalError } from '../../state/command-result.js'
import type { StateView } from '../../state/state-view.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import { wantedPackages } from '../upstream/wanted-packages.js'
import { type BrokenRule, brokenRules, publishRefused } from './broken-rules.js'
import { askForAges, findYoung, notHere } from './dependency-age.js'
import { newVersionFor } from './plugin-input.js'

export type EvaluationContext = Pick<
  RegistryContext,
  'state' | 'upstreamDocuments' | 'plugins' | 'pinnedPlugins' | 'clock'
>

interface EvaluationOptions {
  /** What the archive says beside the metadata, once it was read. */
  readonly facts?: IndexMetadata | undefined
  /** Each file of a version is evaluated, with its own metadata. */
  readonly file?: FileHead | undefined
  /** Whether a version that exists is evaluated too. Default false. */
  readonly again?: boolean | undefined
  /** Whether the state may lack the newest reserved names. Then no upstream is asked, and a version that needs one is refused. Default false. */
  readonly mayBeBehind?: boolean | undefined
  /** Which dependencies exist for the caller. Default: those of the view. */
  readonly visibility?: Visibility | undefined
}

/** What is known when a version is evaluated. */
export interface KnownBefore extends Pick<EvaluationOptions, 'facts' | 'visibility'> {
  readonly sizeBytes?: number | undefined
  /** The rules are at least as new as this log index. */
  readonly minIndex?: number | undefined
  /** What an earlier evaluation returned. Plugins are not asked again unless something has changed since. */
  readonly askedIndex?: number | undefined
}

/**
 * Evaluates a new version by the rules for publishes, those of its namespace and those for the whole registry, and then by plugins.
 * @returns the log index of the newest change to the rules, which the command carries; 0 if there never were any
 * @throws PUBLISH_REFUSED; UPSTREAM_FAILED if nobody can say how old a dependency is; INTERNAL if a plugin fails; OVERLOADED
 */
export async function evaluatePolicies(
  context: EvaluationContext,
  version: SignedVersion,
  known: KnownBefore = {},
): Promise<number> {
  const { state, plugins } = context
  const { facts, sizeBytes, minIndex } = known
  let { askedIndex } = known
  let answer: Promise<void> | undefined
  const askPlugins = async (rulesIndex: number) => {
    if (rulesIndex !== askedIndex)
      answer = plugins.isEmpty ? undefined : plugins.beforePublish(newVersionFor(version, sizeBytes))
    askedIndex = rulesIndex
    await answer
  }
  if (state.applied.rulesIndex === 0) {
    await askPlugins(0)
    return 0
  }
  const evaluateIn = async (view: StateView, { mayBeBehind }: EvaluationOptions = {}) => {
    const options = { facts, file: version.file, mayBeBehind, visibility: known.visibility }
    const { rulesIndex, isThere, refusal } = await judge(context, view, version.metadata, options)
    if (refusal !== undefined) throw refusal
    if (!isThere) await askPlugins(rulesIndex)
    return rulesIndex
  }
  const early = await state.view({ consistency: 'stale', minIndex })
  try {
    return await evaluateIn(early, { mayBeBehind: true })
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    // This node may not know yet that a rule or a plugin has gone.
    return evaluateIn(await state.view())
  }
}

/**
 * Evaluates a version as a publish would, whether it exists or not. Changes nothing.
 * @throws PUBLISH_REFUSED, UPSTREAM_FAILED; those of invalid metadata; INTERNAL if a plugin fails; OVERLOADED
 */
export async function checkVersion(
  context: EvaluationContext,
  metadata: PackageMetadata,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<{ readonly index: number }> {
  checkMetadata(metadata)
  const view = await openView(context, demand, options)
  const replacing = view.replacingRefusal(metadata.id)
  const { refusal, index } = await judge(context, view, metadata, { again: true })
  if (replacing !== undefined) throw refusalError(replacing)
  if (refusal !== undefined) throw refusal
  const { plugins } = context
  if (!plugins.isEmpty) await plugins.beforePublish(newVersionFor({ metadata, signatures: [] }))
  return { index }
}

/** What one frozen state says about a version. */
interface Evaluation {
  readonly index: number
  readonly rulesIndex: number
  /** Whether the version exists, with this file. */
  readonly isThere: boolean
  readonly refusal: MarketplaceError | undefined
}

/** Evaluates by one frozen state. Closes it before it asks anybody outside. */
async function judge(
  context: EvaluationContext,
  frozen: StateView,
  metadata: PackageMetadata,
  options: EvaluationOptions,
): Promise<Evaluation> {
  const nowMs = Math.max(frozen.logTimeMs, context.clock.wallMs())
  const { admins, broken, ages, ...read } = await readRules(context, frozen, metadata, options, nowMs)
  const asked = options.mayBeBehind
    ? ages?.questions.map(({ wanted }) => notHere(wanted))
    : ages && (await askForAges(context, ages.questions, ages.days, nowMs))
  const young = [...(ages?.young ?? []), ...(asked ?? [])].map(
    (message): BrokenRule => ({
      scope: ages?.scope,
      message,
      rule: 'min-dependency-age',
      field: 'metadata.dependencies',
    }),
  )
  const [first, ...others] = [...broken, ...young]
  const refusal = first && publishRefused(metadata.id, [first, ...others], admins)
  return { ...read, refusal }
}

async function readRules(
  { pinnedPlugins }: EvaluationContext,
  frozen: StateView,
  metadata: PackageMetadata,
  { facts, file, again = false, visibility = frozen.visibility }: EvaluationOptions,
  nowMs: number,
) {
  await using view = frozen
  pinnedPlugins.follow(view)
  const { id } = metadata
  const isThere = view.has(id, file)
  const { settings } = view.accessFacts().book
  // Rules evaluate the file that has the metadata. Another one counts only if it would begin a version that clients get.
  const isBare = file !== undefined && lacksMetadata(id, file.name)
  const policies =
    (isThere && !again) || (isBare && view.has(id, undefined))
      ? []
      : ([EVERYWHERE, ...scopesOf(settings, id)] as const).map((scope) => view.policies.in(scope))
  const isPending = isBare && metadata.kind === PENDING_KIND
  const isNewPackage = view.package(id) === undefined
  // Of two ages, the longer one includes the other.
  const [oldest] = policies
    .map(({ scope, publish }) => ({ scope, days: publish.minDependencyAgeDays }))
    .filter(({ days }) => days > 0)
    .sort((one, other) => other.days - one.days)
  const wanted = oldest && wantedPackages(metadata, facts ?? (isThere ? view.facts(id) : undefined))
  return {
    index: view.appliedIndex,
    rulesIndex: view.policies.rulesIndex,
    isThere,
    admins: settings?.admins ?? [],
    broken: policies
      .flatMap((policy) => brokenRules(policy, metadata, isNewPackage))
      .filter(({ rule }) => !isPending || rule === 'names'),
    ages: wanted && {
      ...oldest,
      ...(await findYoung(view.visibleTo(visibility), wanted, oldest.days, nowMs)),
    },
  }
}
