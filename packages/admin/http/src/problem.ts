/** Error responses in the problem details format (RFC 9457). */
import { STATUS_CODES } from 'node:http'
import type { Static } from '@sinclair/typebox'
import { errorCodes, KvError, type KvErrorCode, type KvErrorOptions, toKvError } from '@base-kv/base'
import { integer, listOf, named, record, text } from './schema.ts'

export const PROBLEM_TYPE = 'application/problem+json'

export const problemSchema = named(
  'Problem',
  record(
    {
      type: text('Always about:blank'),
      title: text('Reason phrase of the HTTP status'),
      status: integer('HTTP status'),
      code: text('Error code, the same as in gRPC trailers'),
      detail: text('What happened'),
      hint: text('What to do next'),
      reqId: text('Request ID, the same as in the req_id header'),
    },
    {
      applied: text('On key routes: `no` if nothing was written, `unknown` if the write may have been applied'),
      reason: text("Tells apart some errors that share a code, for base-kv's own tools. Its values may change."),
      errors: listOf(record({ field: text('Name of an invalid rule'), detail: text('Why it is invalid') })),
    },
  ),
)

export type Problem = Static<typeof problemSchema>

/** An error with a more specific HTTP status than the default of its code. */
export class HttpError extends KvError {
  readonly status: number
  readonly errors: Problem['errors']

  constructor(status: number, code: KvErrorCode, message: string, options?: KvErrorOptions & Pick<Problem, 'errors'>) {
    super(code, message, options)
    this.status = status
    this.errors = options?.errors
  }
}

export function problemOf(thrown: unknown, reqId: string): Problem {
  const error = toKvError(thrown)
  const status = error instanceof HttpError ? error.status : errorCodes[error.code].http
  return {
    type: 'about:blank',
    title: STATUS_CODES[status] ?? 'Error',
    status,
    code: error.code,
    detail: error.message,
    hint: error.hint,
    reqId,
    ...(error.reason && { reason: error.reason }),
    ...(error instanceof HttpError && error.errors && { errors: error.errors }),
  }
}
