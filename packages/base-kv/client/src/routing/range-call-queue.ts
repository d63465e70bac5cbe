/**
 * Limits concurrent calls for each range, and in total. Calls for an unavailable range keep their room until their deadline,
 * so one range must not take all of it.
 */
import { type KvError, limits } from '@base-kv/base'
import { CallQueue, type CallQueueDeps } from './call-queue.ts'

const noun = 'scans and similar calls'

export class RangeCallQueue {
  readonly #deps: CallQueueDeps
  readonly #total: CallQueue
  /** Invariant: each has a running or waiting call. */
  readonly #byTarget = new Map<string, CallQueue>()

  constructor(deps: CallQueueDeps) {
    this.#deps = deps
    this.#total = new CallQueue({ noun, countMax: limits.clientCallsMax }, deps)
  }

  /**
   * Like `CallQueue.enter`.
   * @param target a range ID, or a name for calls that count as one range
   */
  async enter(target: string, timeoutMs: number, signal?: AbortSignal): Promise<() => void> {
    const deadlineMs = this.#deps.nowMs() + timeoutMs
    const queue = this.#byTarget.getOrInsertComputed(
      target,
      () => new CallQueue({ noun, countMax: limits.clientRangeCallsMax }, this.#deps),
    )
    const releases: (() => void)[] = []
    const release = (): void => {
      for (const one of releases) one()
      if (queue.isEmpty && this.#byTarget.get(target) === queue) this.#byTarget.delete(target)
    }
    try {
      releases.push(await queue.enter(timeoutMs, signal))
      releases.push(await this.#total.enter(deadlineMs - this.#deps.nowMs(), signal))
      return release
    } catch (thrown) {
      release()
      throw thrown
    }
  }

  /** Fails the waiting calls. */
  fail(error: KvError): void {
    for (const queue of [this.#total, ...this.#byTarget.values()]) queue.fail(error)
  }
}
