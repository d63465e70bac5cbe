/** Retries calls to the cluster whose outcome the caller must know before it can continue. */
import { KvError, retry, sleep } from '@base-kv/base'
import { realDeps } from '@base-kv/client/internal'
import type { Client } from './packets/packet.ts'

const RETRY_MS = 1_000

/** Whether the cluster has rejected the request itself, so that a retry would fail too. */
export function isPermanent(thrown: unknown): boolean {
  if (!(thrown instanceof Error)) return false
  return (thrown as { readonly code?: unknown }).code === 'BadRequest' || isPermanent(thrown.cause)
}

/**
 * A full disk or a missing grant is retried too: an operator can repair it, and giving up would lose a message.
 * @throws the last error, if it is permanent or `shouldRetry` returns false
 */
export const retryUnlessRejected = <Result>(
  call: () => Promise<Result>,
  shouldRetry: (thrown: unknown) => boolean,
): Promise<Result> =>
  retry(call, {
    shouldRetry: (thrown) => shouldRetry(thrown) && !isPermanent(thrown),
    pause: () => sleep(realDeps.timers, RETRY_MS),
  })

/** Waits out an outage, because disconnecting would publish the client's will. */
export const retryWhileOpen = <Result>(client: Client, call: () => Promise<Result>): Promise<Result> =>
  retryUnlessRejected(call, (thrown) => thrown instanceof KvError && !client.closed)
