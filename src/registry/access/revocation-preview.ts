import type { AccessScope } from '../../access/access-scope.js'
import type { AccountKey, GrantedRole } from '../../access/access-store.js'
import { distrustedBy } from '../../access/distrust.js'
import { scopedRolesOf } from '../../access/people/token-scopes.js'
import { formatImage } from '../../model/image-name.js'
import { LIMITS } from '../../model/limit.js'
import type { KeyId } from '../../model/metadata.js'
import type { PackageId } from '../../model/package-id.js'
import type { ReadDemand } from '../../model/read-demand.js'
import type { NamedFile } from '../../model/release-file.js'
import { datedChange } from '../../state/access/distrusted-keys.js'
import { keyIdOf } from '../../trust/public-key.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { LongWork } from '../long-work.js'
import { addedSince, publishedSince } from '../policy/published-since.js'
import { openView } from '../read-view.js'
import type { FoundIdentity } from './sign-in.js'

/** What a revocation would end, besides the key itself. */
export interface RevocationPreview {
  /** Log index that the answer reflects. */
  readonly index: number
  /** Whether the key belongs to an account, has signed something, or was revoked. */
  readonly isKnown: boolean
  /** Newest first, and not more than a page has. */
  readonly versions: readonly PackageId[]
  readonly versionCount: number
  /** Those that were added to a version after its first one. Newest first, and not more than a page has. */
  readonly files: readonly NamedFile[]
  readonly fileCount: number
  /** Tags and manifests, and not more than a page has. */
  readonly images: readonly string[]
  readonly imageCount: number
  readonly accounts: readonly string[]
  /** Keys and tokens that were added with it, or with one that was. */
  readonly keys: readonly AccountKey[]
  readonly roles: readonly (GrantedRole & { readonly account: string })[]
  readonly identities: readonly FoundIdentity[]
}

/**
 * Returns what would be distrusted if somebody else had a key since a log time.
 * @throws DEADLINE, CANCELLED
 */
export async function previewRevocation(
  context: RegistryContext,
  keyId: KeyId,
  sinceMs: number,
  demand: ReadDemand,
  options: CallOptions = {},
): Promise<RevocationPreview> {
  await using view = await openView(context, demand, options)
  const { book } = view.accessFacts()
  const found = distrustedBy(
    view.access.accessChangesSince(sinceMs).map(datedChange),
    keyId,
    sinceMs,
    keyIdOf,
  )
  const work = new LongWork(context.clock, 'the search for its versions', LIMITS.matchMs, options)
  const versions: PackageId[] = []
  let versionCount = 0
  const wasStolen = (signer: KeyId, atMs: number) =>
    (found.keys.get(signer) ?? book.key(signer)?.distrustedSinceMs ?? Number.POSITIVE_INFINITY) <= atMs
  for await (const { id, publishedAtMs, signers } of publishedSince(view, sinceMs)) {
    await work.step()
    const isAffected = signers.every((signer) => wasStolen(signer, publishedAtMs))
    if (!isAffected || view.distrusted.has(id, publishedAtMs)) continue
    versionCount++
    if (versions.length < LIMITS.pageEntriesMax) versions.push(id)
  }
  const files: NamedFile[] = []
  for await (const { id, file } of addedSince(view, sinceMs)) {
    await work.step()
    const isAffected = file.signatures.every(({ keyId }) => wasStolen(keyId, file.addedAtMs))
    if (!isAffected || view.distrusted.hasFile(file)) continue
    if (view.shownVersion(id)?.publishedIndex !== file.addedIndex)
      files.push({ id, name: file.name, sha256: file.sha256 })
  }
  const images: string[] = []
  let imageCount = 0
  for await (const { ref, changedAtMs } of view.images.allRepositories()) {
    await work.step()
    for (const rows of changedAtMs < sinceMs ? [] : [view.images.allTags(ref), view.images.allManifests(ref)])
      for await (const row of rows) {
        await work.step()
        if (!wasStolen(row.keyId, row.pushedAtMs) || view.distrusted.hasPush(row)) continue
        if (imageCount++ < LIMITS.pageEntriesMax) images.push(formatImage(ref, row))
      }
  }
  const sees = (scope: AccessScope = {}) => view.visibility.sees(scope)
  const keys = [...found.keys.keys()].map((each) => book.key(each))
  return {
    index: view.appliedIndex,
    isKnown: book.key(keyId) !== undefined || view.key(keyId) !== undefined,
    versions,
    versionCount,
    files: files.slice(0, LIMITS.pageEntriesMax),
    fileCount: files.length,
    images,
    imageCount,
    accounts: [...found.accounts].filter((name) => book.account(name)?.endedIndex === undefined),
    keys: keys.filter(
      (key) =>
        key !== undefined &&
        key.keyId !== keyId &&
        key.revoked === undefined &&
        sees(key.invitation?.scope) &&
        scopedRolesOf(key.token).every(({ scope }) => sees(scope)),
    ) as AccountKey[],
    roles: found.roles.flatMap(({ name, index }) => {
      const granted = book.account(name)?.roles.find((each) => each.index === index)
      return granted === undefined || !sees(granted.scope) ? [] : [{ account: name, ...granted }]
    }),
    identities: found.identities.flatMap(({ name, index }) => {
      const trusted = book.account(name)?.identities?.find((each) => each.index === index)
      return trusted === undefined || !sees(trusted.scope) ? [] : [{ ...trusted, account: name }]
    }),
  }
}
