/** Assembles the parts that keep a store's large values in value files (docs/adr/0023-value-files.md). */
import type { Engine, LogEngine } from '../engine.ts'
import type { Poison } from '../poison.ts'
import type { StorageDeps, StorageOptions, ValueFileSizes } from '../ports.ts'
import { SeparatedDatabase } from './separated-database.ts'
import { separatedData, separatedLog } from './separated-engines.ts'
import type { ValueDisk } from './value-disk.ts'
import { ValueFiles } from './value-files.ts'
import { ValueReclaimer, type ValueReclaimerDeps } from './value-reclaimer.ts'
import { ValueVerifier } from './value-verifier.ts'

/** The feature level whose format has value files. */
const LEVEL = 6
const CHECK_MS = 1_000

/** docs/internals/performance.md has the measurement behind the first. */
export const VALUE_FILE_SIZES: ValueFileSizes = {
  valueBytesMin: 4 * 1024,
  logBatchBytesMin: 64 * 1024,
  fileBytes: 32 * 1024 * 1024,
}

export interface ValueSeparationDeps extends StorageDeps, Pick<ValueReclaimerDeps, 'space'> {
  readonly engines: { readonly log: LogEngine; readonly data: Engine }
  readonly disk: ValueDisk
  readonly poison: Poison
}

type Options = Pick<StorageOptions, 'valueFileSizes' | 'reclaimCheckMs'>

export class ValueSeparation {
  readonly engines: { readonly log: LogEngine; readonly data: Engine }
  readonly files: ValueFiles
  readonly reclaimer: ValueReclaimer
  readonly verifier: ValueVerifier
  readonly databases: ValueReclaimerDeps['databases']

  /** @throws KvError Corrupt, StorageFailed */
  static async open(options: Options, deps: ValueSeparationDeps): Promise<ValueSeparation> {
    return new ValueSeparation(options, deps, new ValueFiles(await deps.disk.list(), deps))
  }

  private constructor(options: Options, deps: ValueSeparationDeps, files: ValueFiles) {
    const { valueFileSizes = VALUE_FILE_SIZES, reclaimCheckMs = CHECK_MS } = options
    const { fileBytes } = valueFileSizes
    const { engines } = deps
    const log = new SeparatedDatabase({ name: 'log', fileBytes }, { ...deps, files, engine: engines.log })
    const data = new SeparatedDatabase({ name: 'data', fileBytes }, { ...deps, files, engine: engines.data })
    this.files = files
    this.databases = { log, data }
    this.verifier = new ValueVerifier(data, files)
    this.reclaimer = new ValueReclaimer({ checkMs: reclaimCheckMs }, { ...deps, files, databases: this.databases })
    this.engines = {
      log: separatedLog(engines.log, log, files),
      data: separatedData(engines.data, data, files, (slices, pace) =>
        this.verifier.checkSlices(this.engines.data, slices, pace),
      ),
    }
  }

  /** Call it with the feature level that the store has recorded durably. */
  setLevel(level: number): void {
    for (const database of Object.values(this.databases)) database.isEnabled = level >= LEVEL
  }
}
