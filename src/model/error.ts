/** The status codes of gRPC. They give the broad category of an error; {@link ErrorReason} gives the exact one. */
export type StatusCode =
  | 'INVALID_ARGUMENT'
  | 'NOT_FOUND'
  | 'ALREADY_EXISTS'
  | 'PERMISSION_DENIED'
  | 'UNAUTHENTICATED'
  | 'RESOURCE_EXHAUSTED'
  | 'FAILED_PRECONDITION'
  | 'ABORTED'
  | 'OUT_OF_RANGE'
  | 'UNIMPLEMENTED'
  | 'INTERNAL'
  | 'UNAVAILABLE'
  | 'DATA_LOSS'
  | 'DEADLINE_EXCEEDED'
  | 'CANCELLED'

/**
 * All error reasons, each with its status code. The proto enum `ErrorReason` has the same names. Names are never
 * changed, and the enum's numbers are never reused.
 */
export const STATUS_OF_REASON = {
  INVALID_NAME: 'INVALID_ARGUMENT',
  INVALID_VERSION: 'INVALID_ARGUMENT',
  INVALID_REQUIREMENT: 'INVALID_ARGUMENT',
  INVALID_ARGUMENT: 'INVALID_ARGUMENT',
  SELF_DEPENDENCY: 'INVALID_ARGUMENT',
  LIMIT_EXCEEDED: 'INVALID_ARGUMENT',
  HASH_MISMATCH: 'INVALID_ARGUMENT',
  SIZE_MISMATCH: 'INVALID_ARGUMENT',
  UPLOAD_INCOMPLETE: 'INVALID_ARGUMENT',
  MANIFEST_MISMATCH: 'INVALID_ARGUMENT',
  ARCHIVE_INVALID: 'INVALID_ARGUMENT',
  PAGE_TOKEN_INVALID: 'INVALID_ARGUMENT',
  SIGNATURE_MISSING: 'UNAUTHENTICATED',
  SIGNATURE_INVALID: 'UNAUTHENTICATED',
  SIGNATURE_STALE: 'UNAUTHENTICATED',
  NOT_OWNER: 'PERMISSION_DENIED',
  PACKAGE_NOT_FOUND: 'NOT_FOUND',
  VERSION_NOT_FOUND: 'NOT_FOUND',
  BLOB_NOT_FOUND: 'NOT_FOUND',
  ALL_YANKED: 'NOT_FOUND',
  NO_CONTENT: 'NOT_FOUND',
  VERSION_EXISTS: 'ALREADY_EXISTS',
  NAME_TAKEN: 'ALREADY_EXISTS',
  BLOB_MISSING: 'FAILED_PRECONDITION',
  BLOB_REFERENCED: 'FAILED_PRECONDITION',
  LEASE_EXPIRED: 'FAILED_PRECONDITION',
  PURGED: 'FAILED_PRECONDITION',
  HISTORY_MISMATCH: 'FAILED_PRECONDITION',
  COMPACTED: 'OUT_OF_RANGE',
  INDEX_NOT_REACHED: 'DEADLINE_EXCEEDED',
  DEADLINE: 'DEADLINE_EXCEEDED',
  NOT_PROPOSED: 'UNAVAILABLE',
  OUTCOME_UNKNOWN: 'ABORTED',
  NO_LEADER: 'UNAVAILABLE',
  NO_QUORUM: 'UNAVAILABLE',
  UNREACHABLE: 'UNAVAILABLE',
  SHUTTING_DOWN: 'UNAVAILABLE',
  OVERLOADED: 'RESOURCE_EXHAUSTED',
  REQUEST_TABLE_FULL: 'RESOURCE_EXHAUSTED',
  CLOCK_SKEW: 'UNAVAILABLE',
  REQUEST_ID_REUSED: 'INVALID_ARGUMENT',
  STORAGE_FAILED: 'UNAVAILABLE',
  STORAGE_CORRUPT: 'DATA_LOSS',
  STATE_CORRUPT: 'DATA_LOSS',
  BLOB_CORRUPT: 'DATA_LOSS',
  FOLDER_LOCKED: 'FAILED_PRECONDITION',
  FOLDER_FOREIGN: 'FAILED_PRECONDITION',
  IDENTITY_LOST: 'FAILED_PRECONDITION',
  CLUSTER_MISMATCH: 'FAILED_PRECONDITION',
  VERSION_UNSUPPORTED: 'FAILED_PRECONDITION',
  CONFIG_INVALID: 'INVALID_ARGUMENT',
  PORT_IN_USE: 'FAILED_PRECONDITION',
  NATIVE_MODULE_MISSING: 'FAILED_PRECONDITION',
  SEARCH_REBUILD_NEEDED: 'UNAVAILABLE',
  VERIFICATION_FAILED: 'DATA_LOSS',
  KEY_NOT_FOUND: 'NOT_FOUND',
  FILE_INVALID: 'INVALID_ARGUMENT',
  CANCELLED: 'CANCELLED',
  UNSUPPORTED: 'UNIMPLEMENTED',
  INTERNAL: 'INTERNAL',
  MEMBER_UNKNOWN: 'NOT_FOUND',
  MEMBER_EXISTS: 'ALREADY_EXISTS',
  MEMBER_REMOVED: 'FAILED_PRECONDITION',
  NOT_A_MEMBER: 'FAILED_PRECONDITION',
  NOT_CAUGHT_UP: 'UNAVAILABLE',
  MEMBERSHIP_REFUSED: 'FAILED_PRECONDITION',
  LAST_OWNER: 'FAILED_PRECONDITION',
  DEPENDENCY_CONFLICT: 'FAILED_PRECONDITION',
  MEMBERS_OUTDATED: 'FAILED_PRECONDITION',
  QUOTA_EXCEEDED: 'RESOURCE_EXHAUSTED',
  STORE_UNKNOWN: 'NOT_FOUND',
  RESTORE_REFUSED: 'FAILED_PRECONDITION',
  NOT_ALLOWED: 'PERMISSION_DENIED',
  CALLER_UNKNOWN: 'UNAUTHENTICATED',
  KEY_REVOKED: 'PERMISSION_DENIED',
  ACCOUNT_UNKNOWN: 'NOT_FOUND',
  ACCOUNT_EXISTS: 'ALREADY_EXISTS',
  LAST_ADMIN: 'FAILED_PRECONDITION',
  REGISTRY_CLAIMED: 'FAILED_PRECONDITION',
  PACKAGE_CHANGED: 'FAILED_PRECONDITION',
  UNPUBLISH_REFUSED: 'FAILED_PRECONDITION',
  VERSION_DISTRUSTED: 'FAILED_PRECONDITION',
  WEBHOOK_UNKNOWN: 'NOT_FOUND',
  UPSTREAM_FAILED: 'UNAVAILABLE',
  UPSTREAM_REFUSED: 'PERMISSION_DENIED',
  NAME_NOT_RESERVED: 'FAILED_PRECONDITION',
  ADVISORIES_MISSING: 'FAILED_PRECONDITION',
  SECOND_SIGNATURE_MISSING: 'FAILED_PRECONDITION',
  PUBLISH_REFUSED: 'FAILED_PRECONDITION',
  RULES_CHANGED: 'ABORTED',
  PULL_REFUSED: 'PERMISSION_DENIED',
} as const satisfies Record<string, StatusCode>

