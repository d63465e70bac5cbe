/**
 * `KvError` and the mapping from its codes to gRPC status, HTTP status and exit code. Every error that crosses a
 * process boundary or reaches a user is a `KvError`. A broken invariant is an `AssertionError`.
 */
import type { ErrorReason } from './error-reasons.ts'
import { systemRemedy } from './system-errors.ts'

/** Outcome of a failed request: `no` means it was not applied; `unknown` means it may have been. */
export type Applied = 'no' | 'unknown'

interface CodeRow {
  readonly grpc: number
  readonly http: number
  readonly exit: number
  readonly applied: Applied
  /** Whether retrying the same request is safe and may succeed. */
  readonly retry: boolean
}

// gRPC status numbers: https://grpc.io/docs/guides/status-codes/ (2 UNKNOWN, 3 INVALID_ARGUMENT, 4 DEADLINE_EXCEEDED,
// 5 NOT_FOUND, 8 RESOURCE_EXHAUSTED, 9 FAILED_PRECONDITION, 10 ABORTED, 12 UNIMPLEMENTED, 13 INTERNAL, 14 UNAVAILABLE,
// 15 DATA_LOSS, 16 UNAUTHENTICATED, 1 CANCELLED).
const table = {
  /** The request is invalid; retrying cannot help. */
  BadRequest: { grpc: 3, http: 400, exit: 2, applied: 'no', retry: false },
  /** The key, store, range or member does not exist. */
  NotFound: { grpc: 5, http: 404, exit: 3, applied: 'no', retry: false },
  /** The caller's range version is stale. The reply carries the current descriptor. */
  BadVersion: { grpc: 9, http: 409, exit: 1, applied: 'no', retry: true },
  /** Temporarily unavailable: no leader, a full queue or a leadership transfer in progress. */
  TryLater: { grpc: 14, http: 503, exit: 69, applied: 'no', retry: true },
  /** The disk is nearly full. Writes are rejected; reads continue. */
  NoSpace: { grpc: 8, http: 507, exit: 1, applied: 'no', retry: false },
  /** The request may have been applied: the leader was deposed or the response was lost. */
  OutcomeUnknown: { grpc: 2, http: 504, exit: 75, applied: 'unknown', retry: false },
  /** The deadline passed first. A write may or may not have been applied. */
  DeadlineExceeded: { grpc: 4, http: 504, exit: 75, applied: 'unknown', retry: false },
  /** No connection could be made, so the request was not sent. */
  Unreachable: { grpc: 14, http: 503, exit: 69, applied: 'no', retry: true },
  /** Stored bytes failed their checksum. */
  Corrupt: { grpc: 15, http: 500, exit: 74, applied: 'unknown', retry: false },
  /** A storage write failed: the process stops. */
  StorageFailed: { grpc: 13, http: 500, exit: 74, applied: 'unknown', retry: false },
  /** Invalid configuration, or an unusable port or data directory. */
  BadConfig: { grpc: 9, http: 500, exit: 78, applied: 'no', retry: false },
  /** The caller cancelled the request. */
  Cancelled: { grpc: 1, http: 499, exit: 130, applied: 'unknown', retry: false },
  /** A certificate or token is missing or not accepted. */
  Unauthenticated: { grpc: 16, http: 401, exit: 78, applied: 'no', retry: false },
  /** The caller's grants do not allow the request. */
  PermissionDenied: { grpc: 7, http: 403, exit: 78, applied: 'no', retry: false },
  /** This build has no such method. */
  Unimplemented: { grpc: 12, http: 501, exit: 1, applied: 'no', retry: false },
  /** A bug or an unclassified failure. */
  InternalError: { grpc: 13, http: 500, exit: 1, applied: 'unknown', retry: false },
  /** A watch cannot continue without a gap: the changes after its cursor are no longer recorded. */
  HistoryLost: { grpc: 11, http: 410, exit: 1, applied: 'no', retry: false },
  /** The lease or lock has expired or was released. */
  LeaseEnded: { grpc: 9, http: 410, exit: 1, applied: 'no', retry: false },
} as const satisfies Record<string, CodeRow>

export type KvErrorCode = keyof typeof table

