import type { HostId } from '@base-kv/base'

export interface SwimOptions {
  /** Identifies this process; new at every start. */
  readonly host: HostId
  /** The advertised `host:port`. */
  readonly address: string
  /** Packets of a cluster with another name are dropped. */
  readonly cluster: string
  /** A node without an epoch takes the first one that it receives, so that it never relays between two clusters. */
  readonly adoptsEpoch?: boolean
  readonly timing?: Partial<SwimTiming>
}

/**
 * Times exclude process pauses. With n members, a failure is known everywhere after about probeIntervalMs +
 * probeTimeoutMs + fallbackTimeoutMs + the suspicion timeout + gossipIntervalMs * log2 n. Shorter times detect failures
 * sooner but declare more slow members dead.
 */
export interface SwimTiming {
  /** The protocol period: each node probes one member per interval. 100 to 10,000. */
  readonly probeIntervalMs: number
  /**
   * After this time, an unanswered probe is repeated indirectly and over the reliable channel. The default equals the
   * probe interval, so that both share one wake-up.
   */
  readonly probeTimeoutMs: number
  /** Timeout of the indirect and reliable probes. The member becomes suspect only if all of them fail. */
  readonly fallbackTimeoutMs: number
  /** Number of members asked to probe indirectly. */
  readonly indirectProbes: number
  /** The minimum suspicion timeout, reached by confirmations, is this * max(1, log10 n) * probeIntervalMs. */
  readonly suspicionMult: number
  /** An unconfirmed suspicion lasts this many times the minimum. */
  readonly suspicionMaxMult: number
  /** Upper bound of the local health multiplier; see local-health.ts. */
  readonly healthMax: number
  readonly gossipIntervalMs: number
  /** Number of members that receive the queued updates in each gossip interval. */
  readonly gossipFanout: number
  /** Each node transmits an update this * ceil(log2(n + 1)) times. */
  readonly retransmitMult: number
  /** Interval of the push/pull sync with a random member, which repairs what gossip missed. */
  readonly syncIntervalMs: number
  /** One dead member is probed per interval, round-robin and indefinitely, so that partitions heal. */
  readonly redialIntervalMs: number
  /** Backoff range for an unresponsive seed, which is retried indefinitely. */
  readonly seedRetryMinMs: number
  readonly seedRetryMaxMs: number
  /** How long a leaving node keeps gossiping its departure. */
  readonly leaveSpreadMs: number
}

export const defaultSwimTiming: SwimTiming = {
  probeIntervalMs: 500,
  probeTimeoutMs: 500,
  fallbackTimeoutMs: 500,
  indirectProbes: 3,
  suspicionMult: 2.4,
  suspicionMaxMult: 6,
  healthMax: 8,
  gossipIntervalMs: 100,
  gossipFanout: 3,
  retransmitMult: 3,
  syncIntervalMs: 30_000,
  redialIntervalMs: 2_000,
  seedRetryMinMs: 250,
  seedRetryMaxMs: 10_000,
  leaveSpreadMs: 600,
}
