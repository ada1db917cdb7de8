import { assertNever } from '../model/assert.js'
import { DecodeError, type Decoder, type Encoder } from '../model/codec.js'
import { type ErrorReason, isErrorReason, MarketplaceError } from '../model/error.js'
import { decodePackageId, encodePackageId } from '../model/metadata-codec.js'
import type { PackageId } from '../model/package-id.js'

/**
 * The version exists. If the same content was published before, `created` is false, and id and index are those of that
 * publish.
 */
export interface RegisteredResult {
  readonly type: 'registered'
  readonly created: boolean
  /** As first published, build metadata included. */
  readonly id: PackageId
  /** Log index of the publish that created the version. */
  readonly index: number
  /** Log time of that publish. */
  readonly publishedAtMs: number
}

/** A yank, unyank or deprecation. `changed` is false if it was already in place. */
export interface ChangedResult {
  readonly type: 'changed'
  readonly changed: boolean
  readonly id: PackageId
  /** Log index of this command. */
  readonly index: number
}

/** A change of owners, of a quota, to access or to a package. `changed` is false if it was already in place. */
export interface AppliedResult<Type extends string> {
  readonly type: Type
  readonly changed: boolean
  /** Log index of this command. */
  readonly index: number
}

/** `counted` is false if this epoch of the node was counted before. */
export interface CountedResult {
  readonly type: 'counted'
  readonly counted: boolean
}

export interface TickedResult {
  readonly type: 'ticked'
}

/**
 * The command changed nothing. Message and help are stored and hashed if the result is remembered, so released texts
 * never change.
 */
export interface RefusedResult {
  readonly type: 'refused'
  readonly reason: ErrorReason
  readonly message: string
  readonly help: string
  readonly field?: string
  readonly details: Readonly<Record<string, string>>
}

/**
 * The result of a command. Refusals are results too: every member computes them, and most are remembered like successes
 * (see `isForGood` in request-table.ts).
 */
export type CommandResult =
  | RegisteredResult
  | ChangedResult
  | AppliedResult<'ownersChanged'>
  | AppliedResult<'quotaSet'>
  | AppliedResult<'accessChanged'>
  | AppliedResult<'packageChanged'>
  | CountedResult
  | TickedResult
  | RefusedResult

/** Makes a refusal from the parts of the error that the caller will see. */
export function refused(parts: {
  reason: ErrorReason
  message: string
  help: string
  field?: string
  details?: Readonly<Record<string, string>>
}): RefusedResult {
  return { type: 'refused', details: {}, ...parts }
}

/** Runs a check that throws, and returns its refusal. @throws STATE_CORRUPT, and what is no MarketplaceError */
export function refusalOf(check: () => void): RefusedResult | undefined {
  try {
    check()
    return undefined
  } catch (error) {
    if (!(error instanceof MarketplaceError) || error.reason === 'STATE_CORRUPT') throw error
    const { reason, message, help, field, details } = error
    return refused({ reason, message, help, details, ...(field === undefined ? {} : { field }) })
  }
}

/** The error that reports a refusal to the caller. */
export function refusalError(result: RefusedResult): MarketplaceError {
  const { reason, message, help, field, details } = result
  return new MarketplaceError({ reason, message, help, field, details })
}

const TYPE_CODE = {
  registered: 1,
  changed: 2,
  counted: 3,
  ticked: 4,
  refused: 5,
  ownersChanged: 6,
  quotaSet: 7,
  accessChanged: 8,
  packageChanged: 9,
} as const

/** Encodes a result as part of a remembered request. */
export function encodeResult(out: Encoder, result: CommandResult): void {
  out.byte(TYPE_CODE[result.type])
  switch (result.type) {
    case 'registered':
      out.bool(result.created)
      encodePackageId(out, result.id)
      out.uint(result.index).uint(result.publishedAtMs)
      break
    case 'changed':
      out.bool(result.changed)
      encodePackageId(out, result.id)
      out.uint(result.index)
      break
    case 'ownersChanged':
    case 'quotaSet':
    case 'accessChanged':
    case 'packageChanged':
      out.bool(result.changed).uint(result.index)
      break
    case 'counted':
      out.bool(result.counted)
      break
    case 'ticked':
      break
    case 'refused': {
      out.text(result.reason).text(result.message).text(result.help)
      out.optional(result.field, (field) => out.text(field))
      const details = Object.entries(result.details).sort(([a], [b]) => (a < b ? -1 : 1))
      out.list(details, ([name, value]) => out.text(name).text(value))
      break
    }
    default:
      assertNever(result, 'command result')
  }
}

/** @throws DecodeError */
export function decodeResult(input: Decoder): CommandResult {
  const code = input.byte()
  switch (code) {
    case TYPE_CODE.registered:
      return {
        type: 'registered',
        created: input.bool(),
        id: decodePackageId(input),
        index: input.uint(),
        publishedAtMs: input.uint(),
      }
    case TYPE_CODE.changed:
      return { type: 'changed', changed: input.bool(), id: decodePackageId(input), index: input.uint() }
    case TYPE_CODE.ownersChanged:
      return { type: 'ownersChanged', changed: input.bool(), index: input.uint() }
    case TYPE_CODE.quotaSet:
      return { type: 'quotaSet', changed: input.bool(), index: input.uint() }
    case TYPE_CODE.accessChanged:
      return { type: 'accessChanged', changed: input.bool(), index: input.uint() }
    case TYPE_CODE.packageChanged:
      return { type: 'packageChanged', changed: input.bool(), index: input.uint() }
    case TYPE_CODE.counted:
      return { type: 'counted', counted: input.bool() }
    case TYPE_CODE.ticked:
      return { type: 'ticked' }
    case TYPE_CODE.refused: {
      const reason = input.text()
      if (!isErrorReason(reason)) throw new DecodeError(`reason ${reason}`)
      const message = input.text()
      const help = input.text()
      const field = input.optional(() => input.text())
      const details = Object.fromEntries(input.list(() => [input.text(), input.text()] as const))
      return { type: 'refused', reason, message, help, ...(field === undefined ? {} : { field }), details }
    }
    default:
      throw new DecodeError(`result type ${code}`)
  }
}
