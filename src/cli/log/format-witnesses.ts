import type { KnownLog } from '../../client/calls/log-calls.js'
import { OpensslVerifier } from '../../trust/openssl-verifier.js'
import { parseCheckpoint } from '../../trust/transparency/checkpoint.js'
import { claimedCosignatures, cosignaturesBy } from '../../trust/transparency/cosignature.js'
import type { CommandContext } from '../command-context.js'
import { visibleLine } from '../visible-text.js'

/** An outside witness whose signature a checkpoint has. */
interface ShownWitness {
  readonly name: string
  readonly at: string
  /** False if its key is not among those that the user names. Then only the registry has checked the signature. */
  readonly isVerified: boolean
}

export function formatWitnesses(context: CommandContext, { note }: KnownLog): readonly ShownWitness[] {
  const checkpoint = parseCheckpoint(note)
  if (checkpoint === undefined) return []
  const { witnesses = [] } = context.witnessDemand() ?? {}
  const verified = cosignaturesBy(witnesses, checkpoint, new OpensslVerifier()).map(({ name }) => name)
  return claimedCosignatures(checkpoint).map(({ name, timeMs }) => ({
    name,
    at: new Date(timeMs).toISOString(),
    isVerified: verified.includes(name),
  }))
}

export function linesOf(witnesses: readonly ShownWitness[]): readonly string[] {
  return witnesses.map(({ name, at, isVerified }) => {
    const doubt = isVerified ? '' : ' (not checked here: its key is not in client.witnesses)'
    return visibleLine(`witness ${name} signed it at ${at}${doubt}`)
  })
}
