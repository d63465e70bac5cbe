import { KvError } from '@base-kv/base'
import { clusterHint } from './hints.ts'

interface Failure {
  readonly address: string
  /** Absent while it has not said anything yet. */
  readonly error?: KvError | undefined
}

/** Dialling it again cannot help: what answers there is no node, hosts no such store, or wants other certificates. */
export const refusesForGood = (error: KvError | undefined): boolean =>
  error !== undefined && error.applied === 'no' && !error.retry

/**
 * Why not one node takes a request. What is wrong with the request itself one of them knows; what else all of them refuse for good
 * is told as such too, everything else is Unreachable.
 */
export function nobodyServes(failures: readonly Failure[]): KvError {
  const addresses = failures.map(({ address }) => address).join(', ')
  const reasons = [...new Set(failures.map(({ error }) => error?.message ?? 'no response yet'))].join('; ')
  const wrong = failures.find(({ error }) => error?.code === 'BadRequest')?.error
  if (wrong) return wrong
  const refusal = failures.every(({ error }) => refusesForGood(error)) ? failures[0]?.error : undefined
  if (refusal) return new KvError(refusal.code, `${reasons} (${addresses})`, { hint: refusal.hint })
  // Some node answered, so the cluster is running, and only the nodes of this service are missing.
  if (failures.some(({ error }) => error?.message.includes('hosts no store'))) {
    return new KvError('Unreachable', `no reachable node hosts the service (${addresses}): ${reasons}`, {
      hint: 'see `base-kv status`',
    })
  }
  return new KvError('Unreachable', `no node is reachable at ${addresses}: ${reasons}`, { hint: clusterHint })
}
