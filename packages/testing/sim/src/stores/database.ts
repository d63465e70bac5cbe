/**
 * A database on a simulated disk. A synced write is durable once it has returned. A crash keeps or loses an in-flight write
 * atomically, as in both real databases, where a torn batch fails its checksum. Readers may see a write before it is durable.
 */
import { assert, KvError } from '@base-kv/base'
import {
  type Change,
  type Engine,
  entriesOf,
  type LogEngine,
  type EngineView,
  type Pair,
  type Pairs,
  PairsBatch,
  PairsView,
  sizeBetween,
  valueOf,
} from '@base-kv/storage'
import type { Prng } from '../prng.ts'
import type { SlowReads } from './slow-reads.ts'
import type { StorageCall } from './storage-failures.ts'
import type { TableReads } from './table-reads.ts'

/** The timing and the faults of a disk, as one process meets them. */
export interface DiskDeps {
  /** Schedules `run`, unless the calling process has ended by then. */
  later(delayMs: number, run: () => void): void
  /** The duration of a synced write that starts now. */
  syncMs(): number
  readMs(): number
  /** Runs `start` as soon as the thread pool has a free thread. */
  whenThreadFree(start: () => void): void
  /** Whether this write should fail. */
  fails(): boolean
  /**
   * Precedes every other call.
   * @throws KvError if it should fail
   */
  beforeCall(call: StorageCall): void
  /**
   * A crash point.
   * @returns false if the process crashed here
   */
  effect(): boolean
}

export interface DatabaseDeps extends DiskDeps {
  readonly prng: Prng
  /** Null for a database that is never large. */
  readonly tables: TableReads | null
  /** Null for a database that is always cached. */
  readonly reads: SlowReads | null
}

interface InFlight {
  readonly changes: readonly Change[]
  /** The previous values, if the write is already visible to readers. */
  undo: readonly Change[] | null
  /** Resolves on success and on failure. */
  readonly ended: Promise<void>
}

export class SimDatabase {
  // Invariant: the durable contents, plus the in-flight write if `#inFlight.undo` is set.
  #pairs: Pairs = new Map()
  // Views share the map until the next write.
  #isShared = false
  #inFlight: InFlight | null = null
  #holds = 0
  /** Starts the write that waits for the holds to end. */
  #heldWrite: (() => void) | null = null
  /** Counts modifications. */
  changes = 0
  /** Reads take no simulated time and never fail. For checkers, which run outside the simulation. */
  readsAtOnce = false

  get size(): number {
    return this.#pairs.size
  }

  /** Simulates a power failure. */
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
    if (--this.#holds <= 0) this.releaseAll()
  }

  releaseAll(): void {
    this.#holds = 0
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

  /**
   * Flips one bit of a value whose key has this prefix.
   * @returns whether there was one
   */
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

  open(deps: DatabaseDeps): Engine & LogEngine {
    const before = (call: StorageCall): void => void (this.readsAtOnce || deps.beforeCall(call))
    const slowTables = (): TableReads | null => (deps.tables?.takeTime && !this.readsAtOnce ? deps.tables : null)
    const readPage = deps.reads?.scans()
    const pageTime = (): PageTime | null => {
      const tables = slowTables()
      if (tables) return (page, pairs) => tables.scan(pairs, valueBytesOf(page))
      return readPage && deps.reads?.takeTime && !this.readsAtOnce ? readPage : null
    }
    const timed = (get: Engine['get']): Pick<Engine, 'get' | 'load'> => {
      const slow = deps.reads?.gets(get)
      return slow ? { ...slow, get: (key) => (this.readsAtOnce ? get(key) : slow.get(key)) } : { get }
    }
    return {
      ...timed((key) => (before('get'), valueOf(this.#pairs, key))),
      entries: (logId, wanted) => (before('entries'), entriesOf(this.#pairs, logId, wanted)),
      batch: () =>
        new PairsBatch((changes, sync) => {
          assert(sync, 'every batch of these databases is synced')
          return this.#write(changes, deps)
        }),
      readView: (): EngineView => {
        before('readView')
        this.#isShared = true
        const read = (run: () => void): void => (this.readsAtOnce ? run() : deps.later(deps.readMs(), run))
        const view = new FailingView(this.#pairs, read, before, pageTime)
        return Object.assign(view, timed(view.get.bind(view)))
      },
      compactRange: async () => before('compactRange'),
      approximateSize: async (start, end) => (before('approximateSize'), sizeBetween(this.#pairs, start, end)),
      checkFiles: async (slices, pace) => {
        before('checkFiles')
        const tables = slowTables()
        if (tables) await tables.verify(this.#pairs, slices, pace)
      },
      close: async () => {
        await this.#inFlight?.ended
        before('close')
      },
    }
  }

  #write(changes: readonly Change[], deps: DatabaseDeps): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    // A process that has ended writes nothing and gets no result.
    if (!deps.effect()) return promise
    assert(this.#inFlight === null, 'one write in flight at a time')
    const flight: InFlight = { changes, undo: null, ended: promise.catch(() => {}) }
    this.#inFlight = flight
    const finish = (): void => {
      if (deps.fails()) {
        // A failed write may or may not be durable.
        this.crash(deps.prng)
        reject(new KvError('StorageFailed', 'the simulated disk says EIO'))
        return
      }
      if (!flight.undo) this.#apply(changes)
      deps.reads?.wrote(changes)
      this.#inFlight = null
      if (deps.effect()) resolve()
    }
    const start = (): void => {
      if (deps.prng.chance(0.5)) flight.undo = this.#apply(changes)
      deps.whenThreadFree(() => deps.later(deps.syncMs(), finish))
    }
    if (this.#holds > 0) this.#heldWrite = start
    else start()
    return promise
  }

  /** @returns the changes that undo these */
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

/** Takes the time of reading one page of a scan of `pairs`. */
type PageTime = (page: readonly Pair[], pairs: Pairs) => Promise<void>

const valueBytesOf = (page: readonly Pair[]): number => page.reduce((bytes, [, value]) => bytes + value.length, 0)

class FailingView extends PairsView {
  readonly #before: DatabaseDeps['beforeCall']
  readonly #pairs: Pairs
  readonly #pageTime: () => PageTime | null

  constructor(
    pairs: Pairs,
    read: (run: () => void) => void,
    before: DatabaseDeps['beforeCall'],
    pageTime: () => PageTime | null,
  ) {
    super(pairs, read)
    this.#pairs = pairs
    this.#before = before
    this.#pageTime = pageTime
  }

  override get(key: Uint8Array): Uint8Array | undefined {
    this.#before('viewGet')
    return super.get(key)
  }

  override iterate(options: Parameters<EngineView['iterate']>[0]): ReturnType<EngineView['iterate']> {
    const iterator = super.iterate(options)
    const next = iterator.next.bind(iterator)
    iterator.next = async (step) => {
      this.#before('scan')
      const takeTime = this.#pageTime()
      if (!takeTime) return next(step)
      const page = await next(step)
      await takeTime(page, this.#pairs)
      return page
    }
    return iterator
  }
}
