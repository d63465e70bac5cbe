/** The background work on a store's open LevelDB databases: scrubbing and reclaiming space. */
import { SLOT_PREFIX_BYTES } from '../data/data-keys.ts'
import type { EngineSlice } from '../engine.ts'
import type { LevelEngine } from '../level-engine.ts'
import type { Compacted, StorageOptions } from '../ports.ts'
import type { ValueVerifier } from '../values/value-verifier.ts'
import type { ScrubRecord } from './scrub-record.ts'
import { Scrubber } from './scrubber.ts'
import { type ReclaimDeps, SpaceReclaimer } from './space-reclaimer.ts'

/** Data is tracked per slot. The log deletes all the time under load, so it is compacted only once that stops. */
const RECLAIM = {
  data: { prefixBytes: SLOT_PREFIX_BYTES, readsDeleted: true, idleChecks: 1, checksMax: 12 },
  log: { prefixBytes: 1, readsDeleted: false, idleChecks: 12, checksMax: Infinity },
}

/** How often the scrub's position is saved. */
const SAVE_SCRUB_MS = 15_000

export interface MaintenanceDeps extends Omit<ReclaimDeps, 'engine'> {
  readonly data: LevelEngine
  readonly scrub: ScrubRecord
  /** Whether the start has left files unverified. The scrub then begins at once. */
  readonly hasSkippedFiles: boolean
  readonly raftLog: LevelEngine
  readonly values: ValueVerifier
  /** Called once, for the first corrupt file. */
  onCorrupt(database: 'log' | 'data', reason: string): Promise<void>
}

export class Maintenance {
  readonly #scrubber: Scrubber
  readonly #data: SpaceReclaimer
  readonly #log: SpaceReclaimer
  readonly #scrub: ScrubRecord
  #cancelSave = (): void => {}
  #reported: Promise<void> | null = null

  constructor(options: StorageOptions, deps: MaintenanceDeps) {
    const { data, raftLog, values, scrub } = deps
    this.#scrub = data.tables.position = values.position = scrub
    this.#scrubber = new Scrubber([data.tables, values, raftLog.tables], options, deps)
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
    this.#log = attach('log', raftLog)
    values.onCorrupt = data.tables.onCorrupt
    if (deps.hasSkippedFiles) this.#scrubber.begin()
    const saveLater = (): void => {
      this.#cancelSave = deps.timers.after(SAVE_SCRUB_MS, () => {
        void scrub.save()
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
    await Promise.allSettled([this.#scrubber.stop(), this.#data.stop(), this.#log.stop(), this.#reported])
    await this.#scrub.save()
  }
}
