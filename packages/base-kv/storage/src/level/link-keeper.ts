/** Links the tables of a store's open databases as they appear, and has those verified that compactions have consumed. */
import type { DiskSpace, StorageDeps } from '../ports.ts'
import type { TableVerifier } from './table-verifier.ts'
import { TaskTimer } from './task-timer.ts'

/** Old tables are linked once in this many checks, by default every minute. */
const CHECKS_PER_LINKING = 12
/**
 * A table is old once it has existed for this many of those periods. Most tables of a busy store are consumed sooner, and verifying
 * those too would read much of what compactions read a second time.
 */
const OLD_AFTER_LINKINGS = 3
/**
 * The data's tables of this size in level 0 are linked at every check. LevelDB deletes the input of a compaction while it
 * holds the mutex that every read takes, and freeing half a gigabyte takes a file system as long as an election timeout. The
 * space of a linked table is freed later, on the thread pool. A flushed memtable of the default size is larger than this, and
 * the tables that compactions write are smaller.
 */
const LARGE_TABLE_BYTES = 12 * 1024 * 1024

export interface LinkKeeperDeps extends StorageDeps {
  readonly data: TableVerifier
  readonly raftLog: TableVerifier | undefined
  readonly space: { readonly newest: DiskSpace; readonly msUntilLow: number }
}

export class LinkKeeper {
  readonly #deps: LinkKeeperDeps
  readonly #verifiers: readonly TableVerifier[]
  readonly #timer: TaskTimer
  readonly #running: Promise<void>
  /** The highest table number of each database at the recent linkings, oldest first. LevelDB numbers its files in sequence. */
  readonly #highestNumbers = new Map<TableVerifier, number[]>()
  /** The last warning, so that a lasting failure is logged once. */
  #warned = ''

  constructor({ checkMs }: { readonly checkMs: number }, deps: LinkKeeperDeps) {
    this.#deps = deps
    this.#verifiers = deps.raftLog ? [deps.data, deps.raftLog] : [deps.data]
    this.#timer = new TaskTimer(deps.timers)
    this.#running = this.#run(checkMs)
  }

  async stop(): Promise<void> {
    this.#timer.stop()
    await Promise.all([this.#running, ...this.#verifiers.map((verifier) => verifier.stop())])
  }

  async #run(checkMs: number): Promise<void> {
    const { clock, space } = this.#deps
    let linkOldMs = clock.monotonicMs()
    while (!this.#timer.isStopped) {
      try {
        // Consumed tables take space, so the checks become more frequent as the disk fills.
        await this.#timer.sleep(Math.min(checkMs, space.msUntilLow))
        // Nothing is linked while a consumed table waits. That bounds their space if verification ever falls behind.
        for (const verifier of this.#verifiers) while ((await verifier.checkConsumed()) > 0);
      } catch (thrown) {
        this.#warn('cannot verify the tables that a compaction has consumed', thrown)
        continue
      }
      const linksOld = clock.monotonicMs() >= linkOldMs
      if (linksOld) linkOldMs = clock.monotonicMs() + CHECKS_PER_LINKING * checkMs
      await this.#link(linksOld).catch((thrown: unknown) =>
        this.#warn('cannot create hard links, so a compaction can hide a corrupt table', thrown),
      )
    }
  }

  async #link(linksOld: boolean): Promise<void> {
    if (linksOld) for (const verifier of this.#verifiers) await this.#linkOld(verifier)
    await this.#linkLarge()
  }

  async #linkOld(verifier: TableVerifier): Promise<void> {
    const numbers = await verifier.manifest.withTables((tables) => [...tables.keys()])
    const highest = this.#highestNumbers.get(verifier) ?? []
    this.#highestNumbers.set(verifier, highest)
    highest.push(numbers.reduce((one, other) => Math.max(one, other), 0))
    const oldUpTo = (highest.length > OLD_AFTER_LINKINGS && highest.shift()) || 0
    await verifier.links.add(numbers.filter((number) => number <= oldUpTo))
  }

  async #linkLarge(): Promise<void> {
    const { data, space } = this.#deps
    if (space.newest.low) return
    const tables = await data.manifest.levelZeroTables()
    await data.links.add(tables.flatMap(([number, { size }]) => (size >= LARGE_TABLE_BYTES ? number : [])))
  }

  #warn(message: string, thrown: unknown): void {
    if (this.#timer.isStopped || this.#warned === message) return
    this.#warned = message
    this.#deps.log.warn(message, { error: String(thrown) })
  }
}
