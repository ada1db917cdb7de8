import {
  type ClientProtocol,
  decodeClientProtocol,
  encodeClientProtocol,
} from '../../model/client-protocol.js'
import type { KeyUsesCommand } from '../../model/command.js'
import type { KeyId } from '../../model/metadata.js'
import type { TickedResult } from '../command-result.js'
import { keys } from '../key-layout.js'
import type { Counters } from '../meta.js'
import { bodyEncoder, readBody, type StateReader, type StateWriter } from '../stored-value.js'
import { readAccountKey } from './state-access-store.js'

const HOUR_MS = 3_600_000

/** The last use of a key. It is known to the hour, so that a busy key costs few writes. */
export interface KeyUse {
  /** Begin of the hour, in log time. */
  readonly hourMs: number
  readonly door: ClientProtocol
}

export function hourOf(timeMs: number): number {
  return Math.floor(timeMs / HOUR_MS) * HOUR_MS
}

/** Undefined if the key was never used, or belongs to no account. */
export function readKeyUse(reader: StateReader, keyId: KeyId): KeyUse | undefined {
  return readBody(reader, keys.keyUse(keyId), (input) => ({
    hourMs: input.uint() * HOUR_MS,
    door: decodeClientProtocol(input),
  }))
}

/** Notes what a node has seen. */
export function applyKeyUses(
  writer: StateWriter,
  { logTimeMs }: Readonly<Counters>,
  { uses }: KeyUsesCommand,
): TickedResult {
  for (const { keyId, door } of uses)
    if (readAccountKey(writer, keyId)?.account !== undefined) noteKeyUse(writer, keyId, door, logTimeMs)
  return { type: 'ticked' }
}

/** Notes that a key was used at this log time. The caller checks that it belongs to an account. */
export function noteKeyUse(
  writer: StateWriter,
  keyId: KeyId,
  protocol: ClientProtocol,
  logTimeMs: number,
): void {
  const hourMs = hourOf(logTimeMs)
  const before = readKeyUse(writer, keyId)
  if (before?.hourMs === hourMs && before.door === protocol) return
  writer.put(keys.keyUse(keyId), encodeClientProtocol(bodyEncoder().uint(hourMs / HOUR_MS), protocol).view())
}
