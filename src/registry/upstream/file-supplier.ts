// Maven takes each file from the first repository that has it. Two repositories can have different builds under one version, though. So a
// second upstream adds files to a version only if it has the same manifest.

import { createHash } from 'node:crypto'
import { defined } from '../../model/assert.js'
import { MarketplaceError } from '../../model/error.js'
import { FORMATS } from '../../model/format.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import type { StoredVersion } from '../../state/upstream/cached-versions.js'
import { download } from '../../upstream/download.js'
import type { Absence, GroupResponse } from '../../upstream/group-documents.js'
import { subjectOf } from '../../upstream/upstream-adapters.js'
import type { ReachedUpstream } from '../../upstream/upstream-client.js'
import type { Source } from '../../upstream/upstream-document.js'
import type { FindOptions } from '../../upstream/upstream-documents.js'
import type { RegistryContext } from '../context.js'
import { remoteFile, withinBlobLimit } from './remote-file.js'

type Context = Pick<RegistryContext, 'upstreamClient' | 'upstreamDocuments'>

export interface FileQuestion {
  readonly id: UpstreamVersionId
  /** In order. */
  readonly upstreams: readonly ReachedUpstream[]
  /** The files of the same version that were ever cached. */
  readonly cached: readonly StoredVersion[]
}

/** The manifest of a version, and the upstream that has it. */
interface Manifest {
  readonly holder: string | undefined
  sha256(): Promise<string>
}

/** Finds the upstream that supplies a file. One that has supplied the version before is asked first. A failure ends the search. */
export async function findFileSupplier(
  context: Context,
  question: FileQuestion,
  options: FindOptions,
): Promise<GroupResponse> {
  const { id, upstreams, cached } = question
  const manifestId = { ...id, version: defined(manifestFileOf(id), 'the manifest of a file') }
  const stored = cached.find(({ version }) => version === manifestId.version)
  const source = (stored ?? cached[0])?.source
  const preferred = source ?? lastSenderOf(context, question, manifestId)
  const inOrder = [...new Set([...upstreams.filter(({ upstream }) => upstream === preferred), ...upstreams])]
  const positionOf = (name: string | undefined) => upstreams.findIndex(({ upstream }) => upstream === name)

  const mayAdd = async (upstream: ReachedUpstream): Promise<boolean> => {
    if (upstream === inOrder[0]) return true
    const first: Manifest | undefined = stored
      ? { holder: stored.source, sha256: async () => stored.sha256 }
      : await firstManifest(context, inOrder.slice(0, inOrder.indexOf(upstream)), manifestId, options)
    // A version without a manifest has none that could differ.
    if (first === undefined)
      return positionOf(source) < 0 || (await stillHas(context, inOrder, cached, options))
    const own = await firstManifest(context, [upstream], manifestId, options)
    if (own === undefined) return positionOf(upstream.upstream) < positionOf(first.holder)
    return (await own.sha256()) === (await first.sha256())
  }

  let absence: Absence = { kind: 'absent' }
  try {
    for (const upstream of inOrder) {
      const answer = await context.upstreamDocuments.find(upstream, subjectOf(id), options)
      if (answer.kind === 'away') return { ...answer, supplies: [] }
      if (answer.kind === 'absent') absence = { ...absence, ...answer }
      else if (await mayAdd(upstream)) return { ...answer, supplies: [{ ...answer, upstream }] }
      else absence = { ...absence, otherBuildAt: upstream.upstream }
    }
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    return { kind: 'away', error, supplies: [] }
  }
  return { ...absence, supplies: [] }
}

export function manifestFileOf({ protocol, name, version }: UpstreamVersionId): string | undefined {
  return FORMATS[protocol].files?.manifestOf?.(name, version)
}

/** Names the upstream in which this node has last found the manifest of another file. A large build asks for its jars before its POMs are stored. */
function lastSenderOf(
  { upstreamDocuments }: Context,
  { id, upstreams }: FileQuestion,
  manifestId: UpstreamVersionId,
): string | undefined {
  if (id.version === manifestId.version) return undefined
  return upstreams.find((each) => upstreamDocuments.peek(each, subjectOf(manifestId))?.kind === 'document')
    ?.upstream
}

/** Whether the first upstream has a file that was cached from it. If not, it has lost the version, or its token has expired. */
async function stillHas(
  { upstreamDocuments }: Context,
  [upstream]: readonly ReachedUpstream[],
  [file]: readonly StoredVersion[],
  options: FindOptions,
): Promise<boolean> {
  const answer =
    upstream && file && (await upstreamDocuments.find(upstream, subjectOf(file), { ...options, isNew: true }))
  if (answer?.kind === 'away') throw answer.error
  if (answer?.kind === 'document' && answer.staleBecause !== undefined) throw answer.staleBecause
  return answer?.kind === 'document'
}

/** @throws UPSTREAM_FAILED */
async function firstManifest(
  context: Context,
  upstreams: readonly ReachedUpstream[],
  id: UpstreamVersionId,
  options: FindOptions,
): Promise<Manifest | undefined> {
  for (const upstream of upstreams) {
    const answer = await context.upstreamDocuments.find(upstream, subjectOf(id), options)
    if (answer.kind === 'away') throw answer.error
    const source = answer.kind === 'document' ? answer.versions[0]?.source : undefined
    if (source !== undefined)
      return { holder: upstream.upstream, sha256: () => sha256At(context, upstream, id, source) }
  }
  return undefined
}

/** They last as long as the answer of the upstream is cached. */
const digests = new WeakMap<Source, string>()

/** Hashes the bytes themselves, because checksum files can be missing or wrong. @throws UPSTREAM_FAILED, LIMIT_EXCEEDED */
async function sha256At(
  { upstreamClient }: Context,
  upstream: ReachedUpstream,
  id: UpstreamVersionId,
  source: Source,
): Promise<string> {
  const known = digests.get(source)
  if (known !== undefined) return known
  const file = await remoteFile(upstreamClient, upstream, id, { ...source, integrity: '' })
  const digest = await download(file, async ({ body }) => {
    const hash = createHash('sha256')
    for await (const chunk of withinBlobLimit(body)) hash.update(chunk)
    return hash.digest('hex')
  })
  digests.set(source, digest)
  return digest
}
