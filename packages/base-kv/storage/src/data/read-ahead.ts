/**
 * Stored values of one range that were read before the gets that need them.
 *
 * A key is loaded only if the write buffer has no change of it. Every later change passes through the buffer, which gets
 * check first. So a loaded value is current for as long as the buffer keeps all memtables since the load began.
 */
import type { Engine } from '../engine.ts'
import type { PointReads, PointSource } from '../point-reads.ts'
import { isReference } from '../values/reference.ts'
import { slotKey } from './data-keys.ts'
import type { Key, ReadAhead } from './data-port.ts'
import { keyText } from './key-text.ts'
import type { WriteBuffer } from './write-buffer.ts'

/** Further values are left to the page cache, and those in value files are not read. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024

export interface Loaded {
  readonly slot: number
  /** The memtable that was current when the load began. */
  readonly sequence: number
  /** As the engine stores it. */
  readonly value: Uint8Array | undefined
}

export interface ReadAheadDeps {
  readonly engine: Engine
  readonly buffer: WriteBuffer
  readonly reads: PointReads
  /** The slot of a user key. */
  slotOf(key: Key): number
  /** Runs `run` while the range's gets consult `values`. */
  serveFrom<T>(values: LoadedValues, run: () => T): T
}

export class LoadedValues implements ReadAhead {
  readonly #deps: ReadAheadDeps
  readonly #values = new Map<string, Loaded>()
  #bytes = 0

  constructor(deps: ReadAheadDeps) {
    this.#deps = deps
  }

  has(key: Key): boolean {
    const slot = this.#deps.slotOf(key)
    return this.#deps.buffer.has(slot, keyText(key)) || this.find(slot, key) !== undefined
  }

  /** Only for a key that the write buffer does not have. */
  find(slot: number, key: Key): Loaded | undefined {
    const loaded = this.#values.get(keyText(key))
    return loaded?.slot === slot && loaded.sequence >= this.#deps.buffer.oldestSequence ? loaded : undefined
  }

  load(keys: readonly Key[]): Promise<void> | null {
    const { engine, buffer, reads } = this.#deps
    const { sequence } = buffer.current
    const missing = new Map<Uint8Array, readonly [slot: number, name: string]>()
    for (const name of new Set(keys.map(keyText))) {
      if (this.has(name)) continue
      const slot = this.#deps.slotOf(name)
      missing.set(slotKey(slot, name), [slot, name])
    }
    const keep = (value: Uint8Array | undefined, stored: Uint8Array): void => {
      const [slot, name] = missing.get(stored) as readonly [number, string]
      if (this.#bytes >= KEPT_BYTES_MAX && value !== undefined && !isReference(value)) return
      this.#bytes += value?.length ?? 0
      this.#values.set(name, { slot, sequence, value })
    }
    const load = engine.load?.bind(engine)
    const source: PointSource<Uint8Array> = {
      get: (key) => engine.get(key, this.#bytes >= KEPT_BYTES_MAX),
      ...(load && { load: (key) => load(key, this.#bytes >= KEPT_BYTES_MAX) }),
    }
    // A key that cannot be read is left to the get that needs it, whose caller handles the error.
    try {
      return reads.each(source, [...missing.keys()], keep)?.catch(() => {}) ?? null
    } catch {
      return null
    }
  }

  use<T>(run: () => T): T {
    return this.#deps.serveFrom(this, run)
  }
}
