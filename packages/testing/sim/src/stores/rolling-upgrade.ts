/**
 * Rolling upgrades under faults. Each machine starts like the first release, and at random times moves to a later one,
 * possibly skipping some. It ignores requests for a level that its release lacks. Each upgrade starts without the
 * operator's check that all nodes support it, and before the previous one is complete, so only the gate protects them.
 */
import { FIRST_LEVEL, LATEST_LEVEL } from '@base-kv/landscape'
import { EntryType } from '@base-kv/raft'
import { decodeCommands, decodeState, decodeUpgrade, firstKind, RangeCommand } from '@base-kv/range'
import { peerMessageType } from '@base-kv/store'
import { must } from '../checkers/violation.ts'
import type { Prng } from '../prng.ts'
import type { Machine, Process, Served } from './machine.ts'
import type { World } from './world.ts'

export class RollingUpgrade {
  readonly #world: World
  readonly #prng: Prng
  /** The highest level that each machine's release supports. */
  readonly #supported = new Map<Machine, number>()

  constructor(world: World, prng: Prng) {
    this.#world = world
    this.#prng = prng
  }

  /** Checks that nothing of a level reaches a disk that a release without that level could still open. */
  watch(process: Process, served: Served): Served {
    const { machine, storage } = process
    const { store } = served
    if (!storage) return served
    const mustBeEnabled = (level: number, what: string): void =>
      must(
        'version gate',
        !process.isAlive || machine.level >= level,
        () => `machine ${machine.number} is at level ${machine.level} and received ${what} at level ${level}`,
      )
    const receive = store.handleFrame.bind(store)
    store.handleFrame = (messages) =>
      receive(
        messages.filter(
          ({ type, index }) => type !== peerMessageType('levelRequest') || index <= this.#supportedBy(machine),
        ),
      )
    const append = storage.log.append.bind(storage.log)
    storage.log.append = (range, change, onDurable) => {
      for (const { type, data } of change.entries ?? []) {
        if (type !== EntryType.command || firstKind(data) !== RangeCommand.upgrade) continue
        decodeCommands(data, (_, body) => mustBeEnabled(decodeUpgrade(body).level, `the upgrade of range ${range}`))
        this.#world.coverage.add('upgradeLogged')
      }
      append(range, change, onDurable)
    }
    const install = storage.install.bind(storage)
    storage.install = (range, installation) => {
      mustBeEnabled(decodeState(installation.record.state).level, `a snapshot of range ${range}`)
      return install(range, installation)
    }
    return served
  }

  begin(): void {
    const { machines, heap, plan } = this.#world
    for (const machine of machines) {
      for (let level = FIRST_LEVEL + 1; level <= LATEST_LEVEL; level++) {
        // The first voters are updated early, so that upgraded ranges are later moved to machines that are still old.
        const [from, to] = machine.number < plan.voters ? [0, 0.4] : level < LATEST_LEVEL ? [0, 1] : [0.6, 1]
        heap.after(plan.faultyMs * this.#prng.between(from, to), () => {
          this.#supported.set(machine, Math.max(level, this.#supportedBy(machine)))
          this.#enable(machine)
        })
      }
    }
  }

  /** What the upgrade still lacks after the faults; null once it is complete. */
  missing(): string | null {
    for (const machine of this.#world.machines) {
      const range = [...(machine.up?.store?.ranges ?? [])].find(({ level }) => level < LATEST_LEVEL)
      if (!range) continue
      // Stands in for gossip, from which a restarted node learns of the upgrade.
      for (const one of this.#world.machines) this.#enable(one)
      return `the upgrade of range ${range.id} on machine ${machine.number}`
    }
    return null
  }

  #supportedBy(machine: Machine): number {
    return this.#supported.get(machine) ?? FIRST_LEVEL
  }

  #enable(machine: Machine): void {
    const { up } = machine
    // A process whose disk has failed refuses; `missing` repeats the call.
    up?.later(0, () => void up.store?.enableLevel(this.#supportedBy(machine)).catch(() => {}))
  }
}
