import { KvError, type Timers } from '@base-kv/base'

/** For a read or a wait, which leaves nothing to check. */
export const cancelled = (signal: AbortSignal): KvError =>
  new KvError('Cancelled', 'the call was aborted', {
    hint: "the signal's reason is in the error's `cause`",
    cause: signal.reason,
  })

/** For a call that no node can have applied. */
export const notStarted = (signal: AbortSignal): KvError =>
  new KvError('Cancelled', 'the call was aborted', {
    hint: "it was not applied; the signal's reason is in the error's `cause`",
    cause: signal.reason,
    applied: 'no',
  })

/** Its hint says that the write may have been applied. */
export const cancelledWrite = (reason: unknown): KvError =>
  new KvError('Cancelled', 'the call was aborted', { cause: reason })

/** One listener per signal: Node warns about a leak when many calls listen to the same one. */
const subscribers = new WeakMap<AbortSignal, Set<() => void>>()

/**
 * Calls `run` when the signal aborts, or now if it has.
 * @returns a function that unsubscribes
 */
export function onAbort(signal: AbortSignal | undefined, run: () => void): () => void {
  if (signal?.aborted) run()
  if (!signal || signal.aborted) return () => {}
  const runs = subscribers.get(signal) ?? new Set()
  if (!subscribers.has(signal)) signal.addEventListener('abort', () => runs.forEach((one) => one()), { once: true })
  subscribers.set(signal, runs.add(run))
  return () => void runs.delete(run)
}

/** Rejects with `Cancelled` when the signal aborts. The work itself continues. */
export function abortable<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (!signal) return work
  return new Promise((resolve, reject) => {
    void work.then(resolve, reject).finally(onAbort(signal, () => reject(cancelled(signal))))
  })
}

/** Rejects with `Cancelled` when the signal aborts. */
export function delay(timers: Timers, delayMs: number, signal: AbortSignal | undefined): Promise<void> {
  let cancel: () => void
  return abortable(new Promise<void>((resolve) => (cancel = timers.after(delayMs, resolve))), signal).finally(() =>
    cancel(),
  )
}
