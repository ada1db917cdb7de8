// The errors of this file are stored with their requests and hashed, so released texts never change.

import type { NamePattern } from '../../access/upstream/upstream.js'
import { imageSpellings } from '../../access/upstream/upstream-image-names.js'
import { covers } from '../../access/upstream/upstream-names.js'
import { MarketplaceError } from '../../model/error.js'
import { FORMATS, managerOf, upstreamNameOf } from '../../model/format.js'
import { isRepository, repositoryName } from '../../model/image-name.js'
import { isPath } from '../../model/name-prefix.js'
import type { PackageRef } from '../../model/package-id.js'
import { packageKey, parsePackageRef } from '../../model/package-id.js'
import { LISTINGS_CLUSTER_VERSION } from '../../model/upstream-package.js'
import type { ApplyContext } from '../apply-context.js'
import { RepositoryRows } from '../image/image-rows.js'
import { keys } from '../key-layout.js'
import { readPackage } from '../package/packages.js'
import type { StateReader } from '../stored-value.js'
import { bodyEncoder, readBody } from '../stored-value.js'
import { readUpstreamSettings } from './upstream-settings.js'

/** What installers get under a name: only the versions of its upstream, or those of this registry too. */
export type Unhiding = 'upstream' | 'merged'

interface UnhiddenName {
  readonly isMerged: boolean
  /** The reserved prefixes that it is an exception to. Any other reservation counts more. */
  readonly prefixes: readonly string[]
  /** As the admin has spelled it. Empty if only the folded name is known. */
  readonly name: string
}

/** Returns undefined unless an admin has given the name back to its upstream, and has not reserved it since. */
export function unhidingOf(reader: StateReader, ref: PackageRef): Unhiding | undefined {
  const stored = readUnhidden(reader, ref)
  if (stored === undefined) return undefined
  // At the upstream, a similar name can be the package of somebody else.
  if (stored.name !== '' && stored.name !== spellingOf(ref)) return undefined
  if (!reservationsOf(reader, ref).every((each) => stored.prefixes.includes(each))) return undefined
  return stored.isMerged ? 'merged' : 'upstream'
}

/** @returns whether something changed. @throws PACKAGE_NOT_FOUND, INVALID_ARGUMENT */
export function unhide(
  { writer, clusterVersion }: ApplyContext,
  ref: PackageRef,
  isMerged: boolean,
): boolean {
  const reservations = clusterVersion < LISTINGS_CLUSTER_VERSION ? [] : reservationsOf(writer, ref)
  const isImage = isRepository(ref) && clusterVersion >= LISTINGS_CLUSTER_VERSION
  const own = isImage ? new RepositoryRows(writer, ref).repository() : readPackage(writer, ref)
  const before = readUnhidden(writer, ref)
  if (own === undefined && reservations.length === 0 && !isMerged && !before?.isMerged)
    throw new MarketplaceError({
      reason: 'PACKAGE_NOT_FOUND',
      field: 'arguments.package',
      message: `there is no package ${packageKey(ref)} here, so it hides nothing`,
      help: 'check the name',
    })
  if (isMerged) checkMergeable(ref, own?.ref ?? ref)
  const prefixes = reservations.filter((each) => each.endsWith('*'))
  // Such an entry is empty, as in cluster version 5.
  const isPlain = !isMerged && prefixes.length === 0
  const after: UnhiddenName = { isMerged, prefixes, name: isPlain ? '' : spellingOf(ref) }
  if (JSON.stringify(before) === JSON.stringify(after)) return false
  const out = bodyEncoder()
  if (!isPlain)
    out
      .bool(isMerged)
      .list(prefixes, (each) => out.text(each))
      .text(after.name)
  writer.put(keys.unhidden(ref), out.view())
  return true
}

/** Returns the name of an entry as it is spelled. @param folded the name in its key */
export function unhiddenRef(reader: StateReader, folded: PackageRef): PackageRef {
  if (isRepository(folded)) return folded
  const name = readUnhidden(reader, folded)?.name
  if (!name) return readPackage(reader, folded)?.ref ?? folded
  return parsePackageRef(FORMATS[managerOf(folded)].qualifiedName(name))
}

function checkMergeable(ref: PackageRef, own: PackageRef): void {
  const refused = (message: string, help: string) =>
    new MarketplaceError({ reason: 'INVALID_ARGUMENT', field: 'arguments.package', message, help })
  if (isPath(ref))
    throw refused(
      `${packageKey(ref)} is a path, which has one content`,
      'upload your file outside the folder of the upstream',
    )
  if (spellingOf(own) !== spellingOf(ref))
    throw refused(
      `the package here is spelled ${packageKey(own)}`,
      'only packages with the same name can be merged',
    )
}

function readUnhidden(reader: StateReader, ref: PackageRef): UnhiddenName | undefined {
  return readBody(reader, keys.unhidden(ref), (input) => {
    if (input.remaining === 0) return { isMerged: false, prefixes: [], name: '' }
    return { isMerged: input.bool(), prefixes: input.list(() => input.text()), name: input.text() }
  })
}

function reservationsOf(reader: StateReader, ref: PackageRef): NamePattern[] {
  const { upstreams, reserved } = readUpstreamSettings(reader)
  const names = isRepository(ref)
    ? imageSpellings(upstreams, repositoryName(ref)).map((name) => ({ protocol: 'oci' as const, name }))
    : [upstreamNameOf(ref)]
  return reserved.filter((pattern) => names.some((of) => covers(pattern, of)))
}

function spellingOf(ref: PackageRef): string {
  if (isRepository(ref)) return repositoryName(ref)
  const { protocol, name } = upstreamNameOf(ref)
  return FORMATS[protocol].canonicalName(name)
}
