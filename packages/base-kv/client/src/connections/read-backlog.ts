import type { Operation } from '../routing/operation.ts'

const LARGE_REPLY_BYTES = 16 * 1024

type Attempt = Pick<Operation, 'attemptStartMs'> & { readonly request: { readonly isWrite: boolean } }

/**
 * Distinguishes a read that is queued after large replies from one that was lost. Retrying a queued read would discard
 * its reply and put it at the back of the same queue, so that under load no read would ever complete.
 */
export class ReadBacklog {
  readonly #nowMs: () => number
  /** When the latest large reply was requested, and when it arrived. */
  #attemptStartMs = Infinity
  #arrivedMs = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  answered({ attemptStartMs }: Attempt, replyBytes: number): void {
    if (replyBytes < LARGE_REPLY_BYTES) return
    this.#attemptStartMs = attemptStartMs
    this.#arrivedMs = this.#nowMs()
  }

  /** The time from which the attempt's timeout counts. */
  waitingSinceMs({ attemptStartMs, request }: Attempt): number {
    const isQueued = !request.isWrite && this.#attemptStartMs <= attemptStartMs
    return isQueued ? Math.max(attemptStartMs, this.#arrivedMs) : attemptStartMs
  }
}
