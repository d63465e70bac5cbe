/**
 * Snapshots on their way out. Each holds a read view, and the log behind it is kept, so there are few of them and none
 * lives for ever: a puller that vanished must not stop compaction.
 *
 * A view outlives a reader that leaves in the middle: whoever comes with its name goes on where that one stopped. It is
 * closed when it has been read to its end, when reading fails, when it gets too old, and when it is idle while another
 * one or the log needs its room.
 */
import { KvError, limits, type HostId, type LogIndex } from '@base-kv/base'
import type { Pace, RangeView } from '@base-kv/storage'
import type { ReplicatedState } from '../range-state.ts'
import { sendSnapshot, type SnapshotPart, type SnapshotRequest } from './snapshot-transfer.ts'

type Parts = AsyncGenerator<SnapshotPart>

/**
 * The log behind a snapshot is kept so long after its end: the receiver has yet to put it in place. If the log were cut
 * meanwhile it would need the next one, and while much is written never come to an end.
 */
const PLACED_WITHIN_MS = 10_000
/** Of what it costs to send a byte, what it costs to check it; measured. */
const CHECK_COST = 0.25

export interface SnapshotSource {
  readonly view: RangeView
  readonly state: ReplicatedState
  /** Reads the files below the view against their checksums. @throws KvError Corrupt, and what `pace` throws */
  checkFiles(pace: Pace): Promise<void>
  /** Told of such a flaw. @returns whether others have the range too, so that it is to be had from them */
  givesWay(flaw: KvError): boolean
  /** Told what reading threw; throws it on. */
  failed(thrown: unknown): never
}

export interface SnapshotsOutHost {
  /** This process: views of an earlier one are never taken for its own. */
  readonly host: HostId
  nowMs(): number
  /** Resolves when so many bytes may leave, all snapshots together. */
  readonly pace: Pace
}

interface Reader {
  readonly parts: Parts
  /** Why it was sent away. */
  failure: KvError | null
}

const lowest = (indexes: readonly LogIndex[]): LogIndex | null =>
  indexes.length === 0 ? null : indexes.reduce((one, other) => (other < one ? other : one))

interface Open extends SnapshotSource {
  readonly id: string
  /** What the files below it have, once all are read. */
  readonly flaw: Promise<KvError | null>
  readonly sinceMs: number
  /** Invariant: at most one; null while the view waits for somebody to go on. */
  reader: Reader | null
  idleSinceMs: number
}

export class SnapshotsOut {
  readonly #host: SnapshotsOutHost
  readonly #open = new Map<string, Open>()
  /** Read to their end of late. */
  #sent: { readonly index: LogIndex; readonly atMs: number }[] = []
  #newest = 0

  constructor(host: SnapshotsOutHost) {
    this.#host = host
  }

  get count(): number {
    return this.#open.size
  }

