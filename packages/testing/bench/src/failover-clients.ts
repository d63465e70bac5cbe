/** The clients of the suite `failover`. Each records when its puts are acknowledged. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { Connection } from './load/connection.ts'
import { keyOf, valueFor } from './load/data-set.ts'
import { put } from './load/requests.ts'
import type { System } from './system.ts'

/** Between two puts of one key. With many keys it is longer, so that the load stays light. */
const putIntervalMs = (keyCount: number): number => Math.max(5, 2 * keyCount)
/** A node closes a connection that exceeds its limit of concurrent calls. */
const CALLS_PER_CONNECTION_MAX = 200

/** Puts each key at a fixed interval, without waiting for earlier puts. It shows how soon a new leader serves. */
export class SteadyPuts implements Disposable {
  /** For each key, when its puts were acknowledged. */
  readonly acknowledged: readonly number[][]
  /** For each key, when the newest of its acknowledged puts was sent. */
  readonly #servedMs: number[]
  readonly #connections: { readonly connection: Connection; calls: number }[] = []
  readonly #timer: NodeJS.Timeout
  #failure: unknown

  constructor({ side }: System, address: string, keys: readonly number[]) {
    this.acknowledged = keys.map(() => [])
    this.#servedMs = keys.map(() => 0)
    const send = async (key: number, at: number): Promise<void> => {
      const sentMs = performance.now()
      let free = this.#connections.find(({ calls }) => calls < CALLS_PER_CONNECTION_MAX)
      if (!free) this.#connections.push((free = { connection: new Connection(address), calls: 0 }))
      free.calls++
      const isAcknowledged = await free.connection.call(put(side, key))
      free.calls--
      if (!isAcknowledged) return
      this.acknowledged[at]?.push(performance.now())
      this.#servedMs[at] = Math.max(this.#servedMs[at] ?? 0, sentMs)
    }
    this.#timer = setInterval(
      () => void Promise.all(keys.map(send)).catch((thrown: unknown) => (this.#failure = thrown)),
      putIntervalMs(keys.length),
    )
  }

  /** @throws if the connection has closed */
  hasServedSince(sinceMs: number): boolean {
    if (this.#failure) throw this.#failure
    return this.#servedMs.every((sentMs) => sentMs > sinceMs)
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    for (const { connection } of this.#connections) connection.close()
  }
}

/** Sends one put at a time, until it is disposed of. */
abstract class OnePutInFlight implements Disposable {
  /** When the puts were acknowledged. */
  readonly acknowledged: number[] = []
  /** When the newest acknowledged put was sent. */
  #servedMs = 0
  #failure: unknown

  /** @param send resolves to whether the put was acknowledged. The loop ends when it throws. */
  protected repeat(send: () => Promise<boolean>): void {
    const run = async (): Promise<never> => {
      for (; ; await sleep(putIntervalMs(1))) {
        const sentMs = performance.now()
        if (!(await send())) continue
        this.acknowledged.push(performance.now())
        this.#servedMs = sentMs
      }
    }
    run().catch((thrown: unknown) => (this.#failure = thrown))
  }

  /** @throws if the loop has ended */
  hasServedSince(sinceMs: number): boolean {
    if (this.#failure) throw this.#failure
    return this.#servedMs > sinceMs
  }

  abstract [Symbol.dispose](): void
}

/** Calls one node without a deadline, so it shows how long the node keeps a put that it has forwarded to the failed leader. */
export class SerialPuts extends OnePutInFlight {
  readonly #connection: Connection

  constructor({ side }: Pick<System, 'side'>, address: string, key: number) {
    super()
    this.#connection = new Connection(address)
    this.repeat(() => this.#connection.call(put(side, key)))
  }

  override [Symbol.dispose](): void {
    this.#connection.close()
  }
}

/** Uses base-kv's client library with its defaults. The library retries by itself, so a failed put fails the benchmark. */
export class LibraryPuts extends OnePutInFlight {
  readonly #client: SnapshotClient

  constructor(endpoints: readonly string[], index: number) {
    super()
    const key = keyOf(index)
    this.#client = openClient({ endpoints })
    this.repeat(() => this.#client.put(key, valueFor(key)).then(() => true))
  }

  override [Symbol.dispose](): void {
    this.#client.close()
  }
}
