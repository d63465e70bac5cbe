/** What a scripted scenario can do to a simulated cluster of three nodes. Its code runs in the client process. */
import { isDeepStrictEqual } from 'node:util'
import { KvError } from '@base-kv/base'
import { type KvClient, openClient } from '@base-kv/client'
import type { GatewayRequest } from '@base-kv/server'
import { must } from '../../checkers/violation.ts'
import type { Machine } from '../../whole/machine.ts'
import type { World } from '../../whole/world.ts'
import type { Guest } from '../guest.ts'
import { addressOf, type Wiring } from '../wiring.ts'

export type Scenario = (cluster: ScenarioCluster) => Promise<void>

export const bytes = (value: string): Uint8Array => Buffer.from(value)

export const text = (value: Uint8Array | undefined): string | undefined => value && Buffer.from(value).toString()

export function expectEqual(what: string, actual: unknown, expected: unknown): void {
  const show = (value: unknown) => String(JSON.stringify(value)).slice(0, 300)
  must(
    'data scenario',
    isDeepStrictEqual(actual, expected),
    () => `${what}: ${show(actual)}, expected ${show(expected)}`,
  )
}

/** 'OK', or the error code. */
export const outcomeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'OK',
    (thrown: unknown) => (thrown instanceof KvError ? thrown.code : String(thrown)),
  )

export class ScenarioCluster {
  readonly client: KvClient
  readonly world: World
  readonly #guest: Guest

  constructor(world: World, guest: Guest, wiring: Wiring) {
    this.world = world
    this.#guest = guest
    const endpoints = world.machines.map(({ number }) => addressOf(number))
    this.client = openClient({ endpoints, timeoutMs: 20_000, unreachablePatienceMs: 20_000 }, guest.doors(wiring))
  }

  get nowMs(): number {
    return this.world.heap.now
  }

  machine(number: number): Machine {
    return this.world.machines[number] as Machine
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#guest.timers.after(delayMs, resolve))
  }

  async values(...keys: string[]): Promise<(string | undefined)[]> {
    return (await Promise.all(keys.map((key) => this.client.get(key)))).map(text)
  }

  /** Waits until the new range serves. */
  async split(...keys: string[]): Promise<void> {
    for (const key of keys) {
      await this.client.split({ key })
      await this.client.get(`${key}\0`)
    }
  }

  /** Merges the ranges that hold these keys. */
  async merge(left: string, right: string): Promise<void> {
    await this.client.merge({ leftId: this.#rangeId(left), rightId: this.#rangeId(right) })
  }

  async lead(key: string, machine: number): Promise<void> {
    while (!this.machine(machine).up?.store?.rangeOf(bytes(key))?.isLeader) {
      await outcomeOf(this.client.transfer({ rangeId: this.#rangeId(key), to: `m${machine}` }))
      await this.sleep(50)
    }
  }

  /** Kills and restarts every node, once the data is flushed, so that the state is loaded instead of replayed. */
  async restartAll(): Promise<void> {
    await this.sleep(1_500)
    await this.outside(() => this.world.machines.forEach((machine) => machine.crash('kill all')))
    await this.outside(() => this.world.machines.forEach((machine) => machine.start()))
  }

  /** Runs an action that does not belong to the client process. */
  outside(action: () => void): Promise<void> {
    this.world.heap.after(0, action)
    return this.sleep(10)
  }

  /** Sends a command as the first node would, so that a scenario can play a coordinator step by step. */
  command(key: string, kind: number, body: Uint8Array, stamp: GatewayRequest['stamp'] = null): Promise<Uint8Array> {
    const request = { store: 'kv.store', key: bytes(key), write: true, kind, consistency: 0, body, stamp }
    const { up } = this.machine(0)
    return new Promise((resolve, reject) => {
      up?.later(0, () =>
        up.gateway?.execute(request, (error, reply) =>
          this.#guest.begin(() => (reply ? resolve(reply) : reject(error))),
        ),
      )
    })
  }

  #rangeId(key: string): string {
    return (
      this.world.machines.map(({ up }) => up?.store?.rangeOf(bytes(key))).find((range) => range?.isLeader)?.id ?? ''
    )
  }
}
