/**
 * One throttle for all of a store's incoming and outgoing snapshots, to protect foreground latency.
 *
 * Throughput never exceeds `bytesPerSecondMax`. Snapshots also get only a share of the event loop's time, charged at
 * `costMsPerMib`. That includes work on other threads, which delays the loop on a machine with few cores. The share
 * falls with the foreground load: 74% at 8% load, and the floor from about 12%, since a loaded loop that waits for
 * cores and disks uses no more than that.
 *
 * Urgent snapshots have a budget of their own with a higher floor, so that repair never queues after moves for balance.
 *
 * Foreground load cannot be measured during a transfer, because a chunk's cost varies severalfold with the machine and
 * the size of the pairs. So snapshots pause briefly every `passMs` while the loop's CPU time is sampled. A sample can
 * hit a gap in the load, so one that changes the share is soon repeated.
 */
import { type Clock, sleep, type Timers } from '@base-kv/base'

const MIB = 1024 * 1024
/** Unused time that may be spent later, since timers fire late under load and chunks come in bursts. */
const CREDIT_MS = 25
/** Transfers below this size never pause for a measurement. */
const SMALL_BYTES = MIB
/** Delay before sampling, so that the chunks already admitted are processed. */
const SETTLE_MS = 15
/** The lowest of this many samples is used. The others often include a flush or garbage collection that the copy has caused. */
const SAMPLES = 3
const SAMPLE_MS = 25
/** Event-loop utilisation of an otherwise idle node that is receiving a snapshot. */
const BASELINE_SHARE = 0.06
/** Snapshot share lost per unit of foreground load above the baseline. */
const BACKOFF_SLOPE = 13
/** A change in the share above which the measurement is repeated early. */
const SHARE_CHANGE_MIN = 0.1

export interface SnapshotPaceOptions {
  /** Default 128 MiB. */
  readonly bytesPerSecondMax: number
  /** Share of the loop's time, 0 to 1, unless `CopyRates` set the floor. Default 0.2. */
  readonly loopShareMin: number
  /** CPU time per MiB on all threads. 20 ms was measured on each side; the rest of the default allows for the disk. */
  readonly costMsPerMib: number
  /** Interval between measurements of the foreground load. */
  readonly passMs: number
  /** The interval after a measurement that changed the share. */
  readonly passMsAfterNews: number
}

/** The bytes per second that copies keep on a busy node. A rate of 0 leaves that to `loopShareMin`. */
export interface CopyRates {
  readonly copyBytesPerSecond: number
  readonly repairBytesPerSecond: number
  /** For backups and consistency checks. */
  readonly scanBytesPerSecond: number
}

export const noCopyRates: CopyRates = { copyBytesPerSecond: 0, repairBytesPerSecond: 0, scanBytesPerSecond: 0 }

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

type Purpose = 'usual' | 'urgent' | 'scan'

export class SnapshotPace {
  readonly #options: SnapshotPaceOptions
  readonly #deps: SnapshotPaceDeps
  /**
   * The minimum shares of the event loop's time that copies get. They may exceed 1, because much of the cost is on
   * other threads.
   */
  readonly #floors: Readonly<Record<Purpose, number>>
  /** When the chunks admitted so far are paid for. */
  readonly #freeAtMs = { usual: 0, urgent: 0 }
  /** The share of the event loop's time that the foreground load leaves for copies, from 0 to 1. */
  #share = 0
  #measureAtMs = 0
  #bytesSinceMeasured = 0
  /** The measurement in progress. */
  #measuring: Promise<void> | null = null

  constructor(options: SnapshotPaceOptions, deps: SnapshotPaceDeps, rates: CopyRates) {
    const shareFor = (bytesPerSecond: number): number => ((bytesPerSecond / MIB) * options.costMsPerMib) / 1_000
    const usual = shareFor(rates.copyBytesPerSecond) || options.loopShareMin
    const urgent = Math.max(usual, shareFor(rates.repairBytesPerSecond))
    this.#floors = { usual, urgent, scan: shareFor(rates.scanBytesPerSecond) || usual }
    this.#options = options
    this.#deps = deps
  }

  /** Resolves when a snapshot's chunk of this size may proceed. */
  take(bytes: number, isUrgent = false): Promise<void> {
    return this.#take(bytes, isUrgent ? 'urgent' : 'usual')
  }

  /** The same for a backup or a consistency check. They share the budget of the snapshots that are not urgent. */
  takeForScan(bytes: number): Promise<void> {
    return this.#take(bytes, 'scan')
  }

  async #take(bytes: number, purpose: Purpose): Promise<void> {
    const { clock } = this.#deps
    if (this.#bytesSinceMeasured >= SMALL_BYTES && clock.monotonicMs() >= this.#measureAtMs)
      this.#measuring ??= this.#measure()
    if (this.#measuring) await this.#measuring
    this.#bytesSinceMeasured += bytes
    const nowMs = clock.monotonicMs()
    const budget = purpose === 'urgent' ? 'urgent' : 'usual'
    const waitMs = this.#freeAtMs[budget] - nowMs
    const { bytesPerSecondMax, costMsPerMib } = this.#options
    const share = Math.max(this.#share, this.#floors[purpose])
    // Without foreground load, only the byte rate applies.
    const costMs = this.#share < 1 ? ((bytes / MIB) * costMsPerMib) / share : 0
    this.#freeAtMs[budget] =
      nowMs + Math.max(waitMs, -CREDIT_MS) + Math.max((1_000 * bytes) / bytesPerSecondMax, costMs)
    if (waitMs > 0) await sleep(this.#deps.timers, waitMs)
  }

  async #measure(): Promise<void> {
    await sleep(this.#deps.timers, SETTLE_MS)
    const shares: number[] = []
    while (shares.length < SAMPLES) {
      const before = this.#now()
      await sleep(this.#deps.timers, SAMPLE_MS)
      const after = this.#now()
      shares.push((after.usedMs - before.usedMs) / (after.atMs - before.atMs))
    }
    const foreground = Math.min(...shares)
    const { passMs, passMsAfterNews } = this.#options
    const floor = Math.min(this.#floors.usual, this.#floors.scan)
    const share = Math.min(1, Math.max(0, 1 - BACKOFF_SLOPE * (foreground - BASELINE_SHARE)))
    const hasChanged = Math.abs(Math.max(share, floor) - Math.max(this.#share, floor)) > SHARE_CHANGE_MIN
    this.#share = share
    this.#bytesSinceMeasured = 0
    this.#measureAtMs = this.#deps.clock.monotonicMs() + (hasChanged ? passMsAfterNews : passMs)
    this.#measuring = null
  }

  #now() {
    return { atMs: this.#deps.clock.monotonicMs(), usedMs: this.#deps.loopCpuMs() }
  }
}
