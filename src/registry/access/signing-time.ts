import { inWords } from '../../model/duration.js'
import { MarketplaceError } from '../../model/error.js'
import { LIMITS } from '../../model/limit.js'
import { type RefusedResult, refusalError } from '../../state/command-result.js'

/**
 * Returns the error for a refused change. The stored refusal of a stale signature has only numbers
 * and must stay the same on every member. So this error adds which clock is wrong, and by how much.
 */
export function changeRefusal(result: RefusedResult, signedAtMs: number): MarketplaceError {
  const logTimeMs = Number(result.details.logTimeMs)
  if (result.reason !== 'SIGNATURE_STALE' || !Number.isFinite(logTimeMs)) return refusalError(result)
  const { reason, field, details } = result
  const isBehind = signedAtMs < logTimeMs
  return new MarketplaceError({
    reason,
    field,
    message:
      `the clock of the machine that signed is ${inWords(Math.abs(signedAtMs - logTimeMs))} ` +
      `${isBehind ? 'behind' : 'ahead of'} the registry's`,
    help:
      `the clock of that machine showed ${timeOf(signedAtMs)}, that of the registry ${timeOf(logTimeMs)}. ` +
      'Correct the one that is wrong, then run the command again' +
      (isBehind
        ? `. The registry's time never goes back: if its clock was ahead, it accepts changes again from ${timeOf(logTimeMs - LIMITS.signedAtSkewMs)}`
        : ''),
    details,
  })
}

function timeOf(ms: number): string {
  return new Date(ms).toISOString().replace('T', ' ').replace(/\..*/, ' UTC')
}
