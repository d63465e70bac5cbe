/**
 * What this node has observed of each store on another node. Each field has one writer, and everything that judges a peer
 * reads it here. Times are monotonic. docs/internals/health.md lists the decisions that rest on them.
 */
import type { StoreId } from '@base-kv/base'
import { FIRST_LEVEL } from '@base-kv/landscape'

export const SpaceState = { enough: 0, low: 1, critical: 2 } as const

/** A node's wall clock, as it was at some time during a round trip that ended at `atMs`. */
export interface ClockSample {
  readonly node: string
  readonly wallMs: number
  readonly roundTripMs: number
  readonly atMs: number
}

/** The rate at which a store's compaction can take writes. */
export interface WriteLimit {
  /** The rate that all writers share. Infinity if there is no limit. */
  readonly bytesPerSecond: number
  readonly writers: number
}

export const NO_WRITE_LIMIT: WriteLimit = { bytesPerSecond: Infinity, writers: 1 }

/** The link to a node, which all its stores share. Link probes write it. */
export class LinkStatus {
  /** The time from which the link counts as slow because this node's probes are late. Infinity while they pass. */
  slowFromMs = Number.POSITIVE_INFINITY
  /** The time until which the link counts as slow because the peer has reported that its probes are late. */
  reportedSlowUntilMs = Number.NEGATIVE_INFINITY
  clock: ClockSample | null = null
  /** The round trip of the network, without waits for an event loop. Null until it is measured, and while the link is down. */
  roundTripMs: number | null = null

  isSlow(nowMs: number): boolean {
    return nowMs >= this.slowFromMs || nowMs < this.reportedSlowUntilMs
  }
}

export class PeerStatus {
  /** Null until the store has been connected, and with a transport that does not probe. */
  link: LinkStatus | null = null
  /** When it last replied to store heartbeats. */
  repliedMs = Number.NEGATIVE_INFINITY
  /** How long a sync took there, according to that reply. */
  syncMs = 0
  /** Its write limit, according to that reply. */
  writeLimit = NO_WRITE_LIMIT
  /** The smoothed round trip of leader checks. Infinity until it replies to one, and while a reply is late. */
  roundTripMs = Number.POSITIVE_INFINITY
  /** The `SpaceState` in its last space notice. */
  space: number = SpaceState.enough
  spaceReportedMs = Number.NEGATIVE_INFINITY
  /** The highest feature level that it has announced. That is durable, so it outlasts a restart. */
  level: number = FIRST_LEVEL

  /** The connection broke or the peer restarted, perhaps with more space. It reports again. */
  forgetReports(): void {
    this.repliedMs = Number.NEGATIVE_INFINITY
    this.space = SpaceState.enough
  }
}

export class PeerStatuses {
  readonly #byStore = new Map<StoreId, PeerStatus>()

  of(store: StoreId): PeerStatus {
    let status = this.#byStore.get(store)
    if (!status) this.#byStore.set(store, (status = new PeerStatus()))
    return status
  }

  stores(): StoreId[] {
    return [...this.#byStore.keys()]
  }

  /** The newest sample of each node. */
  clockSamples(): ClockSample[] {
    const samples = [...this.#byStore.values()].flatMap(({ link }) => link?.clock ?? [])
    return [...new Map(samples.sort((a, b) => a.atMs - b.atMs).map((sample) => [sample.node, sample])).values()]
  }
}
