/**
 * Ranges that sleep cost nothing: no tick reaches them, and nothing goes through all ranges while nothing happens. Any
 * turn of a range makes it tick again, until it rests.
 *
 * What nobody would tell a sleeper is looked for slowly: a member that was silent when the group fell asleep, lives on
 * and was never reported lost would stay behind for ever; and so would a group whose leader's last word, that it may sleep,
 * came behind the news that its node is gone.
 */
import type { StoreId } from '@base-kv/base'
import type { Range } from '@base-kv/range'
import { ElectionThrottle } from './election-throttle.ts'

/** Between two looks, in election timeouts. */
const LOOK_ELECTION_TIMEOUTS = 20
/**
 * So many tick at each tick of the store. Of more, which are awake after a start when the loop has better things to do,
 * only a part does, in turns: each range at every fourth tick, or twice an election timeout if that is more often.
 */
const TICKED_MAX = 1_000
const PARTS_MAX = 4

export interface HibernationOptions {
  readonly store: StoreId
  readonly electionTimeoutMs: number
  /** Between two ticks of the store. */
  readonly tickMs: number
  /** The other stores of the service that this one is connected with. */
  reachable(): Iterable<StoreId>
}

export class Hibernation {
  readonly #lookMs: number
  readonly #parts: number
  readonly #reachable: () => Iterable<StoreId>
  readonly #ticking = new Set<Range>()
  readonly #elections: ElectionThrottle
  /** Of the slow look at those that sleep. */
  nextLookMs = Number.NEGATIVE_INFINITY

  constructor({ store, electionTimeoutMs, tickMs, reachable }: HibernationOptions) {
    this.#reachable = reachable
    this.#parts = Math.min(PARTS_MAX, Math.max(1, Math.floor(electionTimeoutMs / 2 / tickMs)))
    this.#lookMs = LOOK_ELECTION_TIMEOUTS * electionTimeoutMs
    this.#elections = new ElectionThrottle(store)
  }

  /** Those that tick. */
  get awake(): Iterable<Range> {
    return this.#ticking
  }

  get awakeCount(): number {
    return this.#ticking.size
  }

  /** It has done something. */
  markActive(range: Range): void {
    this.#ticking.add(range)
  }

  remove(range: Range): void {
    this.#ticking.delete(range)
    this.#elections.gone(range)
  }

  tick(nowMs: number, all: Iterable<Range>): void {
    const { size } = this.#ticking
    let left = Math.min(size, Math.max(TICKED_MAX, Math.ceil(size / this.#parts)))
    for (const range of this.#ticking) {
      if (left-- === 0) break
      this.#ticking.delete(range)
      if (range.driver.isHibernating) continue
      // Behind those whose turn is next.
      this.#ticking.add(range)
      this.#elections.tick(range)
    }
    this.#elections.endRound(nowMs)
    if (nowMs < this.nextLookMs) return
    this.nextLookMs = nowMs + this.#lookMs
    const reachable = new Set(this.#reachable())
    for (const range of all) if (!this.#ticking.has(range)) range.driver.wakeIfNeeded(reachable)
  }
}
