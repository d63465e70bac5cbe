/**
 * The references of one database to the value files: writes them, finds the live ones, and moves those out of a file.
 *
 * Its own writes alternate with those of the flush loop. They need no other coordination, because they only replace a reference
 * that the database holds at that moment, and the flush loop's writes do not depend on what they replace.
 */
import { assert, type Clock, killPoint } from '@base-kv/base'
import { keyBytes } from '../data/key-text.ts'
import type { Engine, EngineBatch } from '../engine.ts'
import { PointReads, type PointSource } from '../point-reads.ts'
import type { Poison } from '../poison.ts'
import { FileAppender } from './file-appender.ts'
import { decodeReference, isReference, type Place, type Reference } from './reference.ts'
import { type IndexEntry, ReverseIndex } from './reverse-index.ts'
import { type BatchOwner, SeparatedBatch } from './separated-batch.ts'
import type { ValueFiles } from './value-files.ts'

const SYNC = { sync: true }

export type InnerEngine = Pick<Engine, 'get' | 'load' | 'batch' | 'readView'>

export interface SeparatedDatabaseDeps {
  readonly engine: InnerEngine
  readonly files: ValueFiles
  readonly clock: Clock
  readonly poison: Poison
}

/** An entry of the reverse index whose key still holds its reference. */
export interface LiveValue {
  readonly entry: IndexEntry
  readonly reference: Reference
}

export interface MovedValue extends LiveValue {
  /** As it is to be stored. */
  readonly value: Uint8Array
}

export class SeparatedDatabase implements BatchOwner {
  readonly name: 'log' | 'data'
  readonly index: ReverseIndex
  /** Times the reads of scans and of background work. */
  readonly reads: PointReads
  /** For each file, how many batches have referred to it since the start. */
  readonly batchesByFile = new Map<number, number>()
  isEnabled = false
  /** Counts the flush loop's batches, each of which may have left garbage. */
  batches = 0
  readonly #deps: SeparatedDatabaseDeps
  readonly #appender: FileAppender
  /** The latest write, until it has succeeded. A failure stays here, and fails all later writes. */
  #writing: Promise<void> | null = null

  /** @throws KvError Corrupt */
  constructor(options: { readonly name: 'log' | 'data'; readonly fileBytes: number }, deps: SeparatedDatabaseDeps) {
    const { name, fileBytes } = options
    this.name = name
    this.#deps = deps
    this.index = new ReverseIndex(deps.engine, deps.files)
    this.reads = new PointReads(() => deps.clock.monotonicMs())
    this.#appender = new FileAppender({ fileBytes, shares: name === 'log' }, deps.files)
  }

  place(value: Uint8Array): Place {
    return (this.name === 'data' && this.#deps.files.placeOf(value)) || this.#appender.append(value)
  }

  commit(batch: EngineBatch, references: readonly IndexEntry[]): Promise<void> {
    this.batches++
    return this.#inTurn(() => this.#write(batch, references))
  }

  /** Resolves once the writes so far have ended. */
  async settled(): Promise<void> {
    await this.#writing
  }

  /** @throws KvError Corrupt, StorageFailed */
  async live(entries: readonly IndexEntry[]): Promise<LiveValue[]> {
    const { engine } = this.#deps
    const load = engine.load?.bind(engine)
    const stored: PointSource<IndexEntry> = {
      get: ({ key }) => engine.get(keyBytes(key)),
      ...(load && { load: ({ key }) => load(keyBytes(key)) }),
    }
    const live: LiveValue[] = []
    await this.reads.each(stored, entries, (record, entry) => {
      const reference = referenceOf(entry, record)
      if (reference) live.push({ entry, reference })
    })
    return live
  }

  /** Appends the values again, unless their keys have changed meanwhile. Their records keep their checksums. Durable when resolved. */
  move(values: readonly MovedValue[]): Promise<void> {
    return this.#writeOwn((batch) => {
      for (const { entry, reference, value } of values) {
        const key = keyBytes(entry.key)
        const current = referenceOf(entry, this.#deps.engine.get(key))
        if (current) batch.putReference(key, { ...current, value, checksum: entry.checksum }, reference)
      }
    })
  }

  /** Deletes parts of the reverse index. This also waits for the write that may have made their references dead. */
  deleteIndex(parts: readonly Uint8Array[]): Promise<void> {
    return this.#writeOwn((batch) => parts.forEach((key) => batch.del(key)))
  }

  async #writeOwn(encode: (batch: SeparatedBatch) => void): Promise<void> {
    const { engine, poison } = this.#deps
    try {
      await this.#inTurn(() => {
        poison.check()
        const batch = new SeparatedBatch(engine.batch(), this)
        encode(batch)
        return this.#write(batch.inner, batch.references)
      })
    } catch (thrown) {
      poison.trip(this.name, thrown)
      throw thrown
    }
  }

  #inTurn(write: () => Promise<void>): Promise<void> {
    const written = this.#writing ? this.#writing.then(write) : write()
    this.#writing = written
    written.then(
      () => (this.#writing = this.#writing === written ? null : this.#writing),
      () => {},
    )
    return written
  }

  #write(batch: EngineBatch, references: readonly IndexEntry[]): Promise<void> {
    return references.length === 0 ? batch.write(SYNC) : this.#writeReferences(batch, references)
  }

  async #writeReferences(batch: EngineBatch, references: readonly IndexEntry[]): Promise<void> {
    const { files, clock } = this.#deps
    this.index.put(batch, references)
    await this.#appender.sync()
    killPoint('values.synced')
    await batch.write(SYNC)
    for (const id of new Set(references.map(({ file }) => file))) {
      const file = files.find(id)
      assert(file, 'a file is retired only after the batches that refer to it')
      file.usedMs = clock.monotonicMs()
      this.batchesByFile.set(id, (this.batchesByFile.get(id) ?? 0) + 1)
    }
  }
}

/** @returns the reference, if `stored` is the one that the entry lists */
function referenceOf({ key, file, offset }: IndexEntry, stored: Uint8Array | undefined): Reference | null {
  const reference = stored && isReference(stored) ? decodeReference(keyBytes(key), stored) : null
  return reference?.file === file && reference.offset === offset ? reference : null
}
