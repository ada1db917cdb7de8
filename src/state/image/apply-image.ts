import { claimantsOf } from '../../access/authority.js'
import type { ImageCommand } from '../../model/command.js'
import { LIMITS } from '../../model/limit.js'
import { readImageChange } from '../../trust/image-change.js'
import { keyIdOf } from '../../trust/public-key.js'
import { proofOfSignature } from '../../trust/transparency/registry-event.js'
import { keepPackageStatement } from '../access/recorded-change.js'
import { verifiedChange } from '../access/signed-statement.js'
import { type ApplyContext, accessFacts } from '../apply-context.js'
import { checkHolders } from '../blob/holders.js'
import { checkNotCollected } from '../blob/shared-garbage.js'
import { appendChanges } from '../change-feed.js'
import { type CommandResult, refusalError, refusalOf } from '../command-result.js'
import { isUnclaimed } from '../package/free-names.js'
import { claim, keepKey, readOwnership } from '../package/ownership.js'
import { checkNotTakenDown } from '../takedown/takedowns.js'
import { recordImageEvent } from '../transparency/record-event.js'
import { planImageChange } from './image-plan.js'
import { RepositoryWriter } from './repository-writer.js'

/**
 * Applies a signed change to a repository of images. Checks in this order: signature, text, request id and age (`verifiedChange`), the
 * change itself (`planImageChange`), the copies of an uploaded blob. Repeating a push succeeds, and only puts off cleanup.
 */
export function applyImageChange(context: ApplyContext, command: ImageCommand): CommandResult {
  const { writer, counters, index } = context
  const { statement, requestId, leaseEndMs } = command
  let changed = false
  const refusal = refusalOf(() => {
    const change = verifiedChange(context, statement, requestId, readImageChange)
    const { ref } = change
    const signer = { keyId: keyIdOf(statement.publicKey), publicKey: statement.publicKey }
    // The key of a build may expire during a long upload.
    const facts = { ...accessFacts(context), uploadMs: change.action === 'linkBlob' ? LIMITS.uploadMs : 0 }
    const { uploaded, event, write } = planImageChange(writer, facts, { ...command, change, signer })
    const unsafe =
      uploaded &&
      (checkNotTakenDown(context, undefined, [uploaded], leaseEndMs) ??
        checkHolders(context, command) ??
        checkNotCollected(context, [uploaded], leaseEndMs))
    if (unsafe) throw refusalError(unsafe)
    const isClaim = readOwnership(writer, ref) === undefined && isUnclaimed(writer, facts, ref)
    const rows = new RepositoryWriter(context, ref)
    write(rows)
    rows.finish()
    changed = rows.changes.length > 0
    if (changed) appendChanges(context, rows.changes, rows.blobs)
    if (!changed || event === undefined) return
    const isScanner = facts.book.key(signer.keyId)?.token?.scan === true
    if (!isScanner && isClaim) claim(context, ref, claimantsOf(facts.book, [signer.keyId]))
    keepKey(writer, signer, { index, logTimeMs: counters.logTimeMs })
    keepPackageStatement(context, statement)
    recordImageEvent(context, event, { ...signer, proofSha256: proofOfSignature(statement.signature) })
  })
  return refusal ?? { type: 'packageChanged', changed, index }
}
