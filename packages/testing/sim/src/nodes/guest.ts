/** The process that hosts the clients of complete nodes. It has an exact clock and no faults. */
import type { Clock, Timers } from '@base-kv/base'
import type { ClientDeps } from '@base-kv/client/internal'
import type { Prng } from '../prng.ts'
import { type Actor, runAs } from '../process-time.ts'
import { BEGINNING_MS } from '../stores/machine.ts'
import type { World } from '../stores/world.ts'
import type { Caller, Wiring } from './wiring.ts'

export class Guest implements Actor, Caller {
  readonly name = 'guest'
  readonly machine = null
  readonly clock: Clock
  readonly random: Prng
  readonly timers: Timers

  constructor({ heap }: Pick<World, 'heap'>, prng: Prng) {
    this.random = prng
    this.clock = { monotonicMs: () => heap.now, wallMs: () => BEGINNING_MS + heap.now }
    this.timers = {
      after: (delayMs, run) => {
        const event = heap.after(delayMs, () => this.enter(run))
        return () => heap.cancel(event)
      },
    }
  }

  enter(run: () => void): void {
    runAs(this, run)
  }

  /** Runs `run` in a new event. */
  begin(run: () => void): void {
    this.timers.after(0, run)
  }

  clientDeps(wiring: Wiring): ClientDeps {
    const { clock, random, timers } = this
    return { clock, random, timers, openChannel: (address) => wiring.openChannel(this, address) }
  }
}
