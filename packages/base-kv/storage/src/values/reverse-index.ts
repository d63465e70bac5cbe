/**
 * Lists for each value file the keys of one database that have referred to it. A batch writes its part with its references.
 *
 *   v                          the next part number, and the next file ID
 *   v <file u32> <part u64>    offset, length, checksum and key of each reference
 *
 * Invariant: every reference in the database has its entry. An entry stays when its key is overwritten or deleted.
 */
import { asBuffer, ByteWriter, decodeRecord, encodeRecord } from '../byte-codec.ts'
import { keyBytes, keyText } from '../data/key-text.ts'
import type { Engine, EngineBatch, EngineSlice } from '../engine.ts'
import { firstKey, pairs } from '../view-reads.ts'
import type { Place } from './reference.ts'
import type { ValueFiles } from './value-files.ts'

const VERSION = 1
const HEAD = Buffer.from('v')
const END = Buffer.from('w')

export interface IndexEntry extends Place {
  /** One character a byte. */
  readonly key: string
  /** See `LargeRecord`. */
  readonly checksum: number
}

export interface FileIndex {
  readonly entries: readonly IndexEntry[]
  /** The keys of the records that hold them. */
  readonly parts: readonly Uint8Array[]
}

const partKey = (file: number, part: number): Uint8Array => new ByteWriter().raw(HEAD).u32(file).u64(part).take()

export class ReverseIndex {
  readonly #engine: Pick<Engine, 'readView'>
  readonly #files: ValueFiles
  #nextPart = 0

  /** @throws KvError Corrupt */
  constructor(engine: Pick<Engine, 'get' | 'readView'>, files: ValueFiles) {
    this.#engine = engine
    this.#files = files
    const record = engine.get(HEAD)
    if (!record) return
    const head = decodeRecord('the index of value files', VERSION, HEAD, record)
    this.#nextPart = head.u64()
    // A quarantine of the data takes the files away, while the log keeps its references to them.
    files.nextId = Math.max(files.nextId, head.u32())
  }

  put(batch: EngineBatch, entries: readonly IndexEntry[]): void {
    for (const [file, own] of Map.groupBy(entries, (entry) => entry.file)) {
      const body = new ByteWriter()
      for (const { offset, length, checksum, key } of own)
        body.u32(offset).u32(length).u32(checksum).bytes(keyBytes(key))
      const key = partKey(file, this.#nextPart++)
      batch.put(key, encodeRecord(VERSION, key, body.take()))
    }
    const head = new ByteWriter().u64(this.#nextPart).u32(this.#files.nextId)
    batch.put(HEAD, encodeRecord(VERSION, HEAD, head.take()))
  }

  /** @throws KvError Corrupt */
  async read(file: number): Promise<FileIndex> {
    const entries: IndexEntry[] = []
    const parts: Uint8Array[] = []
    const slice = { start: partKey(file, 0), end: partKey(file + 1, 0) }
    await using view = this.#engine.readView([slice])
    for await (const [part, record] of pairs(view, slice)) {
      parts.push(part)
      for (const body = decodeRecord('the index of a value file', VERSION, part, record); !body.isAtEnd;)
        entries.push({ file, offset: body.u32(), length: body.u32(), checksum: body.u32(), key: keyText(body.bytes()) })
    }
    return { entries, parts }
  }

  /** The files that have entries, in ascending order, whether or not they exist. */
  async files(): Promise<number[]> {
    const files: number[] = []
    if (this.#nextPart === 0) return files
    const from = (file: number): EngineSlice => ({ start: partKey(file, 0), end: END })
    await using view = this.#engine.readView([from(0)])
    for (let key = await firstKey(view, from(0)); key;) {
      const file = asBuffer(key).readUInt32BE(HEAD.length)
      files.push(file)
      key = await firstKey(view, from(file + 1))
    }
    return files
  }
}
