/** Applies the drain and decommission requests to this node's own stores, and to the moves that they lead. */
import { KvError, type Log, parseStoreId, type Timers } from '@base-kv/base'
import type { Leaving } from '@base-kv/landscape'
import type { DescribedStore, Overlay } from '@base-kv/overlay'
import type { Store } from '@base-kv/store'
import { lifecycleRequests } from './gossip-records.ts'

const HAND_OVER_INTERVAL_MS = 500
/** Maximum leadership transfers per store and interval. */
const TRANSFERS_MAX = 64

interface LocalLifecycleDeps {
  readonly overlay: Overlay
  readonly stores: ReadonlyMap<string, Store>
  readonly timers: Timers
  readonly log: Log
}

export class LocalLifecycle {
  readonly #node: string
  readonly #deps: LocalLifecycleDeps
  #leaving: Leaving = 'no'
  #cancelHandOver = (): void => {}
  /** For each store that is asked to leave, what its descriptor said when the moves to it were last cancelled. */
  #cancelledAt = new Map<string, DescribedStore['leaving']>()
  #transfers = 0
  #isStopped = false

  constructor(options: { readonly node: string }, deps: LocalLifecycleDeps) {
    this.#node = options.node
    this.#deps = deps
  }

  /** Call it at start-up and whenever the registers change. */
  apply(): void {
    const { overlay, stores, log } = this.#deps
    this.cancelMoves()
    const request = lifecycleRequests(overlay.choices()).get(this.#node)
    const applies = request && [...stores.values()].some(({ id }) => request.stores.includes(id))
    const leaving = !applies ? 'no' : request.kind === 'drain' ? 'pauses' : 'forGood'
    if (this.#isStopped || leaving === this.#leaving) return
    this.#leaving = leaving
    log.info({ no: 'back in service', pauses: 'draining', forGood: 'decommissioning' }[leaving])
    for (const store of stores.values()) store.leaves(leaving)
    this.#cancelHandOver()
    if (leaving !== 'no') this.#handOver()
  }

  /**
   * Cancels the moves to stores that were asked to leave. Call it whenever the landscape changes, because the balancers can
   * start such a move until the store's own descriptor confirms the request. A later move is an operator's, and continues.
   */
  cancelMoves(): void {
    const { overlay, stores } = this.#deps
    const before = this.#cancelledAt
    const asked = [...lifecycleRequests(overlay.choices()).values()].flatMap((request) => request.stores)
    const live = asked.length > 0 ? overlay.landscape().stores.flatMap((one) => (one.live ? one.descriptor : [])) : []
    this.#cancelledAt = new Map(live.flatMap(({ id, leaving }) => (id && asked.includes(id) ? [[id, leaving]] : [])))
    for (const [id, leaving] of this.#cancelledAt) {
      const target = parseStoreId(id)
      if (!target || before.get(id) === leaving) continue
      for (const store of stores.values()) for (const range of store.ranges) range.admin.cancelMoveTo(target)
    }
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelHandOver()
  }

  /** Repeats, because a drained voter can still win an election. Works with the leader balancer disabled. */
  #handOver(): void {
    const { stores, timers } = this.#deps
    for (const store of stores.values()) this.#handOverStore(store)
    this.#cancelHandOver = timers.after(HAND_OVER_INTERVAL_MS, () => this.#handOver())
  }

  #handOverStore(store: Store): void {
    let started = 0
    for (const range of store.ranges) {
      // A transfer would abort a membership change in progress.
      if (!range.isLeader || range.admin.transferring || range.describe().state === 'ConfigChanging') continue
      const successors = store.successors(range)
      const successor = successors[this.#transfers % successors.length]
      if (!successor) continue
      this.#transfers++
      try {
        range.admin.transferLeader(successor)
        if (++started === TRANSFERS_MAX) return
      } catch (thrown) {
        if (!(thrown instanceof KvError)) throw thrown
        this.#deps.log.debug('cannot transfer leadership yet', { range: range.id, error: thrown.message })
      }
    }
  }
}
