/** Sends a put and a get for each of some letters every second, whether or not the earlier ones have ended, and records the results. */
import { sleep, toKvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { probeKey, VALUE_BYTES } from './key-probe.ts'
import type { Rig } from './rig.ts'

const INTERVAL_MS = 1_000
const PROMPT_MS = 1_000
/** The default of the client library. */
export const REQUEST_TIMEOUT_MS = 5_000

export interface LoadRequest {
  readonly letter: string
  readonly kind: 'put' | 'get'
  readonly beganMs: number
  /** Infinity while it is in flight. */
  endedMs: number
  /** The error code, if it has failed. */
  failure: string | null
}

/** Whether a request has not failed, and was not held up. */
export const isPrompt = ({ beganMs, endedMs, failure }: LoadRequest, nowMs: number): boolean =>
  failure === null && Math.min(endedMs, nowMs) - beganMs <= PROMPT_MS

/** The error code or the latency of each. */
export const showResults = (requests: readonly LoadRequest[]): string =>
  requests.map(({ failure, endedMs, beganMs }) => failure ?? Math.round(endedMs - beganMs)).join()

export class SteadyLoad implements Disposable {
  readonly #rig: Rig
  readonly #client: SnapshotClient
  readonly #requests: LoadRequest[] = []
  #isStopped = false

  constructor(rig: Rig, client: SnapshotClient, letters: readonly string[], valueBytes = VALUE_BYTES) {
    this.#rig = rig
    this.#client = client
    rig.guest.begin(() => void this.#run(letters, new Uint8Array(valueBytes)))
  }

  get isIdle(): boolean {
    return this.#requests.every(({ endedMs }) => endedMs < Infinity)
  }

  /** The requests of that letter and kind that began at or after `sinceMs`. */
  requests(letter: string, kind: LoadRequest['kind'], sinceMs: number): LoadRequest[] {
    return this.#requests.filter((one) => one.letter === letter && one.kind === kind && one.beganMs >= sinceMs)
  }

  [Symbol.dispose](): void {
    this.#isStopped = true
  }

  async #run(letters: readonly string[], value: Uint8Array): Promise<void> {
    const options = { timeoutMs: REQUEST_TIMEOUT_MS }
    for (; !this.#isStopped; await sleep(this.#rig.guest.timers, INTERVAL_MS)) {
      for (const letter of letters) {
        void this.#record(letter, 'put', this.#client.put(probeKey(letter), value, options))
        void this.#record(letter, 'get', this.#client.get(`${letter}/absent`, options))
      }
    }
  }

  async #record(letter: string, kind: LoadRequest['kind'], call: Promise<unknown>): Promise<void> {
    const { heap, coverage } = this.#rig.world
    const request: LoadRequest = { letter, kind, beganMs: heap.now, endedMs: Infinity, failure: null }
    this.#requests.push(request)
    const error = await call.then(() => null, toKvError)
    // Only counted. The refusal has no reason of its own.
    if (error?.message.includes('writes arrive faster')) coverage.add('refusedByPacer')
    request.failure = error?.code ?? null
    request.endedMs = heap.now
  }
}
