/**
 * Spreads reads that every replica can answer over the replicas of their range. A node that answers late is avoided for a while,
 * and its reads are repeated at the leader, so a slow or partitioned follower delays few of them.
 */
import type { Random } from '@base-kv/base'
import type { Route } from '@base-kv/landscape'
import type { AddressBook } from '../connections/address-book.ts'
import type { Node } from '../connections/node.ts'
import type { RouteTable } from './route-table.ts'

/** Bounds the connections of one client. Each client uses other nodes. */
const NODES_MAX = 5
const REFRESH_MS = 1_000
/** An answer is late after this many times the usual latency. */
const LATE_FACTOR = 4
const LATE_MS_MIN = 100
/** Weight of the newest sample in the usual latency. */
const SMOOTHING = 0.05
const AVOID_MS_MIN = 2_000
const AVOID_MS_MAX = 60_000

interface ReadSpreaderDeps {
  readonly book: AddressBook
  readonly table: RouteTable
  readonly random: Random
  nodeAt(address: string): Node
}

interface Candidate {
  readonly store: string
  readonly node: Node
}

export class ReadSpreader {
  readonly #deps: ReadSpreaderDeps
  readonly #avoided = new Map<Node, { readonly untilMs: number; readonly forMs: number }>()
  #candidates: readonly Candidate[] = []
  #refreshedMs = Number.NEGATIVE_INFINITY
  #offset: number | undefined
  #current = 0
  #usualMs = 0

  constructor(deps: ReadSpreaderDeps) {
    this.#deps = deps
  }

  /** How long a read waits for a follower. */
  get lateMs(): number {
    return Math.max(LATE_MS_MIN, LATE_FACTOR * this.#usualMs)
  }

  /** An open node with a replica of the range, or undefined. Nodes alternate by frame, so that reads still share frames. */
  choose({ rangeId }: Route, nowMs: number): Node | undefined {
    if (nowMs - this.#refreshedMs >= REFRESH_MS) this.#refresh(nowMs)
    const candidates = this.#candidates
    const first = this.#current + (candidates[this.#current]?.node.hasQueued ? 0 : 1)
    for (let step = 0; step < candidates.length; step++) {
      const at = (first + step) % candidates.length
      const { store, node } = candidates[at] as Candidate
      if (node.state !== 'open' || this.#isAvoided(node, nowMs) || !this.#deps.table.isHeldBy(store, rangeId)) continue
      this.#current = at
      return node
    }
    return undefined
  }

  answered(latencyMs: number): void {
    this.#usualMs += SMOOTHING * (latencyMs - this.#usualMs)
  }

  /** The period doubles if the node fails again soon after the last one. */
  avoid(node: Node, nowMs: number): void {
    if (this.#isAvoided(node, nowMs)) return
    const last = this.#avoided.get(node)
    const forMs = last && nowMs < last.untilMs + last.forMs ? Math.min(2 * last.forMs, AVOID_MS_MAX) : AVOID_MS_MIN
    this.#avoided.set(node, { untilMs: nowMs + forMs, forMs })
  }

  #isAvoided(node: Node, nowMs: number): boolean {
    return nowMs < (this.#avoided.get(node)?.untilMs ?? Number.NEGATIVE_INFINITY)
  }

  #refresh(nowMs: number): void {
    const { book, random } = this.#deps
    this.#refreshedMs = nowMs
    const stores = book.stores().sort()
    const offset = (this.#offset ??= random.below(2 ** 30)) % Math.max(1, stores.length)
    const candidates: Candidate[] = []
    let usable = 0
    for (const store of [...stores.slice(offset), ...stores.slice(0, offset)]) {
      const address = book.ofStore(store)
      if (usable === NODES_MAX) break
      if (address === undefined) continue
      const node = this.#deps.nodeAt(address)
      if (node.lastError === undefined) usable++
      node.dial({ ignoreBackoff: false })
      candidates.push({ store, node })
    }
    this.#candidates = candidates
  }
}
