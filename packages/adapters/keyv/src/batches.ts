/**
 * Runs the calls with many keys as one call for each key, a few at a time. The rest wait as plain records, so that a large call
 * neither blocks the event loop nor spends the timeouts of its requests in the client's queue.
 *
 * The calls on one key start in the order in which they were made. A batch waits for the earlier batches to reach the key,
 * whereas a single call starts their calls on it at once.
 */
import { limits } from '@base-kv/base'
import { isRefusal } from './cluster-entries.ts'

const CONCURRENT_KEYS_MAX = 256
/** Leaves most of the client's room for bytes to other calls. A character takes up to three. */
const CONCURRENT_CHARACTERS_MAX = limits.pendingBytesMax / 8

export interface BatchCall<Result> {
  readonly keys: readonly string[]
  /** Makes the call for `keys[index]`. It reports errors only through its promise. */
  readonly call: (index: number) => Promise<Result>
  /** The length of the value that it writes. */
  readonly charactersOf?: (index: number) => number
  /** A batch that is made on behalf of another one must not wait for other batches, which could be waiting for that one. */
  readonly isNested: boolean
}

interface Step {
  readonly index: number
  readonly start: (index: number) => void
  /** Whether its batch has room for it. */
  isDue: boolean
  /** The next waiting step on the same key. */
  next: Step | undefined
  /** In the first step of a key, the last one. */
  last: Step | undefined
}

export class Batches {
  /** The first step of each key that has not started. */
  readonly #waiting = new Map<string, Step>()
  readonly #unfinished = new Set<Promise<unknown>>()

  /** Ends when all calls have. A refused value is reported only if nothing else has failed. */
  async run<Result>({ keys, call, charactersOf, isNested }: BatchCall<Result>): Promise<Result[]> {
    const results = Array.from<Result>({ length: keys.length })
    const ended = Promise.withResolvers<void>()
    const weightOf = (index: number): number =>
      Math.max(1, Math.ceil(((charactersOf?.(index) ?? 0) * CONCURRENT_KEYS_MAX) / CONCURRENT_CHARACTERS_MAX))
    const hasEnded = new Uint8Array(keys.length)
    const errors: { failure?: unknown; refusal?: unknown } = {}
    let [unfinished, due, load] = [keys.length, 0, 0]

    const fill = (): void => {
      while (due < keys.length && load < CONCURRENT_KEYS_MAX) {
        const index = due++
        if (hasEnded[index]) continue
        load += weightOf(index)
        ;(steps[index] as Step).isDue = true
        this.#advance(keys[index] as string, isNested)
      }
      if (unfinished === 0) ended.resolve()
    }
    const runStep = async (index: number): Promise<void> => {
      try {
        // After a failure, each further request would wait for a timeout of its own.
        results[index] = await ('failure' in errors ? (undefined as Result) : call(index))
      } catch (thrown) {
        errors[isRefusal(thrown) ? 'refusal' : 'failure'] ??= thrown
      }
      hasEnded[index] = 1
      unfinished--
      if (index < due) load -= weightOf(index)
      fill()
    }
    const start = (index: number): void => void runStep(index)
    const steps = keys.map((key, index) =>
      this.#add(key, { index, start, isDue: false, next: undefined, last: undefined }),
    )

    this.#unfinished.add(ended.promise)
    fill()
    await ended.promise
    this.#unfinished.delete(ended.promise)
    if ('failure' in errors) throw errors.failure
    if ('refusal' in errors) throw errors.refusal
    return results
  }

  /** Starts the waiting calls on a key, so that a single call can follow them without waiting for other keys. */
  startAll(key: string): void {
    this.#advance(key, true)
  }

  /** @returns undefined if no batch is running */
  ended(): Promise<unknown> | undefined {
    return this.#unfinished.size > 0 ? Promise.all(this.#unfinished) : undefined
  }

  #add(key: string, step: Step): Step {
    const first = this.#waiting.getOrInsert(key, step)
    if (first.last) first.last.next = step
    first.last = step
    return step
  }

  #advance(key: string, startsAll: boolean): void {
    for (let step = this.#waiting.get(key); step && (startsAll || step.isDue); step = this.#waiting.get(key)) {
      if (step.next) this.#waiting.set(key, Object.assign(step.next, { last: step.last }))
      else this.#waiting.delete(key)
      step.start(step.index)
    }
  }
}
