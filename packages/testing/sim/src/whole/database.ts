/**
 * One database on a simulated disk. A synced write is on the disk once it has returned; a crash keeps one that was under
 * way as a whole or not at all, as both databases do: a batch that was torn fails its checksum. It may be seen by readers before
 * it is on the disk.
 */
import { assert, KvError } from '@base-kv/base'
import {
  type Change,
  type Engine,
  entriesOf,
  type LogEngine,
  type Pairs,
  PairsBatch,
  PairsView,
  sizeBetween,
  valueOf,
} from '@base-kv/storage'
import type { Prng } from '../prng.ts'

/** What a database needs of the machine that it is in. */
export interface DatabaseDoors {
  readonly prng: Prng
  /** Runs it later, unless the process that asked has ended by then. */
  later(delayMs: number, run: () => void): void
  /** How long a synced write takes that begins now. */
  syncMs(): number
  readMs(): number
  /** Whether this write is to fail. */
  fails(): boolean
  /** A point where a crash may fall; false: it fell, and nothing more comes of this process. */
  effect(): boolean
}

interface InFlight {
  readonly changes: readonly Change[]
  /** What was there before, when readers see the write already. */
  undo: readonly Change[] | null
  /** Whatever became of it. */
  readonly ended: Promise<void>
}

export class SimDatabase {
  // Invariant: what is on the disk, and the write under way when `#inFlight.undo` is set.
  #pairs: Pairs = new Map()
  // Views share the map until the next write.
  #isShared = false
  #inFlight: InFlight | null = null
  #holds = 0
  /** Starts the write that waits for the holds to end. */
  #heldWrite: (() => void) | null = null
  /** How often anything in it has changed. */
  changes = 0
  /** Pages are read at once: somebody looks from outside of the simulation. */
  readsAtOnce = false

  get size(): number {
    return this.#pairs.size
  }

  /** The power goes. */
  crash(prng: Prng): void {
    const flight = this.#inFlight
    const hasBegun = this.#heldWrite === null
    this.#inFlight = this.#heldWrite = null
    if (!flight || !hasBegun) return
    const lands = prng.chance(0.5)
    if (lands && !flight.undo) this.#apply(flight.changes)
    else if (!lands && flight.undo) this.#apply(flight.undo)
  }

  wipe(): void {
    this.#pairs = new Map()
    this.#inFlight = null
    this.changes++
  }

  /** Until the matching `release`, new writes do not start, and a crash loses them. */
  hold(): void {
    this.#holds++
  }

  release(): void {
    if (--this.#holds > 0) return
    const start = this.#heldWrite
    this.#heldWrite = null
    start?.()
  }

  /** The contents, for `restore`. No write may be in flight. */
  save(): Pairs {
    return new Map(this.#pairs)
  }

  restore(pairs: Pairs): void {
    this.wipe()
    this.#pairs = new Map(pairs)
  }

  /** Flips one bit of a value whose key begins so. @returns whether there was one */
  rot(prng: Prng, prefix: string): boolean {
    const keys = [...this.#pairs.keys()].filter((key) => key.startsWith(prefix))
    if (keys.length === 0) return false
    const key = prng.pick(keys)
    const value = Uint8Array.from(this.#pairs.get(key) ?? [])
    const at = prng.below(value.length)
    value[at] = (value[at] ?? 0) ^ (1 << prng.below(8))
    this.#apply([[key, value]])
    return true
  }

  open(doors: DatabaseDoors): Engine & LogEngine {
    return {
      get: (key) => valueOf(this.#pairs, key),
      entries: (logId, wanted) => entriesOf(this.#pairs, logId, wanted),
      batch: () =>
        new PairsBatch((changes, sync) => {
          assert(sync, 'every batch of these databases is synced')
          return this.#write(changes, doors)
        }),
      readView: () => {
        this.#isShared = true
        return new PairsView(this.#pairs, (run) => (this.readsAtOnce ? run() : doors.later(doors.readMs(), run)))
      },
      compactRange: async () => {},
      approximateSize: async (start, end) => sizeBetween(this.#pairs, start, end),
      checkFiles: async () => {},
      close: async () => {
        await this.#inFlight?.ended
      },
    }
  }

  #write(changes: readonly Change[], doors: DatabaseDoors): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    // A process that has ended writes nothing, and hears nothing.
    if (!doors.effect()) return promise
    assert(this.#inFlight === null, 'one write in flight at a time')
    const flight: InFlight = { changes, undo: null, ended: promise.catch(() => {}) }
    this.#inFlight = flight
    const finish = (): void => {
      if (doors.fails()) {
        // Nobody knows what is on the disk now.
        this.crash(doors.prng)
        reject(new KvError('StorageFailed', 'the simulated disk says EIO'))
        return
      }
      if (!flight.undo) this.#apply(changes)
      this.#inFlight = null
      if (doors.effect()) resolve()
    }
    const start = (): void => {
      if (doors.prng.chance(0.5)) flight.undo = this.#apply(changes)
      doors.later(doors.syncMs(), finish)
    }
    if (this.#holds > 0) this.#heldWrite = start
    else start()
    return promise
  }

  /** @returns what takes it back */
  #apply(changes: readonly Change[]): readonly Change[] {
    this.changes++
    if (this.#isShared) {
      this.#pairs = new Map(this.#pairs)
      this.#isShared = false
    }
    const undo: Change[] = []
    for (const [key, value] of changes) {
      undo.push([key, this.#pairs.get(key) ?? null])
      if (value === null) this.#pairs.delete(key)
      else this.#pairs.set(key, value)
    }
    return undo.reverse()
  }
}
