/**
 * Cleans up after coordinators and watchers that have gone: resolves old intents and decisions, and drops lapsed feeds. It also
 * starts the sweeps of idempotency records.
 */
import { type Clock, Semaphore } from '@base-kv/base'
import { type Caller, retryLater } from './caller.ts'
import type { KvReplica } from './kv-replica.ts'
import { spanId } from './spans.ts'
import type { TxnCoordinator } from './txn/coordinator.ts'
import { txnName } from './txn/txn-table.ts'
import { extentOf } from './txn/txn.ts'
import { dropLapsedFeeds } from './watch/feed-upkeep.ts'

/** Can be short, because the home range's leader refuses to abort an attempt that it is still coordinating. */
const ABANDONED_AFTER_MS = 900
const TASKS_MAX = 1024
/** Tasks that wait for a range without a quorum fail repeatedly. They must leave room for the others. */
const RETRIES_MAX = 256
const RECORD_SWEEPS_MAX = 2

interface Seen {
  readonly sinceMs: number
  triedMs: number | null
}

export interface JanitorDeps {
  readonly clock: Clock
  readonly caller: Caller
  readonly coordinator: TxnCoordinator
}

export class Janitor {
  readonly #deps: JanitorDeps
  #seen = new Map<string, Seen>()
  readonly #running = new Set<string>()
  readonly #recordSweeps = new Semaphore({ limit: RECORD_SWEEPS_MAX })

  constructor(deps: JanitorDeps) {
    this.#deps = deps
  }

  /** `replicas` are those that this node leads. */
  sweep(replicas: readonly KvReplica[]): void {
    const { clock, caller, coordinator } = this.#deps
    const nowMs = clock.monotonicMs()
    const seen = new Map<string, Seen>()
    const due: { readonly name: string; readonly state: Seen; task(): Promise<unknown> }[] = []
    const whenOlder = (name: string, ageMs: number, task: () => Promise<unknown>): void => {
      const state = this.#seen.get(name) ?? { sinceMs: nowMs, triedMs: null }
      seen.set(name, state)
      if (nowMs - state.sinceMs >= ageMs && !this.#running.has(name)) due.push({ name, state, task })
    }
    for (const replica of replicas) {
      const { state, span, idempotency } = replica
      for (const decision of state.txns.decisions) {
        whenOlder(`decision ${txnName(decision.id)}`, ABANDONED_AFTER_MS, () =>
          decision.revision > 0 ? coordinator.complete(decision) : coordinator.resolve(decision.id, []),
        )
      }
      for (const { id, txn } of state.txns.intents) {
        const extent = extentOf(txn) ?? span
        whenOlder(`intent ${spanId(extent)} ${txnName(id)}`, ABANDONED_AFTER_MS, () =>
          coordinator.resolve(id, [extent]),
        )
      }
      dropLapsedFeeds(replica, caller, whenOlder)
      if (idempotency.takeSweep()) this.#recordSweeps.run(() => idempotency.sweep(caller)).catch(retryLater)
    }
    this.#seen = seen
    for (const { name, state, task } of due.sort((a, b) => (a.state.triedMs ?? 0) - (b.state.triedMs ?? 0))) {
      if (this.#running.has(name) || this.#running.size >= (state.triedMs === null ? TASKS_MAX : RETRIES_MAX)) continue
      state.triedMs = nowMs
      this.#running.add(name)
      void task()
        .catch(retryLater)
        .finally(() => this.#running.delete(name))
    }
  }
}
