import type { Restored } from '../../disaster/restore.js'
import { counted } from '../../model/count.js'

/** Every command that begins a new history says this. */
export const TOKENS_SUSPENDED =
  'If the registry has an admin, all tokens, invitations and sign-ins are suspended until an admin runs: ggen-market access restored'

/** Clients remember the transparency log, and a restore or recovery does not continue it. */
export const LOG_REFUSED =
  'If `ggen-market add` refuses the log on a machine that used the registry before, run there: ggen-market log accept'

/** Returns the lines that say how a restored registry differs from its backup. */
export function restoreNotes({ repeated, notRepeated, lost }: Restored): string[] {
  const lines = notRepeated.map((change) => `NOT repeated: ${change}`)
  if (repeated > 0)
    lines.unshift(
      `repeated ${counted(repeated, 'revocation or takedown', 'revocations or takedowns')} from after this backup`,
    )
  if (lost.length > 0)
    lines.push(`the backup lacks files of ${lost.join(', ')}: publish or push the same bytes again`)
  return lines
}
