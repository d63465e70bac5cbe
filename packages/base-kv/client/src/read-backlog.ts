import type { Operation } from './operation.ts'

const LARGE_REPLY_BYTES = 16 * 1024

type Attempt = Pick<Operation, 'departedMs'> & { readonly request: { readonly isWrite: boolean } }

/**
 * Tells a read that is queued after large replies from one that was lost. Retrying a queued read would discard its
 * reply and put it at the back of the same queue, so that under load no read would ever complete.
 */
export class ReadBacklog {
  readonly #nowMs: () => number
  /** When the latest large reply was requested, and when it arrived. */
  #departedMs = Infinity
  #arrivedMs = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  answered({ departedMs }: Attempt, replyBytes: number): void {
    if (replyBytes < LARGE_REPLY_BYTES) return
    this.#departedMs = departedMs
    this.#arrivedMs = this.#nowMs()
  }

  /** The time from which the attempt's timeout counts. */
  waitingSinceMs({ departedMs, request }: Attempt): number {
    const isQueued = !request.isWrite && this.#departedMs <= departedMs
    return isQueued ? Math.max(departedMs, this.#arrivedMs) : departedMs
  }
}
