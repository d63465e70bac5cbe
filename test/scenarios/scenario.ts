/** What the scenarios have in common. docs/internals/scenarios.md describes them. */
import { Calls } from '../../packages/testing/sim/src/scripted/calls.ts'
import type { NodeCluster, NodeClusterOptions } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import { Simulation, sleep } from '../../packages/testing/sim/src/scripted/simulation.ts'
import { startReady } from '../../packages/testing/sim/src/planned/operator.ts'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import type { Row } from './judge.ts'

export { Calls, sleep }

/** One run of a scenario. It gives one row, or one for each of its phases. */
export interface Case {
  readonly name: string
  run(seed: number): Promise<readonly Row[]> | readonly Row[]
}

export type Measured = Omit<Row, 'name'>

export const simulated = (name: string, script: () => Promise<Measured>): Case => ({
  name,
  run: async (seed) => [{ name, ...(await new Simulation(seed).run(script)) }],
})

/** Default settings and balancers. The checks after each event are left to the random search. */
export const startCluster = (nodes = 3, options: NodeClusterOptions = {}): Promise<NodeCluster> =>
  startReady(nodes, { mayDiverge: true, isSteady: true, ...options })

/** A connected client with the default timeouts. */
export async function connect(cluster: NodeCluster, deps = cluster.clientDeps): Promise<SnapshotClient> {
  const client = openClient({ endpoints: cluster.nodes.map(({ address }) => address) }, deps)
  await client.get('absent')
  return client
}

export const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index))

export const padded = (count: number): string => String(count).padStart(6, '0')

/** Callers that repeat their steps until `stop`. */
export class Callers extends Calls {
  readonly #loops: Promise<void>[] = []
  #isStopped = false

  repeat(what: string, step: (count: number) => Promise<unknown>, pauseMs = 0): this {
    const loop = async (): Promise<void> => {
      for (let count = 0; !this.#isStopped; count++) {
        const isDone = await this.measure(what, () => step(count))
        // A call that fails at once must not keep simulated time from passing.
        if (pauseMs > 0 || !isDone) await sleep(Math.max(pauseMs, 1))
      }
    }
    this.#loops.push(loop())
    return this
  }

  /** Waits for the steps in flight. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#loops)
  }
}

/** The most common bystander: a small put every `pauseMs`. */
export const smallPuts = (client: SnapshotClient, pauseMs = 50): Callers =>
  new Callers().repeat('a small put', (count) => client.put('small', String(count)), pauseMs)

/** @returns how much `count` rises per second while `work` runs */
export async function rateOf(count: () => number, work: () => Promise<unknown>): Promise<number> {
  const [before, startMs] = [count(), performance.now()]
  await work()
  return (1_000 * (count() - before)) / (performance.now() - startMs)
}

export const figuresOf = (application: Calls, bystander: Calls): Pick<Row, 'failures' | 'slowestMs'> => ({
  failures: [...application.failures, ...bystander.failures],
  slowestMs: bystander.slowestMs,
})
