/**
 * Group commit across clients. While a group of clients is publishing, the next ones wait and then start in the same
 * tick, so their calls share network frames, ReadIndex rounds and Raft entries all the way to the subscribers.
 *
 * Each client keeps its own calls. Merged into one command they would fail together, and would look to the range like a
 * request that no split can divide.
 */
import { within } from '../within.ts'

/** A smaller group delays no other client: with so few there is little to share. */
const GROUP_MIN = 4
/** Bounds the delay when most of a group waits for an unavailable range or a slow hook. */
const WAIT_MAX_MS = 50

export class BatchGate {
  readonly #waiting: (() => Promise<void>)[] = []
  /** The running steps that have not yet delayed others. */
  readonly #group = new Set<Promise<void>>()
  #isBusy = false

  /** Resolves or rejects as the step does. */
  run(step: () => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(() => step().then(resolve, reject))
      if (!this.#isBusy) void this.#drain()
    })
  }

  async #drain(): Promise<void> {
    this.#isBusy = true
    while (this.#waiting.length > 0) {
      // Lets the other readable sockets join.
      await new Promise((resolve) => void setImmediate(resolve))
      for (const start of this.#waiting.splice(0)) {
        const step: Promise<void> = start().then(() => void this.#group.delete(step))
        this.#group.add(step)
      }
      if (this.#group.size < GROUP_MIN) continue
      await within(WAIT_MAX_MS, majorityOf([...this.#group]))
      this.#group.clear()
    }
    this.#isBusy = false
  }
}

function majorityOf(steps: readonly Promise<void>[]): Promise<void> {
  return new Promise((resolve) => {
    let done = 0
    for (const step of steps) void step.then(() => 2 * ++done > steps.length && resolve())
  })
}
