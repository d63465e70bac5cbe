import { KvError } from '@base-kv/base'
import { poll } from '@base-kv/test-kit'

/** The suites report a process that has exited as an InternalError. */
const isFatal = (thrown: unknown): boolean => thrown instanceof KvError && thrown.code === 'InternalError'

/**
 * Polls every 50 ms until `ask` has a result.
 * @throws KvError DeadlineExceeded with the last error
 */
export const until = <T extends object | string | number | true>(
  what: string,
  withinMs: number,
  ask: () => Promise<T | undefined>,
): Promise<T> =>
  poll(what, ask, { withinMs, pauseMs: 50, isFatal }).catch((thrown: Error) => {
    throw isFatal(thrown) ? thrown : new KvError('DeadlineExceeded', thrown.message)
  })
