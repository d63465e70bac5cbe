/**
 * Emits messages in the order of their numbers, because a subscriber that gets them in another order than its queue has
 * them reads that queue. The wait is bounded, so that a message for an unavailable range does not delay those of other
 * clients. Each client's own order does not depend on it.
 */
import { within } from '../within.ts'

const WAIT_MAX_MS = 100

export class EmitOrder {
  /** Resolves when all numbered messages have been emitted or overtaken. */
  #emitted: Promise<void> = Promise.resolve()

  /**
   * Call it when messages are numbered.
   * @returns resolves once they may be emitted, which must follow at once
   */
  async after(stored: Promise<void>): Promise<void> {
    const earlier = this.#emitted
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#emitted = promise
    await within(WAIT_MAX_MS, stored)
    await earlier
    resolve()
    await stored
  }
}
