import { dialReasons, KvError } from '@base-kv/base/internal'
import { clusterHint } from './hints.ts'

interface Failure {
  readonly address: string
  /** Absent until the node responds or fails. */
  readonly error?: KvError | undefined
}

/** Redialling cannot help: the peer is not a node, does not host the service, or rejects the credentials. */
export const isPermanentRefusal = (error: KvError | undefined): boolean =>
  error !== undefined && error.applied === 'no' && !error.retry

/**
 * The error for a request that no node accepts: any node's BadRequest or a failure of the token function, or else a permanent refusal by all of them, or
 * else Unreachable.
 */
export function noNodeError(failures: readonly Failure[]): KvError {
  const addresses = failures.map(({ address }) => address).join(', ')
  const reasons = [...new Set(failures.map(({ error }) => error?.message ?? 'no response yet'))].join('; ')
  const wrong = failures.find(({ error }) => error?.code === 'BadRequest' || error?.reason === 'noToken')?.error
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
    reason: dialReasons.find((one) => failures.some(({ error }) => error?.reason === one)),
  })
}
