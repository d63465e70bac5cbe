/** The snapshots of which one store holds views, and the limits on their number, space and age. */
import { type Clock, KvError, limits, type StoreId } from '@base-kv/base'
import type { Span } from '../spans.ts'
import type { PinnedPart } from './pinned-part.ts'

/** Some of a snapshot's keys, and the store that holds their view. */
export interface Part extends Span {
  readonly store: StoreId
}

export interface Snapshot {
  readonly id: string
  readonly maxAgeMs: number
  readonly openedMs: number
  renewedMs: number
  /** When a store of the snapshot last reported a read. */
  readMs: number
  readonly pinned: PinnedPart[]
  /** They tile its span. Empty until it is confirmed. */
  parts: readonly Part[]
  /** Resumes the writes that it has paused. Idempotent. */
  resume(): void
  /** Why it has ended. */
  ending: string | null
}

/** The store that serves a read reports that to the snapshot's other stores, unless that was done this recently. */
export const RENEWAL_INTERVAL_MS = 10_000
/** Snapshots with a longer age limit may use only a share of the room, so that they leave some for single requests. */
const BRIEF_AGE_MS = 10_000
const LONG_SHARE = 1 / 2
const ENDINGS_MAX = 1024
const MIB = 1024 * 1024
/** Each undo log that keeps growing costs every write a lookup and a copy, so only a few may be large. */
const LARGE_LOG_BYTES = MIB
const LARGE_LOGS_MAX = 8

const sumOf = (sizes: Iterable<{ readonly bytes: number }>): number =>
  [...new Set(sizes)].reduce((sum, { bytes }) => sum + bytes, 0)

const undoLogsOf = ({ pinned }: Snapshot) => pinned.flatMap(({ view }) => view.undoLog ?? [])

export class OpenSnapshots {
  readonly #memoryBytesMax: number
  readonly #clock: Clock
  readonly #open = new Map<string, Snapshot>()
  /** Why the latest snapshots ended, by ID. */
  readonly #endings = new Map<string, string>()

  constructor({ memoryBytesMax }: { readonly memoryBytesMax: number }, { clock }: { readonly clock: Clock }) {
    this.#memoryBytesMax = memoryBytesMax
    this.#clock = clock
  }

  get size(): number {
    return this.#open.size
  }

  /** Why there is no room for another snapshot; null if there is. */
  refusal(maxAgeMs: number): string | null {
    const all = [...this.#open.values()]
    const refusalAmong = (some: readonly Snapshot[], share: number): string | null => {
      if (some.length >= limits.snapshotsMax * share) return `a node already holds ${some.length} snapshots`
      const bytes = sumOf(some.flatMap(({ pinned }) => pinned.flatMap(({ view }) => view.memtables ?? [])))
      return bytes < this.#memoryBytesMax * share ? null : `the snapshots of a node hold ${Math.ceil(bytes / MIB)} MiB`
    }
    const long = all.filter((one) => one.maxAgeMs > BRIEF_AGE_MS)
    return refusalAmong(all, 1) ?? (maxAgeMs > BRIEF_AGE_MS ? refusalAmong(long, LONG_SHARE) : null)
  }

  add(id: string, maxAgeMs: number): Snapshot {
    const openedMs = this.#clock.monotonicMs()
    const snapshot = {
      id,
      maxAgeMs,
      openedMs,
      renewedMs: openedMs,
      readMs: openedMs,
      pinned: [],
      parts: [],
      resume() {},
      ending: null,
    }
    this.#open.set(id, snapshot)
    return snapshot
  }

  find(id: string): Snapshot | undefined {
    const snapshot = this.#open.get(id)
    if (snapshot) this.#expire(snapshot)
    return this.#open.get(id)
  }

  /** The error for a snapshot that `find` does not know. */
  lost(id: string): KvError {
    const why = this.#endings.get(id) ?? 'it was closed or has expired, or its node has restarted'
    return new KvError('HistoryLost', `the snapshot has ended: ${why}`, {
      hint: 'discard what was read from it, and open a new one',
    })
  }

  end(snapshot: Snapshot, why: string): void {
    if (snapshot.ending !== null) return
    snapshot.ending = why
    snapshot.resume()
    this.#open.delete(snapshot.id)
    this.#endings.set(snapshot.id, why)
    for (const id of this.#endings.keys()) {
      if (this.#endings.size <= ENDINGS_MAX) break
      this.#endings.delete(id)
    }
    for (const { view } of snapshot.pinned) view.close().catch(() => {})
  }

  endAll(why: string): void {
    for (const snapshot of this.#open.values()) this.end(snapshot, why)
  }

  /** Call it every second. */
  sweep(): void {
    for (const snapshot of this.#open.values()) this.#expire(snapshot)
    const stalledMs = this.#clock.monotonicMs() - 2 * RENEWAL_INTERVAL_MS
    const isStalled = ({ readMs }: Snapshot): number => Number(readMs < stalledMs)
    const kept = new Set<{ readonly bytes: number }>()
    // Those that are being read come first, and among them the oldest.
    for (const snapshot of [...this.#open.values()].sort((a, b) => isStalled(a) - isStalled(b))) {
      const own = undoLogsOf(snapshot).filter(({ bytes }) => bytes >= LARGE_LOG_BYTES)
      const all = new Set([...kept, ...own])
      if (all.size > LARGE_LOGS_MAX) this.end(snapshot, 'a node keeps old values for too many snapshots')
      else if (sumOf(all) > limits.snapshotUndoBytesMax)
        this.end(snapshot, `the old values that a node keeps exceed ${limits.snapshotUndoBytesMax / MIB} MiB`)
      else for (const log of own) kept.add(log)
    }
  }

  #expire(snapshot: Snapshot): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - snapshot.openedMs > snapshot.maxAgeMs)
      this.end(snapshot, `it passed its maximum age of ${snapshot.maxAgeMs} ms`)
    else if (nowMs - snapshot.renewedMs > limits.snapshotIdleMsMax + RENEWAL_INTERVAL_MS)
      this.end(snapshot, `it was neither read nor renewed for ${limits.snapshotIdleMsMax} ms`)
  }
}
