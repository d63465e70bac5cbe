/**
 * Runs gets on Node's thread pool. All databases of a process share the pool, so they share this queue, which leaves a third
 * of the threads to the syncs of the Raft logs and to other work.
 */

type Value = Uint8Array | undefined

/** Reads keys one after another, on one thread. */
export type GetMany = (keys: Uint8Array[]) => Promise<readonly Value[]>

interface Waiting {
  readonly getMany: GetMany
  readonly key: Uint8Array
  resolve(value: Value): void
  reject(error: unknown): void
}

const LIBUV_DEFAULT_THREADS = 4
/** A thread gets new work only once per pass of the event loop, which on a busy node takes longer than a read. */
const KEYS_PER_THREAD_MAX = 4

export class PoolReads {
  readonly #waiting: Waiting[] = []
  #freeThreads: number
  #isScheduled = false

  constructor(poolThreads: number) {
    this.#freeThreads = Math.max(1, Math.floor((poolThreads * 2) / 3))
  }

  load(getMany: GetMany, key: Uint8Array): Promise<Value> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ getMany, key, resolve, reject })
      if (this.#isScheduled || this.#freeThreads === 0) return
      this.#isScheduled = true
      queueMicrotask(() => {
        this.#isScheduled = false
        this.#start()
      })
    })
  }

  #start(): void {
    const waiting = this.#waiting
    for (let [first] = waiting; first && this.#freeThreads > 0; [first] = waiting) {
      const most = Math.min(Math.ceil(waiting.length / this.#freeThreads), KEYS_PER_THREAD_MAX)
      let count = 1
      while (count < most && waiting[count]?.getMany === first.getMany) count++
      void this.#run(first.getMany, waiting.splice(0, count))
    }
  }

  async #run(getMany: GetMany, reads: readonly Waiting[]): Promise<void> {
    this.#freeThreads--
    try {
      const values = await getMany(reads.map(({ key }) => key))
      for (const [at, read] of reads.entries()) read.resolve(values[at])
    } catch (thrown) {
      for (const read of reads) read.reject(thrown)
    }
    this.#freeThreads++
    this.#start()
  }
}

export const poolReads = new PoolReads(Number(process.env['UV_THREADPOOL_SIZE']) || LIBUV_DEFAULT_THREADS)
