import { MarketplaceError } from '../model/error.js'

/** The calls that deleting needs. The command and the web UI each make them in their own way. */
export interface RepositoryCalls {
  /** All pages of them. None if the repository is gone. */
  tags(): Promise<readonly { readonly tag: string; readonly isImmutable?: boolean }[]>
  manifests(): Promise<readonly { readonly digest: string; readonly parents?: number }[]>
  deleteManifest(digest: string): Promise<unknown>
}

/**
 * Deletes all manifests of a repository with their tags, each index before its parts. Running it again continues.
 * @returns how many it deleted
 * @throws VERSION_EXISTS before it deletes any, if a tag is immutable
 */
export async function deleteRepository(calls: RepositoryCalls): Promise<number> {
  const immutable = (await calls.tags()).find(({ isImmutable }) => isImmutable)
  if (immutable !== undefined)
    throw new MarketplaceError({
      reason: 'VERSION_EXISTS',
      message: `nothing was deleted: the tag ${immutable.tag} is immutable`,
      help: 'an owner can lift the rule: ggen-market policy set NAMESPACE --immutable-tags off',
    })
  let count = 0
  for (;;) {
    const unnamed = (await calls.manifests()).filter(({ parents = 0 }) => Number(parents) === 0)
    if (unnamed.length === 0) return count
    for (const { digest } of unnamed) await calls.deleteManifest(digest)
    count += unnamed.length
  }
}
