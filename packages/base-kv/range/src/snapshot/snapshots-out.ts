/**
 * Outgoing snapshots. Each holds a read view and blocks log compaction past its index, so their number is
 * limited.
 *
 * A view outlives an interrupted reader, so that a pull can resume. It is closed when it is fully read, when a read
 * fails, when it makes no progress, or when it is idle and another view or log compaction needs it released.
 */
import { compareKeys, type HostId, KvError, type LogIndex, rangeReadTimeMaxMs } from '@base-kv/base'
import type { KeySpace, Provenance, RangeView } from '@base-kv/storage'
import type { ReplicatedState } from '../range-state.ts'
import { sendSnapshot, type SnapshotPairs, type SnapshotPart, type SnapshotRequest } from './snapshot-transfer.ts'

type Parts = AsyncGenerator<SnapshotPart>

/**
 * How long the log after a sent snapshot is kept while the receiver installs it. Compacting sooner would require
 * another snapshot, which under heavy writes could repeat indefinitely.
 */
const INSTALL_GRACE_MS = 10_000

export interface SnapshotSource {
  readonly view: RangeView
  readonly state: ReplicatedState
  /** Absent means unknown. */
  readonly provenance?: Provenance | undefined
  /** The size of the range, which sets how long the view may make no progress. */
  readonly bytes?: number
  /** Reports a read error and rethrows it. */
  failed(thrown: unknown): never
}

export interface SnapshotsOutHost {
  /** Identifies this process, so that view IDs are unique across restarts. */
  readonly host: HostId
  nowMs(): number
  /** A view has been opened. */
  opened(): void
}

interface Reader {
  readonly parts: Parts
  /** Why the reader was aborted. */
  failure: KvError | null
}

export const lowest = (indexes: readonly LogIndex[]): LogIndex | null =>
  indexes.length === 0 ? null : indexes.reduce((one, other) => (other < one ? other : one))

interface Open extends SnapshotSource {
  readonly id: string
  /** When a part was last read. */
  progressMs: number
  /** The furthest key that has been sent, by key space. */
  readonly sent: Map<KeySpace, Uint8Array>
  /** Null while the view is idle. */
  reader: Reader | null
  idleSinceMs: number
}

export interface SendProgress {
  /** How many snapshots have started from their beginning. */
  readonly begun: number
  /** When any of them last made progress. */
  readonly atMs: number
}

export class SnapshotsOut {
  readonly #host: SnapshotsOutHost
  readonly #open = new Map<string, Open>()
  /** Recently completed snapshots. */
  #sent: { readonly index: LogIndex; readonly atMs: number }[] = []
  #newest = 0
  #progressMs = Number.NEGATIVE_INFINITY

  constructor(host: SnapshotsOutHost) {
    this.#host = host
  }

  get count(): number {
    return this.#open.size
  }

  get progress(): SendProgress {
    return { begun: this.#newest, atMs: this.#progressMs }
  }

  /** Lowest index of an open view. The log after it must be kept. */
  get oldestIndex(): LogIndex | null {
    return lowest([...this.#open.values()].map(({ view }) => view.record.applied.index))
  }

  /** Lowest index of a sent snapshot that its receiver may still be installing. */
  get oldestSentIndex(): LogIndex | null {
    return lowest(this.#beingInstalled().map(({ index }) => index))
  }

  /** When the longest idle view became idle; null if none is. */
  get idleSinceMs(): number | null {
    return this.#oldestIdle()?.idleSinceMs ?? null
  }

  has(view: string): boolean {
    return this.#open.has(view)
  }

  /** `source` is called at the first read, unless a view is resumed. If it throws, the stream fails. */
  async *send({ resume }: SnapshotRequest, source: () => SnapshotSource): Parts {
    const kept = resume ? await this.#reclaim(resume.view) : null
    const open = kept ?? this.#begin(source())
    const reader = { parts: sendSnapshot(open, kept && resume ? resume.position : null), failure: null }
    yield* this.#read(open, reader)
  }

  async *#read(open: Open, reader: Reader): Parts {
    open.reader = reader
    try {
      for await (const part of reader.parts) {
        // A receiver that keeps resuming at the same position makes no progress.
        if ('pairs' in part && advances(open, part)) this.#progressed(open)
        yield part
      }
      // An aborted stream must not look complete.
      if (reader.failure) throw reader.failure
      this.#sent = [...this.#beingInstalled(), { index: open.view.record.applied.index, atMs: this.#host.nowMs() }]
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

  /** Releases views that have made no progress for long, or have waited for a reader for `idleMsMax`. */
  expire(idleMsMax: number): void {
    const nowMs = this.#host.nowMs()
    for (const open of this.#open.values()) {
      const isIdle = open.reader === null && nowMs - open.idleSinceMs >= idleMsMax
      if (!isIdle && nowMs - open.progressMs < rangeReadTimeMaxMs(open.bytes ?? 0)) continue
      void this.#abort(
        open,
        new KvError('TryLater', 'the snapshot made no progress', { hint: 'the transfer will restart' }),
      )
    }
  }

  /** Closes the longest idle view. */
  dropIdle(): void {
    const open = this.#oldestIdle()
    if (open) void this.#close(open)
  }

  /** Resolves when every read view is closed. */
  async close(why: string): Promise<void> {
    await Promise.all([...this.#open.values()].map((open) => this.#abort(open, new KvError('TryLater', why))))
  }

  #progressed(open: Open): void {
    this.#progressMs = open.progressMs = this.#host.nowMs()
  }

  #beingInstalled() {
    if (this.#sent.length === 0) return this.#sent
    const sinceMs = this.#host.nowMs() - INSTALL_GRACE_MS
    return this.#sent.filter(({ atMs }) => atMs > sinceMs)
  }

  #begin(source: SnapshotSource): Open {
    const nowMs = this.#host.nowMs()
    const id = `${this.#host.host}/${++this.#newest}`
    const open: Open = {
      ...source,
      id,
      progressMs: nowMs,
      sent: new Map(),
      reader: null,
      idleSinceMs: nowMs,
    }
    this.#open.set(open.id, open)
    this.#host.opened()
    return open
  }

  /** Takes over a view, aborting an earlier reader that may not have noticed its broken connection. */
  async #reclaim(id: string): Promise<Open | null> {
    for (;;) {
      const open = this.#open.get(id)
      if (!open?.reader || open.reader.failure) return open ?? null
      await abortReader(open.reader, new KvError('TryLater', 'another reader has resumed this snapshot'))
    }
  }

  #oldestIdle(): Open | null {
    const idle = [...this.#open.values()].filter((open) => open.reader === null)
    return idle.toSorted((a, b) => a.idleSinceMs - b.idleSinceMs)[0] ?? null
  }

  async #abort(open: Open, failure: KvError): Promise<void> {
    this.#open.delete(open.id)
    if (open.reader) await abortReader(open.reader, failure)
    await open.view.close()
  }

  async #close(open: Open): Promise<void> {
    if (this.#open.delete(open.id)) await open.view.close()
  }
}

/**
 * Records how far the part reaches.
 * @returns whether it has keys that were not sent before
 */
function advances({ sent }: Open, { space, pairs }: SnapshotPairs): boolean {
  const last = pairs.at(-1)?.[0]
  const before = sent.get(space)
  if (!last || (before && compareKeys(last, before) <= 0)) return false
  sent.set(space, last)
  return true
}

/** Fails the reader's next read. A page being read is finished first. */
async function abortReader(reader: Reader, failure: KvError): Promise<void> {
  reader.failure ??= failure
  await reader.parts.return(undefined).catch(() => {})
}
