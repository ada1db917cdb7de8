import { DecodeError } from '../model/codec.js'
import type { Digest } from '../model/content-hash.js'
import { MarketplaceError } from '../model/error.js'
import type { ClusterId, HistoryId } from '../model/node-id.js'
import { sealText, unsealText } from '../storage/sealed-text.js'

const FIRST_LINE = 'ggen-marketplace backup'
const VERSION = 1
const LINES = [
  ['cluster', /^([0-9a-f]{32})$/],
  ['history', /^([0-9a-f]{32})$/],
  ['index', /^(\d{1,16})$/],
  ['term', /^(\d{1,16})$/],
  ['log-time', /^(\d{1,16})$/],
  ['state', /^(state-[0-9a-f]{8}-\d{1,16}\.snapshot) (\d{1,16}) ([0-9a-f]{64})$/],
  ['blobs', /^(\d{1,16}) (\d{1,16})$/],
] as const

/** Describes a backup: its cluster, its position in the log, and its state file. The state names the blobs by their hashes. */
export interface BackupManifest {
  readonly clusterId: ClusterId
  readonly historyId: HistoryId
  /** Index of the last log entry that the state reflects. */
  readonly index: number
  readonly term: number
  /** Log time at `index`, in ms since the epoch. */
  readonly logTimeMs: number
  readonly state: { readonly file: string; readonly sizeBytes: number; readonly sha256: string }
  readonly blobs: { readonly count: number; readonly bytes: number }
  /** Eight hex digits that all backups of one registry share, also across restores. Releases up to 0.1.0 wrote none. */
  readonly founding?: string | undefined
  /** The newest record of the state that every later state has too. Absent if nothing was ever published or changed. */
  readonly lastEvent?: string | undefined
  /** Orders the generations of a folder, whatever the clock said. Those without one come first, by name. */
  readonly sequence?: number | undefined
  /** The blobs that no node had. */
  readonly lost?: readonly Digest[] | undefined
}

/** Encodes the manifest as text with one value per line. The last line is a checksum of all lines before it. */
export function encodeManifest(manifest: BackupManifest): Uint8Array {
  const { clusterId, historyId, index, term, logTimeMs, state, blobs } = manifest
  const { founding, lastEvent, sequence, lost = [] } = manifest
  return sealText([
    `${FIRST_LINE} ${VERSION}`,
    `cluster ${clusterId}`,
    `history ${historyId}`,
    `index ${index}`,
    `term ${term}`,
    `log-time ${logTimeMs}`,
    `state ${state.file} ${state.sizeBytes} ${state.sha256}`,
    `blobs ${blobs.count} ${blobs.bytes}`,
    // Older releases ignore further lines.
    ...(founding === undefined ? [] : [`founding ${founding}`]),
    ...(lastEvent === undefined ? [] : [`last-event ${lastEvent}`]),
    ...(sequence === undefined ? [] : [`sequence ${sequence}`]),
    ...lost.map((digest) => `lost ${digest}`),
  ])
}

/**
 * @param path used only in error messages
 * @throws VERIFICATION_FAILED if the manifest is damaged; VERSION_UNSUPPORTED
 */
export function decodeManifest(bytes: Uint8Array, path: string): BackupManifest {
  try {
    const [first = '', ...rest] = unsealText(bytes)
    if (!first.startsWith(`${FIRST_LINE} `)) throw new DecodeError(`it does not start with "${FIRST_LINE}"`)
    if (first !== `${FIRST_LINE} ${VERSION}`) throw unsupported(path, first.slice(FIRST_LINE.length + 1))
    const [cluster, history, index, term, logTime, state, blobs] = LINES.map(([name, pattern], at) =>
      fields(rest[at], name, pattern),
    )
    const all = (pattern: RegExp): string[] => rest.flatMap((line) => pattern.exec(line)?.[1] ?? [])
    const lost = all(/^lost ([0-9a-f]{64})$/) as Digest[]
    return {
      clusterId: text(cluster, 0) as ClusterId,
      historyId: text(history, 0) as HistoryId,
      index: Number(text(index, 0)),
      term: Number(text(term, 0)),
      logTimeMs: Number(text(logTime, 0)),
      state: { file: text(state, 0), sizeBytes: Number(text(state, 1)), sha256: text(state, 2) },
      blobs: { count: Number(text(blobs, 0)), bytes: Number(text(blobs, 1)) },
      founding: all(/^founding ([0-9a-f]{8})$/)[0],
      lastEvent: all(/^last-event ([0-9a-f]+ [0-9a-f]{64})$/)[0],
      sequence: all(/^sequence (\d{1,15})$/).map(Number)[0],
      lost: lost.length > 0 ? lost : undefined,
    }
  } catch (error) {
    if (error instanceof DecodeError) throw damaged(path, error.message)
    throw error
  }
}

function fields(line: string | undefined, name: string, pattern: RegExp): readonly string[] {
  const match = line?.startsWith(`${name} `) ? pattern.exec(line.slice(name.length + 1)) : null
  if (match === null) throw new DecodeError(`the line "${name}" is missing or invalid`)
  return match.slice(1)
}

function text(line: readonly string[] | undefined, at: number): string {
  return line?.[at] ?? ''
}

function damaged(path: string, why: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERIFICATION_FAILED',
    field: path,
    message: `${path} is damaged: ${why}`,
    help: 'name another generation as FOLDER/TIME: each has a file TIME.manifest. Or take a new backup into this folder',
  })
}

function unsupported(path: string, version: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'VERSION_UNSUPPORTED',
    message: `${path} has format version ${version}, but this release reads only version ${VERSION}`,
    help: 'use the release that took the backup, or a later one',
  })
}
