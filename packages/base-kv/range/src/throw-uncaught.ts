/**
 * Crashes the process with `thrown` from a microtask. Throwing directly could interrupt a caller's work halfway, or be
 * turned into an error response by an RPC handler.
 */
export function throwUncaught(thrown: unknown): void {
  queueMicrotask(() => {
    throw thrown
  })
}
