import { formatTarget, isOfUpstream, type TakedownTarget } from '../../access/takedown-change.js'
import { isUpstreamPackageName } from '../../access/upstream/upstream-names.js'
import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError, undefinedOn, unlessRefused } from '../../model/error.js'
import { FORMATS, upstreamNameOf } from '../../model/format.js'
import { formatImage } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { PackageVersion } from '../../model/metadata.js'
import { hasSlashes, isPath, normalPrefixedName, versionsOf } from '../../model/name-prefix.js'
import {
  foldedKey,
  formatPackageId,
  type PackageRef,
  parsePackageRef,
  splitAtVersion,
} from '../../model/package-id.js'
import type { NamedFile } from '../../model/release-file.js'
import { releaseIdentity, releaseOf, type UpstreamVersionId } from '../../model/upstream-package.js'
import type { Version } from '../../model/version.js'
import { admittedBy, requirementOf } from '../../model/version-matcher.js'
import type { StateView } from '../../state/state-view.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'
import { newestBuildOf, versionNotFound } from '../package/lookup.js'
import { openView } from '../read-view.js'

/** Records read from the state at once. */
const BATCH = 256

/** What a takedown would do. Each list has at most a page of entries. */
export interface TakedownPreview {
  readonly index: number
  readonly target: TakedownTarget
  /** Of its archive. Absent if the registry never had one. */
  readonly sha256?: Digest | undefined
  /** Of a version that has files instead of an archive. */
  readonly files: readonly NamedFile[]
  /** It is signed, so it stays. */
  readonly description?: string | undefined
  /** Set if it was taken down before. */
  readonly reason?: string | undefined
  /** Versions of this registry with a requirement that admits it. */
  readonly dependents: { version: string; requirement: string }[]
  /** Other versions with the same file, which stays for them. */
  readonly sameArchive: TakedownTarget[]
  readonly sameReadme: TakedownTarget[]
  /** Blobs of images with the same bytes, which stay too. */
  readonly sameBlobs: string[]
  /** Whether the search for those ended at its time limit, or a list is cut. */
  readonly partial: boolean
}

/**
 * @param text `NAME@VERSION`
 * @param ofUpstream whether it means the version of an upstream, cached or not. Otherwise that of this registry comes first
 * @throws INVALID_NAME, INVALID_VERSION, VERSION_NOT_FOUND, CANCELLED
 */
export async function previewTakedown(
  context: Pick<RegistryContext, 'state' | 'clock'>,
  text: string,
  ofUpstream: boolean,
  options: CallOptions = {},
): Promise<TakedownPreview> {
  await using view = (await openView(context, {}, options)).unfiltered
  const { target, ref } = await findTarget(view, text, ofUpstream)
  const own = isOfUpstream(target) ? undefined : view.version(target)
  const takedown = view.takedowns.of(target)
  const sha256 = isOfUpstream(target)
    ? (view.upstreams.version(target)?.sha256 ?? takedown?.sha256)
    : (own?.content?.sha256 ?? own?.unpublished?.contentSha256)
  const readme = own?.metadata.readmeSha256 ?? own?.unpublished?.readmeSha256
  const files = isOfUpstream(target)
    ? cachedFiles(view, target, ref)
    : view.storedFiles(target).map(({ name, sha256 }) => ({ id: target, name, sha256 }))
  const archives = new Set([sha256, ...files.map((file) => file.sha256)])
  const dependents: TakedownPreview['dependents'] = []
  const [sameArchive, sameReadme]: [TakedownTarget[], TakedownTarget[]] = [[], []]
  const work = new LongWork(context.clock, 'the preview', LIMITS.matchMs / 2, options)
  // A large registry must not keep an admin from removing a secret.
  const isWhole = await (async () => {
    const referencesOf = (digest?: Digest) => (digest && view.blobs.reference(digest)?.references) || 0
    let left = [...archives, readme].reduce((sum, digest) => sum + referencesOf(digest), 0)
    for await (const each of left === 0 ? [] : storedFiles(view)) {
      await work.step()
      const isOther =
        formatTarget(each.target) !== formatTarget(target) ||
        isOfUpstream(each.target) !== isOfUpstream(target)
      for (const digest of each.digests) {
        if (digest === undefined || (!archives.has(digest) && digest !== readme)) continue
        if (isOther) (archives.has(digest) ? sameArchive : sameReadme).push(each.target)
        left--
      }
      if (left === 0) break
    }
    if (ref !== undefined) await findDependents(view, ref, target.version as Version, work, dependents)
    return true
  })().catch(undefinedOn('DEADLINE'))
  const sameBlobs = [...archives, readme].flatMap((digest) =>
    digest === undefined
      ? []
      : [...view.images.repositoriesWith(digest)].map((each) => formatImage(each, { digest })),
  )
  const cuts = [dependents, sameArchive, sameReadme, sameBlobs].flatMap((list: unknown[]) =>
    list.splice(LIMITS.pageEntriesMax),
  )
  return {
    index: view.appliedIndex,
    target,
    sha256,
    files,
    reason: takedown?.reason,
    description: own && descriptionOf(view, own),
    dependents,
    sameArchive,
    sameReadme,
    sameBlobs,
    partial: isWhole !== true || cuts.length > 0,
  }
}

