/**
 * The time that one process needs for reads when its data exceeds its memory. A get of a stored key that is not cached blocks the
 * event loop, or takes a thread of the pool, as a scan always does. Bloom filters answer for absent keys.
 */
import { type Change, keyText, type Pair, PoolReads } from '@base-kv/storage'

type Value = Uint8Array | undefined

/** As the launcher sets it. */
const POOL_THREADS = 24
/** For this long a written key stays in LevelDB's memtable or in the page cache, if there is a cache. */
const WRITTEN_MS = 1_500
/** No filter helps a scan, so it reads a block in each level. */
const SEEK_READS = 3
/** What the operating system reads ahead. */
const BYTES_PER_READ = 128 * 1024

/** The settings of a machine's disk for reads of the applied data. */
export interface ReadDisk {
  /** Zero while all data is cached. */
  readonly missMs: number
  /** How many of the latest keys that were read are cached. */
  readonly cachedKeys: number
  /** Further reads wait in the order of their arrival. */
  readonly readsPerSecond: number
  /** The next read from the disk on the thread pool takes this, and does not end before it resolves. */
  nextReadStall: Promise<void> | null
}

export interface SlowReadsDeps {
  /** The duration of the next read from an idle disk. */
  missMs(): number
  /** The simulation's time, and how far the running event has advanced beyond it. */
  nowMs(): number
  aheadMs(): number
  /** The process's own clock. */
  monotonicMs(): number
  block(durationMs: number): void
  later(delayMs: number, run: () => void): void
}

export class SlowReads {
  readonly pool: PoolReads
  readonly #disk: ReadDisk
  readonly #deps: SlowReadsDeps
  /** The least recently read first. */
  readonly #cached = new Set<string>()
  readonly #writtenAtMs = new Map<string, number>()
  #freeThreads = POOL_THREADS
  readonly #waitingForThread: (() => void)[] = []
  #diskFreeAtMs = 0

  constructor(disk: ReadDisk, deps: SlowReadsDeps) {
    this.#disk = disk
    this.#deps = deps
    this.pool = new PoolReads(POOL_THREADS, () => deps.monotonicMs())
  }

  get takeTime(): boolean {
    return this.#disk.missMs > 0
  }

  /** Adds the time to the gets of a database or view. */
  gets(get: (key: Uint8Array) => Value): { get(key: Uint8Array): Value; load(key: Uint8Array): Promise<Value> } {
    return {
      get: (key) => {
        const value = get(key)
        if (value && this.#misses(key)) this.#deps.block(this.#diskReadMs())
        return value
      },
      load: this.pool.lineOfGets(async (keys) => {
        const values = keys.map(get)
        await this.#readOnThread(keys.filter((key, at) => values[at] && this.#misses(key)).length)
        return values
      }),
    }
  }

  /** @returns a function that takes the time of reading one page of a scan, for the scans of one database */
  scans(): (page: readonly Pair[]) => Promise<void> {
    const queued = this.pool.line()
    return (page) =>
      queued(() => {
        const bytes = page.reduce((sum, [key, value]) => sum + key.length + value.length, 0)
        const isCold = page[0] !== undefined && this.#misses(page[0][0])
        return this.#readOnThread(isCold ? SEEK_READS + Math.floor(bytes / BYTES_PER_READ) : 0)
      })
  }

  /** Starts other work of the thread pool, such as a sync, once the reads that came before it have left a thread free. */
  whenThreadFree(start: () => void): void {
    if (this.#freeThreads > 0) start()
    else this.#waitingForThread.push(start)
  }

  wrote(changes: readonly Change[]): void {
    if (this.#disk.cachedKeys > 0) for (const [key] of changes) this.#writtenAtMs.set(key, this.#deps.nowMs())
  }

  async #readOnThread(misses: number): Promise<void> {
    await new Promise<void>((resolve) =>
      this.whenThreadFree(() => {
        this.#freeThreads--
        resolve()
      }),
    )
    if (misses === 0) await this.#sleep(0)
    for (let left = misses; left > 0; left--) {
      const stall = this.#disk.nextReadStall
      this.#disk.nextReadStall = null
      if (stall) await stall
      await this.#sleep(this.#diskReadMs())
    }
    this.#freeThreads++
    while (this.#freeThreads > 0 && this.#waitingForThread.length > 0) this.#waitingForThread.shift()?.()
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#deps.later(delayMs, resolve))
  }

  /** Queues a read at the disk, and returns the time until it ends. */
  #diskReadMs(): number {
    const { readsPerSecond } = this.#disk
    if (readsPerSecond === Infinity) return this.#deps.missMs()
    const nowMs = this.#deps.nowMs() + this.#deps.aheadMs()
    const startMs = Math.max(nowMs, this.#diskFreeAtMs)
    this.#diskFreeAtMs = startMs + 1_000 / readsPerSecond
    return startMs - nowMs + this.#deps.missMs()
  }

  /** Whether reading this stored key needs the disk. It is cached afterwards. */
  #misses(key: Uint8Array): boolean {
    if (!this.takeTime) return false
    const name = keyText(key)
    if (this.#deps.nowMs() - (this.#writtenAtMs.get(name) ?? -Infinity) < WRITTEN_MS) return false
    const isCached = this.#cached.delete(name)
    this.#cached.add(name)
    for (const oldest of this.#cached) {
      if (this.#cached.size <= this.#disk.cachedKeys) break
      this.#cached.delete(oldest)
    }
    return !isCached
  }
}
