/**
 * Read views without LevelDB snapshots, which must not outlive a write (snapshot-gate.ts).
 *
 * A view reads the current state, and an undo log restores the keys that have changed since it opened. Before each write,
 * the old values of its keys go into the undo logs of the views that cover them. Views that opened between the same two
 * writes form a group and share one log.
 */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import { keyBytes } from '../data/key-text.ts'
import type { EngineSlice, EngineView } from '../engine.ts'
import { PointReads, type PointSource } from '../point-reads.ts'
import type { BatchKeys } from './batch-keys.ts'
import type { Gaps } from './gaps.ts'
import type { DatabaseOptions, LevelDatabase } from './level-database.ts'
import { LevelView } from './level-view.ts'
import type { SizeEstimate } from './run-iterator.ts'
import { type OldValue, UndoLog } from './undo-log.ts'
import { ViewGroup } from './view-group.ts'

/** Most views serve one request. A large write waits this long for new ones to close, which saves logging its keys. */
const GRACE_MS = 20
const GRACE_KEYS_MIN = 256
/** Logging yields to the event loop after this long. */
const SLICE_MS = 5
/** Keys that are logged together. Their values are all in memory at once, and slow reads run in parallel. */
const STEP_KEYS = 8
const SLOW_STEP_KEYS = 64
/** Undo logs may use this share of the memtable's size in memory, all together. */
const MEMORY_SHARE = 1 / 4

const spillDirectory = (directory: string): string => join(directory, 'undo')

/** Deletes the undo logs that a crash left. Call it with the database's lock held. */
export function removeUndoLogs(directory: string): Promise<void> {
  return rm(spillDirectory(directory), { recursive: true, force: true })
}

export class ReadViews {
  /** Whether the disk has room for undo logs. */
  canSpill: () => boolean = () => true
  readonly #directory: string
  readonly #memoryBytesMax: number
  readonly #database: LevelDatabase
  readonly #gaps: Gaps
  readonly #reads = new PointReads(() => performance.now())
  /** The values before the write, which starts only after they are logged. */
  readonly #current: PointSource<string> = {
    get: (key) => this.#database.get(keyBytes(key), false),
    load: (key) => this.#database.load(keyBytes(key), false),
  }
  readonly #estimate: SizeEstimate = { pairBytes: 1 }
  /** Groups with an open view or with files. */
  readonly #groups = new Set<ViewGroup>()
  /** The group of the views that opened since the last write began. */
  #newest: ViewGroup | null = null
  #groupCount = 0

  constructor({ directory, writeBufferBytes }: DatabaseOptions, database: LevelDatabase, gaps: Gaps) {
    this.#directory = spillDirectory(directory)
    this.#memoryBytesMax = Math.ceil(writeBufferBytes * MEMORY_SHARE)
    this.#database = database
    this.#gaps = gaps
  }

  /** `slices` are the keys that the view may read; undefined for all. */
  open(slices: readonly EngineSlice[] | undefined): EngineView {
    if (!this.#newest?.isActive) this.#newest = this.#newGroup()
    const deps = { group: this.#newest, database: this.#database, gaps: this.#gaps, estimate: this.#estimate }
    return new LevelView(slices, deps)
  }

  /**
   * Call it when a write is requested. Views that open later do not have that write undone.
   * @returns what the write must run first, if any view is open. It never fails: a view that cannot be kept is aborted.
   */
  beforeWrite(keys: BatchKeys): (() => Promise<void>) | null {
    const newest = this.#newest
    this.#newest = null
    if (this.#groups.size === 0) return null
    const groups = [...this.#groups]
    return async () => {
      if (newest?.isActive && keys.count >= GRACE_KEYS_MIN) await newest.whenClosed(GRACE_MS)
      const active = groups.filter((group) => group.isActive)
      if (active.length > 0) await this.#logOldValues(keys, active)
    }
  }

  /** A write waits for its undo entries, so the compaction debt of spilled logs limits it too. */
  writeLimit(): number {
    return Math.min(...Array.from(this.#groups, ({ log }) => log.writeLimit()))
  }

  async close(): Promise<void> {
    const closed = new KvError('StorageFailed', 'the database is closed')
    await Promise.all([...this.#groups].map((group) => group.end(closed)))
  }

  #newGroup(): ViewGroup {
    const directory = join(this.#directory, String(++this.#groupCount))
    const log = new UndoLog({
      directory,
      writeBufferBytes: this.#memoryBytesMax,
      cacheBytes: 0,
      compression: true,
      thread: 'data',
    })
    const group: ViewGroup = new ViewGroup(log, () => this.#groups.delete(group))
    this.#groups.add(group)
    return group
  }

  async #logOldValues(keys: BatchKeys, groups: readonly ViewGroup[]): Promise<void> {
    const targets = groups.map((group) => ({ group, isCovered: group.coverage() }))
    let yieldAtMs = performance.now() + SLICE_MS
    for (let at = 0; at < keys.count;) {
      const end = Math.min(keys.count, at + (this.#reads.areSlow ? SLOW_STEP_KEYS : STEP_KEYS))
      const step: string[] = []
      for (; at < end; at++) {
        const key = keys.text(at)
        if (!step.includes(key)) step.push(key)
      }
      const read = new Map<string, OldValue>()
      let memoryBytes = 0
      for (const { group, isCovered } of targets) {
        const covered = group.isActive ? step.filter(isCovered) : []
        if (covered.length > 0) await this.#log(group, covered, read)
        memoryBytes += group.log.memoryBytes
      }
      if (memoryBytes > this.#memoryBytesMax) await this.#spillLargest(groups)
      if (performance.now() > yieldAtMs) {
        await setImmediate()
        yieldAtMs = performance.now() + SLICE_MS
      }
    }
  }

  /** @param read the values that were read for other groups; this adds to them */
  async #log(group: ViewGroup, keys: readonly string[], read: Map<string, OldValue>): Promise<void> {
    try {
      const unknown = await group.log.unknown(keys, this.#reads)
      const unread = unknown.filter((key) => !read.has(key))
      await this.#reads.each(this.#current, unread, (value, key) => read.set(key, value ?? null))
      if (group.isActive) for (const key of unknown) group.log.add(key, read.get(key) ?? null)
    } catch (thrown) {
      group.abort(thrown)
    }
  }

  async #spillLargest(groups: readonly ViewGroup[]): Promise<void> {
    const [largest] = groups.filter((group) => group.isActive).sort((a, b) => b.log.memoryBytes - a.log.memoryBytes)
    try {
      if (!this.canSpill()) throw new KvError('NoSpace', 'the disk is low on space')
      await largest?.log.spill()
    } catch (thrown) {
      largest?.abort(thrown)
    }
  }
}