function cachedFiles(view: StateView, target: UpstreamVersionId, ref: PackageRef | undefined): NamedFile[] {
  const id = ref && { ...ref, version: target.version as Version }
  return id === undefined
    ? []
    : view.upstreams.files(target).map(({ version: name, sha256 }) => ({ id, name, sha256 }))
}

/** Without one in package.json, npm sends the first paragraph of the readme. That stays in the Raft log. */
function descriptionOf(view: StateView, { metadata }: PackageVersion): string | undefined {
  const { description } = JSON.parse(view.npmManifest(metadata.id) ?? '{}')
  return metadata.description || (typeof description === 'string' ? description : undefined)
}

/** `ref` is absent if no package of this registry can have the name. */
async function findTarget(
  view: StateView,
  text: string,
  ofUpstream: boolean,
): Promise<{ readonly target: TakedownTarget; readonly ref: PackageRef | undefined }> {
  const { ref: typed, rest = '' } = splitAtVersion(text)
  const version = versionsOf({ name: typed }).parse(rest, 'version')
  const upstream = upstreamPackageNamed(typed)
  const ref = upstream ? unlessRefused(() => parsePackageRef(typed)) : parsePackageRef(typed, 'version')
  if (ref !== undefined && !ofUpstream) {
    const id = { ...ref, version }
    const found = view.version(id)?.metadata.id ?? (view.takedowns.of(id) && id)
    if (found !== undefined) return { target: found, ref }
    const record = view.package(ref)
    if (record && newestBuildOf(record, version)) throw versionNotFound(record, version)
  }
  if (upstream !== undefined) {
    const isSame = (each: UpstreamVersionId) =>
      releaseIdentity(each) === releaseIdentity({ ...upstream, version })
    const cached = (await view.upstreams.versions(upstream)).find(isSame)
    const target = { ...upstream, version: cached === undefined ? version : releaseOf(cached) }
    if (cached !== undefined || view.takedowns.of(target) !== undefined) return { target, ref }
    // The number of a cached content is made here, so nobody can know it beforehand.
    if (isPath({ name: typed })) throw noSuchContent(typed, version)
    if (ofUpstream) return { target, ref }
  }
  throw new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'version',
    message: `${text} was neither published here nor cached from an upstream`,
    help: "check the name and the version; a crate is cargo:NAME. To keep an upstream's version from being fetched, add --upstream",
  })
}

function noSuchContent(name: string, version: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'version',
    message: `${name} has no content ${version}, neither uploaded nor cached`,
    help: `\`ggen-market info ${name} --versions\` lists uploaded ones, and \`ggen-market upstream show ${name}\` cached ones`,
  })
}

/** @param typed `lodash`, `@types/node`, `types/node`, `crates/serde` or `pypi:requests` */
function upstreamPackageNamed(typed: string): Omit<UpstreamVersionId, 'version'> | undefined {
  const [, namespace, name = typed] = (!hasSlashes(typed) && /^@?([^/]+)\/(.+)$/.exec(typed)) || []
  const ref = { namespace, name: normalPrefixedName(name, 'version') ?? name } as PackageRef
  const { protocol, name: native } = upstreamNameOf(ref)
  if (!isUpstreamPackageName(protocol, native)) return undefined
  return { protocol, name: FORMATS[protocol].canonicalName(native) }
}

/** Yields every version with the files that it keeps: those of this registry newest first, then those of upstreams. */
async function* storedFiles(
  view: StateView,
): AsyncIterable<{ readonly target: TakedownTarget; readonly digests: readonly (Digest | undefined)[] }> {
  for (let before: number | undefined; before !== 0; ) {
    const batch = await view.listRecent(before, BATCH)
    for (const { id } of batch) {
      const contents = view.contents(id).map(({ sha256 }) => sha256)
      yield { target: id, digests: [...contents, view.version(id)?.metadata.readmeSha256] }
    }
    before = batch.at(-1)?.publishedIndex ?? 0
  }
  for await (const { protocol, name, version, sha256, evicted } of view.upstreams.allVersions())
    if (protocol !== 'oci')
      yield {
        target: { protocol, name, version: releaseOf({ protocol, name, version }) },
        digests: evicted ? [] : [sha256],
      }
}

async function findDependents(
  view: StateView,
  on: PackageRef,
  version: Version,
  work: LongWork,
  found: TakedownPreview['dependents'],
): Promise<void> {
  for (let after: PackageRef | undefined; found.length <= LIMITS.pageEntriesMax; ) {
    const batch = await view.listDependents(on, { after, limit: BATCH })
    for (const { record } of batch)
      for (const listing of record.versions.filter(({ unpublished }) => !unpublished).reverse()) {
        await work.step()
        const id = { ...record.ref, version: listing.version }
        for (const each of view.version(id)?.metadata.dependencies ?? []) {
          if (foldedKey(each) !== foldedKey(on)) continue
          if (admittedBy(each, [version])(version))
            found.push({ version: formatPackageId(id), requirement: requirementOf(each) })
        }
      }
    after = batch.at(-1)?.record.ref
    if (batch.length < BATCH) return
  }
}
