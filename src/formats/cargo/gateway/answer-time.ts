import { HttpError } from '../../../gateway/gateway-error.js'
import { inTime } from '../../../runtime/clock.js'
import { nodeClock } from '../../../runtime/node-clock.js'

/** Cargo gives up after 30 seconds of silence, and then says nothing of what happened. */
export const ANSWER_MS = 25_000

/**
 * Returns the result of a write, or gives up in time for cargo to hear of it. The write itself goes on.
 * @param next what the user can do to see how it ended
 * @throws DEADLINE
 */
export function inTimeForCargo<T>(write: Promise<T>, next: string): Promise<T> {
  return inTime(nodeClock, ANSWER_MS, write, () => unconfirmed(next))
}

function unconfirmed(next: string): HttpError {
  return new HttpError(504, {
    reason: 'DEADLINE',
    message: `the registry has not confirmed this within ${ANSWER_MS / 1_000} seconds, but may still do it`,
    help: next,
  })
}
