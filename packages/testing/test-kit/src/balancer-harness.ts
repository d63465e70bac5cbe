/** Evaluates one balancer repeatedly on a model cluster, without gossip delay. */
import { effectiveRoute } from '@base-kv/landscape'
import {
  type Balancer,
  healthOf,
  observeStores,
  type Outcome,
  type Rules,
  type StoreHistory,
  type View,
} from '@base-kv/runtime/internal'
import { type ModelCluster, modelStore } from './model-cluster.ts'

export class BalancerHarness<State> {
  readonly #balancer: Balancer<State>
  readonly #rules: Rules
  readonly #view: Partial<View>
  #state: State
  #history: StoreHistory | null = null

  constructor(balancer: Balancer<State>, rules: Rules, view: Partial<View> = {}) {
    this.#view = view
    this.#balancer = balancer
    this.#rules = rules
    this.#state = balancer.initial
  }

  look(model: ModelCluster, landscape = model.landscape()): Outcome<State> {
    this.#history = observeStores(this.#history, landscape, model.nowMs)
    const outcome = this.#balancer.balance(this.#state, {
      rules: this.#rules,
      landscape,
      route: effectiveRoute(landscape),
      health: healthOf(this.#history, model.nowMs),
      local: landscape.stores[0]?.id ?? modelStore(0),
      nowMs: model.nowMs,
      backingOff: new Set(),
      failedNewcomers: new Map(),
      ...this.#view,
    })
    this.#state = outcome.state
    return outcome
  }

  /**
   * Executes the balancer's moves until it converges.
   * @returns their number
   */
  settle(model: ModelCluster, stepMs = 1_000): number {
    let moves = 0
    for (let rounds = 0; rounds < 500; rounds++) {
      const outcome = this.look(model)
      if (outcome.moves.length === 0 && outcome.waitMs === null) return moves
      for (const { command } of outcome.moves) if (model.carryOut(command)) moves++
      model.nowMs += stepMs
    }
    throw new Error('never settles')
  }
}
