/** Retries calls to the cluster whose outcome the caller must know before it can continue. */
import { sleep } from '@base-kv/base/internal'
import { realDeps } from '@base-kv/client/internal'

const RETRY_MS = 1_000

/** Whether the cluster has rejected the request itself, so that a retry would fail too. */
export function isPermanent(thrown: unknown): boolean {
  if (!(thrown instanceof Error)) return false
  return (thrown as { readonly code?: unknown }).code === 'BadRequest' || isPermanent(thrown.cause)
}

/** @throws the last error, if it is permanent or `shouldRetry` returns false */
export async function retry<Result>(
  call: () => Promise<Result>,
  shouldRetry: (thrown: unknown) => boolean,
): Promise<Result> {
  for (;;) {
    try {
      return await call()
    } catch (thrown) {
      if (!shouldRetry(thrown) || isPermanent(thrown)) throw thrown
      await sleep(realDeps.timers, RETRY_MS)
    }
  }
}
