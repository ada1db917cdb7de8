import { isReserved, patternFor, upstreamFor } from '../../access/upstream/upstream-names.js'
import { upstreamNameOf } from '../../format/format.js'
import { isRepository, repositoryName } from '../../model/image-name.js'
import type { PackageRef } from '../../model/package-id.js'
import { type RefusedResult, refused } from '../command-result.js'
import type { StateReader } from '../stored-value.js'
import { readUpstreamSettings } from './upstream-settings.js'

// The errors of this file are stored with their requests and hashed, so released texts never change.

/**
 * Refuses a new package or repository under a name that an upstream answers for. Otherwise whoever publishes here could replace a package that everybody
 * installs from there. The caller checks that the package is new, or unhidden.
 */
export function checkNameIsOwn(reader: StateReader, ref: PackageRef): RefusedResult | undefined {
  const { upstreams, reserved } = readUpstreamSettings(reader)
  if (upstreams.length === 0) return undefined
  const { protocol, name } = isRepository(ref)
    ? { protocol: 'oci' as const, name: repositoryName(ref) }
    : upstreamNameOf(ref)
  // A repository `nginx` also hides `library/nginx`.
  const isShort = isRepository(ref) && ref.namespace === undefined
  const upstream =
    upstreamFor(upstreams, protocol, name) ??
    (isShort ? upstreamFor(upstreams, protocol, `library/${name}`) : undefined)
  if (upstream === undefined || isReserved(reserved, { protocol, name })) return undefined
  return refused({
    reason: 'NAME_NOT_RESERVED',
    field: 'metadata.id.name',
    message: `the name ${name} belongs to the upstream registry ${upstream.upstream}`,
    help: `an admin can reserve it for this registry: ggen-market upstream reserve '${patternFor({ protocol, name })}'`,
    details: { upstream: upstream.upstream },
  })
}
