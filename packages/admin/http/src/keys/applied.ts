/** The field `applied` in the errors of key routes. */
import type { FastifyRequest } from 'fastify'
import { type Applied, errorCodes, type KvErrorCode } from '@base-kv/base'

/** These errors can refuse a repeat before its range has searched for the first request. */
const EARLY_REFUSALS: readonly KvErrorCode[] = [
  'TryLater',
  'Unreachable',
  'NoSpace',
  'Unauthenticated',
  'PermissionDenied',
]

/** With an idempotency key, the result covers the earlier requests with that key too. */
export function appliedOf({ method, headers }: FastifyRequest, code: KvErrorCode): Applied {
  if (method === 'GET' || method === 'HEAD') return 'no'
  return EARLY_REFUSALS.includes(code) && 'idempotency-key' in headers ? 'unknown' : errorCodes[code].applied
}
