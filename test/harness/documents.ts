/** Large values and expiring keys, which callers check and replace until they are stopped. */
import assert from 'node:assert'
import { randomBytes, randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SnapshotClient } from '@base-kv/client/internal'

const DOCUMENT_BYTES = 20_000
const PUTS_IN_FLIGHT = 32
const PAUSE_MS = 20
const TTL_MS = 5_000
const noise = randomBytes(2 ** 24)

/** The prefix of the keys that expire. */
export const VISITS = 'visits/'

export class Documents {
  readonly #client: SnapshotClient
  /** By document: where its latest value starts in `noise`. */
  readonly #offsets: number[]

  constructor(client: SnapshotClient, megabytes: number) {
    this.#client = client
    this.#offsets = Array.from({ length: Math.ceil((megabytes * 1e6) / DOCUMENT_BYTES) }, () => 0)
  }

  fill(): Promise<void> {
    return this.#forEach((at) => this.#write(at))
  }

  checkAll(): Promise<void> {
    return this.#forEach((at) => this.#check(at))
  }

  /** @returns a function that stops the calls, and describes those that failed */
  use(client: SnapshotClient): () => Promise<string[]> {
    const failures: string[] = []
    let isRunning = true
    const repeat = async (step: (count: number) => Promise<void>): Promise<void> => {
      for (let count = 0; isRunning; await sleep(PAUSE_MS))
        await step(count++).catch((thrown: unknown) => failures.push(String(thrown)))
    }
    const ended = Promise.all([
      repeat(async () => {
        const at = randomInt(this.#offsets.length)
        await this.#check(at, client)
        await this.#write(at, client)
      }),
      repeat(async (count) => {
        const sentMs = performance.now()
        await client.put(VISITS + count, 'x', { ttlMs: TTL_MS })
        assert((await client.get(VISITS + count)) || performance.now() - sentMs >= TTL_MS, 'a key expired early')
      }),
    ])
    return async () => {
      isRunning = false
      await ended
      return failures
    }
  }

  async #forEach(work: (at: number) => Promise<void>): Promise<void> {
    const remaining = this.#offsets.keys()
    await Promise.all(
      Array.from({ length: PUTS_IN_FLIGHT }, async () => {
        for (const at of remaining) await work(at)
      }),
    )
  }

  async #write(at: number, client = this.#client): Promise<void> {
    const offset = randomInt(noise.length - DOCUMENT_BYTES)
    await client.put(keyOf(at), valueAt(offset))
    this.#offsets[at] = offset
  }

  async #check(at: number, client = this.#client): Promise<void> {
    const value = await client.get(keyOf(at))
    assert(value && valueAt(this.#offsets[at]!).equals(value), `${keyOf(at)} does not have its latest value`)
  }
}

const keyOf = (at: number): string => `documents/${String(at).padStart(7, '0')}`
const valueAt = (offset: number): Buffer => noise.subarray(offset, offset + DOCUMENT_BYTES)
