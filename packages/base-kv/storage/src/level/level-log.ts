/** The Raft log on LevelDB. */
import type { EngineBatch, EngineView, LogBatch, LogEngine, RequestedEntries } from '../engine.ts'
import { type LevelEngine, openLevelDatabase } from '../level-engine.ts'
import { keyText } from '../data/key-text.ts'
import { entryKey } from '../log/log-keys.ts'
import { LogMirror } from './log-mirror.ts'

const MIB = 1024 * 1024
const WRITE_BUFFER_BYTES_MIN = 2 * MIB
const WRITE_BUFFER_BYTES_MAX = 16 * MIB
const SYNC = { sync: true }

export class LevelLog implements LogEngine {
  readonly engine: LevelEngine
  readonly #mirror: LogMirror
  /** LevelDB has no range delete: each entry costs a tombstone. */
  readonly discardEntriesMax = 1024

  /**
   * Opens the database in `directory` and its mirror beside it.
   * @throws KvError BadConfig, Corrupt, StorageFailed
   */
  static async open(directory: string, memtableBytes = WRITE_BUFFER_BYTES_MAX): Promise<LevelLog> {
    const writeBufferBytes = Math.max(WRITE_BUFFER_BYTES_MIN, Math.min(memtableBytes, WRITE_BUFFER_BYTES_MAX))
    const options = { directory, writeBufferBytes, cacheBytes: 0, compression: false }
    const engine = await openLevelDatabase(options)
    try {
      return new LevelLog(engine, await LogMirror.open(engine))
    } catch (thrown) {
      await engine.close()
      throw thrown
    }
  }

  private constructor(engine: LevelEngine, mirror: LogMirror) {
    this.engine = engine
    this.#mirror = mirror
  }

  writeLimit(): number {
    return this.engine.writeLimit()
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.engine.get(key)
  }

  entries(logId: number, { from, to, bytesMax }: RequestedEntries): readonly Uint8Array[] {
    const entries: Uint8Array[] = []
    for (let index = from, bytes = 0; index <= to; index++) {
      const entry = this.engine.get(entryKey(logId, index))
      if (entry === undefined) break
      bytes += entry.length
      if (entries.length > 0 && bytes > bytesMax) break
      entries.push(entry)
    }
    return entries
  }

  batch(): LogBatch {
    return new LevelLogBatch(this.engine, this.#mirror)
  }

  readView(): EngineView {
    return this.engine.readView()
  }

  async close(): Promise<void> {
    await Promise.all([this.engine.close(), this.#mirror.engine.close()])
  }
}

class LevelLogBatch implements LogBatch {
  readonly #engine: LevelEngine
  readonly #batch: EngineBatch
  readonly #mirror: LogMirror
  #mirrored: EngineBatch | null = null

  constructor(engine: LevelEngine, mirror: LogMirror) {
    this.#engine = engine
    this.#batch = engine.batch()
    this.#mirror = mirror
  }

  get bytes(): number {
    return this.#batch.bytes
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#batch.put(key, value)
    if (this.#mirror.track(key, value)) this.#mirrorBatch().put(key, value)
  }

  del(key: Uint8Array): void {
    this.#batch.del(key)
    if (this.#mirror.untrack(key)) this.#mirrorBatch().del(key)
  }

  delEntries(logId: number, from: number, to: number, bytes: number): void {
    const key = entryKey(logId, from)
    this.#engine.deletes?.add(keyText(key), keyText(key), bytes)
    for (let index = from; index <= to; index++) this.#batch.del(entryKey(logId, index, key))
  }

  write(): Promise<void> {
    const written = this.#batch.write(SYNC)
    return this.#mirrored ? Promise.all([written, this.#mirrored.write(SYNC)]).then(() => {}) : written
  }

  #mirrorBatch(): EngineBatch {
    this.#mirrored ??= this.#mirror.engine.batch()
    return this.#mirrored
  }
}
