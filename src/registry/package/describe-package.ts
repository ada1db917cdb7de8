import { isRestricted } from '../../access/authority.js'
import { CARGO } from '../../formats/cargo/model/cargo-format.js'
import { NO_INDEX_METADATA } from '../../model/index-metadata.js'
import { versionsOf } from '../../model/name-prefix.js'
import type { DescribedVersion, PackageDemand, PackageHead } from '../../model/package-description.js'
import { indexBytesOf } from '../../model/package-description.js'
import type { PackageRef } from '../../model/package-id.js'
import type { Version } from '../../model/version.js'
import { changedAtMsOf, changedIndexOf, type PackageRecord } from '../../state/package/packages.js'
import { tagsOf } from '../../state/package/tags.js'
import type { StateView } from '../../state/state-view.js'
import { Names } from '../access/names.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { openView } from '../read-view.js'
import { describeFiles, requirePackage } from './lookup.js'

/** Versions in one part. A version has some kilobytes, so a part is well below the limit of a message. */
const PART_VERSIONS = 64
/** The manifests of a part, unless it has only one. */
const PART_MANIFEST_BYTES_MAX = 1024 * 1024
/** A larger one would not fit into a message. */
const MANIFEST_BYTES_MAX = 3 * 1024 * 1024
/** About what one file of a version takes in a message. */
export const FILE_BYTES = 1_024
/** Versions whose archives are read at once. */
const READS_MAX = 8

/** A part of the description of a package. Every part repeats the head. */
export interface PackagePart extends PackageHead {
  readonly index: number
  readonly versions: readonly DescribedVersion[]
}

/**
 * Yields everything about a package at one log index, in one or more parts.
 * @throws PACKAGE_NOT_FOUND
 */
export async function* describePackage(
  context: RegistryContext,
  ref: PackageRef,
  demand: PackageDemand,
  options: CallOptions = {},
): AsyncGenerator<PackagePart, void, undefined> {
  await using view = await openView(context, demand, options)
  const record = requirePackage(view, ref)
  const names = new Names(view)
  const head: PackageHead = {
    ref: record.ref,
    changedIndex: changedIndexOf(record),
    changedAtMs: changedAtMsOf(record),
    tags: tagsOf(record),
    ...(await names.ownersOf(context, record.ref)),
    ...movedOf(view, record.ref),
    ...takenDownOf(view, record),
    ...(isRestricted(view.accessFacts().book, ref) && { restricted: true }),
  }
  const isAsked = askedAmong(record.ref, demand.versions)
  const shown = record.versions.filter(({ version, unpublished }) => !unpublished && isAsked(version))
  let [versions, manifestBytes]: [DescribedVersion[], number] = [[], 0]
  let hasReadArchives = false
  const readArchive: ReadArchive = (content) => {
    hasReadArchives = true
    return context.manifests.read(content)
  }
  for (let from = 0; from < shown.length; from += READS_MAX) {
    const ids = shown.slice(from, from + READS_MAX).map(({ version }) => ({ ...record.ref, version }))
    for (const next of await Promise.all(ids.map((id) => describeVersion(view, id, demand, readArchive)))) {
      if (next === undefined) continue
      const bytes = indexBytesOf(next) + (next.files?.length ?? 0) * FILE_BYTES
      // Archives take long to read, and a client gives up on a silent node.
      const isDue = hasReadArchives || manifestBytes + bytes > PART_MANIFEST_BYTES_MAX
      if (versions.length === PART_VERSIONS || (versions.length > 0 && isDue)) {
        yield { index: view.appliedIndex, ...head, versions }
        ;[versions, manifestBytes, hasReadArchives] = [[], 0, false]
      }
      versions.push({
        ...next,
        publisher: names.publisherOf(next.version),
        ...(names.isFromJob(next.version) && { isFromJob: true }),
      })
      manifestBytes += bytes
    }
  }
  yield { index: view.appliedIndex, ...head, versions }
}

type ReadArchive = RegistryContext['manifests']['read']

/** @throws INVALID_VERSION */
function askedAmong(ref: PackageRef, asked: readonly string[] = []): (version: Version) => boolean {
  if (asked.length === 0) return () => true
  const { identity, parse } = versionsOf(ref)
  const identities = new Set(asked.map((each) => identity(parse(each, 'versions'))))
  return (version) => identities.has(identity(version))
}

function takenDownOf(
  view: StateView,
  { ref, versions }: PackageRecord,
): Pick<PackageHead, 'takenDownCrates'> {
  const takenDownCrates = versions.flatMap(({ version, unpublished, publishedAtMs }) => {
    const cargo = unpublished && view.facts({ ...ref, version })?.cargo
    const sha256 = cargo && view.takedowns.of({ ...ref, version })?.sha256
    return cargo && sha256 ? [{ version, sha256, publishedAtMs, cargo }] : []
  })
  return takenDownCrates.length === 0 ? {} : { takenDownCrates }
}

function movedOf(
  { upstreams }: StateView,
  ref: PackageRef,
): Pick<PackageHead, 'indexAliases' | 'isUnhidden' | 'isMerged'> {
  const indexAliases = CARGO.hasName(ref)
    ? [...new Set([...upstreams.indexAliases(), ...upstreams.indexAliases(ref)])]
    : []
  const unhiding = upstreams.unhiding(ref)
  return {
    ...(indexAliases.length > 0 && { indexAliases }),
    ...(unhiding === 'upstream' && { isUnhidden: true }),
    ...(unhiding === 'merged' && { isMerged: true }),
  }
}

async function describeVersion(
  view: StateView,
  id: Parameters<StateView['version']>[0],
  { npmManifests = false, indexMetadata = false }: PackageDemand,
  readArchive: ReadArchive,
): Promise<DescribedVersion | undefined> {
  const version = view.version(id)
  if (version === undefined) return undefined
  const files = describeFiles(view, id)
  if (files !== undefined) {
    const plain = { version: view.dated(version), facts: NO_INDEX_METADATA, files }
    if (!indexMetadata) return plain
    const indexed = files.map((file) => ({ ...file, indexMetadata: view.fileMetadata(id, file.identity) }))
    return indexBytesOf({ files: indexed }) > PART_MANIFEST_BYTES_MAX ? plain : { ...plain, files: indexed }
  }
  const derive = async () => version.content && readArchive(version.content)
  const facts = view.facts(id) ?? (await derive())?.facts ?? NO_INDEX_METADATA
  const described = { version: view.dated(version), facts, npmSignature: facts.npm && view.npmSignature(id) }
  if (!npmManifests || facts.npm === undefined) return described
  const npmManifest = view.npmManifest(id) ?? (await derive())?.npmManifest
  return Buffer.byteLength(npmManifest ?? '') > MANIFEST_BYTES_MAX ? described : { ...described, npmManifest }
}
