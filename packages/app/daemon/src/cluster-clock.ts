/**
 * The wall clock that a majority of the nodes support. It is this node's own, unless most clocks are earlier or most are
 * later, so one wrong clock changes nothing that depends on the time of day.
 */
import type { Clock, Timers } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { PeerStatuses } from '@base-kv/store'

const EXPIRY_CHECK_MS = 60_000
/** The last sample of an unreachable node still decides between two others for this long. */
const SAMPLE_KEPT_MS = 600_000

/** Bounds of a wall clock, as offsets from this node's monotonic clock, which a step of its wall clock leaves valid. */
interface Bounds {
  readonly earliestMs: number
  readonly latestMs: number
}

const UNBOUNDED: Bounds = { earliestMs: Number.NEGATIVE_INFINITY, latestMs: Number.POSITIVE_INFINITY }

export interface ClusterClockDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly statuses: PeerStatuses
}

export class ClusterClock implements Clock {
  readonly #deps: ClusterClockDeps
  #ofMajority = UNBOUNDED
  #ofHalf = UNBOUNDED
  #cancel: () => void

  constructor(deps: ClusterClockDeps) {
    this.#deps = deps
    this.#cancel = this.#schedule()
  }

  monotonicMs(): number {
    return this.#deps.clock.monotonicMs()
  }

  wallMs(): number {
    return this.#clamp(this.#deps.clock.wallMs(), this.#ofMajority)
  }

  /**
   * How far this node's own clock is ahead of the median, at least; negative if it is behind. Network delay never adds to it.
   * If the nodes form two equal groups, each reports its distance from the other.
   */
  get offsetMs(): number {
    const ownMs = this.#deps.clock.wallMs()
    return ownMs - this.#clamp(ownMs, this.#ofHalf)
  }

  /** Adds the offset to this node's descriptors, in whole seconds so that an idle node has nothing new to gossip. */
  withOffset(stores: readonly v1.StoreDescriptor.$Properties[]): v1.StoreDescriptor.$Properties[] {
    const offsetMs = 1_000 * Math.trunc(this.offsetMs / 1_000) || 0
    return stores.map((store) => ({ ...store, statistics: { ...store.statistics, 'clock.offsetMs': offsetMs } }))
  }

  close(): void {
    this.#cancel()
  }

  #schedule(): () => void {
    return this.#deps.timers.after(EXPIRY_CHECK_MS, () => {
      this.update()
      this.#cancel = this.#schedule()
    })
  }

  /** Call it when a peer's status has a new clock sample. */
  update(): void {
    const samples = this.#deps.statuses.clockSamples().filter(({ atMs }) => this.monotonicMs() - atMs <= SAMPLE_KEPT_MS)
    const earliest = samples.map(({ wallMs, atMs }) => wallMs - atMs).sort((a, b) => b - a)
    const latest = samples.map(({ wallMs, roundTripMs, atMs }) => wallMs + 1 + roundTripMs - atMs).sort((a, b) => a - b)
    const supportedBy = (count: number): Bounds => ({
      earliestMs: earliest[count - 1] ?? UNBOUNDED.earliestMs,
      latestMs: latest[count - 1] ?? UNBOUNDED.latestMs,
    })
    const nodes = samples.length + 1
    this.#ofMajority = supportedBy(Math.floor(nodes / 2) + 1)
    this.#ofHalf = supportedBy(Math.ceil(nodes / 2))
  }

  #clamp(wallMs: number, { earliestMs, latestMs }: Bounds): number {
    const nowMs = this.monotonicMs()
    return Math.min(Math.max(wallMs, Math.floor(nowMs + earliestMs)), Math.ceil(nowMs + latestMs))
  }
}
