/** Dates the writes of one replica. A replica that has just opened asks the voters for the ages of the earlier ones. */
import type { Clock, StoreId, Timers } from '@base-kv/base'
import type { Span } from '../spans.ts'
import type { KvState } from '../state/kv-state.ts'
import { MONOTONIC_TTL_MAX_MS } from './quorum-clock.ts'
import { VoterWait } from './voter-wait.ts'
import { decodeCheckpoints, WriteTimes } from './write-times.ts'

export interface AgedReplica {
  readonly span: Span
  readonly state: KvState
  readonly isClosed: boolean
}

export interface WriteAgesDeps {
  readonly clock: Clock
  readonly timers: Timers
  /** The voters of the key's range; none until the node has started. */
  votersOf(key: string): readonly StoreId[]
  /** Asks a voter for its checkpoints. Calls `answer` with null if the voter should be asked again. */
  askAges(voter: StoreId, key: string, answer: (reply: Uint8Array | null) => void): void
}

export class WriteAges {
  readonly times: WriteTimes
  readonly #replica: AgedReplica
  readonly #deps: WriteAgesDeps
  readonly #openedMs: number
  /** The voters that have reported their checkpoints, or are being asked. */
  readonly #asked = new Set<StoreId>()
  readonly #wait: VoterWait
  #answers = 0
  #hasMajority = false
  #isInformed = false

  constructor(replica: AgedReplica, deps: WriteAgesDeps) {
    this.#replica = replica
    this.#deps = deps
    this.#openedMs = deps.clock.monotonicMs()
    this.#wait = new VoterWait(deps.timers, () => this.learn())
    this.times = new WriteTimes(replica.span)
    if (replica.state.mayExpire) this.checkpoint()
  }

  /** Rises whenever writes may have turned out to be older. */
  get updates(): number {
    return this.#answers
  }

  /** Call it whenever a TTL starts. */
  checkpoint(): void {
    this.times.record(this.#replica.state.counter, this.#deps.clock.monotonicMs())
  }

  /** Whether other replicas may still know of writes that are older than this one does. */
  get #isLearning(): boolean {
    return (
      !this.#isInformed &&
      this.#replica.state.mayExpire &&
      this.#deps.clock.monotonicMs() - this.#openedMs < MONOTONIC_TTL_MAX_MS
    )
  }

  /** While the replica is learning, asks each voter for its checkpoints until it has answered. */
  learn(): void {
    if (!this.#isLearning || this.#replica.isClosed) return
    const { start } = this.#replica.span
    const voters = this.#deps.votersOf(start)
    const unasked = voters.filter((one) => !this.#asked.has(one))
    // All are added first, because a voter may answer synchronously.
    for (const voter of unasked) this.#asked.add(voter)
    for (const voter of unasked) {
      this.#deps.askAges(voter, start, (reply) => {
        if (reply) {
          this.#isInformed = ++this.#answers >= voters.length
          this.#hasMajority = this.#answers > voters.length / 2
          const nowMs = this.#deps.clock.monotonicMs()
          this.times.add(decodeCheckpoints(reply, nowMs), nowMs)
        } else this.#asked.delete(voter)
        if (this.#hasMajority && this.#asked.size === this.#answers) this.#wait.end()
      })
    }
  }

  /**
   * Resolves when a majority of the voters have answered and the others have failed to, or after a short time. Until then
   * `times` dates every older write to the opening of the replica. null if there is nothing to wait for.
   */
  learned(isStale: boolean): Promise<void> | null {
    const isSettled = this.#hasMajority && (this.#asked.size === this.#answers || this.#wait.hasTimedOut)
    return isSettled || !this.#isLearning ? null : this.#wait.join(isStale)
  }
}
