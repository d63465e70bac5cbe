/** The background work on a store's open LevelDB databases: scrubbing, linking tables and reclaiming space. */
import { SLOT_PREFIX_BYTES } from '../data/data-keys.ts'
import type { DiskSpaceWatch } from '../disk-space.ts'
import type { EngineSlice } from '../engine.ts'
import type { LevelEngine } from '../level-engine.ts'
import type { Compacted, StorageOptions } from '../ports.ts'
import { LinkKeeper } from './link-keeper.ts'
import type { ScrubRecord } from './scrub-record.ts'
import { Scrubber } from './scrubber.ts'
import { CHECK_MS, type ReclaimDeps, SpaceReclaimer } from './space-reclaimer.ts'

/** Data is tracked per slot. The log deletes all the time under load, so it is compacted only once that stops. */
const RECLAIM = {
  data: { prefixBytes: SLOT_PREFIX_BYTES, idleChecks: 1, checksMax: 12 },
  log: { prefixBytes: 1, idleChecks: 12, checksMax: Infinity },
}

/** A run that lasts this long is not part of a crash loop. The scrub's position is saved as often. */
const SAVE_SCRUB_MS = 15_000

export interface MaintenanceDeps extends Omit<ReclaimDeps, 'engine'> {
  readonly space: DiskSpaceWatch
  readonly data: LevelEngine
  readonly scrub: ScrubRecord
  /** null for the journal, which verifies every read and deletes whole files. */
  readonly raftLog: LevelEngine | null
  /** Called once, for the first corrupt table. */
  onCorrupt(database: 'log' | 'data', reason: string): Promise<void>
}

export class Maintenance {
  readonly #scrubber: Scrubber
  readonly #data: SpaceReclaimer
  readonly #log: SpaceReclaimer | null
  readonly #links: LinkKeeper
  readonly #scrub: ScrubRecord
  #cancelSave = (): void => {}
  #reported: Promise<void> | null = null

  constructor(options: StorageOptions, deps: MaintenanceDeps) {
    const { data, raftLog, scrub } = deps
    this.#scrub = data.tables.position = scrub
    this.#scrubber = new Scrubber(raftLog ? [data.tables, raftLog.tables] : [data.tables], options, deps)
    const attach = (name: 'log' | 'data', engine: LevelEngine): SpaceReclaimer => {
      engine.onReadError = () => this.#scrubber.hurry()
      engine.tables.onCorrupt = (reason) => {
        void this.#scrubber.stop()
        this.#reported ??= deps.onCorrupt(name, reason)
        return this.#reported
      }
      return new SpaceReclaimer({ ...RECLAIM[name], checkMs: options.reclaimCheckMs }, { ...deps, engine })
    }
    this.#data = attach('data', data)
    this.#log = raftLog && attach('log', raftLog)
    this.#links = new LinkKeeper(
      { checkMs: options.reclaimCheckMs ?? CHECK_MS },
      { ...deps, data: data.tables, raftLog: raftLog?.tables },
    )
    // Scrub at once if this start has left tables unverified.
    if (scrub.earlyEnds > 0) this.#scrubber.begin()
    const saveLater = (): void => {
      this.#cancelSave = deps.timers.after(SAVE_SCRUB_MS, () => {
        void this.#saveScrub()
        saveLater()
      })
    }
    saveLater()
  }

  compact(slices: readonly EngineSlice[], onStep: (bytes: number) => void): Promise<Compacted> {
    return this.#data.compact(slices, onStep)
  }

  async stop(): Promise<void> {
    this.#cancelSave()
    await Promise.allSettled([
      this.#scrubber.stop(),
      this.#data.stop(),
      this.#log?.stop(),
      this.#links.stop(),
      this.#reported,
    ])
    await this.#saveScrub()
  }

  #saveScrub(): Promise<void> {
    this.#scrub.earlyEnds = 0
    return this.#scrub.save()
  }
}
