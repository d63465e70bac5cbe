/**
 * Checks that the cluster heals itself within a bounded time after the faults: every range has one leader, is held by exactly
 * its members and has no lagging replica, and every key can be written and read.
 */
import { must } from '../checkers/violation.ts'
import { Client, type Records } from './client.ts'
import { placeOf } from './key-book.ts'
import { missingReplica, replicasText } from './missing-replica.ts'
import type { Ownership } from './ownership.ts'
import type { Prng } from '../prng.ts'
import type { World } from './world.ts'

export class HealthCheck {
  readonly #world: World
  readonly #ownership: Ownership
  readonly #records: Records
  readonly #client: Client
  /** Keys that are still to be written and read. */
  #todo: string[] | null = null
  #isAsking = false

  constructor(world: World, ownership: Ownership, records: Records, prng: Prng) {
    this.#world = world
    this.#ownership = ownership
    this.#records = records
    this.#client = new Client(world, 'last', prng, records)
  }

  /** What is still missing; null when all is well. */
  missing(): string | null {
    return missingReplica(this.#world, this.#ownership) ?? this.#missingAnswer()
  }

  get text(): string {
    return replicasText(this.#world, this.#ownership)
  }

  #missingAnswer(): string | null {
    this.#todo ??= this.#records.book.all.slice()
    if (!this.#isAsking) this.#askNext()
    const [next] = this.#todo
    return next === undefined ? null : `a write and a read of ${next}`
  }

  #askNext(): void {
    const key = this.#todo?.[0]
    if (key === undefined) return
    this.#isAsking = true
    // The range may survive on only one of five nodes, and finding it by random tries would take too long.
    this.#client.refreshFromAll()
    const place = placeOf(key)
    const isList = this.#records.book.isList(place)
    const ended = (wentWell: boolean): void => {
      // No fault remains that could make it fail.
      must(
        'progress',
        wentWell,
        () => `no node serves ${key}, although the faults have ended and every replica is in place`,
      )
      this.#isAsking = false
      this.#todo?.shift()
      this.#askNext()
    }
    const read = (wentWell: boolean): void => {
      if (!wentWell) return ended(false)
      const task = isList ? { kind: 'read' as const, floor: this.#records.lists.begin(key) } : { kind: 'get' as const }
      this.#client.ask(place, task, ended, 20, key)
    }
    this.#client.ask(
      place,
      isList ? { kind: 'append', value: this.#client.item() } : { kind: 'put', value: this.#client.item() },
      read,
      20,
      key,
    )
  }
}
