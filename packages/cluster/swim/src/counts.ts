/** Monotonic counters for metrics and tests. */
export class SwimCounts {
  /** Packets with another cluster name or epoch. */
  foreign = 0
  /** Packets with an unsupported protocol version. */
  otherVersion = 0
  malformed = 0
  /** Updates about this node with an incarnation that it never had. */
  bogus = 0
  /** Suspect or dead messages about this node that it refuted. */
  refutations = 0
  probes = 0
  probesFailed = 0
  /** Probes that succeeded only over the reliable channel, which suggests UDP loss. */
  fallbackOnly = 0
  /** Process pauses, detected as long gaps between calls. */
  pauses = 0
  /** Members dropped because the member table was full. */
  tableFull = 0
  syncsRefused = 0
}
