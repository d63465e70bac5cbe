import { KvError } from '@base-kv/base'

/**
 * Crashes the process with `thrown` from a microtask. Throwing directly could interrupt a caller's work halfway, or be
 * turned into an error response by an RPC handler.
 */
export function throwUncaught(thrown: unknown): void {
  queueMicrotask(() => {
    throw thrown
  })
}

function rethrowOrCrash(thrown: unknown): never {
  if (!(thrown instanceof KvError)) throwUncaught(thrown)
  throw thrown
}

/**
 * Guards an entry point through which a request changes a replica. A KvError is a refusal, and is only passed on. Any other
 * exception or rejection may have left the change half done, so it also crashes the process.
 */
export function crashOnBug<Result>(work: () => Result): Result {
  try {
    const result = work()
    return result instanceof Promise ? (result.catch(rethrowOrCrash) as Result) : result
  } catch (thrown) {
    return rethrowOrCrash(thrown)
  }
}
