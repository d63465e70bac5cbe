/**
 * A log engine of append-only files, with one synced write per batch. Entries are rarely read and soon deleted, so
 * files are never sorted or merged. An in-memory index (contents.ts) takes 12 bytes per entry.
 *
 * Each file begins with a checkpoint of all records, so it can be deleted with its last live entry. Files are deleted
 * oldest first, so startup always finds an unbroken sequence. When more than half of all bytes are obsolete, the oldest
 * file's live entries are relocated with the next batches.
 */
import { randomInt } from 'node:crypto'
import { mkdir, rm } from 'node:fs/promises'
import { assert, KvError } from '@base-kv/base'
import { writeU64 } from '../byte-codec.ts'
import { syncDirectory } from '../durable-file.ts'
import type { LogEngine, LogView, RequestedEntries } from '../engine.ts'
import { type Contents, OWN } from './contents.ts'
import { FRAME_HEADER } from './frame.ts'
import { FrameRoom, JournalBatch } from './journal-batch.ts'
import { JournalView } from './journal-view.ts'
import { readJournal } from './read-journal.ts'
import { Segment } from './segment.ts'

const SEGMENT_BYTES = 16 * 1024 * 1024
/** A file grows to at least this multiple of its record checkpoint. */
const RECORDS_SHARE = 8
/** Obsolete bytes that are always tolerated. */
const WASTE_MIN = 64 * 1024 * 1024
/** Minimum relocation budget per batch. */
const MOVED_BYTES_MIN = 64 * 1024
/** Relocated entries are scattered, and each needs a blocking read. */
const MOVED_BYTES_MAX = 256 * 1024
const ROOM_BYTES_MAX = 4 * 1024 * 1024

export interface JournalOptions {
  readonly directory: string
  /** A file takes no more batches from this size on; default 16 MiB. */
  readonly segmentBytes?: number
  /** Default 64 MiB. */
  readonly wasteMin?: number
}

export class Journal implements LogEngine {
  readonly #options: Required<JournalOptions>
  readonly #contents: Contents
  /** Descriptions of the corruption found at startup. */
  readonly corruptions: readonly string[]
  /** Whether records may have been lost. That lasts until the store is wiped. */
  readonly lacksRecords: boolean
  /** Number of the next frame. */
  #next: number
  /** Takes the next batch; null when that begins a file. */
  #current: Segment | null
  #isWriting = false
  #failure: KvError | null = null
  #room: FrameRoom | null = null
  /** Bytes of all records, when they were last written. */
  #recordsBytes = 0
  /** Whether entries are being relocated. Each batch moves about as many bytes as the previous one wrote. */
  #movesOn = false
  #movedBytesMax = MOVED_BYTES_MIN
  #moving: { readonly from: Segment; readonly entries: ReturnType<Contents['entriesIn']> } | null = null
  /**
   * Obsolete files, oldest first. They are recorded before deletion, so startup does not take them for lost files.
   */
  #unneeded: Segment[] = []
  readonly #leaving: Segment[] = []
  #removing: Promise<void> | null = null

  /** @throws KvError BadConfig (not a journal), StorageFailed */
  static async open(options: JournalOptions): Promise<Journal> {
    const { directory } = options
    try {
      await mkdir(directory, { recursive: true })
      return new Journal(options, await readJournal(directory))
    } catch (thrown) {
      throw thrown instanceof KvError ? thrown : failure(`cannot open ${directory}`, thrown)
    }
  }