  /** The log behind it is needed. */
  get oldestIndex(): LogIndex | null {
    return lowest([...this.#open.values()].map(({ view }) => view.record.applied.index))
  }

  /** Likewise of those that were read to their end of late: while somebody may still have to put them in place. */
  get oldestSentIndex(): LogIndex | null {
    return lowest(this.#beingPlaced().map(({ index }) => index))
  }

  /** Since when nobody reads the oldest view of those that nobody reads; null when all are being read. */
  get idleSinceMs(): number | null {
    return this.#oldestIdle()?.idleSinceMs ?? null
  }

  has(view: string): boolean {
    return this.#open.has(view)
  }

  /** `source` is asked when the reader begins, unless it goes on with a view; what it throws is the stream's error. */
  async *send({ resume }: SnapshotRequest, source: () => SnapshotSource): Parts {
    const kept = resume ? await this.#again(resume.view) : null
    const open = kept ?? this.#begin(source())
    const reader = { parts: sendSnapshot(open, kept && resume ? resume.position : null), failure: null }
    yield* this.#read(open, reader)
  }

  async *#read(open: Open, reader: Reader): Parts {
    open.reader = reader
    try {
      yield* reader.parts
      const flaw = await open.flaw
      // Sent away: never to be taken for the end of a whole snapshot.
      if (reader.failure) throw reader.failure
      if (flaw && open.givesWay(flaw)) throw flaw
      this.#sent = [...this.#beingPlaced(), { index: open.view.record.applied.index, atMs: this.#host.nowMs() }]
      await this.#close(open)
    } catch (thrown) {
      if (!reader.failure) await this.#close(open)
      open.failed(thrown)
    } finally {
      if (open.reader === reader) {
        open.reader = null
        open.idleSinceMs = this.#host.nowMs()
      }
    }
  }

  /** Gives up views that are too old, or have waited for a reader for `idleMsMax`. */
  expire(idleMsMax: number): void {
    const nowMs = this.#host.nowMs()
    for (const open of this.#open.values()) {
      const isIdle = open.reader === null && nowMs - open.idleSinceMs >= idleMsMax
      if (!isIdle && nowMs - open.sinceMs < limits.readViewAgeMaxMs) continue
      void this.#giveUp(
        open,
        new KvError('TryLater', 'the snapshot took too long', { hint: 'the transfer will restart' }),
      )
    }
  }

  /** Gives up the oldest view that nobody reads. */
  dropIdle(): void {
    const open = this.#oldestIdle()
    if (open) void this.#close(open)
  }

  /** Resolves when every read view is closed. */
  async close(why: string): Promise<void> {
    await Promise.all([...this.#open.values()].map((open) => this.#giveUp(open, new KvError('TryLater', why))))
  }

  #beingPlaced() {
    if (this.#sent.length === 0) return this.#sent
    const sinceMs = this.#host.nowMs() - PLACED_WITHIN_MS
    return this.#sent.filter(({ atMs }) => atMs > sinceMs)
  }

  #begin(source: SnapshotSource): Open {
    const nowMs = this.#host.nowMs()
    const id = `${this.#host.host}/${++this.#newest}`
    const open: Open = {
      ...source,
      id,
      flaw: this.#flawOf(id, source),
      sinceMs: nowMs,
      reader: null,
      idleSinceMs: nowMs,
    }
    this.#open.set(open.id, open)
    return open
  }

  /** Beside the reader: a key that a flipped bit hides must not vanish from the next replica too. */
  async #flawOf(id: string, source: SnapshotSource): Promise<KvError | null> {
    try {
      await source.checkFiles(async (bytes) => {
        await this.#host.pace(bytes * CHECK_COST)
        if (!this.#open.has(id)) throw new KvError('TryLater', 'the snapshot is no longer needed')
      })
      return null
    } catch (thrown) {
      if (thrown instanceof KvError) return thrown.code === 'Corrupt' ? thrown : null
      throw thrown
    }
  }

  /** That view, free for another reader: the one before has gone, or does not know yet that its connection is cut. */
  async #again(id: string): Promise<Open | null> {
    for (;;) {
      const open = this.#open.get(id)
      if (!open?.reader || open.reader.failure) return open ?? null
      await sendAway(open.reader, new KvError('TryLater', 'another reader has resumed this snapshot'))
    }
  }

  #oldestIdle(): Open | null {
    const idle = [...this.#open.values()].filter((open) => open.reader === null)
    return idle.toSorted((a, b) => a.idleSinceMs - b.idleSinceMs)[0] ?? null
  }

  async #giveUp(open: Open, failure: KvError): Promise<void> {
    this.#open.delete(open.id)
    if (open.reader) await sendAway(open.reader, failure)
    await open.view.close()
  }

  async #close(open: Open): Promise<void> {
    if (this.#open.delete(open.id)) await open.view.close()
  }
}

/** It is told by whoever asks next; a page that is being read is finished first. */
async function sendAway(reader: Reader, failure: KvError): Promise<void> {
  reader.failure ??= failure
  await reader.parts.return(undefined).catch(() => {})
}
