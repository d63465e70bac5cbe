/** Real controllers on a model cluster, with delayed gossip, and the commands that they completed. */
import type { Command } from '@base-kv/landscape'
import {
  configure,
  customFactory,
  FactoryRegistry,
  type Move,
  type Override,
  type View,
} from '@base-kv/runtime/internal'
import { type ModelCluster, ModelNodes, seededRandom, VirtualTime } from '@base-kv/test-kit'
import { builtInFactories } from '../src/index.ts'

export const MINUTE_MS = 60_000
export const className = (name: string): string => `org.apache.bifromq.kv.store.balance.${name}BalancerFactory`

export interface BenchOptions {
  readonly seed?: number
  /** The enabled built-in balancers by short name, with their rules. */
  readonly builtIn: Record<string, Record<string, unknown>>
  /** Enabled custom balancers. */
  readonly custom?: Record<string, (view: View) => Command[]>
  readonly copyMs?: number
}

export class ModelBench {
  readonly time = new VirtualTime()
  readonly nodes: ModelNodes
  readonly done: { readonly command: Command; readonly atMs: number }[] = []
  readonly #model: ModelCluster

  constructor(model: ModelCluster, { seed = 1, builtIn, custom = {}, copyMs = 1_000 }: BenchOptions) {
    const factories = Object.entries(custom).map(([name, commandsOf]) => {
      const movesOf = (view: View): Move[] => commandsOf(view).map((command) => ({ command, reason: 'wanted' }))
      const balance = (state: unknown, view: View) => ({ state, moves: movesOf(view), waitMs: null, reason: 'content' })
      return customFactory(name, { make: () => ({ initial: null, balance }) })
    })
    const named = { ...builtIn, ...Object.fromEntries(Object.keys(custom).map((name) => [name, {}])) }
    const { balancers } = configure(new FactoryRegistry([...builtInFactories(2), ...factories]), 'kv.store', { named })
    this.#model = model
    this.nodes = new ModelNodes(
      model,
      { balancers, gossipMs: 1_000, copyMs },
      {
        time: this.time,
        random: seededRandom(seed),
        onEnd: (command, { done }) => done && this.done.push({ command, atMs: this.time.monotonicMs() }),
      },
    )
  }

  /** @returns the number of commands that completed meanwhile */
  pass(ms: number): number {
    const before = this.done.length
    this.nodes.pass(ms)
    return this.done.length - before
  }

  /** Passes time until `holds`. @returns the simulated time that this took */
  until(holds: () => boolean, maxMs = 10 * MINUTE_MS): number {
    for (let ms = 0; ms <= maxMs; ms += 100) {
      if (holds()) return ms
      this.pass(100)
    }
    throw new Error(`not true within ${maxMs} ms`)
  }

  override(overrides: Record<string, Partial<Override>>): void {
    this.nodes.overrides(new Map(Object.entries(overrides).map(([name, one]) => [name, { rules: {}, ...one }])))
  }

  /** For each live store, the moves that its plan suppresses. */
  suppressed(): string[][] {
    return [...this.#model.stores.keys()].map((n) =>
      this.nodes
        .controller(n)
        .plan()
        .flatMap(({ balancer, command, suppression }) =>
          suppression ? `${balancer} ${command?.kind} ${command?.range} by ${suppression.winnerName}` : [],
        ),
    )
  }
}
