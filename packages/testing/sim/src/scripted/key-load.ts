import { must } from '../checkers/violation.ts'
import { get, putOnce } from './requests.ts'
import type { SimCluster } from './sim-cluster.ts'
import { sleep } from './simulation.ts'

/**
 * Each key has one writer, which writes rising numbers, and one reader. A linearizable read returns no number below the last
 * one acknowledged or read before it started, and none above the last one written before it ended.
 */
export class KeyLoad {
  writes = 0
  /** Writes whose outcome is unknown. */
  unknown = 0
  reads = 0
  /** Including retries. */
  slowestWriteMs = 0
  readonly #cluster: SimCluster
  readonly #keys: readonly string[]
  readonly #pauseMs: number
  readonly #acknowledged = new Map<string, number>()
  readonly #started = new Map<string, number>()
  readonly #running: Promise<unknown>
  #isStopped = false

  /**
   * A violation fails the script at once.
   * @param pauseMs the mean think time of each writer and reader
   */
  constructor(cluster: SimCluster, keys: readonly string[], pauseMs = 10) {
    this.#pauseMs = pauseMs
    this.#cluster = cluster
    this.#keys = keys
    this.#running = Promise.all(keys.flatMap((key) => [this.#write(key), this.#read(key)]))
  }

  /** Ends the load and reads every key back. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
    for (const key of this.#keys) this.#check(key, this.#acknowledged.get(key) ?? 0, await get(this.#cluster, key))
  }

  async #write(key: string): Promise<void> {
    for (let value = 1; !this.#isStopped; value++) {
      this.#started.set(key, value)
      const startMs = performance.now()
      if (await putOnce(this.#cluster, key, String(value))) {
        this.#acknowledged.set(key, value)
        this.writes++
      } else this.unknown++
      this.slowestWriteMs = Math.max(this.slowestWriteMs, performance.now() - startMs)
      await sleep(this.#cluster.random.gap(this.#pauseMs))
    }
  }

  async #read(key: string): Promise<void> {
    for (let seen = 0; !this.#isStopped; this.reads++) {
      const atLeast = Math.max(seen, this.#acknowledged.get(key) ?? 0)
      seen = this.#check(key, atLeast, await get(this.#cluster, key))
      await sleep(this.#cluster.random.gap(this.#pauseMs))
    }
  }

  #check(key: string, atLeast: number, found: string | undefined): number {
    const value = Number(found ?? 0)
    const isPossible = value >= atLeast && value <= (this.#started.get(key) ?? 0)
    must('linearizable', isPossible, () => `${key} is ${value} after ${atLeast} was acknowledged or read`)
    return value
  }
}
