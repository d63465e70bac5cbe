import { dialReasons, type EndpointFailure, EndpointFailures, KvError } from '@base-kv/base'
import { clusterHint } from '../hints.ts'

/** Redialling cannot help: the peer is not a node, does not host the service, or rejects the credentials. */
export const isPermanentRefusal = (error: KvError | undefined): boolean =>
  error !== undefined && error.applied === 'no' && !error.retry

/** The token function or the token's issuer has failed, which says nothing about the cluster. */
const isTokenOutage = (error: KvError | undefined): boolean =>
  error?.reason === 'noToken' || error?.reason === 'issuerUnavailable'

/**
 * A token outage at a node explains why a call that changes nothing got no answer.
 * @returns that outage, or else `error`
 */
export const withTokenOutage = (error: KvError, lastError: KvError | undefined): KvError =>
  ['Unreachable', 'OutcomeUnknown', 'Cancelled'].includes(error.code) && lastError && isTokenOutage(lastError)
    ? lastError
    : error

/**
 * The error for a request that no node accepts: any node's BadRequest or a token outage, or else a permanent refusal by
 * all of them, or else Unreachable.
 */
export function noNodeError(failures: readonly EndpointFailure[]): KvError {
  const addresses = failures.map(({ address }) => address).join(', ')
  const reasons = [...new Set(failures.map(({ error }) => error?.message ?? 'no response yet'))].join('; ')
  const wrong = failures.find(({ error }) => error?.code === 'BadRequest' || isTokenOutage(error))?.error
  if (wrong) return wrong
  const refusal = failures.every(({ error }) => isPermanentRefusal(error)) ? failures[0]?.error : undefined
  const reason = failures.find(({ error }) => error?.reason === 'serviceNotHosted')?.error?.reason
  if (refusal) return new KvError(refusal.code, `${reasons} (${addresses})`, { hint: refusal.hint, reason })
  // Some node answered, so the cluster is running, and only the nodes of this service are missing.
  if (reason) {
    return new KvError('Unreachable', `no reachable node hosts the service (${addresses}): ${reasons}`, {
      hint: 'see `base-kv status`',
      reason,
    })
  }
  return new KvError('Unreachable', `no node is reachable at ${addresses}: ${reasons}`, {
    hint: clusterHint,
    cause: new EndpointFailures(failures),
    reason: dialReasons.find((one) => failures.some(({ error }) => error?.reason === one)),
  })
}
