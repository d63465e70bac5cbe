/** The journal's in-memory state: all records, and the position of each entry. */
import { assert } from '@base-kv/base'
import { asBuffer } from '../byte-codec.ts'
import type { RequestedEntries } from '../engine.ts'
import { isEntryKey, readEntryKey } from '../log/log-keys.ts'
import type { FileName } from './frame.ts'
import { Positions, type Place } from './positions.ts'
import { readEntryList, readRecordList, type EntryVisitor, type RecordVisitor } from './operations.ts'
import { Segment } from './segment.ts'

/**
 * A larger gap in a log's indexes can only come from corruption, so the entries before it are dropped. No log has this
 * many entries: a log holds hundreds of commands per entry by the time it grows to gigabytes. Smaller gaps are normal at startup, which may read relocated early entries last.
 */
const HOLE_MAX = 16_000_000

/** The journal's internal records, hidden from callers. */
export const OWN = {
  /** Number of the oldest file that is needed. */
  oldest: 'joldest',
  /** Describes a loss of records. */
  lack: 'jlack',
} as const

export const isOwn = (name: string): boolean => name.startsWith('j')

export interface WrittenFrame {
  readonly segment: Segment
  /** Where its entries begin in the file. */
  readonly entriesAt: number
  /** Null: not readable. */
  readonly entries: Buffer | null
  readonly records: Buffer | null
}

export class Contents implements RecordVisitor {
  /** Keys have one character per byte. */
  readonly records = new Map<string, Uint8Array>()
  /** By log id. */
  readonly logs = new Map<number, Positions>()
  /** By their ids, oldest first. */
  readonly segments = new Map<number, Segment>()
  #segments = 0
  /** Incremented by each change. */
  version = 0

  get oldest(): Segment | undefined {
    return this.segments.values().next().value
  }

  addSegment(directory: string, name: FileName): Segment {
    const segment = new Segment(++this.#segments, name, directory)
    this.segments.set(segment.id, segment)
    return segment
  }

  /** @throws KvError Corrupt */
  apply({ segment, entriesAt, entries, records }: WrittenFrame): void {
    this.version++
    if (entries !== null) readEntryList(entries, this.#entriesOf(segment, entriesAt))
    if (records !== null) readRecordList(records, this)
  }

  /**
   * A copy.
   * @throws KvError Corrupt when the file is shorter than it was
   */
  get(key: Uint8Array): Uint8Array | undefined {
    if (!isEntryKey(key)) {
      const record = this.records.get(asBuffer(key).toString('latin1'))
      return record && Uint8Array.from(record)
    }
    const { logId, index } = readEntryKey(asBuffer(key))
    const place = this.logs.get(logId)?.get(index)
    return place && this.read([place])[0]
  }

  /** @throws KvError Corrupt when the file is shorter than it was */
  entries(logId: number, { from, to, bytesMax }: RequestedEntries): readonly Buffer[] {
    const log = this.logs.get(logId)
    const places: Place[] = []
    let bytes = 0
    for (let index = from; index <= to; index++) {
      const place = log?.get(index)
      if (place === undefined) break
      bytes += place.length
      if (places.length > 0 && bytes > bytesMax) break
      places.push(place)
    }
    return this.read(places)
  }

  /** Entries, in the order of `places`. */
  read(places: readonly Place[]): Buffer[] {
    const found: Buffer[] = []
    for (let from = 0; from < places.length;) {
      const { segment } = places[from] as Place
      let to = from
      while (places[to]?.segment === segment) to++
      const of = this.segments.get(segment)
      assert(of !== undefined, 'a file of the journal goes when none of its entries is needed')
      found.push(...of.read(places.slice(from, to)))
      from = to
    }
    return found
  }

  /** Lazily yields the entries of a file that are still live. */
  *entriesIn({ id }: Segment): Generator<{ readonly logId: number; readonly index: number; readonly place: Place }> {
    for (const [logId, log] of this.logs) {
      for (let index = log.nextIn(id, 0); index !== undefined; index = log.nextIn(id, index + 1))
        yield { logId, index, place: log.get(index) as Place }
    }
  }

  record(key: Buffer, value: Buffer | null): void {
    const name = key.toString('latin1')
    if (value === null) {
      this.records.delete(name)
      return
    }
    // Most records are rewritten often at the same length, so update in place. Never retain a view of a larger buffer.
    const known = this.records.get(name)
    if (known?.length === value.length) known.set(value)
    else this.records.set(name, Uint8Array.from(value))
  }

  restart(): void {
    this.records.clear()
  }

  #entriesOf(segment: Segment, entriesAt: number): EntryVisitor {
    return {
      entry: (logId, index, at, length) => {
        let log = this.logs.get(logId)
        if (log === undefined) this.logs.set(logId, (log = new Positions()))
        if (!log.isEmpty && (index > log.to + HOLE_MAX || index < log.from - HOLE_MAX))
          log.drop(log.from, log.to, this.#free)
        const before = log.set(index, { segment: segment.id, at: entriesAt + at, length })
        if (before !== undefined) this.#free(before.segment, before.length)
        segment.live += length
      },
      drop: (logId, from, to) => {
        const log = this.logs.get(logId)
        log?.drop(from, to, this.#free)
        if (log?.isEmpty) this.logs.delete(logId)
      },
    }
  }

  readonly #free = (segment: number, length: number): void => {
    const of = this.segments.get(segment)
    if (of !== undefined) of.live -= length
  }
}
