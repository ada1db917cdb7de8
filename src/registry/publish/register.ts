import type { InspectedPackage } from '../../archive/inspect-package.js'
import type { PublishReceipt } from '../../interface/registry.js'
import { assert } from '../../model/assert.js'
import { MarketplaceError, unlessRefused } from '../../model/error.js'
import { encodeIndexMetadata } from '../../model/index-metadata.js'
import { LIMITS } from '../../model/limit.js'
import type { NpmSignature } from '../../model/npm-signature.js'
import type { PackageId, PackageRef } from '../../model/package-id.js'
import type { FileFields } from '../../model/release-file.js'
import { newRequestId } from '../../model/request-id.js'
import type { SignedVersion } from '../../model/signed-write.js'
import { once } from '../../runtime/streams.js'
import { isAboutCopies } from '../../state/blob/holders.js'
import { type CommandResult, refusalError } from '../../state/command-result.js'
import {
  INDEX_METADATA_CLUSTER_VERSION,
  NPM_MANIFEST_CLUSTER_VERSION,
} from '../../state/package/index-metadata.js'
import { PUBLISH_ORDER_CLUSTER_VERSION } from '../../state/package/publish-order.js'
import { isAboutRules } from '../../state/policy/rules-index.js'
import { npmSignedText } from '../../trust/npm-signature.js'
import { proposeFor } from '../access/caller-protocol.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext, ReplicatedBlob } from '../context.js'
import { type EvaluationContext, evaluatePolicies } from '../policy/evaluate-policies.js'
import { newVersionFor } from '../policy/plugin-input.js'
import { viewAfterWrite } from '../view-after-write.js'
import { storeFile } from './added-file.js'
import { type Admission, admitVersion } from './admit-version.js'
import { storeReadme } from './readme.js'
import { inspectInPool, storedArchive } from './stored-archive.js'
import { ensureBlob } from './uploaded-blob.js'

export type { SignedVersion } from '../../model/signed-write.js'

/**
 * Most proposals of one version. A proposal is refused if the members changed and too few of the
 * current ones hold the blobs. One change of members has two steps, so it can cause this twice. It is
 * also refused if a rule for publishes changed meanwhile.
 */
const TRIES_MAX = 4

export type Registered = Unstamped<PublishReceipt>

/**
 * Publishes a version without content, one whose content was uploaded before, or one file of a version.
 * @throws the errors of {@link admitVersion}; BLOB_MISSING, ARCHIVE_INVALID, MANIFEST_MISMATCH;
 *   refusals of the state machine
 */
export async function register(
  context: RegistryContext,
  version: SignedVersion,
  options: CallOptions = {},
): Promise<Registered> {
  return registerAdmitted(context, version, await admitVersion(context, version, options), options)
}

/**
 * Does the same for a version that {@link admitVersion} has already checked.
 * @throws BLOB_MISSING, ARCHIVE_INVALID, MANIFEST_MISMATCH; refusals of the state machine
 */
export async function registerAdmitted(
  context: RegistryContext,
  version: SignedVersion,
  verdict: Admission,
  options: CallOptions = {},
): Promise<Registered> {
  const { metadata, contentHash } = version
  if (version.file !== undefined) {
    const { fields, blobs } = await storeFile(context, version, version.file, verdict.verifiedKeys, options)
    return proposeVersion(context, version, verdict, undefined, blobs, options, fields)
  }
  const readme = await storeReadme(context, metadata, version.readme, options)
  if (contentHash === undefined)
    return proposeVersion(context, version, verdict, undefined, blobsOf(readme), options)
  const content = await ensureBlob(context, contentHash.digest, options)
  // The size of a blob that only other nodes hold may be unknown.
  const sizeBytes = content.sizeBytes || ((await context.blobs.info(content.digest))?.sizeBytes ?? 0)
  const archive = storedArchive(context.blobs, { sha256: content.digest, sizeBytes })
  const inspected = await inspectInPool(context, archive, version, options)
  return proposeVersion(context, version, verdict, inspected, blobsOf(content, readme), options)
}

/**
 * Evaluates the version by the rules in force, proposes the command and waits for its result. Call it only after a majority holds the blobs.
 * @throws PUBLISH_REFUSED, NO_QUORUM, NOT_PROPOSED, OUTCOME_UNKNOWN, OVERLOADED; refusals of the state machine
 */
