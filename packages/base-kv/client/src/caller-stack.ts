/** Puts the application's frames into the stack of an error that arrives from the network or from a timer. */
import type { KvError } from '@base-kv/base'

/**
 * A promise that rejects with a copy of `error`. Resolve the call's promise with it.
 *
 * While a promise callback runs, V8 adds to a stack trace the async functions that await its result. The trace can
 * therefore be captured after the failure, and a call that succeeds captures none.
 */
export function rejectionWithCallers(error: KvError): Promise<never> {
  const rethrow = (): never => {
    // Several calls can fail with the same error, and each needs a stack of its own.
    const { stack: _, ...fields } = Object.getOwnPropertyDescriptors(error)
    const copy = Object.defineProperties(new Error(), fields)
    Object.setPrototypeOf(copy, Object.getPrototypeOf(error) as object)
    Error.captureStackTrace(copy, rethrow)
    throw copy
  }
  // The call's promise subscribes to the result one microtask from now, and V8 can find the callers only after that.
  return Promise.resolve().then().then(rethrow)
}
