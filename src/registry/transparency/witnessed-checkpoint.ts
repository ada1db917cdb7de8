import { pause } from '../../runtime/clock.js'
import type { StateView } from '../../state/state-view.js'
import type { StoredCheckpoint } from '../../state/transparency/log-signers.js'
import { originOf, parseCheckpoint } from '../../trust/transparency/checkpoint.js'
import { claimedCosignatures } from '../../trust/transparency/cosignature.js'
import type { RegistryContext } from '../context.js'

/** Longest wait for outside witnesses. They are asked every few seconds. */
export const WITNESSED_MS_MAX = 6_000
/** Part of the time of a call that may pass with this wait. */
const PART_OF_CALL = 0.7
const LOOK_MS = 100
/** Whoever knows nothing of the log yet gets a checkpoint with witnesses, if they signed it within this time. */
const RECENT_MS = 15_000

type LogContext = Pick<RegistryContext, 'state' | 'clock'>

/**
 * Returns the newest checkpoint that witnesses have signed. Waits for one that has at least so many leaves. Undefined if none comes in
 * time.
 */
export async function awaitWitnessed(
  { state, clock }: LogContext,
  sizeMin: number,
  deadlineMs = Number.POSITIVE_INFINITY,
): Promise<StoredCheckpoint | undefined> {
  const endMs = clock.monotonicMs() + Math.min(WITNESSED_MS_MAX, deadlineMs * PART_OF_CALL)
  for (;;) {
    {
      // Stale is enough: this looks again until the checkpoint is there.
      await using view = await state.view({ consistency: 'stale' })
      const found = witnessedIn(view, state)
      if (found !== undefined && found.size >= sizeMin) return found
    }
    if (clock.monotonicMs() >= endMs) return undefined
    await pause(clock, LOOK_MS)
  }
}

/**
 * Returns the checkpoint with the signatures of witnesses, if they have signed this one. To callers that know nothing of the log, such as other
 * tools, one of a moment ago is as good. So they find signatures of witnesses also while packages are published all the time.
 */
export function preferWitnessed(
  view: StateView,
  newest: StoredCheckpoint,
  { state, clock }: LogContext,
  isFirst: boolean,
): StoredCheckpoint {
  const witnessed = witnessedIn(view, state)
  if (witnessed === undefined || witnessed.size > newest.size) return newest
  if (witnessed.size === newest.size) return witnessed
  return isFirst && clock.wallMs() - signedMs(witnessed) < RECENT_MS ? witnessed : newest
}

/**
 * Leaves out one from before the last change of members, because the new ones did not sign it, and that of another cluster, whose backup this one
 * began with.
 */
function witnessedIn({ tree }: StateView, { clusterId }: LogContext['state']): StoredCheckpoint | undefined {
  const { witnessed } = tree
  if (!witnessed?.note.startsWith(`${originOf(clusterId)}\n`)) return undefined
  return witnessed.size > (tree.signerSets().at(-1)?.position ?? 0) ? witnessed : undefined
}

function signedMs({ note }: StoredCheckpoint): number {
  const checkpoint = parseCheckpoint(note)
  const cosignatures = checkpoint === undefined ? [] : claimedCosignatures(checkpoint)
  return Math.max(0, ...cosignatures.map(({ timeMs }) => timeMs))
}
