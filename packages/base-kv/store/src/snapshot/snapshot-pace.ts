/**
 * Holds snapshots back on their way out and in, so that whoever else uses the loop is not held up. A chunk costs time of
 * the sender (reading, packing, writing to the socket) and of the receiver (unpacking, LevelDB), `costMsPerMib`. Half of it
 * is the loop's; what other threads do counts as well, since on few cores the loop waits for them. Chunks follow one another
 * so that
 *
 * - no more than `bytesPerSecondMax` pass, whatever else goes on;
 * - while others use the loop, snapshots have `loopShareMin` of its time, and more when others use little: beside 8 % it
 *   is 74 %, beside 12 % and more `loopShareMin` (a loaded loop that waits for cores and disks uses no more).
 *
 * How much others use cannot be told while snapshots pass: what a chunk costs the loop differs by a multiple between machines
 * and sizes of pairs, and what is wrongly taken for theirs slows the snapshot down, or the others. So every `passMs`
 * snapshots stand still for a moment, and what the loop's thread uses then is others'. That moment may lie in a gap of what
 * others do, or garbage of the snapshot itself may be collected in it: whatever it says that is new is looked at again soon.
 * It is counted in CPU time: on a small machine the loop spends as much again waiting for a core. One pace for all snapshots
 * of a store together.
 */
import type { Clock, Timers } from '@base-kv/base'

const MIB = 1024 * 1024
/** So much time that passed unused may be made up for: timers are late on a busy machine, and chunks come in bursts. */
const CREDIT_MS = 25
/** What is less is over before anybody feels it, and never stands still. */
const SMALL_BYTES = MIB
/** Until what was let through has been dealt with. */
const SETTLE_MS = 15
/** The middle one of so many moments counts: in one of them garbage of the snapshot itself may be collected. */
const LOOKS = 3
const LOOK_MS = 25
/** Of the loop's thread, what a node does that nobody asks for anything, while it takes in a snapshot. */
const REST_SHARE = 0.06
/** What each further share of others takes from snapshots. */
const YIELDING = 13
/** From here on another share of snapshots is news. */
const NEWS = 0.1

export interface SnapshotPaceOptions {
  /** Default 128 MiB. */
  readonly bytesPerSecondMax: number
  /** Share of the loop's time, 0 to 1. Default 0.2. */
  readonly loopShareMin: number
  /**
   * What one MiB costs in CPU time, all threads: 20 at either side were measured, the rest is for the disk, for which others
   * wait too.
   */
  readonly costMsPerMib: number
  /** Between two looks at what others use. */
  readonly passMs: number
  /** The same when the last look said something new. */
  readonly passMsAfterNews: number
}

export const defaultSnapshotPace: SnapshotPaceOptions = {
  bytesPerSecondMax: 128 * MIB,
  loopShareMin: 0.2,
  costMsPerMib: 25,
  passMs: 1_500,
  passMsAfterNews: 300,
}

export interface SnapshotPaceDeps {
  readonly clock: Clock
  readonly timers: Timers
  /** See StoreDeps. */
  loopCpuMs(): number
}

export class SnapshotPace {
  readonly #options: SnapshotPaceOptions
  readonly #deps: SnapshotPaceDeps
  /** When what has passed so far is paid for. */
  #freeAtMs = 0
  #share: number
  #lookAtMs = 0
  #bytesSinceLook = 0
  /** Resolves at the end of the look that is under way. */
  #standing: Promise<void> | null = null

  constructor(options: SnapshotPaceOptions, deps: SnapshotPaceDeps) {
    this.#options = options
    this.#deps = deps
    this.#share = options.loopShareMin
  }

  /** Resolves when a chunk of so many bytes may pass. */
  async take(bytes: number): Promise<void> {
    const { clock } = this.#deps
    if (this.#bytesSinceLook >= SMALL_BYTES && clock.monotonicMs() >= this.#lookAtMs) this.#standing ??= this.#look()
    if (this.#standing) await this.#standing
    this.#bytesSinceLook += bytes
    const nowMs = clock.monotonicMs()
    const waitMs = this.#freeAtMs - nowMs
    const { bytesPerSecondMax, costMsPerMib } = this.#options
    // Alone they go as fast as they can.
    const costMs = this.#share < 1 ? ((bytes / MIB) * costMsPerMib) / this.#share : 0
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs - CREDIT_MS) + Math.max((1_000 * bytes) / bytesPerSecondMax, costMs)
    if (waitMs > 0) await this.#pause(waitMs)
  }

  async #look(): Promise<void> {
    await this.#pause(SETTLE_MS)
    const shares: number[] = []
    while (shares.length < LOOKS) {
      const before = this.#now()
      await this.#pause(LOOK_MS)
      const after = this.#now()
      shares.push((after.usedMs - before.usedMs) / (after.atMs - before.atMs))
    }
    const others = shares.toSorted((a, b) => a - b)[LOOKS >> 1] ?? 1
    const { loopShareMin, passMs, passMsAfterNews } = this.#options
    const share = Math.min(1, Math.max(loopShareMin, 1 - YIELDING * (others - REST_SHARE)))
    const isNews = Math.abs(share - this.#share) > NEWS
    this.#share = share
    this.#bytesSinceLook = 0
    this.#lookAtMs = this.#deps.clock.monotonicMs() + (isNews ? passMsAfterNews : passMs)
    this.#standing = null
  }

  #now() {
    return { atMs: this.#deps.clock.monotonicMs(), usedMs: this.#deps.loopCpuMs() }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#deps.timers.after(ms, resolve))
  }
}
