/**
 * Measures how far the members of a range lag, in time and bytes: on the leader, how long entries have waited for each
 * member's acknowledgement; on every replica, how long committed entries have waited to be applied.
 *
 * Indexes are sampled on ticks, so appends cost nothing extra. Results are rounded down to powers of two, and to 0 below
 * the limits of `impairmentLimits`, so that they change rarely and gossip can publish each change.
 */
import { impairmentLimits, type MemberLag } from '@base-kv/landscape'
import { type Message, MessageType, type RaftStatus } from '@base-kv/raft'
import type { ReplicaContext } from './replica-context.ts'

const SAMPLE_MS = 250

export interface Lags {
  readonly applyLagMs: number
  /** The members that lag. Empty on all but the leader. */
  readonly lags: readonly MemberLag[]
}

export class ReplicaLag {
  readonly #context: ReplicaContext
  readonly #appended = new IndexAges()
  readonly #committed = new IndexAges()
  /** The highest commit index that a leader has mentioned. It can be beyond this replica's log. */
  #leaderCommit = 0
  /** A replica that has restarted does not know what it missed, until it has applied a leader's commit index. */
  #isCatchingUp = false
  #sampledMs = Number.NEGATIVE_INFINITY
  #published = ''

  constructor(context: ReplicaContext) {
    this.#context = context
  }

  restarted(): void {
    this.#isCatchingUp = true
  }

  received({ type, commit, snapshot }: Message): void {
    // A heartbeat's commit index is limited to what this replica has.
    if (type === MessageType.heartbeat) return
    this.#leaderCommit = Math.max(this.#leaderCommit, snapshot?.index ?? commit)
  }

  /** Notifies the host when a result changes. */
  tick(nowMs: number): void {
    if (nowMs - this.#sampledMs < SAMPLE_MS && !this.#isCatchingUp) return
    const { applyLagMs, lags } = this.measure(this.#context.status())
    const summary = applyLagMs === 0 && lags.length === 0 ? '' : JSON.stringify([applyLagMs, lags])
    if (summary !== this.#published) this.#context.descriptorChanged()
    this.#published = summary
  }

  measure(status: RaftStatus): Lags {
    this.#sampledMs = this.#context.nowMs()
    return { applyLagMs: this.#applyLagMs(status), lags: this.#memberLags(status) }
  }

  #applyLagMs({ commit, applied }: RaftStatus): number {
    const { isLeader, hasAppliedOwnTerm } = this.#context
    if (isLeader ? hasAppliedOwnTerm : this.#leaderCommit > 0 && applied >= this.#leaderCommit)
      this.#isCatchingUp = false
    this.#committed.update(applied, Math.max(commit, this.#leaderCommit), this.#sampledMs)
    return this.#isCatchingUp ? impairmentLimits.lagMsMax : roundedMs(this.#committed.ageMs(applied, this.#sampledMs))
  }

  #memberLags({ progress, lastIndex, commit }: RaftStatus): MemberLag[] {
    const { id, storage } = this.#context
    const bytesAfter = (index: number): number => storage.log.bytesAfter(id, index)
    // While it probes, the leader assumes that the member has everything before `next`, until it is told otherwise.
    const members = progress.map(({ member, state, match, next }) => ({
      store: member.store,
      index: state === 'probe' ? next - 1 : match,
    }))
    this.#appended.update(Math.min(lastIndex, ...members.map(({ index }) => index)), lastIndex, this.#sampledMs)
    return members.flatMap(({ store, index }) => {
      const ms = roundedMs(this.#appended.ageMs(index, this.#sampledMs))
      const bytes = index < commit ? rounded(bytesAfter(index) - bytesAfter(commit), impairmentLimits.lagBytes) : 0
      return ms > 0 || bytes > 0 ? { store, ms, bytes } : []
    })
  }
}

/** Since when the recent indexes of a rising sequence have existed. */
class IndexAges {
  /** Sorted by both fields. */
  #samples: { readonly index: number; readonly atMs: number }[] = []

  /** Records that `last` exists now, and forgets indexes up to `done`. */
  update(done: number, last: number, nowMs: number): void {
    if (done >= last) return void (this.#samples.length = 0)
    const samples = this.#samples.filter(({ index }) => index > done)
    // Of the samples that are too old to be told apart, the newest stands for all.
    while (samples[1] && nowMs - samples[1].atMs >= impairmentLimits.lagMsMax) samples.shift()
    const newest = samples.at(-1)
    if (!newest || (last > newest.index && nowMs - newest.atMs >= SAMPLE_MS)) samples.push({ index: last, atMs: nowMs })
    this.#samples = samples
  }

  /** For at least how long an index after `done` has existed. */
  ageMs(done: number, nowMs: number): number {
    return nowMs - (this.#samples.find(({ index }) => index > done)?.atMs ?? nowMs)
  }
}

const rounded = (value: number, unit: number): number =>
  value < unit ? 0 : unit * 2 ** Math.floor(Math.log2(value / unit))

const roundedMs = (ms: number): number => rounded(Math.min(ms, impairmentLimits.lagMsMax), impairmentLimits.lagMs)
