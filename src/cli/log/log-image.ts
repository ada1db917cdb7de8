import type { KnownLog } from '../../client/calls/log-calls.js'
import type { MarketplaceClient } from '../../client/marketplace-client.js'
import { MarketplaceError } from '../../model/error.js'
import { formatDigest, formatImage, parseImage, repositoryName } from '../../model/image-name.js'
import { packageKey } from '../../model/package-id.js'
import { sha256Hex } from '../../trust/sha256.js'
import { type ImageEvent, imageEventOf } from '../../trust/transparency/image-event.js'
import type { RegistryEvent } from '../../trust/transparency/registry-event.js'

export interface ImageHistory {
  /** Oldest first. */
  readonly entries: readonly { readonly position: number; readonly event: RegistryEvent }[]
  /** What a tag or a digest gives now. The log has its push. */
  readonly digest?: string | undefined
  readonly summary: string
}

/**
 * Reads the whole log for the entries of a repository, a tag or a digest. For the last two, checks that a pull gives what was pushed last.
 * @param newest returns a checkpoint with every acknowledged write
 * @throws VERIFICATION_FAILED, VERSION_NOT_FOUND, NOT_ALLOWED
 */
export async function imageHistory(
  client: Pick<MarketplaceClient, 'images' | 'log'>,
  text: string,
  newest: () => Promise<KnownLog>,
): Promise<ImageHistory> {
  const { ref, reference } = parseImage(text)
  const pulled = reference && (await client.images.getManifest(ref, reference))
  const isAbout = (change: ImageEvent) =>
    reference === undefined ||
    ('tag' in reference ? change.tags.includes(reference.tag) : change.digest === reference.digest)
  const entries = []
  let pushed: ImageEvent['digest'] | undefined
  for await (const entry of client.log.entries(await newest())) {
    const change = imageEventOf(entry.event)
    if (change === undefined || packageKey(change.ref) !== packageKey(ref)) continue
    if (isAbout(change)) entries.push(entry)
    if (pulled === undefined || entry.event.index > pulled.index) continue
    if (change.action === 'putManifest' && isAbout(change)) pushed = change.digest
    const removes =
      change.action === 'deleteManifest' ||
      (change.action === 'deleteTag' && reference && 'tag' in reference && isAbout(change))
    if (removes && change.digest === pushed) pushed = undefined
  }
  if (reference === undefined || pulled === undefined)
    return { entries, summary: `the log has no other entry about ${repositoryName(ref)}` }
  const [image, digest] = [
    formatImage(ref, reference),
    formatDigest(sha256Hex(pulled.content) as ImageEvent['digest']),
  ]
  if (pushed !== undefined && formatDigest(pushed) === digest)
    return { entries, digest, summary: `${image} is ${digest}, as the log says` }
  throw new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: 'image',
    message: `this node gives ${digest} for ${image}, but the log has ${pushed === undefined ? 'no such push' : formatDigest(pushed)}`,
    help: 'ask another node with --endpoint, and tell an admin of the registry',
  })
}