/** The exact cause of an error. Callers may branch on it: the list is closed. */
export type ErrorReason = keyof typeof STATUS_OF_REASON

/** Whether a text, such as one received from another program, is an {@link ErrorReason}. */
export function isErrorReason(name: string): name is ErrorReason {
  return Object.hasOwn(STATUS_OF_REASON, name)
}

export interface ErrorParts {
  readonly reason: ErrorReason
  /** What is wrong, with the offending value. */
  readonly message: string
  /** What the caller can do next. */
  readonly help: string
  /** Path of the offending field in the request, if there is one (`metadata.id.version`). */
  readonly field?: string | undefined
  /** More facts by name, such as two hashes or an index. Programs may read them, so names do not change. */
  readonly details?: Readonly<Record<string, string>> | undefined
  readonly cause?: unknown
}

const BRAND = Symbol.for('ggen.marketplace.error')

/**
 * The error for everything that goes wrong outside the program: bad input, a full disk, an unreachable node. For bugs,
 * see {@link AssertionFailure}.
 */
export class MarketplaceError extends Error {
  /** A program may load this class twice: bundled with the command line, and through a plugin. Errors of both count. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    // biome-ignore lint/complexity/noThisInStatic: subclasses inherit this, and tell their own errors apart
    if (this !== MarketplaceError) return Function.prototype[Symbol.hasInstance].call(this, value)
    return typeof value === 'object' && value !== null && BRAND in value
  }

  readonly [BRAND] = true
  override readonly name = 'MarketplaceError'
  readonly reason: ErrorReason
  readonly help: string
  readonly field: string | undefined
  readonly details: Readonly<Record<string, string>>

  constructor(parts: ErrorParts) {
    super(parts.message, parts.cause === undefined ? undefined : { cause: parts.cause })
    this.reason = parts.reason
    this.help = parts.help
    this.field = parts.field
    this.details = parts.details ?? {}
  }

  /** The gRPC status code of the reason. */
  get code(): StatusCode {
    return STATUS_OF_REASON[this.reason]
  }
}

/** Whether this is a {@link MarketplaceError} with one of these reasons. */
export function hasReason<Reason extends ErrorReason>(
  error: unknown,
  ...reasons: readonly Reason[]
): error is MarketplaceError & { readonly reason: Reason } {
  return error instanceof MarketplaceError && reasons.includes(error.reason as Reason)
}

/** Returns a handler for `catch` that gives undefined for these reasons, and rethrows every other error. */
export function undefinedOn(...reasons: readonly ErrorReason[]): (error: unknown) => undefined {
  return (error) => {
    if (!hasReason(error, ...reasons)) throw error
  }
}

/** Returns what `read` returns, or undefined if it throws a {@link MarketplaceError}. Bugs are rethrown. */
export function unlessRefused<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof MarketplaceError) return undefined
    throw error
  }
}
