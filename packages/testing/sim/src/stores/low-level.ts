/**
 * Data below the serving level. The cluster first works at a low level under the seed's faults, which leaves unequal logs,
 * merges, membership changes and repairs. Then all machines stop at once, and return as stores at the serving level.
 */
import { SERVING_LEVEL } from '@base-kv/landscape'
import type { Prng } from '../prng.ts'
import type { World } from './world.ts'

export class LowLevelStart {
  readonly #world: World
  readonly #prng: Prng

  /** Call it before the machines start. */
  constructor(world: World, prng: Prng) {
    this.#world = world
    this.#prng = prng
    const level = prng.pick([1, 1, 2, 3, 4])
    for (const machine of world.machines) machine.openingLevel = level
  }

  /** Stops the cluster while the faults continue, so that they also hit the upgrade. */
  stopDuringFaults(): void {
    const { heap, plan } = this.#world
    heap.after(plan.faultyMs * this.#prng.between(0.2, 0.8), () => this.stop())
  }

  stop(): void {
    this.#world.coverage.add('startedAtLowLevel')
    for (const machine of this.#world.machines) machine.openingLevel = SERVING_LEVEL
    for (const machine of this.#world.machines) machine.crash('stopped for the upgrade')
  }
}
