// Public repositories have wrong checksum files that nobody may repair. A node records the hash of such a file when it refuses it. A later rule
// that allows exactly that name and version accepts those bytes, and no others.

import type { Digest } from '../../model/content-hash.js'
import { MarketplaceError } from '../../model/error.js'
import { newRequestId } from '../../model/request-id.js'
import type { UpstreamVersionId } from '../../model/upstream-package.js'
import { LISTINGS_CLUSTER_VERSION, releaseOf } from '../../model/upstream-package.js'
import type { StateView } from '../../state/state-view.js'
import type { RemoteFile } from '../../upstream/download.js'
import { allowsOnly } from '../../upstream/upstream-rules.js'
import type { RegistryContext } from '../context.js'
import { allowCommand } from './upstream-refusals.js'

/** A HASH_MISMATCH that an admin can override. */
export class WrongChecksum extends MarketplaceError {
  constructor(
    refusal: MarketplaceError,
    /** Of the bytes that came. */
    readonly sha256: Digest,
  ) {
    super(refusal)
  }
}

/** Lets a download also pass with the pinned hash. Otherwise it fails with {@link WrongChecksum}. */
export function withOverride(file: RemoteFile, pinned: Digest | undefined): RemoteFile {
  if (file.hash === undefined) return file
  let received = ''
  const accepts = (sha256: string) => {
    received = sha256
    return sha256 === pinned
  }
  return {
    ...file,
    hash: { ...file.hash, accepts },
    mismatch: (found) => new WrongChecksum(file.mismatch(found) as MarketplaceError, received as Digest),
  }
}

/** Returns the hash that an admin has accepted for a file. A rule from before its refusal was made for another purpose. */
export function pinnedHashOf(view: StateView, id: UpstreamVersionId): Digest | undefined {
  const mismatch = view.upstreams.mismatch(id)
  if (mismatch === undefined) return undefined
  const later = view.upstreams.settings.rules.filter(({ setIndex }) => setIndex > mismatch.index)
  return later.some((rule) => allowsOnly(rule, id)) ? mismatch.sha256 : undefined
}

/** @returns the refusal, which names the rule once the hash is recorded */
export async function recordMismatch(
  { state, random }: Pick<RegistryContext, 'state' | 'random'>,
  { protocol, name, version }: UpstreamVersionId,
  refusal: WrongChecksum,
): Promise<MarketplaceError> {
  if (state.applied.clusterVersion < LISTINGS_CLUSTER_VERSION) return refusal
  const { sha256, reason, field, message, details } = refusal
  const mismatch = { protocol, name, version, sha256 }
  try {
    await state.propose({ type: 'upstream', requestId: newRequestId(random), mismatch })
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    return refusal
  }
  const command = allowCommand(mismatch, releaseOf(mismatch), `checksum-${sha256.slice(0, 8)}`)
  const help = `nothing was kept. If the file with sha256 ${sha256} is right, an admin can accept it: ${command}`
  return new MarketplaceError({ reason, field, message, details, help })
}
