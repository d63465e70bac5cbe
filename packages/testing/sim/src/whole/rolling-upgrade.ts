/**
 * A rolling upgrade under faults. Each machine behaves like an old release until a random time: it ignores level
 * messages. The upgrade starts without the operator's check that all nodes are new, so only the gate protects them.
 */
import { LATEST_LEVEL } from '@base-kv/landscape'
import { EntryType } from '@base-kv/raft'
import { decodeState, firstKind, RangeCommand } from '@base-kv/range'
import { LevelMessage } from '@base-kv/store'
import { must } from '../checkers/violation.ts'
import type { Prng } from '../prng.ts'
import type { Machine, Process, Served } from './machine.ts'
import type { World } from './world.ts'

export class RollingUpgrade {
  readonly #world: World
  readonly #prng: Prng
  readonly #updated = new Set<Machine>()

  constructor(world: World, prng: Prng) {
    this.#world = world
    this.#prng = prng
  }

  /** Checks that nothing of level 2 reaches a disk that an old release could still open. */
  watch(process: Process, served: Served): Served {
    const { machine, storage } = process
    const { store } = served
    if (!storage) return served
    const mustBeEnabled = (what: string): void =>
      must(
        'version gate',
        !process.isAlive || machine.level === LATEST_LEVEL,
        () => `machine ${machine.number} is at level 1 and received ${what}`,
      )
    const receive = store.receive.bind(store)
    store.receive = (messages) =>
      receive(messages.filter(({ type }) => type !== LevelMessage.request || this.#updated.has(machine)))
    const append = storage.log.append.bind(storage.log)
    storage.log.append = (range, change, onDurable) => {
      if (
        change.entries?.some(({ type, data }) => type === EntryType.command && firstKind(data) === RangeCommand.upgrade)
      ) {
        mustBeEnabled(`the upgrade of range ${range}`)
        this.#world.coverage.add('upgradeLogged')
      }
      append(range, change, onDurable)
    }
    const install = storage.install.bind(storage)
    storage.install = (range, installation) => {
      if (decodeState(installation.record.state).level === LATEST_LEVEL) mustBeEnabled(`a snapshot of range ${range}`)
      return install(range, installation)
    }
    return served
  }

  begin(): void {
    const { machines, heap, plan } = this.#world
    for (const machine of machines) {
      // The first voters are updated early, so that upgraded ranges are later moved to machines that are still old.
      const share = machine.number < plan.voters ? this.#prng.between(0, 0.2) : this.#prng.between(0.5, 1)
      heap.after(plan.faultyMs * share, () => {
        this.#updated.add(machine)
        this.#enable(machine)
      })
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

  #enable({ up }: Machine): void {
    // A process whose disk has failed refuses; `missing` repeats the call.
    up?.later(0, () => void up.store?.enableLevel(LATEST_LEVEL).catch(() => {}))
  }
}