export async function proposeVersion(
  context: Pick<RegistryContext, 'random' | 'blobs' | 'uploads' | 'lookAlikes' | 'signForNpm'> &
    EvaluationContext,
  version: SignedVersion,
  verdict: Admission,
  inspected: InspectedPackage | undefined,
  blobs: readonly ReplicatedBlob[],
  options: CallOptions,
  { file, fileMetadata, fileKeys }: Partial<FileFields> = {},
): Promise<Registered> {
  const request = {
    type: 'register',
    requestId: version.requestId ?? newRequestId(context.random),
    metadata: version.metadata,
    signatures: version.signatures,
    verifiedKeys: verdict.verifiedKeys,
    signedFormSha256: verdict.signedFormSha256,
    content: inspected?.digests,
    tagging: version.tagging,
    file,
    fileMetadata,
    fileKeys,
    importRank: storedImportRank(context, version),
    facts: inspected && storedIndexMetadata(context, inspected),
    npmManifest: inspected && storedNpmManifest(context, inspected),
    npmSignature: inspected && npmSignatureOf(context, version.metadata.id, inspected),
  } as const
  context.uploads.add(options.caller, blobs)
  let result: CommandResult
  let copies = blobs
  let { rulesIndex } = verdict
  const sizeBytes = (inspected?.digests ?? file)?.sizeBytes
  const evaluateAgain = async (minIndex: number) => {
    const visibility = options.caller?.visibility
    const known = { visibility, facts: inspected?.facts, sizeBytes, minIndex, askedIndex: rulesIndex }
    rulesIndex = await evaluatePolicies(context, version, known)
  }
  // The archive may tell more about the version than its metadata.
  if (inspected !== undefined) await evaluateAgain(rulesIndex)
  for (let tries = 1; ; tries++) {
    const held =
      copies.length === 0 ? { holders: [], leaseEndMs: 0 } : await context.blobs.findCommonHolders(copies)
    const judged = { rulesIndex: rulesIndex === 0 ? undefined : rulesIndex, ...request, ...held }
    const applied = await proposeFor(context.state, judged, options)
    result = applied.result
    if (tries === TRIES_MAX) break
    if (isAboutRules(result)) await evaluateAgain(applied.index)
    // Without holders, the blobs are copied to a majority of the current members.
    else if (isAboutCopies(result)) {
      copies = blobs.map((blob) => ({ ...blob, holders: [] }))
      // The takedown of another version may have removed the readme.
      if (version.readme.length > 0)
        await context.blobs.write(once(version.readme), { sizeBytes: version.readme.length })
    } else break
  }
  if (result.type === 'refused') throw refusalError(result)
  assert(result.type === 'registered', () => `a register command had the unexpected result ${result.type}`)
  context.uploads.remove(blobs.map(({ digest }) => digest))
  if (result.created && !context.plugins.isEmpty)
    context.plugins.afterPublish(newVersionFor(version, sizeBytes))
  return {
    index: result.index,
    id: result.id,
    contentHash: version.contentHash,
    created: result.created,
    resembles: result.created ? await resembledByNew(context, result.id, result.index, options) : [],
  }
}

/**
 * Returns what the state keeps of the manifest. Nothing in clusters that cannot store it yet, or if it is too large: then it is read from
 * the package again when somebody asks.
 */
function storedIndexMetadata(
  { state }: Pick<RegistryContext, 'state'>,
  { facts }: InspectedPackage,
): Uint8Array | undefined {
  if (state.applied.clusterVersion < INDEX_METADATA_CLUSTER_VERSION) return undefined
  return unlessRefused(() => encodeIndexMetadata(facts))
}

/** The same for the fields of npm's documents. Without them, what only the request had is lost. */
function storedNpmManifest(
  { state }: Pick<RegistryContext, 'state'>,
  { npmManifest }: InspectedPackage,
): string | undefined {
  if (npmManifest === undefined || state.applied.clusterVersion < NPM_MANIFEST_CLUSTER_VERSION)
    return undefined
  return Buffer.byteLength(npmManifest) <= LIMITS.npmManifestBytesMax ? npmManifest : undefined
}

/** An older cluster version does without it. @throws INVALID_ARGUMENT */
function storedImportRank(
  { state }: Pick<RegistryContext, 'state'>,
  { importRank }: SignedVersion,
): number | undefined {
  if (importRank === undefined) return undefined
  if (!Number.isSafeInteger(importRank) || importRank < 1)
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'import_rank',
      message: `the import rank ${importRank} is not an integer from 1 to ${Number.MAX_SAFE_INTEGER}`,
      help: 'give the time of the publish in the source in milliseconds, or leave it out',
    })
  return state.applied.clusterVersion >= PUBLISH_ORDER_CLUSTER_VERSION ? importRank : undefined
}

/** Signs a version that npm can install. */
function npmSignatureOf(
  { state, signForNpm }: Pick<RegistryContext, 'state' | 'signForNpm'>,
  id: PackageId,
  { facts, digests }: InspectedPackage,
): NpmSignature | undefined {
  if (facts.npm === undefined || state.applied.clusterVersion < INDEX_METADATA_CLUSTER_VERSION)
    return undefined
  return signForNpm?.(npmSignedText(id, digests))
}

/**
 * Returns the popular packages with similar names. Only for the first version of a package;
 * otherwise none.
 */
async function resembledByNew(
  { state, lookAlikes }: Pick<RegistryContext, 'state' | 'lookAlikes'>,
  id: PackageId,
  index: number,
  { caller }: CallOptions,
): Promise<readonly PackageRef[]> {
  if (!(await lookAlikes.mayResemble(id))) return []
  await using view = (await viewAfterWrite(state, index)).visibleTo(caller?.visibility)
  return view.versions(id)?.length === 1 ? await lookAlikes.resembledBy(view, id) : []
}

export function blobsOf(...blobs: readonly (ReplicatedBlob | undefined)[]): ReplicatedBlob[] {
  return blobs.filter((blob) => blob !== undefined)
}
