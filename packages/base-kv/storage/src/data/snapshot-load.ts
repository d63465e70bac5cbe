/**
 * Incoming snapshots. Chunks go to fresh slots, which are not read until the snapshot is installed. An interrupted
 * load can be suspended, and resumed after its last durable pair from the same sender view. After a crash, its slots
 * are unreferenced and are garbage-collected.
 */
import { assert, limits, type RangeId, type Timers } from '@base-kv/base'
import type { DataFlush } from './data-flush.ts'
import type { ExpiryIndexWriter } from './expiry-port.ts'
import { keyText } from './key-text.ts'
import type { KeySpace, LoadPosition, SnapshotLoad } from './data-port.ts'
import { withMeta } from './pair-meta.ts'
import { SizeSample } from './size-sample.ts'
import type { Pair } from '../engine.ts'

/** The slots of a range, not yet in use. */
export interface FreshSlots {
  readonly user: number
  readonly local: number
  /** Absent until a load has records of that key space. */
  idempotency?: number
}

export interface SnapshotLoadsDeps {
  readonly flush: DataFlush
  readonly timers: Timers
  readonly valueBytesMin: number
  readonly expiryIndex: ExpiryIndexWriter
  readonly allocate: () => Promise<FreshSlots>
  /** A fresh slot for writes that are queued from now on. */
  readonly takeSlot: () => number
  readonly clear: (slots: readonly number[]) => void
}

export class SnapshotLoads {
  readonly #deps: SnapshotLoadsDeps
  /** Loads that are neither installed nor abandoned. */
  readonly #loads = new Set<Load>()

  constructor(deps: SnapshotLoadsDeps) {
    this.#deps = deps
  }

  async begin(range: RangeId, resumeKey: string | null): Promise<SnapshotLoad> {
    const same = [...this.#loads].find(
      (load) => load.isSuspended && load.range === range && load.resumeKey === resumeKey,
    )
    if (same !== undefined) {
      same.resume()
      return same
    }
    this.dropSuspended(range)
    const load = new Load(range, resumeKey, await this.#deps.allocate(), this.#deps, () => this.#end(load))
    this.#loads.add(load)
    return load
  }

  slotsOf(load: SnapshotLoad): FreshSlots {
    assert(load instanceof Load && this.#loads.has(load), 'a load of this store, neither installed nor given up')
    return load.slots
  }

  /**
   * Called when a range has taken over the slots.
   * @returns the sample of their keys, if a load has filled them
   */
  installed(slots: FreshSlots): SizeSample | undefined {
    const load = [...this.#loads].find((one) => one.slots === slots)
    if (load) this.#loads.delete(load)
    return load?.sample
  }

  dropSuspended(range: RangeId): void {
    for (const load of this.#loads) if (load.isSuspended && load.range === range) load.abandon()
  }

  /** Suspended ones do not count. */
  get isLoading(): boolean {
    return [...this.#loads].some((load) => !load.isSuspended)
  }

  get slots(): readonly number[] {
    return [...this.#loads].flatMap(({ slots }) => Object.values(slots))
  }

  stop(): void {
    for (const load of this.#loads) if (load.isSuspended) load.resume()
  }

  #end(load: Load): void {
    if (this.#loads.delete(load)) this.#deps.clear(Object.values(load.slots))
  }
}

class Load implements SnapshotLoad {
  readonly range: RangeId
  readonly resumeKey: string | null
  readonly slots: FreshSlots
  readonly sample = new SizeSample()
  readonly #deps: SnapshotLoadsDeps
  readonly #end: () => void
  position: LoadPosition | null = null
  /** Cancels the expiry timer. Set only while suspended. */
  #cancelExpiry: (() => void) | null = null

  constructor(range: RangeId, resumeKey: string | null, slots: FreshSlots, deps: SnapshotLoadsDeps, end: () => void) {
    this.range = range
    this.resumeKey = resumeKey
    this.slots = slots
    this.#deps = deps
    this.#end = end
  }

  get isSuspended(): boolean {
    return this.#cancelExpiry !== null
  }

  async add(space: KeySpace, pairs: readonly Pair[]): Promise<void> {
    assert(!this.isSuspended, 'a suspended load takes nothing')
    const slot = space === 'idempotency' ? (this.slots[space] ??= this.#deps.takeSlot()) : this.slots[space]
    const { flush, expiryIndex, valueBytesMin } = this.#deps
    // These entries go to the write buffer, which is flushed before the load is installed.
    const expiring = pairs.filter(([, , meta]) => meta?.attributes)
    for (const [key, value, meta] of expiring) expiryIndex.add(keyText(key), withMeta(value, meta), false)
    if (expiring.length > 0) flush.touched()
    await flush.enqueueUnnumbered((batch, encoder) => {
      for (const [key, value, meta] of pairs) {
        const name = keyText(key)
        if (space === 'user') this.sample.set(name, key.length + value.length)
        encoder.put(batch, slot, name, withMeta(value, meta), space === 'user' ? valueBytesMin : Infinity)
      }
    })
    const last = pairs.at(-1)
    if (last !== undefined) this.position = { space, key: last[0] }
  }

  suspend(): void {
    if (this.resumeKey === null) this.abandon()
    else this.#cancelExpiry ??= this.#deps.timers.after(limits.readViewAgeMaxMs, () => this.abandon())
  }

  resume(): void {
    this.#cancelExpiry?.()
    this.#cancelExpiry = null
  }

  abandon(): void {
    this.resume()
    this.#end()
  }
}