  private constructor(options: JournalOptions, found: Awaited<ReturnType<typeof readJournal>>) {
    this.#options = { segmentBytes: SEGMENT_BYTES, wasteMin: WASTE_MIN, ...options }
    this.#contents = found.contents
    this.corruptions = found.corruptions
    this.lacksRecords = found.lacksRecords
    this.#next = found.next
    // Never append to a corrupt journal's files.
    this.#current = found.corruptions.length === 0 ? ([...found.contents.segments.values()].at(-1) ?? null) : null
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return reading(() => this.#contents.get(key))
  }

  entries(logId: number, wanted: RequestedEntries): readonly Uint8Array[] {
    return reading(() => this.#contents.entries(logId, wanted))
  }

  /** A batch that carries internal records or relocations must be the next one written (asserted). */
  batch(): JournalBatch {
    const { version } = this.#contents
    const room = this.#room ?? new FrameRoom()
    this.#room = null
    const beginsFile = this.#current === null || this.#current.size >= this.#fileBytesMax()
    const unneeded = this.#unneeded.length
    const batch = new JournalBatch(room, async (written) => {
      const isNext = version === this.#contents.version
      const hasOwn = beginsFile || this.#movesOn || unneeded > 0
      assert(isNext || !hasOwn, 'batches are written in the order in which they were begun')
      await this.#exclusive(written, beginsFile)
      if (room.size <= ROOM_BYTES_MAX) this.#room = room
      this.#forgetFiles(unneeded)
    })
    if (beginsFile) {
      batch.restart(this.#contents.records)
      this.#recordsBytes = batch.knownBytes
    } else if (this.#movesOn) {
      this.#moveEntries(batch)
    }
    if (unneeded > 0) batch.say(OWN.oldest, numberBytes(this.#contents.oldest?.name.first ?? this.#next))
    return batch
  }

  /** Begins a file with all records and none of the entries; from then on it is the oldest that is needed. */
  async renew(): Promise<void> {
    this.#current = null
    const batch = this.batch()
    batch.say(OWN.oldest, numberBytes(this.#next))
    await batch.write()
  }

  readView(): LogView {
    return new JournalView(this.#contents)
  }

  async close(): Promise<void> {
    await this.#removing
    for (const segment of this.#contents.segments.values()) segment.close()
  }

  async #exclusive(batch: JournalBatch, beginsFile: boolean): Promise<void> {
    assert(!this.#isWriting, 'one write in flight at a time')
    if (this.#failure !== null) throw this.#failure
    this.#isWriting = true
    try {
      await this.#write(batch, beginsFile)
    } catch (thrown) {
      // The frame may be partly written, so nothing may follow it.
      this.#failure = failure('a write failed', thrown)
      throw this.#failure
    } finally {
      this.#isWriting = false
    }
  }

  async #write(batch: JournalBatch, beginsFile: boolean): Promise<void> {
    const segment = beginsFile ? this.#addSegment() : (this.#current as Segment)
    const { frame, entries, records } = batch.seal({ salt: segment.name.salt, at: segment.size, number: this.#next })
    const entriesAt = segment.size + FRAME_HEADER
    this.#movedBytesMax = Math.min(Math.max(MOVED_BYTES_MIN, batch.bytes), MOVED_BYTES_MAX)
    await segment.append(frame)
    if (beginsFile) await syncDirectory(this.#options.directory)
    this.#next++
    this.#contents.apply({ segment, entriesAt, entries, records })
  }

  #fileBytesMax(): number {
    return Math.max(this.#options.segmentBytes, RECORDS_SHARE * this.#recordsBytes)
  }

  #addSegment(): Segment {
    this.#current?.close()
    const segment = this.#contents.addSegment(this.#options.directory, { first: this.#next, salt: randomInt(2 ** 32) })
    this.#current = segment
    const segments = [...this.#contents.segments.values()]
    const size = segments.reduce((sum, { size }) => sum + size, 0)
    const live = segments.reduce((sum, { live }) => sum + live, 0)
    this.#movesOn = size - live > live + this.#options.wasteMin
    return segment
  }

  #moveEntries(batch: JournalBatch): void {
    const oldest = this.#contents.oldest
    if (oldest === undefined || oldest === this.#current) return
    if (this.#moving?.from !== oldest) this.#moving = { from: oldest, entries: this.#contents.entriesIn(oldest) }
    const taken = []
    for (let bytes = 0; bytes < this.#movedBytesMax;) {
      const { value: next, done } = this.#moving.entries.next()
      if (done === true) break
      taken.push(next)
      bytes += next.place.length
    }
    taken.sort((a, b) => a.place.at - b.place.at)
    try {
      const entries = this.#contents.read(taken.map(({ place }) => place))
      for (const [i, { logId, index }] of taken.entries()) batch.carry(logId, index, entries[i] as Buffer)
    } catch (thrown) {
      this.#failure ??= failure(`cannot relocate the entries in ${oldest.path}`, thrown)
    }
  }

  /** @param recorded the number of obsolete files that are durably recorded as such */
  #forgetFiles(recorded: number): void {
    // Corrupt files are the evidence until every replica is marked. `renewLog` then quarantines them.
    if (this.corruptions.length > 0 && !this.lacksRecords) return
    this.#leaving.push(...this.#unneeded.splice(0, recorded))
    for (let oldest = this.#contents.oldest; oldest !== undefined; oldest = this.#contents.oldest) {
      if (oldest.live > 0 || oldest === this.#current) break
      this.#contents.segments.delete(oldest.id)
      this.#unneeded.push(oldest)
    }
    if (this.#leaving.length > 0) this.#removing ??= this.#remove().finally(() => (this.#removing = null))
  }

  /** Stops at a file that cannot be deleted, to keep the sequence unbroken. It is tried again later. */
  async #remove(): Promise<void> {
    for (let oldest = this.#leaving[0]; oldest !== undefined; oldest = this.#leaving[0]) {
      oldest.close()
      try {
        await rm(oldest.path, { force: true })
        await syncDirectory(this.#options.directory)
      } catch {
        return
      }
      this.#leaving.shift()
    }
  }
}

function numberBytes(value: number): Uint8Array {
  const bytes = Buffer.alloc(8)
  writeU64(bytes, value, 0)
  return bytes
}

function reading<T>(read: () => T): T {
  try {
    return read()
  } catch (thrown) {
    throw thrown instanceof KvError ? thrown : failure('a read failed', thrown)
  }
}

function failure(doing: string, thrown: unknown): KvError {
  const message = thrown instanceof Error ? thrown.message : String(thrown)
  return new KvError('StorageFailed', `${doing}: ${message}`, { cause: thrown })
}
