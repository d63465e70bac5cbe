/** Finds out which ranges serve, as a client does. */
import { sleep, toKvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { LETTERS, type Rig } from './rig.ts'

const ATTEMPT_MS = 10_000
const RETRY_MS = 500
/** Larger than what a link with a wrong MTU carries. */
export const VALUE_BYTES = 2_000

export const probeKey = (letter: string): string => `${letter}/probe`

/** The error code of each letter whose keys were not served. */
export type Failures = ReadonlyMap<string, string>

export const showFailures = (failures: Failures): string =>
  [...failures].map(([letter, code]) => `${letter}: ${code}`).join(', ')

export class KeyProbe {
  readonly #rig: Rig
  readonly #client: SnapshotClient

  constructor(rig: Rig, client: SnapshotClient) {
    this.#rig = rig
    this.#client = client
  }

  /** Reads and writes a key of each letter, and retries until the time is up. */
  async failures(withinMs: number, letters: Iterable<string> = LETTERS): Promise<Failures> {
    const { heap, trace } = this.#rig.world
    const endMs = heap.now + withinMs
    const failures = new Map<string, string>()
    const probe = async (letter: string): Promise<void> => {
      const code = await this.#probe(letter, endMs)
      if (code !== null) failures.set(letter, code)
    }
    await this.#rig.complete('the probe', () => Promise.all(Array.from(letters, probe)))
    trace.add('probed', Math.round(heap.now + withinMs - endMs), showFailures(failures))
    return failures
  }

  /** The letters whose keys are served within that time. */
  async served(withinMs: number): Promise<string[]> {
    const failures = await this.failures(withinMs)
    return Array.from(LETTERS).filter((letter) => !failures.has(letter))
  }

  async #probe(letter: string, endMs: number): Promise<string | null> {
    const { world, guest } = this.#rig
    const options = () => ({ timeoutMs: Math.ceil(Math.min(ATTEMPT_MS, Math.max(1, endMs - world.heap.now))) })
    // Either may have to wake the range. No memtable has the key of the read, so it needs the disk.
    const requests = guest.random.shuffled<() => Promise<unknown>>([
      () => this.#client.get(`${letter}/absent`, options()),
      () => this.#client.put(probeKey(letter), new Uint8Array(VALUE_BYTES), options()),
    ])
    let code: string | undefined
    for (;;) {
      // The last attempt may have too little time to learn the cause.
      const isShort = endMs - world.heap.now < RETRY_MS
      try {
        for (const request of requests) await request()
        return null
      } catch (thrown) {
        if (code === undefined || !isShort) code = toKvError(thrown).code
        if (world.heap.now + RETRY_MS >= endMs) return code
        await sleep(guest.timers, RETRY_MS)
      }
    }
  }
}
