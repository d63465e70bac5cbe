/**
 * Looks for a new leader while a node leaves requests unanswered. A leader that is frozen or partitioned cannot name its
 * successor, so the client must ask the other nodes. A request moves only when they report one, never because it is slow.
 */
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

/** The search on behalf of one node's requests. Its alarm is set only while one of them is late. */
export class LeaderSearch extends Alarm {
  readonly calls = new Set<LeaderCall>()
  readonly #node: Node
  readonly #deps: LeaderSearchDeps
  /** When the silence began. Set exactly while routes are being queried. */
  #silentSinceMs: number | undefined
  /** The node has had time to answer an earlier query of this silence. */
  #wasAsked = false
  #tolerated = { ms: 0, untilMs: -Infinity }

  constructor(node: Node, deps: LeaderSearchDeps) {
    super()
    this.#node = node
    this.#deps = deps
  }

  /** Call it when a request at the node has become late. */
  start(): void {
    if (this.after === undefined) this.ring()
  }

  /** Call it when any node has reported routes. */
  routesChanged(): void {
    // After a transfer, the node reports the new leader too, but perhaps not first.
    if (this.#wasAsked && this.#isStillSilent) this.#deps.follow()
  }

  override ring(): void {
    const { servedMs } = this.#node
    const nowMs = this.#deps.nowMs()
    if (this.#silentSinceMs !== undefined && servedMs > this.#silentSinceMs)
      this.#tolerated = { ms: TOLERATED_FACTOR * (servedMs - this.#silentSinceMs), untilMs: nowMs + TOLERATED_FOR_MS }
    this.#wasAsked = this.#isStillSilent
    this.#silentSinceMs = undefined
    const requests = [...this.#node.leaderOperations(), ...this.calls]
    const oldestMs = requests.reduce((ms, { sinceMs }) => Math.min(ms, sinceMs), Infinity)
    if (nowMs < oldestMs + LATE_MS) return
    const sinceMs = Math.max(oldestMs, servedMs)
    const leftMs = sinceMs + Math.max(LATE_MS, nowMs < this.#tolerated.untilMs ? this.#tolerated.ms : 0) - nowMs
    this.#deps.wheel.set(this, leftMs > 0 ? Math.min(leftMs, LATE_MS) : PAUSE_SHARE * (nowMs - sinceMs))
    if (leftMs > 0) return
    this.#silentSinceMs = sinceMs
    this.#deps.query(requests)
    // Its last report may be from just before a transfer, after which it forwards the requests itself.
    if (this.#wasAsked) this.#deps.follow()
  }

  get #isStillSilent(): boolean {
    return this.#silentSinceMs !== undefined && this.#node.servedMs <= this.#silentSinceMs
  }
}
