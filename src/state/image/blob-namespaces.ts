import { isRestricted } from '../../access/authority.js'
import type { Digest } from '../../model/content-hash.js'
import { EMPTY_DIGEST, type RepositoryRef } from '../../model/image-name.js'
import type { Namespace } from '../../model/package-id.js'
import type { ApplyContext } from '../apply-context.js'
import { addBlobReference, removeBlobReference } from '../blob/blob-references.js'
import { keys } from '../key-layout.js'
import { bodyEncoder, readBody, type StateReader } from '../stored-value.js'
import { addRepository, removeRepository } from './blob-repositories.js'

/**
 * Returns how many references to a blob the images of each namespace have. So a request by hash alone learns nothing about restricted ones.
 * A restricted namespace stays listed with 0, because the bytes may still be on the disks.
 */
export function readBlobNamespaces(reader: StateReader, digest: Digest): Map<Namespace, number> {
  return new Map(
    readBody(reader, keys.blobNamespaces(digest), (input) =>
      input.list(() => [input.text() as Namespace, input.uint()] as const),
    ),
  )
}

/** Adds or removes the reference of a link or a manifest to its blob. After a takedown there is none to remove. */
export function countReference(
  { writer, access }: Pick<ApplyContext, 'writer' | 'access'>,
  ref: RepositoryRef,
  { digest, sizeBytes }: { readonly digest: Digest; readonly sizeBytes: number },
  step: 1 | -1,
): void {
  if (digest === EMPTY_DIGEST) return
  if (step > 0) {
    addRepository(writer, digest, ref)
    addBlobReference(writer, digest, sizeBytes)
  } else if (removeRepository(writer, digest, ref)) removeBlobReference(writer, digest)
  else return
  const { namespace } = ref
  if (namespace === undefined) return
  const all = readBlobNamespaces(writer, digest)
  const count = (all.get(namespace) ?? 0) + step
  if (count > 0 || isRestricted({ settings: access }, { namespace })) all.set(namespace, count)
  else all.delete(namespace)
  if (all.size === 0) return writer.delete(keys.blobNamespaces(digest))
  const out = bodyEncoder()
  writer.put(keys.blobNamespaces(digest), out.list([...all], ([name, n]) => out.text(name).uint(n)).view())
}
