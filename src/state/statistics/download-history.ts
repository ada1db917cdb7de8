import { EVERYWHERE } from '../../access/policy-scope.js'
import { bytesToHex, type Decoder, hexToBytes } from '../../model/codec.js'
import type { FileDownload } from '../../model/command.js'
import type { Digest } from '../../model/content-hash.js'
import type { KeyId } from '../../model/metadata.js'
import type { ApplyContext } from '../apply-context.js'
import { KeyBuilder } from '../key-builder.js'
import { keys, ranges, TABLE } from '../key-layout.js'
import { readPolicy } from '../policy/policies.js'
import type { RangeReader } from '../range-reader.js'
import {
  bodyEncoder,
  decodeBody,
  readBody,
  type StateReader,
  type StateWriter,
  stateCorrupt,
} from '../stored-value.js'
import { DOWNLOAD_DAYS_MAX, dayOf } from './download-days.js'

// One row for each file and key has the days on which the key downloaded the file. Apply cannot list a range, so a queue names all rows.

/** Apply depends on these, so only a new cluster version may change them. */
export const HISTORY_LIMITS = {
  /** Beyond it, the rows at the head of the queue are removed early. */
  rowsMax: 2_000_000,
  /** Rows that a batch looks at for removal, beside as many as it adds. */
  sweptRowsMax: 1_000,
} as const

const start = (kind: number) => new KeyBuilder().of(TABLE.downloadHistory).byte(kind)
const queueEndsKey = () => start(1).finish()
const queueKey = (sequence: number) => start(2).number(sequence).finish()
const rowKey = (digest: Digest, keyId = '') =>
  start(3)
    .raw(hexToBytes(digest + keyId))
    .finish()

interface Queue {
  head: number
  tail: number
  /** The first day from which nothing is missing. */
  completeSinceDay: number
}

interface Queued extends FileDownload {
  /** When it entered the queue. */
  readonly day: number
}

/** Notes who downloaded which files today, and removes rows that have expired. Files that the registry lacks are skipped. */
export function recordDownloaders(
  { writer, counters }: Pick<ApplyContext, 'writer' | 'counters'>,
  downloads: readonly FileDownload[],
  rowsMax: number = HISTORY_LIMITS.rowsMax,
): void {
  const today = dayOf(counters.logTimeMs)
  const stored = readQueue(writer)
  if (stored === undefined && downloads.length === 0) return
  const isOn = keepsHistory(writer)
  const queue = stored ?? { head: 0, tail: 0, completeSinceDay: today }
  for (const download of isOn ? downloads : []) {
    if (writer.get(keys.blob(download.digest)) === undefined) continue
    const days = readDays(writer, download)
    if (days?.at(-1) === today) continue
    writeDays(writer, download, [...recent(days ?? [], today), today])
    if (days === undefined) enqueue(writer, queue, { ...download, day: today })
  }
  if (!isOn) queue.completeSinceDay = today + 1
  sweep(writer, queue, today, isOn ? rowsMax : 0, downloads.length + HISTORY_LIMITS.sweptRowsMax)
  writer.put(
    queueEndsKey(),
    bodyEncoder().uint(queue.head).uint(queue.tail).uint(queue.completeSinceDay).view(),
  )
}

/** A row that was used since it entered the queue goes to its end. */
function sweep(writer: StateWriter, queue: Queue, today: number, rowsMax: number, stepsMax: number): void {
  for (let step = 0; step < stepsMax && queue.head < queue.tail; step++) {
    const first = readQueued(writer, queue.head)
    const isFull = queue.tail - queue.head > rowsMax
    if (!isFull && first.day > today - DOWNLOAD_DAYS_MAX) return
    writer.delete(queueKey(queue.head++))
    const lastDay = recent(readDays(writer, first) ?? [], today).at(-1)
    if (lastDay !== undefined && !isFull) {
      enqueue(writer, queue, { ...first, day: today })
      continue
    }
    writer.delete(rowKey(first.digest, first.keyId))
    if (lastDay !== undefined) queue.completeSinceDay = Math.max(queue.completeSinceDay, lastDay + 1)
  }
}

function keepsHistory(reader: StateReader): boolean {
  return readPolicy(reader, EVERYWHERE).downloadHistory
}

function recent(days: readonly number[], today: number): number[] {
  return days.filter((day) => day > today - DOWNLOAD_DAYS_MAX)
}

function enqueue(writer: StateWriter, queue: Queue, { digest, keyId, day }: Queued): void {
  writer.put(queueKey(queue.tail++), bodyEncoder().hex(digest, 32).hex(keyId, 8).uint(day).view())
}

function readQueued(reader: StateReader, sequence: number): Queued {
  const found = readBody(reader, queueKey(sequence), (input) => ({
    digest: input.hex(32) as Digest,
    keyId: input.hex(8) as KeyId,
    day: input.uint(),
  }))
  if (found === undefined) throw stateCorrupt(`the download history has no entry ${sequence}`)
  return found
}

function readQueue(reader: StateReader): Queue | undefined {
  return readBody(reader, queueEndsKey(), (input) => ({
    head: input.uint(),
    tail: input.uint(),
    completeSinceDay: input.uint(),
  }))
}

/** Oldest first. Each day is stored as its distance from the one before, which takes one byte. */
function writeDays(writer: StateWriter, { digest, keyId }: FileDownload, days: readonly number[]): void {
  const steps = days.map((day, at) => day - (days[at - 1] ?? 0))
  const out = bodyEncoder()
  writer.put(rowKey(digest, keyId), out.list(steps, (step) => out.uint(step)).view())
}

function readDays(reader: StateReader, { digest, keyId }: FileDownload): number[] | undefined {
  return readBody(reader, rowKey(digest, keyId), decodeDays)
}

function decodeDays(input: Decoder): number[] {
  let day = 0
  return input.list(() => {
    day += input.uint()
    return day
  })
}

/** Reads who downloaded what, from one frozen state. Days are counted from the Unix epoch, in UTC. */
export class StoredHistory {
  constructor(
    private readonly reader: StateReader,
    private readonly ranges: RangeReader,
  ) {}

  get isOn(): boolean {
    return keepsHistory(this.reader)
  }

  /** Returns the first day from which no download is missing. */
  completeSinceDay(today: number): number {
    return Math.max(readQueue(this.reader)?.completeSinceDay ?? today, today - DOWNLOAD_DAYS_MAX + 1)
  }

  /** The keys that downloaded a file in the last days, each with its days, oldest first. */
  async *of(digest: Digest, today: number): AsyncIterable<{ keyId: KeyId; days: readonly number[] }> {
    for await (const [key, body] of this.ranges.pairs(ranges.prefix(rowKey(digest)))) {
      const days = recent(decodeBody(key, body, decodeDays), today)
      if (days.length > 0) yield { keyId: bytesToHex(key.subarray(-8)) as KeyId, days }
    }
  }
}
