import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { isPath, versionsOf } from '../../model/name-prefix.js'
import type { VersionTag } from '../../model/package-description.js'
import { formatPackageId, type PackageId, packageKey } from '../../model/package-id.js'
import { LATEST_TAG, type TagName } from '../../model/tag-name.js'
import type { Version } from '../../model/version.js'
import type { RemoveTag, SetTag } from '../../trust/package-change.js'
import { changedIndexOf, latestOf, type PackageRecord, type VersionListing } from './packages.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/**
 * The tags that readers see: those that are stored, and `latest`, which every package has until all its versions are unpublished. It is the stored one unless that version was
 * yanked, so that nobody installs a yanked version without naming it.
 */
export function tagsOf(record: PackageRecord): readonly VersionTag[] {
  const { tags = [] } = record
  const stored = tags.find(({ name }) => name === LATEST_TAG)
  const isYanked = record.versions.some(({ version, yanked }) => yanked && version === stored?.version)
  // A deleted path has no `latest`.
  const earlier = isPath(record.ref) ? [] : record.versions
  const shown = latestOf(record) ?? earlier.findLast(({ unpublished }) => !unpublished)
  if (shown === undefined || (stored !== undefined && !isYanked)) return tags
  return [{ name: LATEST_TAG, version: shown.version }, ...tags.filter((tag) => tag !== stored)]
}

/** The version that the tag `latest` stands for; undefined if all versions are yanked. Searches read and show it. */
export function taggedLatestOf(record: PackageRecord): VersionListing | undefined {
  const stored = record.tags?.find(({ name }) => name === LATEST_TAG)
  const tagged =
    stored && record.versions.find(({ version, yanked }) => version === stored.version && !yanked)
  return tagged ?? latestOf(record)
}

/**
 * The record after a change of tags; the same object if the change is already in place.
 * @param known the record that the signer can know: without the version that the same entry publishes
 * @throws VERSION_NOT_FOUND, PACKAGE_CHANGED, LIMIT_EXCEEDED, INVALID_ARGUMENT
 */
export function withTagChange(
  record: PackageRecord,
  change: SetTag | RemoveTag,
  known = record,
): PackageRecord {
  checkExpected(known, change.expectedIndex)
  if (isPath(record.ref)) throw pathHasNoTags(record)
  const tag = change.action === 'setTag' ? listed(record, change) : undefined
  return withTag(record, change.tag, tag)
}

/**
 * The record with a tag set, or removed if there is no version. `latest` needs no entry for the version that is the latest anyway: npm
 * sends it with every publish, and it must not hold the package at that version.
 */
function withTag(record: PackageRecord, name: TagName, version: Version | undefined): PackageRecord {
  const { tags = [] } = record
  const before = tags.find((tag) => tag.name === name)
  const isImplied = name === LATEST_TAG && version === latestOf(record)?.version
  const after = isImplied ? undefined : version
  if (before?.version === after) return record
  const others = tags.filter((tag) => tag !== before)
  if (after === undefined) return { ...record, tags: others }
  if (others.length >= LIMITS.tagsPerPackageMax) throw tooMany(record)
  const sorted = [...others, { name, version: after }].sort((a, b) => (a.name < b.name ? -1 : 1))
  return { ...record, tags: sorted }
}

/**
 * The record after a publish under another tag than `latest`, which leaves `latest` where it was, also if the new version is the highest:
 * `npm publish --tag beta` offers the version only to those who ask for it.
 * @param before without the new version
 */
export function withLatestKept(record: PackageRecord, before: PackageRecord): PackageRecord {
  const version = latestOf(before)?.version
  const isStored = record.tags?.some(({ name }) => name === LATEST_TAG)
  return version === undefined || isStored === true ? record : withTag(record, LATEST_TAG, version)
}

/** The version that a tag is to stand for, as published. */
function listed(record: PackageRecord, { id }: SetTag): Version {
  const identity = versionsOf(id).identity(id.version)
  const found = record.versions.find(
    ({ version, unpublished }) => versionsOf(id).identity(version) === identity && !unpublished,
  )
  if (found === undefined) throw versionMissing(record, id)
  return found.version
}

export function versionMissing({ ref }: PackageRecord, id: PackageId): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_NOT_FOUND',
    field: 'arguments.version',
    message: `there is no version ${formatPackageId(id)}`,
    help: `list the versions of ${packageKey(ref)}`,
  })
}

/** Refuses a change that was made without knowing the last one. @throws PACKAGE_CHANGED */
export function checkExpected(record: PackageRecord, expectedIndex: number | undefined): void {
  const changedIndex = changedIndexOf(record)
  if (expectedIndex === undefined || expectedIndex === changedIndex) return
  throw new MarketplaceError({
    reason: 'PACKAGE_CHANGED',
    field: 'arguments.expectedIndex',
    message: `${packageKey(record.ref)} changed at log index ${changedIndex}, after ${expectedIndex}`,
    help: 'read the package again, then repeat the change if it is still right',
    details: { changedIndex: String(changedIndex) },
  })
}

function tooMany({ ref }: PackageRecord): MarketplaceError {
  return new MarketplaceError({
    reason: 'LIMIT_EXCEEDED',
    field: 'arguments.tag',
    message: `${packageKey(ref)} has ${LIMITS.tagsPerPackageMax} tags, the limit`,
    help: 'remove one first',
    details: { limit: String(LIMITS.tagsPerPackageMax) },
  })
}

/** Moving `latest` would replace the content without a rule. */
function pathHasNoTags({ ref }: PackageRecord): MarketplaceError {
  return new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'arguments.tag',
    message: `${ref.name} is a path, which has no tags`,
    help: 'upload the content to another path',
  })
}
