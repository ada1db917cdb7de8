import { bytesToHex } from '../../model/codec.js'
import type { Digest } from '../../model/content-hash.js'
import { decodeRecordedChange, type RecordedChange } from '../access/recorded-change.js'
import { decodeAudit } from '../audit.js'
import { sha256 } from '../chain-hash.js'
import { ranges, TABLE } from '../key-layout.js'
import { type OwnerRemoval, toOwnerRemoval } from '../package/owner-removal.js'
import { decodeBody, unseal } from '../stored-value.js'
import { checkedPairs } from './snapshot.js'

/** What a streamed state says about its past. */
export interface SnapshotHistory {
  /**
   * Key and hash of its newest leaf in the transparency tree. Leaves never change, so each later state of this registry has it too. A
   * state from before that tree has its newest publish instead.
   */
  readonly lastEvent: string | undefined
  /** Those of the given events that the state has. */
  readonly sharedEvents: ReadonlySet<string>
  /** Oldest first. */
  readonly accessChanges: readonly RecordedChange[]
  /** Oldest first. */
  readonly ownerRemovals: readonly OwnerRemoval[]
  /** The files of takedowns. Other versions may refer to some of them. */
  readonly takenDown: readonly Digest[]
}

/**
 * @param events the last events of other states
 * @throws STATE_CORRUPT, VERSION_UNSUPPORTED
 */
export async function historyInSnapshot(
  chunks: AsyncIterable<Uint8Array>,
  events: readonly string[] = [],
): Promise<SnapshotHistory> {
  const wantedKeys = new Set(events.map((event) => event.split(' ')[0]))
  const takedownPrefix = ranges.blobTakedowns().from
  const changePrefix = ranges.accessChanges().from
  const sharedEvents = new Set<string>()
  const accessChanges: RecordedChange[] = []
  const ownerRemovals: OwnerRemoval[] = []
  const takenDown: Digest[] = []
  const newest = new Map<number, Pair>()
  for await (const batch of checkedPairs(chunks)) {
    for (const pair of batch) {
      if (pair.type !== 'put') continue
      const { key, value } = pair
      if (startsWith(key, takedownPrefix))
        takenDown.push(bytesToHex(key.subarray(takedownPrefix.length)) as Digest)
      if (startsWith(key, changePrefix))
        accessChanges.push(decodeBody(key, unseal(key, value), decodeRecordedChange))
      const table = key[0]
      if (table === TABLE.audit) {
        const index = Number(Buffer.from(key).readBigUInt64BE(1))
        const removal = toOwnerRemoval(index, decodeBody(key, unseal(key, value), decodeAudit))
        if (removal !== undefined) ownerRemovals.push(removal)
      }
      if (table !== TABLE.leaf && table !== TABLE.recent) continue
      newest.set(table, pair)
      if (wantedKeys.has(bytesToHex(key)) && events.includes(eventOf(pair))) sharedEvents.add(eventOf(pair))
    }
  }
  const last = newest.get(TABLE.leaf) ?? newest.get(TABLE.recent)
  return { lastEvent: last && eventOf(last), sharedEvents, accessChanges, ownerRemovals, takenDown }
}

interface Pair {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

function eventOf({ key, value }: Pair): string {
  return `${bytesToHex(key)} ${bytesToHex(sha256(value))}`
}

function startsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  return prefix.every((byte, at) => key[at] === byte)
}
