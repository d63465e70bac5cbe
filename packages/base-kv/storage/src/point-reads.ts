/**
 * Decides whether gets run on the event loop or on the thread pool. A cached get is several times cheaper on the event loop,
 * but one that waits for the disk blocks every other request there. LevelDB cannot tell which a get will be, so the gets on
 * the event loop are timed (docs/internals/storage.md).
 */

type Value = Uint8Array | undefined

export interface PointSource<Key> {
  get(key: Key): Value
  /** Like `get`, on the thread pool. Absent if the source has no disk. */
  load?(key: Key): Promise<Value>
}

/** Gets are slow if they wait longer than this on average, because a read on the thread pool then costs the event loop less. */
const GET_MS = 0.06
/** A cached get can take this long on an idle or slow machine, and so does not count as waiting. */
const CACHED_MS_MAX = 0.15
/** Copying a large value takes time, wherever it was read. */
const BYTE_MS = 2e-6
/** A get counts as at most this long, because the operating system or the garbage collector may have interrupted it. */
const COUNTED_MS_MAX = 2
/** Gets are slow while they have taken this much longer than allowed. */
const EXCESS_MS = 5
/** While gets are slow, a few still run on the event loop to find out when that ends. They take this share of its time. */
const PROBE_SHARE = 0.02
/** Of one call of `each`, so that its keys do not queue up ahead of other requests. */
const LOADS_AT_ONCE = 64

export class PointReads {
  readonly #nowMs: () => number
  /** A cumulative sum, from 0 to twice EXCESS_MS. */
  #excessMs = 0
  #probeAtMs = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  get areSlow(): boolean {
    return this.#excessMs > EXCESS_MS
  }

  /** Reads on the event loop, however long that takes. */
  get<Key>(source: PointSource<Key>, key: Key): Value {
    return this.#timed(source, key, false)
  }

  /**
   * Reads `keys` on the event loop while that is fast, and the others on the thread pool, in any order.
   * @returns null if all have been read. If a read fails, the promise rejects once the reads in flight have ended.
   */
  each<Key>(
    source: PointSource<Key>,
    keys: readonly Key[],
    onValue: (value: Value, key: Key) => void,
  ): Promise<void> | null {
    const load = source.load?.bind(source)
    for (const [at, key] of keys.entries()) {
      const isProbe = this.areSlow
      if (load && isProbe && this.#nowMs() < this.#probeAtMs) return loadEach(load, keys.slice(at), onValue)
      onValue(this.#timed(source, key, isProbe), key)
    }
    return null
  }

  #timed<Key>(source: PointSource<Key>, key: Key, isProbe: boolean): Value {
    const startMs = this.#nowMs()
    const value = source.get(key)
    const endMs = this.#nowMs()
    const tookMs = endMs - startMs
    const hasWaited = tookMs > CACHED_MS_MAX + (value?.length ?? 0) * BYTE_MS
    const excessMs = (hasWaited ? Math.min(tookMs, COUNTED_MS_MAX) : 0) - GET_MS
    // While reads are slow, other gets may be fast only because their keys were read ahead.
    if (hasWaited || isProbe || !this.areSlow)
      this.#excessMs = Math.min(Math.max(0, this.#excessMs + excessMs), 2 * EXCESS_MS)
    if (this.areSlow && (isProbe || hasWaited)) this.#probeAtMs = endMs + Math.max(tookMs, GET_MS) / PROBE_SHARE
    return value
  }
}

async function loadEach<Key>(
  load: (key: Key) => Promise<Value>,
  keys: readonly Key[],
  onValue: (value: Value, key: Key) => void,
): Promise<void> {
  const remaining = keys.values()
  const failures: unknown[] = []
  const loadRemaining = async (): Promise<void> => {
    try {
      for (const key of remaining) if (failures.length === 0) onValue(await load(key), key)
    } catch (thrown) {
      failures.push(thrown)
    }
  }
  if (keys.length === 1) await loadRemaining()
  else await Promise.all(Array.from({ length: Math.min(keys.length, LOADS_AT_ONCE) }, loadRemaining))
  if (failures.length > 0) throw failures[0]
}