/** The default hint for each code. */
export const nextSteps: Readonly<Record<KvErrorCode, string>> = {
  BadRequest: 'correct the request',
  NotFound: 'list ranges with `base-kv range list` and stores with `base-kv landscape`',
  BadVersion: 'the range has changed; check `base-kv range list` before retrying',
  TryLater: 'see `base-kv status`, then try again',
  NoSpace: 'free disk space; `base-kv landscape` shows how much each node has',
  OutcomeUnknown: 'the request may have been applied; check the current state before retrying',
  DeadlineExceeded: 'the request may have been applied; check the current state before retrying with a longer timeout',
  Unreachable: 'is the node running? see `base-kv status`',
  Corrupt: 'keep the data directory and check the node log',
  StorageFailed: 'repair the disk, then restart the node; acknowledged writes were synced',
  BadConfig: 'correct the configuration; see docs/configuration.md',
  Cancelled: 'the request may have been applied; check the current state before retrying',
  Unauthenticated: 'use a certificate or token that the cluster accepts; see docs/security.md',
  PermissionDenied: 'ask an administrator for a grant; see docs/security.md',
  Unimplemented: 'compare the versions with `base-kv version`',
  HistoryLost: 'discard what was derived from the watch, then watch again with `initial` and no cursor',
  LeaseEnded: 'acquire a new lease or lock',
  InternalError: 'check the node log; set BASE_KV_DEBUG=1 for a stack trace from the CLI',
}

function defaultHint(code: KvErrorCode, message: string): string {
  const remedy = code === 'StorageFailed' || code === 'InternalError' ? systemRemedy(message) : undefined
  if (remedy === undefined) return nextSteps[code]
  return code === 'StorageFailed' ? `${remedy}, then restart the node; acknowledged writes were synced` : remedy
}

/** Status codes and retry semantics of each error code. */
export const errorCodes: Readonly<Record<KvErrorCode, CodeRow>> = table

export interface KvErrorOptions {
  /** Suggested next step, shown after the message. Defaults to the code's hint. */
  readonly hint?: string
  readonly cause?: unknown
  /** Defaults to the reason of the cause. */
  readonly reason?: ErrorReason | undefined
  /** For a request that is known not to have been applied, although its code leaves that open. It stays in this process. */
  readonly applied?: 'no'
}

/** Exposes V8's stack trace depth setting. */
const traced: ErrorConstructor & { stackTraceLimit?: number | undefined } = Error

export class KvError extends Error {
  override readonly name = 'KvError'
  readonly code: KvErrorCode
  /** What to do next. */
  readonly hint: string
  /** Tells apart errors that share a code. Its values are for base-kv's own packages, and any release may change them. */
  declare readonly reason?: ErrorReason | undefined

  constructor(code: KvErrorCode, message: string, options: KvErrorOptions = {}) {
    const { stackTraceLimit } = traced
    // Skip the stack trace for retryable errors: an overloaded node creates thousands, and the trace dominates their
    // cost.
    if (table[code].retry) traced.stackTraceLimit = 0
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    traced.stackTraceLimit = stackTraceLimit
    this.code = code
    this.hint = options.hint ?? defaultHint(code, message)
    const reason = options.reason ?? (options.cause instanceof KvError ? options.cause.reason : undefined)
    // Not enumerable, so that it does not show in comparisons and JSON.
    if (reason) Object.defineProperty(this, 'reason', { value: reason, writable: true })
    if (options.applied) Object.defineProperty(this, 'applied', { value: options.applied })
  }

  get applied(): Applied {
    return errorCodes[this.code].applied
  }

  get retry(): boolean {
    return errorCodes[this.code].retry
  }
}

/** `NotFound` is `NOT_FOUND` on a command line. */
export const codeWord = (code: KvErrorCode): string => code.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase()

/** Converts any thrown value to a `KvError`. A `KvError` is returned unchanged. */
export function toKvError(thrown: unknown): KvError {
  if (thrown instanceof KvError) return thrown
  const message = thrown instanceof Error ? thrown.message : String(thrown)
  return new KvError('InternalError', message, { cause: thrown })
}

/** The error for a command or query that this release does not have. */
export const unknownKind = (service: string, what: 'command' | 'query', kind: number): KvError =>
  new KvError('BadRequest', `${service} has no ${what} ${kind}`, { reason: 'unknownKind' })

/** The refusal of a request that needs a higher feature level than the cluster has. */
export const needsFeatureLevel = (feature: string, level: number): KvError =>
  new KvError('Unimplemented', `${feature} needs feature level ${level}`, {
    hint: 'upgrade every node, and then run `base-kv cluster upgrade`',
  })
