/**
 * The time that one process needs for gets when its data exceeds its memory. A get of a stored key that is not cached blocks the
 * event loop, or takes a thread of the pool. Bloom filters answer for absent keys.
 */
import { type Change, keyText, PoolReads } from '@base-kv/storage/internal'

type Value = Uint8Array | undefined

/** As the launcher sets it. */
const POOL_THREADS = 24
/** For this long a written key stays in LevelDB's memtable or in the page cache, if there is a cache. */
const WRITTEN_MS = 1_500

export interface SlowGetsDeps {
  /** The duration of the next read from the disk. Zero while all data is cached. */
  missMs(): number
  /** How many of the latest keys that were read are cached. */
  cachedKeys(): number
  nowMs(): number
  block(durationMs: number): void
  later(delayMs: number, run: () => void): void
}

export class SlowGets {
  readonly #deps: SlowGetsDeps
  readonly #pool = new PoolReads(POOL_THREADS)
  /** The least recently read first. */
  readonly #cached = new Set<string>()
  readonly #writtenAtMs = new Map<string, number>()

  constructor(deps: SlowGetsDeps) {
    this.#deps = deps
  }

  /** Adds the time to the gets of a database or view. */
  of(get: (key: Uint8Array) => Value): { get(key: Uint8Array): Value; load(key: Uint8Array): Promise<Value> } {
    const getMany = async (keys: Uint8Array[]): Promise<Value[]> => {
      const values = keys.map(get)
      const delayMs = keys.reduce((sum, key, at) => sum + this.#readMs(key, values[at]), 0)
      await new Promise<void>((resolve) => this.#deps.later(delayMs, resolve))
      return values
    }
    return {
      get: (key) => {
        const value = get(key)
        const readMs = this.#readMs(key, value)
        if (readMs > 0) this.#deps.block(readMs)
        return value
      },
      load: (key) => this.#pool.load(getMany, key),
    }
  }

  wrote(changes: readonly Change[]): void {
    if (this.#deps.cachedKeys() > 0) for (const [key] of changes) this.#writtenAtMs.set(key, this.#deps.nowMs())
  }

  #readMs(key: Uint8Array, value: Value): number {
    const missMs = value ? this.#deps.missMs() : 0
    if (missMs === 0) return 0
    const name = keyText(key)
    if (this.#deps.nowMs() - (this.#writtenAtMs.get(name) ?? -Infinity) < WRITTEN_MS) return 0
    const isCached = this.#cached.delete(name)
    this.#cached.add(name)
    for (const oldest of this.#cached) {
      if (this.#cached.size <= this.#deps.cachedKeys()) break
      this.#cached.delete(oldest)
    }
    return isCached ? 0 : missMs
  }
}
