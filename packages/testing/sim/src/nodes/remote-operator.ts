/** Splits, merges and moves ranges and transfers leadership at random through a client, while the balancers run. */
import { KvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import type { Fault } from '../stores/coverage.ts'
import type { World } from '../stores/world.ts'
import type { Guest } from './guest.ts'
import { nameOf } from './open-node.ts'

interface OperatorDeps {
  someKey(): string | Uint8Array
  isIdle(): boolean
}

export class RemoteOperator {
  readonly #world: World
  readonly #guest: Guest
  readonly #client: SnapshotClient
  readonly #deps: OperatorDeps
  #isStopped = false

  constructor(world: World, guest: Guest, client: SnapshotClient, deps: OperatorDeps) {
    this.#world = world
    this.#guest = guest
    this.#client = client
    this.#deps = deps
  }

  begin(): void {
    this.#repeat('split', () => this.#client.split({ key: this.#deps.someKey() }))
    this.#repeat('merge', async () => {
      const { ranges } = await this.#client.describe()
      const at = this.#guest.random.below(Math.max(ranges.length - 1, 1))
      const [left, right] = ranges.slice(at, at + 2)
      if (!left || !right) return
      // A merge needs all replicas, so this is the only way for a node that is down to miss one.
      if (this.#world.plan.faults.has('move')) await this.#moveTogether([left, right])
      await this.#client.merge({ leftId: left.rangeId, rightId: right.rangeId })
    })
    this.#repeat('move', async () => {
      const { ranges } = await this.#client.describe()
      if (ranges.length > 0) await this.#moveTogether([this.#guest.random.pick(ranges)])
    })
    this.#repeat('transfer', async () => {
      const { ranges } = await this.#client.describe()
      if (ranges.length === 0) return
      const range = this.#guest.random.pick(ranges)
      const to = nameOf(this.#guest.random.pick(this.#world.machines))
      await this.#client.transfer({ rangeId: range.rangeId, to })
    })
  }

  stop(): void {
    this.#isStopped = true
  }

  /** Gives the ranges the same voters, among the nodes that run. */
  async #moveTogether(ranges: readonly { readonly rangeId: string }[]): Promise<void> {
    const running = this.#world.machines.filter(({ process }) => process)
    const voters = this.#guest.random.shuffled(running).slice(0, 3).map(nameOf)
    if (voters.length < 2) return
    for (const { rangeId } of ranges) await this.#client.changeReplicas({ rangeId, voters })
  }

  #repeat(fault: Fault, act: () => Promise<unknown>): void {
    const { plan, coverage, trace } = this.#world
    if (!plan.faults.has(fault)) return
    this.#guest.timers.after(this.#guest.random.gap(plan.manageGapMs), () => {
      if (this.#isStopped) return
      if (this.#deps.isIdle()) return this.#repeat(fault, act)
      coverage.add(fault)
      act()
        .then(
          () => trace.add('managed', fault),
          (thrown: unknown) => {
            if (!(thrown instanceof KvError)) throw thrown
            trace.add('managed', fault, thrown.code, thrown.message)
          },
        )
        .finally(() => this.#repeat(fault, act))
    })
  }
}
