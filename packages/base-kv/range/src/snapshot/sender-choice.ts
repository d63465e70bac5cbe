/**
 * Chooses the replica from which a snapshot is pulled. The receiver follows the leader's preference, stays with a sender whose
 * partial copy it has, and turns to the leader once another source has failed.
 */
import { type Member, sameMember } from '@base-kv/raft/internal'

/** How long a source may refuse or be unreachable. It may have yet to flush a split or a merge. */
const FAILING_MS_MAX = 3_000
/** The same if the receiver would lose a partial copy. */
const FAILING_TO_RESUME_MS_MAX = 30_000

export class SenderChoice {
  #hasFailedOnce = false
  /** When the first retry began that brought no data. One retry is thus made however rare the offers are. */
  #failingSinceMs: number | null = null

  /**
   * @param sources the replicas that the leader allows, the best first
   * @param kept the sender of the partial copy, if there is one
   */
  choose(leader: Member, sources: readonly Member[], kept: Member | undefined, nowMs: number): Member {
    const failingMs = nowMs - (this.#failingSinceMs ?? nowMs)
    if (kept && sameMember(kept, leader)) return leader
    if (kept && sources.some((source) => sameMember(source, kept)) && failingMs < FAILING_TO_RESUME_MS_MAX) return kept
    return failingMs < FAILING_MS_MAX ? (sources[0] ?? leader) : leader
  }

  /** A source has sent data, or a snapshot is installed. */
  succeeded(): void {
    this.#hasFailedOnce = false
    this.#failingSinceMs = null
  }

  /** The pull from a source that began at this time has failed, and can be repeated without loss. */
  failed(sinceMs: number): void {
    if (this.#hasFailedOnce) this.#failingSinceMs ??= sinceMs
    this.#hasFailedOnce = true
  }

  /** A source has sent no data for long, or its copy would have to start again. Its fault may be permanent, so the leader sends the next one. */
  abandoned(): void {
    this.#failingSinceMs = Number.NEGATIVE_INFINITY
  }
}
