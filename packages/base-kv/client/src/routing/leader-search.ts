/**
 * Looks for a new leader while a node leaves requests unanswered. A leader that is frozen or partitioned cannot name its
 * successor, so the client must ask the other nodes. A request moves only when they report one, never because it is slow.
 */
import { assert } from '@base-kv/base'
import type { Node } from '../connections/node.ts'
import { Alarm, type Wheel } from './wheel.ts'

/** A request is late after this time. It is the default election timeout, so a successor is rarely known earlier. */
export const LATE_MS = 500
/** The pause between two route queries, as a share of the time waited. */
const PAUSE_SHARE = 1 / 5
/** A node that was silent and then answered may be silent for this many times as long, for `TOLERATED_FOR_MS`. */
const TOLERATED_FACTOR = 2
const TOLERATED_FOR_MS = 10_000

/** A request that needs the leader of its key, and that is safe to repeat. */
export interface LeaderRequest {
  /** Null stands for the first key. */
  readonly key: Uint8Array | null
  readonly sinceMs: number
}

/** A request outside the pipeline, such as a page of a scan. */
export interface LeaderCall extends LeaderRequest {
  abandon(): void
}

export interface LeaderSearchDeps {
  readonly wheel: Wheel
  nowMs(): number
  /** Asks the nodes for the routes of these requests. */
  query(requests: readonly LeaderRequest[]): void
  /** Moves the node's requests whose range is known to have a newer leader. */
  follow(): void
}

/**
 * - `idle`: no request is late. The alarm is set in every other state.
 * - `late`: a request is late, but the node has served another recently, or its silence is still tolerated.
 * - `asking`: the node is silent, and the first route query is out. Its own last report may be from just before a
 *   transfer, after which it forwards the requests itself, so it gets time to answer.
 * - `following`: the node has stayed silent since that query, so its requests move to any newer leader.
 */
type SearchState =
  { readonly name: 'idle' | 'late' } | { readonly name: 'asking' | 'following'; readonly silentSinceMs: number }

/** The search on behalf of one node's requests. */
export class LeaderSearch extends Alarm {
  readonly calls = new Set<LeaderCall>()
  readonly #node: Node
  readonly #deps: LeaderSearchDeps
  #state: SearchState = { name: 'idle' }
  #tolerated = { ms: 0, untilMs: -Infinity }

  constructor(node: Node, deps: LeaderSearchDeps) {
    super()
    this.#node = node
    this.#deps = deps
  }

  /** Call it when a request at the node has become late. */
  start(): void {
    if (this.#state.name !== 'idle') return
    assert(this.after === undefined, 'an idle search has no alarm')
    this.#review(this.#deps.nowMs())
  }

  /** Call it when any node has reported routes. */
  routesChanged(): void {
    const state = this.#state
    if (state.name === 'following' && this.#node.servedMs <= state.silentSinceMs) this.#deps.follow()
  }

  override ring(): void {
    const state = this.#state
    assert(state.name !== 'idle', 'an idle search does not ring')
    const { servedMs } = this.#node
    const nowMs = this.#deps.nowMs()
    if ('silentSinceMs' in state && servedMs > state.silentSinceMs) {
      this.#tolerated = { ms: TOLERATED_FACTOR * (servedMs - state.silentSinceMs), untilMs: nowMs + TOLERATED_FOR_MS }
      this.#state = { name: 'late' }
    }
    this.#review(nowMs)
  }

  /** Enters the next state. A search that is asking or following here has had no answer since its last query. */
  #review(nowMs: number): void {
    const requests = [...this.#node.leaderOperations(), ...this.calls]
    const oldestMs = requests.reduce((ms, { sinceMs }) => Math.min(ms, sinceMs), Infinity)
    if (nowMs < oldestMs + LATE_MS) {
      this.#state = { name: 'idle' }
      return
    }
    const silentSinceMs = Math.max(oldestMs, this.#node.servedMs)
    const toleratedMs = Math.max(LATE_MS, nowMs < this.#tolerated.untilMs ? this.#tolerated.ms : 0)
    const leftMs = silentSinceMs + toleratedMs - nowMs
    if (leftMs > 0) {
      this.#state = { name: 'late' }
      this.#deps.wheel.set(this, Math.min(leftMs, LATE_MS))
      return
    }
    const name = 'silentSinceMs' in this.#state ? 'following' : 'asking'
    this.#state = { name, silentSinceMs }
    this.#deps.wheel.set(this, PAUSE_SHARE * (nowMs - silentSinceMs))
    this.#deps.query(requests)
    if (name === 'following') this.#deps.follow()
  }
}
