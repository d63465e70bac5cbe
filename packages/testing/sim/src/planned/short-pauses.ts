/** The stalls of healthy nodes, as when all of them flush the same writes on busy machines. None may cost a range its leader. */
import type { ClusterNode, NodeCluster } from '../scripted/node-cluster.ts'
import { sleep } from '../scripted/simulation.ts'

/** Well below the election timeout of 500 ms, although two pauses together exceed it. */
const PAUSE_MS = [260, 280] as const
const OVERLAP_MS_MAX = 100
const QUIET_MS = [400, 1_200] as const

/** Pauses one node and then all others, or the reverse, again and again until `stop`. */
export class ShortPauses {
  readonly #cluster: NodeCluster
  readonly #running: Promise<void>
  #isStopped = false

  constructor(cluster: NodeCluster) {
    this.#cluster = cluster
    this.#running = this.#run()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
  }

  async #run(): Promise<void> {
    const { random } = this.#cluster
    for (; !this.#isStopped; await sleep(random.between(...QUIET_MS))) {
      const nodes = random.shuffled(this.#cluster.running)
      const first = nodes.splice(0, random.pick([1, nodes.length - 1]))
      const firstMs = random.between(...PAUSE_MS)
      const overlapMs = random.pick([0, random.between(0, OVERLAP_MS_MAX)])
      await this.#pause(first, firstMs, overlapMs)
      await this.#pause(nodes, random.between(...PAUSE_MS))
    }
  }

  /** Resolves `earlyMs` before the pause ends. */
  async #pause(nodes: readonly ClusterNode[], durationMs: number, earlyMs = 0): Promise<void> {
    this.#cluster.stage.world.trace.add('pause', nodes.map(({ name }) => name).join(), Math.round(durationMs))
    // Unlike a paused node, a blocked one still counts as running for the operator.
    for (const { machine } of nodes) machine.block(durationMs)
    await sleep(durationMs - earlyMs)
  }
}

/** One line for each time that a node has lost the leadership of a range without handing it over. */
export const deposedLeaders = ({ nodes }: NodeCluster): string[] =>
  nodes.flatMap(({ name, lines }) =>
    lines
      .filter(({ level, message }) => message === 'follows' && level === 'warn')
      .map(({ fields }) => `${name} was deposed: ${JSON.stringify(fields)}`),
  )
