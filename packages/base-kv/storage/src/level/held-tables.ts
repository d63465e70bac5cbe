/**
 * Keeps the large tables of level 0 open, so that deleting them is quick.
 *
 * LevelDB deletes the input of a compaction while it holds the mutex that every read takes, also on the main thread. Freeing
 * half a gigabyte takes a file system as long as an election timeout. The space of an open file is freed only when it is closed,
 * which here happens on the thread pool.
 */
import { type FileHandle, open } from 'node:fs/promises'
import { join } from 'node:path'
import type { LevelEngine } from '../level-engine.ts'
import type { DiskSpace, StorageDeps } from '../ports.ts'
import { tableName } from '../raw/check-database.ts'
import { TaskTimer } from './task-timer.ts'

/** Smaller than a flushed memtable of the default size, and larger than the tables that compactions write. */
const TABLE_BYTES_MIN = 12 * 1024 * 1024
/** Between two closes, since freeing space also delays the syncs of the Raft log. */
const CLOSE_PAUSE_MS = 100

interface HeldTablesDeps extends StorageDeps {
  readonly engine: LevelEngine
  readonly space: { readonly newest: DiskSpace }
}

export class HeldTables {
  readonly #deps: HeldTablesDeps
  readonly #timer: TaskTimer
  readonly #files = new Map<number, FileHandle>()
  readonly #running: Promise<void>

  constructor({ checkMs }: { readonly checkMs: number }, deps: HeldTablesDeps) {
    this.#deps = deps
    this.#timer = new TaskTimer(deps.timers)
    this.#running = this.#run(checkMs)
  }

  async stop(): Promise<void> {
    this.#timer.stop()
    await this.#running
    await Promise.allSettled(Array.from(this.#files.values(), (file) => file.close()))
  }

  async #run(checkMs: number): Promise<void> {
    while (!this.#timer.isStopped) {
      // A table may be gone before it is opened. The scrub reports every fault that matters.
      await this.#timer
        .sleep(checkMs)
        .then(() => this.#update())
        .catch(() => {})
    }
  }

  async #update(): Promise<void> {
    const { engine, space } = this.#deps
    // A disk that is nearly full needs the space back at once.
    const tables = space.newest.low ? [] : await engine.tables.manifest.levelZeroTables()
    const wanted = tables.flatMap(([number, { size }]) => (size >= TABLE_BYTES_MIN ? number : []))
    for (const [number, file] of this.#files) {
      if (wanted.includes(number)) continue
      this.#files.delete(number)
      await file.close()
      await this.#timer.sleep(CLOSE_PAUSE_MS)
    }
    for (const number of wanted)
      if (!this.#files.has(number)) this.#files.set(number, await open(join(engine.directory, tableName(number))))
  }
}
