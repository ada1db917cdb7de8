import { isUrl } from '../../model/address.js'
import { MarketplaceError } from '../../model/error.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, exitCodeOf } from '../exit-code.js'
import { checkBackupAge, checkBackupRights } from './backup-check.js'
import { checkShownCertificates } from './certificate-check.js'
import { judgeClocks } from './clock-check.js'
import { type Finding, ok, problem } from './finding.js'
import { checkImportedGroups } from './imported-group-check.js'
import { judgeMembers } from './member-check.js'
import { checkOldAddresses } from './old-address-check.js'
import { judgeSpace } from './space-check.js'

/** How long the command tries to reach a node: one that should answer, and one that may not have been started yet. */
const TIMEOUT_SECONDS = 8
const TIMEOUT_SECONDS_NEW = 2

/**
 * Checks a cluster from outside, through any node that answers.
 * @param isNew no node of it was ever started, as far as this machine knows: then nobody has to answer
 */
export async function checkCluster(
  context: CommandContext,
  endpoints: readonly string[],
  isNew: boolean,
): Promise<readonly Finding[]> {
  const { authority } = await context.clusterPlace(endpoints)
  try {
    const { status, askedAt } = await context.withCluster(
      async (client) => {
        const startMs = Date.now()
        const found = await client.clusterStatus()
        const endMs = Date.now()
        return { status: found, askedAt: { nowMs: (startMs + endMs) / 2, marginMs: (endMs - startMs) / 2 } }
      },
      isNew ? TIMEOUT_SECONDS_NEW : TIMEOUT_SECONDS,
      endpoints,
    )
    return [
      ...judgeMembers(status),
      ...judgeSpace(status),
      ...checkBackupAge(status, askedAt.nowMs),
      // Without a leader, these reads would only wait.
      ...(status.leader ? await context.withCluster(checkBackupRights, TIMEOUT_SECONDS, endpoints) : []),
      ...(status.leader ? await context.withCluster(checkOldAddresses, TIMEOUT_SECONDS, endpoints) : []),
      ...(status.leader ? await context.withCluster(checkImportedGroups, TIMEOUT_SECONDS, endpoints) : []),
      ...judgeClocks(status, askedAt),
      // The client addresses of the nodes behind a URL may be those of another network.
      ...(endpoints.some(isUrl) ? [] : await checkShownCertificates(status.nodes, authority, Date.now())),
    ]
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    if (isNew && error.reason === 'UNREACHABLE')
      return [ok('answers', `no member answers yet at ${endpoints.join(', ')}, as before the first start`)]
    const isSilent = exitCodeOf(error) === EXIT.unreachable
    return [problem(isSilent ? 'answers' : 'members', error.message, error.help)]
  }
}
