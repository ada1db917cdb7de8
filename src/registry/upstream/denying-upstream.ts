import { releaseOf, upstreamVersionsOf } from '../../model/upstream-package.js'
import type { Version } from '../../model/version.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import type { GroupResponse } from '../../upstream/group-documents.js'
import type { Subject } from '../../upstream/upstream-adapters.js'
import { subjectOf } from '../../upstream/upstream-adapters.js'
import type { ReachedUpstream } from '../../upstream/upstream-client.js'
import type { UpstreamResponse } from '../../upstream/upstream-documents.js'
import { UpstreamFailure } from '../../upstream/upstream-failure.js'
import type { RegistryContext } from '../context.js'

// An upstream whose token has expired can say "not here" of everything. Its names must not pass to the next upstream then.

type Context = Pick<RegistryContext, 'state' | 'upstreamDocuments'>

/**
 * Turns the answer of a later upstream into a failure, if an earlier one now denies a file of the name that it has supplied.
 * @param subject what all of them were asked for
 */
export async function unlessEarlierDenies(
  context: Context,
  upstreams: readonly ReachedUpstream[],
  subject: Subject,
  found: GroupResponse,
): Promise<GroupResponse> {
  const documents = context.upstreamDocuments
  const [supply] = found.supplies
  if (supply === undefined) return found
  for (const upstream of upstreams.slice(0, upstreams.indexOf(supply.upstream))) {
    if (!isDoubtful(documents.peek(upstream, subject))) continue
    const file = await lastUsedFrom(context, upstream, typeof subject === 'string' ? subject : subject.name)
    if (file === undefined) continue
    // A file is cached for ever, so it needs a new answer.
    const answer = await documents.find(upstream, subjectOf(file), { isNew: typeof subject !== 'string' })
    const error = failureIn(answer, upstream, file)
    if (error !== undefined) return { kind: 'away', error, supplies: [] }
  }
  return found
}

function isDoubtful(answer: UpstreamResponse | undefined): boolean {
  return answer?.kind === 'absent' && answer.isDoubtful === true
}

/** Leaves out pre-releases, because repositories clean up their snapshots. */
async function lastUsedFrom(
  { state }: Context,
  { upstream, protocol }: ReachedUpstream,
  name: string,
): Promise<StoredVersion | undefined> {
  await using view = await state.view({ consistency: 'stale' })
  const { isPrerelease } = upstreamVersionsOf({ protocol, name })
  const cached = await view.upstreams.versions({ protocol, name })
  const supplied = cached.filter(
    (each) => each.source === upstream && !isPrerelease(releaseOf(each) as Version),
  )
  return supplied.sort((one, other) => (one.used?.index ?? 0) - (other.used?.index ?? 0)).at(-1)
}

function failureIn(answer: UpstreamResponse, upstream: ReachedUpstream, file: StoredVersion): unknown {
  if (answer.kind === 'away') return answer.error
  if (answer.kind === 'document') return answer.staleBecause
  if (!isDoubtful(answer)) return undefined
  return new UpstreamFailure(upstream, `it denies ${file.name}@${releaseOf(file)}, which came from there`, {
    help: 'if its token is missing or has expired, an admin sets one with `ggen-market upstream add … --token-file FILE`. If the name has moved, add it to the --packages of its new upstream',
  })
}
