/** One store's part in a backup: the pinned views of the ranges that it leads. Close it before the store. */
import { type Boundary, KvError, type RangeId, shortRangeId } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { type BackupHold, type PinnedRange, sendSnapshot } from '@base-kv/range'
import type { StoreContext } from '../store-context.ts'
import { snapshotToChunks } from './snapshot-wire.ts'

type Chunks = AsyncGenerator<v1.SnapshotChunk.$Properties>

/** Weight of a backup's bytes in the snapshot throttle. A replica move loads two nodes, but a backup loads a whole quorum. */
const BACKUP_COST = 1.5

export class StoreBackup {
  readonly #context: StoreContext
  readonly #holds = new Map<RangeId, BackupHold>()
  readonly #unread = new Map<RangeId, PinnedRange>()
  readonly #readers = new Set<Chunks>()
  #pinning: Promise<unknown> = Promise.resolve()
  #cancelLapse = (): void => {}
  #phase: 'holding' | 'confirmed' | 'closed' = 'holding'

  constructor(context: StoreContext) {
    this.#context = context
  }

  /** A backup then continues until its views can no longer keep their old values. */
  get isDiskLow(): boolean {
    return this.#context.storage.space.low
  }

  /**
   * Pauses the leaders for at most `holdMs` and pins a view of each. Call it once.
   * @throws KvError TryLater
   */
  hold(holdMs: number): Promise<{ readonly id: RangeId; readonly boundary: Boundary; readonly dataBytes: number }[]> {
    const { ranges, deps, storage } = this.#context
    for (const range of ranges.values()) if (range.isLeader) this.#holds.set(range.id, range.admin.holdForBackup())
    this.#cancelLapse = deps.timers.after(holdMs, () => this.#release())
    const pins = [...this.#holds].map(async ([id, hold]) => {
      const pinned = await hold.pin()
      this.#unread.set(id, pinned)
      const dataBytes = storage.data.has(id) ? storage.data.range(id).sample.bytes : 0
      return { id, boundary: pinned.state.boundary, dataBytes }
    })
    this.#pinning = Promise.allSettled(pins)
    return Promise.all(pins)
  }

  /**
   * Resumes writes.
   * @throws KvError TryLater unless every view was still current at the time of this call
   */
  async confirm(): Promise<void> {
    await Promise.all([...this.#holds.values()].map((hold) => hold.confirm()))
    if (this.#phase === 'holding') this.#phase = 'confirmed'
  }

  /**
   * Streams a confirmed view, paced together with the store's snapshots, and closes it.
   * @throws KvError
   */
  async *read(id: RangeId, onProgress: () => void = () => {}): Chunks {
    const pinned = this.#phase === 'confirmed' ? this.#unread.get(id) : undefined
    if (!pinned) throw new KvError('NotFound', `this backup has no confirmed, unread view of range ${shortRangeId(id)}`)
    this.#unread.delete(id)
    const reader = this.#stream(id, pinned, onProgress)
    this.#readers.add(reader)
    try {
      yield* reader
      // `close` ends a reader without an error.
      this.#throwIfClosed()
    } finally {
      this.#readers.delete(reader)
    }
  }

  /** Resumes writes and aborts the streams. Resolves when the storage is no longer used. */
  async close(): Promise<void> {
    this.#phase = 'closed'
    this.#release()
    await this.#pinning
    const unread = [...this.#unread.values()]
    this.#unread.clear()
    await Promise.allSettled([
      ...unread.map(({ view }) => view.close()),
      ...[...this.#readers].map((reader) => reader.return(undefined)),
    ])
  }

  async *#stream(id: RangeId, { view, state }: PinnedRange, onProgress: () => void): Chunks {
    const pace = async (bytes: number): Promise<void> => {
      await this.#context.snapshotPace.takeForScan(bytes * BACKUP_COST)
      this.#throwIfClosed()
      onProgress()
    }
    try {
      // A restored cluster remembers no idempotency keys.
      yield* snapshotToChunks(sendSnapshot({ id, view, state }, null, ['user', 'local']), pace)
    } finally {
      await view.close()
    }
  }

  #throwIfClosed(): void {
    if (this.#phase !== 'closed') return
    throw new KvError('TryLater', 'the node aborted the backup', { hint: "see the node's log, then retry" })
  }

  #release(): void {
    this.#cancelLapse()
    for (const hold of this.#holds.values()) hold.release()
  }
}
