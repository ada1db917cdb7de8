// What a pool and its workers send each other. A worker has one job at a time.
import { type ErrorParts, MarketplaceError } from '../../model/error.js'
import type { Budget } from './budget.js'

export interface JobMessage {
  readonly type: 'job'
  readonly reader: string
  readonly moduleUrl: string | undefined
  readonly input: readonly unknown[]
  /** Set if an argument is a file. Unless its bytes come along, the worker asks for them as it needs them. */
  readonly file:
    | { readonly position: number; readonly sizeBytes: number; readonly bytes: Uint8Array | undefined }
    | undefined
  readonly budget: Budget
}

/** Asks for the next chunk of a range of the file. */
export interface PullMessage {
  readonly type: 'pull'
  /** Numbers the ranges that a worker has asked for. */
  readonly range: number
  readonly offset: number
  readonly lengthBytes: number
}

export interface ChunkMessage {
  readonly type: 'chunk'
  readonly range: number
  /** Undefined at the end of the range, and if the file cannot be read. */
  readonly chunk: Uint8Array | undefined
}

export interface DoneMessage {
  readonly type: 'done'
  readonly outcome: { readonly value: unknown } | { readonly error: SentError }
  readonly residentBytes: number
}

export type ToWorker = JobMessage | ChunkMessage
export type FromWorker =
  | PullMessage
  | DoneMessage
  | { readonly type: 'close'; readonly range: number }
  | { readonly type: 'ready' }

type SentError = ErrorParts | { readonly message: string }

export function errorToMessage(error: unknown): SentError {
  if (!(error instanceof MarketplaceError)) return { message: String((error as Error | undefined)?.message) }
  const { reason, message, help, field, details } = error
  return { reason, message, help, field, details }
}

export function errorFromMessage(sent: SentError): Error {
  return 'reason' in sent ? new MarketplaceError(sent) : new Error(sent.message)
}
