/**
 * Decides from which replica a snapshot is pulled, and when to leave a silent one. The receiver follows the leader's preference,
 * stays with a sender whose partial copy it has, and turns to the leader once another source has failed.
 */
import { assert, type StoreId } from '@base-kv/base'
import { type Member, sameMember } from '@base-kv/raft'

/** How long a source may refuse or be unreachable. It may have yet to flush a split or a merge. */
const FAILING_MS_MAX = 3_000
/** The same if the receiver would lose a partial copy. */
const FAILING_TO_RESUME_MS_MAX = 30_000
/** A pull is aborted if its sender is silent for this long. */
const SILENT_MS_MAX = 30_000
/**
 * The same for an unproven sender that does not lead, counted across retries. The leader may do better, and must get its
 * chance before it gives way itself (stuck-leader.ts in the Raft core).
 */
const UNPROVEN_MS_MAX = 10_000

/** How the replicas other than the leader have done since one of them last sent data. */
type Sources =
  | { readonly state: 'trusted' }
  /** One retry is made however rare the offers are. */
  | { readonly state: 'failedOnce' }
  /** `sinceMs` is when the first retry began that brought no data. */
  | { readonly state: 'failing'; readonly sinceMs: number }
  /** One has sent no data for long, or its copy would have to start again. Its fault may be permanent, so the leader sends the next one. */
  | { readonly state: 'abandoned' }

export interface Sender {
  readonly member: Member
  /** Whether it is not the leader that made the offer. */
  readonly isDelegated: boolean
  /** Whether the previous pull of this snapshot was from another store, or there was none. */
  readonly isNew: boolean
}

interface Attempt extends Sender {
  readonly beganMs: number
  /** When this sender last sent data, in any pull, or else when it was first asked. */
  progressMs: number
  phase: 'requested' | 'answered'
  standing: 'unproven' | 'proven'
}

export class SenderPolicy {
  #sources: Sources = { state: 'trusted' }
  /** The latest pull. Null once a snapshot is installed. */
  #latest: Attempt | null = null
  /**
   * Whether a pull has stalled since the last install. Each new sender then counts as proven for one pull: this store's own
   * link may be the slow one, and frequent changes of leader would abort every pull before its first data.
   */
  #hasStalled = false

  /**
   * Chooses the sender of the next pull.
   * @param sources the replicas that the leader allows, the best first
   * @param kept the sender of the partial copy, if there is one
   */
  begin(leader: Member, sources: readonly Member[], kept: Member | undefined, nowMs: number): Sender {
    const member = this.#choose(leader, sources, kept, nowMs)
    const isDelegated = !sameMember(member, leader)
    const before = this.#latest?.member.store === member.store ? this.#latest : null
    const isProven = isDelegated ? kept !== undefined && sameMember(kept, member) : !before && this.#hasStalled
    this.#latest = {
      member,
      isDelegated,
      isNew: !before,
      beganMs: nowMs,
      progressMs: before?.progressMs ?? nowMs,
      phase: 'requested',
      standing: isProven ? 'proven' : 'unproven',
    }
    return this.#latest
  }

  onHeader(): void {
    this.#attempt.phase = 'answered'
  }

  onData(nowMs: number): void {
    const attempt = this.#attempt
    attempt.standing = 'proven'
    attempt.progressMs = nowMs
    if (attempt.isDelegated) this.#sources = { state: 'trusted' }
  }

  /**
   * Call it from time to time while a pull waits for its sender.
   * @returns the time limit that has passed, if the pull must be aborted; otherwise null
   */
  onSilence(waitingSinceMs: number, nowMs: number, leader: StoreId | null): number | null {
    const { member, isDelegated, standing, progressMs } = this.#attempt
    const yieldsToLeader = standing === 'unproven' && leader !== null && leader !== member.store
    const [sinceMs, limitMs] = yieldsToLeader ? [progressMs, UNPROVEN_MS_MAX] : [waitingSinceMs, SILENT_MS_MAX]
    if (nowMs - sinceMs < limitMs) return null
    this.#hasStalled = true
    if (yieldsToLeader && isDelegated) this.#sources = { state: 'abandoned' }
    return limitMs
  }

  /** @param isResumable whether the receiver has kept a partial copy */
  onFailure(isResumable: boolean): void {
    if (!this.#latest?.isDelegated) return
    const { phase, beganMs } = this.#latest
    const { state } = this.#sources
    if (phase === 'answered' && !isResumable) this.#sources = { state: 'abandoned' }
    else if (state === 'trusted') this.#sources = { state: 'failedOnce' }
    else if (state === 'failedOnce') this.#sources = { state: 'failing', sinceMs: beganMs }
  }

  onInstall(): void {
    this.#sources = { state: 'trusted' }
    this.#latest = null
    this.#hasStalled = false
  }

  get #attempt(): Attempt {
    assert(this.#latest, 'a pull has begun')
    return this.#latest
  }

  #choose(leader: Member, sources: readonly Member[], kept: Member | undefined, nowMs: number): Member {
    const history = this.#sources
    if (history.state === 'abandoned' || (kept && sameMember(kept, leader))) return leader
    const failingMs = history.state === 'failing' ? nowMs - history.sinceMs : 0
    if (kept && sources.some((source) => sameMember(source, kept)) && failingMs < FAILING_TO_RESUME_MS_MAX) return kept
    return failingMs < FAILING_MS_MAX ? (sources[0] ?? leader) : leader
  }
}
