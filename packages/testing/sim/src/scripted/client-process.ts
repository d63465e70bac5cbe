import type { Clock, Random, Timers } from '@base-kv/base'
import type { ClientDeps } from '@base-kv/client/internal'
import type { Caller, Wiring } from '../nodes/wiring.ts'
import { type Actor, runAs } from '../process-time.ts'
import type { NodeCluster } from './node-cluster.ts'

const started = new WeakMap<NodeCluster, number>()

/** A process beside the cluster, such as one run of the CLI. Unlike the script's own clients, it can be killed or frozen. */
export class ClientProcess implements Actor, Caller {
  readonly name: string
  readonly machine = null
  readonly clock: Clock
  readonly random: Random
  readonly timers: Timers
  readonly #wiring: Wiring
  #isAlive = true

  constructor(cluster: NodeCluster) {
    const number = (started.get(cluster) ?? 0) + 1
    started.set(cluster, number)
    this.name = `client-${number}`
    this.clock = cluster.clock
    this.random = cluster.random
    this.timers = { after: (delayMs, run) => cluster.timers.after(delayMs, () => this.enter(run)) }
    this.#wiring = cluster.wiring
  }

  get deps(): ClientDeps {
    const { clock, random, timers } = this
    return { clock, random, timers, openChannel: (address) => this.#wiring.openChannel(this, address) }
  }

  /** Runs code in the process, which then owns the timers that the code sets. Does nothing after `kill` or `freeze`. */
  enter(run: () => void): void {
    if (this.#isAlive) runAs(this, run)
  }

  /** Breaks its connections to the nodes. It may connect again at once. */
  resetConnections(): void {
    this.#wiring.resetCaller(this)
  }

  /** As a SIGSTOP that never ends: its connections stay open. */
  freeze(): void {
    this.#isAlive = false
  }

  /** As SIGKILL: its timers never fire and its calls never return. Requests already sent still arrive. */
  kill(): void {
    this.#isAlive = false
    this.#wiring.callerEnded(this)
  }
}
