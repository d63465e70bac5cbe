import type { SnapshotClient } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import { must } from '../checkers/violation.ts'
import { text } from './requests.ts'
import { currentSimulation, sleep } from './simulation.ts'

const WORKERS = 8
/** Long enough to keep a script cheap, and short enough that some request is usually in flight. */
const PAUSE_MS = 40

/**
 * Load through the client library, every request of which must succeed. Worker N alternates between two writes:
 * - A put of a new key under `writers/N/`. `stop` finds a lost one.
 * - A compare-and-set of `chain/N` from its previous value. It fails if the previous one was lost, or if a retry is applied
 *   again instead of returning the first result.
 */
export class ClientLoad {
  readonly #client: SnapshotClient
  /** The rounds that each worker has completed. */
  readonly #rounds = Array<number>(WORKERS).fill(0)
  readonly #running: Promise<unknown>
  #isStopped = false

  /** A failed request fails the script at once. */
  constructor(client: SnapshotClient) {
    this.#client = client
    this.#running = Promise.all(this.#rounds.map((_, worker) => this.#work(worker)))
  }

  /** Waits until every worker has completed this many more rounds. */
  async progress(rounds = 3): Promise<void> {
    const targets = this.#rounds.map((done) => done + rounds)
    await until('every worker makes progress', () =>
      this.#rounds.every((done, worker) => done >= (targets[worker] ?? 0)),
    )
  }

  /** Ends the load, and checks that scans return exactly what was written. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
    const expected = new Map<string, string>()
    for (const [worker, done] of this.#rounds.entries()) {
      if (done > 0) expected.set(`chain/${worker}`, String(done - 1))
      for (let round = 0; round < done; round++) expected.set(`writers/${worker}/${round}`, String(round))
    }
    for (const prefix of ['chain/', 'writers/']) {
      for await (const pair of this.#client.scan({ prefix })) {
        const [key = '', value] = [pair.key, pair.value].map(text)
        must('linearizable', expected.get(key) === value, () => `${key} is ${value}, not ${expected.get(key)}`)
        expected.delete(key)
      }
    }
    must('linearizable', expected.size === 0, () => `acknowledged writes are lost: ${[...expected.keys()].join(', ')}`)
  }

  async #work(worker: number): Promise<void> {
    const { random } = currentSimulation().guest
    for (let round = 0; !this.#isStopped; this.#rounds[worker] = ++round) {
      const value = String(round)
      await this.#client.put(`writers/${worker}/${round}`, value)
      const expect = round === 0 ? null : String(round - 1)
      const { succeeded } = await this.#client.compareAndSet(`chain/${worker}`, { expect, value })
      must('linearizable', succeeded, () => `chain/${worker} did not hold ${expect}`)
      await sleep(random.gap(PAUSE_MS))
    }
  }
}
