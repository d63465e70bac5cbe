/**
 * LevelDB's MANIFEST: which table and log files are alive. Files that it does not name are leftovers of a crash and may be
 * half written; they prove nothing.
 */
import { asBuffer } from '../byte-codec.ts'
import type { EngineSlice } from '../engine.ts'
import { VarintReader } from './varint.ts'
import { parseLogFile } from './log-file.ts'

// Tags of a version edit; fixed by LevelDB's format.
const COMPARATOR = 1
const LOG_NUMBER = 2
const NEXT_FILE = 3
const LAST_SEQUENCE = 4
const COMPACT_POINTER = 5
const DELETED_FILE = 6
const NEW_FILE = 7
const PREVIOUS_LOG_NUMBER = 9

export interface Manifest {
  /** Live tables by file number. */
  readonly tables: ReadonlyMap<number, LiveTable>
  /** Logs from this number on are alive. */
  readonly logNumber: number
  readonly previousLogNumber: number
  /** The sequence number of the last operation when the MANIFEST was written. Live logs may hold later ones. */
  readonly lastSequence: number
  readonly nextFileNumber: number
  readonly corruption: string | null
}

export interface Table {
  readonly size: number
  /** First and last key. */
  readonly first: Uint8Array
  readonly last: Uint8Array
}

export interface LiveTable extends Table {
  readonly level: number
  /** The sequence number of the table's newest version of `first`. */
  readonly firstSequence: number
}

export const overlaps = ({ first, last }: Table, { start, end }: EngineSlice): boolean =>
  Buffer.compare(first, end) < 0 && Buffer.compare(start, last) <= 0

/** LevelDB appends an operation number and a type to each key. */
export const KEY_SUFFIX = 8

/** The sequence number in the suffix of a key. */
export function sequenceOf(key: Uint8Array): number {
  const bytes = asBuffer(key)
  return bytes.readUIntLE(bytes.length - 7, 6) + bytes.readUInt8(bytes.length - 1) * 2 ** 48
}

export function parseManifest(bytes: Uint8Array): Manifest {
  const edits = new ManifestEdits()
  edits.read(bytes, 0)
  return edits
}

/** The result of the edits that were read so far. */
export class ManifestEdits implements Manifest {
  readonly tables = new Map<number, LiveTable>()
  lastSequence = 0
  nextFileNumber = 0
  logNumber = 0
  previousLogNumber = 0
  corruption: string | null = null

  /**
   * Takes the arguments of `parseLogFile`.
   * @returns the offset after the last complete edit
   */
  read(bytes: Uint8Array, from: number): number {
    let readTo = from
    const visit = (edit: Buffer, end: number): void => {
      this.#apply(new VarintReader(edit))
      readTo = end
    }
    this.corruption = parseLogFile(bytes, visit, from).corruption ?? this.corruption
    return readTo
  }

  #apply(reader: VarintReader): void {
    while (!reader.atEnd && this.corruption === null) {
      const tag = reader.number()
      if (tag === COMPARATOR) reader.bytes()
      else if (tag === LOG_NUMBER) this.logNumber = reader.number()
      else if (tag === NEXT_FILE) this.nextFileNumber = reader.number()
      else if (tag === LAST_SEQUENCE) this.lastSequence = reader.number()
      else if (tag === PREVIOUS_LOG_NUMBER) this.previousLogNumber = reader.number()
      else if (tag === COMPACT_POINTER) {
        reader.number()
        reader.bytes()
      } else if (tag === DELETED_FILE) {
        reader.number()
        this.tables.delete(reader.number())
      } else if (tag === NEW_FILE) this.#addTable(reader)
      else this.corruption = `unknown tag ${tag}`
      if (reader.overrun) this.corruption = 'an edit ends too early'
    }
  }

  #addTable(reader: VarintReader): void {
    const level = reader.number()
    const number = reader.number()
    const size = reader.number()
    const first = reader.bytes()
    const last = reader.bytes()
    if (first.length < KEY_SUFFIX) return void (this.corruption = 'a key is too short')
    // Copies, because a view would keep the whole file in memory.
    const keys = {
      first: Buffer.from(first.subarray(0, -KEY_SUFFIX)),
      last: Buffer.from(last.subarray(0, -KEY_SUFFIX)),
    }
    this.tables.set(number, { level, size, ...keys, firstSequence: sequenceOf(first) })
  }
}
