/** A closed loop of gets and puts through the client library. It keeps running while the cluster changes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import type { Child } from '../children.ts'
import { isValueFor, keyOf, uniform, valueFor } from '../load/data-set.ts'
import { cpuSeconds } from '../process-stat.ts'

export interface Mix {
  readonly inFlight: number
  readonly writeShare: number
}

export interface Sample {
  readonly perSecond: number
  readonly errors: number
  /** The CPU time of each node, in cores. */
  readonly cores: readonly number[]
}

/** Keeps a request that fails at once from spinning. */
const PAUSE_AFTER_ERROR_MS = 50

export class MixedLoad implements AsyncDisposable {
  readonly #client: SnapshotClient
  readonly #keys: number
  readonly #writeShare: number
  readonly #workers: Promise<void>[] = []
  #inFlight = 0
  #served = 0
  #errors = 0

  /** @param keys how many keys exist */
  constructor(endpoints: readonly string[], keys: number, { inFlight, writeShare }: Mix) {
    this.#client = openClient({ endpoints })
    this.#keys = keys
    this.#writeShare = writeShare
    this.setInFlight(inFlight)
  }

  setInFlight(inFlight: number): void {
    const before = this.#inFlight
    this.#inFlight = inFlight
    for (let worker = before; worker < inFlight; worker++) this.#workers.push(this.#work(worker))
  }

  /** Measures the next `seconds`. */
  async sample(seconds: number, nodes: readonly Child[] = []): Promise<Sample> {
    const read = () => ({
      atS: performance.now() / 1_000,
      served: this.#served,
      errors: this.#errors,
      cpu: nodes.map((node) => (node.check(), cpuSeconds(node.pid))),
    })
    const before = read()
    await sleep(seconds * 1_000)
    const after = read()
    const elapsedS = after.atS - before.atS
    return {
      perSecond: (after.served - before.served) / elapsedS,
      errors: after.errors - before.errors,
      cores: after.cpu.map((used, at) => (used - (before.cpu[at] as number)) / elapsedS),
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#inFlight = 0
    await Promise.all(this.#workers)
    this.#client.close()
  }

  async #work(worker: number): Promise<void> {
    while (worker < this.#inFlight) {
      const key = keyOf(uniform(this.#keys))
      try {
        if (Math.random() < this.#writeShare) await this.#client.put(key, valueFor(key))
        else if (!isValueFor(key, await this.#client.get(key))) throw new Error('wrong value')
        this.#served++
      } catch {
        this.#errors++
        await sleep(PAUSE_AFTER_ERROR_MS)
      }
    }
  }
}

export const mixName = ({ writeShare, inFlight }: Mix): string =>
  `${writeShare === 0 ? 'Gets' : writeShare === 1 ? 'Puts' : 'Gets and puts'}, ${inFlight} in flight`
