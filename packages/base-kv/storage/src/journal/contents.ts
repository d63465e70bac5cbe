/** What a journal's frames add up to: all records, and the position of each live entry. */
import type { Pair } from '../engine.ts'
import { entryKey, logKeys } from '../log/log-keys.ts'
import type { Frame } from './frame.ts'
import { readEntryList, readRecordList } from './operations.ts'
import { type Place, Positions } from './positions.ts'
import { readEntries } from './segment.ts'

/**
 * A larger gap in a log's indexes can only come from corruption, so the entries before it are dropped. No log has this
 * many entries: a log holds hundreds of commands per entry by the time it grows to gigabytes. Smaller gaps are normal,
 * because the journal relocated early entries to later files.
 */
const HOLE_MAX = 16_000_000
/** An upper bound on what LevelDB stores for a pair beside its value. */
const PAIR_OVERHEAD_BYTES = 48

/** The journal's own records, whose keys begin with `j`. They are no part of the Raft log. */
export const OWN = {
  /** Number of the oldest file that is needed. */
  oldest: 'joldest',
  /** Describes a loss of records. */
  lack: 'jlack',
} as const

export class Contents {
  /** Keys have one character per byte. */
  readonly records = new Map<string, Buffer>()
  /** By log ID. */
  readonly #logs = new Map<number, Positions>()
  /** The paths of the files. Segment 1 is the first. */
  readonly #paths: readonly string[]

  constructor(paths: readonly string[]) {
    this.#paths = paths
  }

  /** Whether the store has ever had a replica. */
  get hasReplicas(): boolean {
    const kinds = [logKeys.replicas, logKeys.tombstones].map(({ start }) => start[0])
    return this.records.keys().some((name) => kinds.includes(name.charCodeAt(0)))
  }

  /** The space that the pairs take in LevelDB. */
  get bytes(): number {
    let bytes = 0
    for (const log of this.#logs.values()) for (const [, { length }] of log) bytes += length + PAIR_OVERHEAD_BYTES
    for (const { length } of this.records.values()) bytes += length + PAIR_OVERHEAD_BYTES
    return bytes
  }

  /** @throws KvError Corrupt */
  apply(segment: number, { entriesAt, entries, records }: Frame): void {
    if (entries !== null) {
      readEntryList(entries, {
        entry: (logId, index, at, length) => {
          const log = this.#logs.getOrInsertComputed(logId, () => new Positions())
          if (index > log.to + HOLE_MAX || index < log.from - HOLE_MAX) log.drop(log.from, log.to)
          log.set(index, { segment, at: entriesAt + at, length })
        },
        drop: (logId, from, to) => this.#logs.get(logId)?.drop(from, to),
      })
    }
    if (records !== null) {
      readRecordList(records, {
        record: (key, value) => {
          // A view of the value would keep its whole file in memory.
          if (value !== null) this.records.set(key.toString('latin1'), Buffer.from(value))
          else this.records.delete(key.toString('latin1'))
        },
        restart: () => this.records.clear(),
      })
    }
  }

  /**
   * The entries in key order, in pages of about `pageBytes`, and then the records of the Raft log.
   * @throws KvError Corrupt when a file is shorter than it was
   */
  *pages(pageBytes: number): Generator<readonly Pair[]> {
    let page: { readonly key: Uint8Array; readonly place: Place }[] = []
    let bytes = 0
    const take = (): Pair[] => {
      const bySegment = Map.groupBy(page, ({ place }) => place.segment)
      page = []
      bytes = 0
      return [...bySegment].flatMap(([segment, wanted]) => {
        const places = wanted.map(({ place }) => place)
        const entries = readEntries(this.#paths[segment - 1] as string, places)
        return wanted.map(({ key }, at): Pair => [key, entries[at] as Buffer])
      })
    }
    for (const [logId, log] of [...this.#logs].sort(([a], [b]) => a - b)) {
      for (const [index, place] of log) {
        page.push({ key: entryKey(logId, index), place })
        bytes += place.length
        if (bytes >= pageBytes) yield take()
      }
    }
    yield take()
    yield [...this.records].flatMap(([name, value]): Pair[] =>
      name.startsWith('j') ? [] : [[Buffer.from(name, 'latin1'), value]],
    )
  }
}
