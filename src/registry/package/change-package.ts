import type { OwnersReceipt } from '../../interface/registry.js'
import { assert } from '../../model/assert.js'
import type { RequestId, SignedStatement } from '../../model/command.js'
import { refusalError } from '../../state/command-result.js'
import { verifyStatement } from '../../trust/statement.js'
import { checkStatementSize } from '../access/access.js'
import { proposeFor } from '../access/caller-protocol.js'
import type { Unstamped } from '../answer.js'
import type { CallOptions, RegistryContext } from '../context.js'
import { requireRequestId } from './change.js'

/**
 * Sets or removes a tag, or unpublishes a version. Idempotent.
 * @throws SIGNATURE_INVALID, SIGNATURE_STALE, INVALID_ARGUMENT, INVALID_NAME, NOT_OWNER, PACKAGE_NOT_FOUND, VERSION_NOT_FOUND,
 *   PACKAGE_CHANGED, UNPUBLISH_REFUSED, LIMIT_EXCEEDED, MEMBERS_OUTDATED, NOT_PROPOSED, OUTCOME_UNKNOWN
 */
export async function changePackage(
  { state, verifier }: Pick<RegistryContext, 'state' | 'verifier'>,
  statement: SignedStatement,
  parseIdInput: RequestId | undefined,
  options: CallOptions = {},
): Promise<Unstamped<OwnersReceipt>> {
  const requestId = requireRequestId(parseIdInput)
  checkStatementSize(statement)
  // The members verify it again. This only keeps what cannot be valid out of the log.
  verifyStatement('change', statement, verifier)
  const command = { type: 'packageChange', requestId, statement } as const
  const { result } = await proposeFor(state, command, options)
  if (result.type === 'refused') throw refusalError(result)
  assert(
    result.type === 'packageChanged',
    () => `a change to a package had the unexpected result ${result.type}`,
  )
  return { index: result.index, changed: result.changed }
}
