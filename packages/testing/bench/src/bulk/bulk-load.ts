/** The loads of the suite `bulk`, and what they cost a node in disk writes, disk space and memory. */
import type { Children } from '../children.ts'
import { checkPairs, type FillStep, KEY_BYTES, keyOf, type Pair, putAll, valueOf } from '../fill-load.ts'
import { diskBytes } from '../growth-suite.ts'
import { uniform } from '../load/data-set.ts'
import { anonymousBytes, deviceBytes, runs } from '../process-stat.ts'
import { untilSettled } from '../quiet.ts'
import type { System } from '../system.ts'
import { openPlainWriter } from './plain-writer.ts'

const IN_FLIGHT = 32
const SAMPLE_MS = 2_000
const CHECKED_PAIRS = 100

/** Random keys with incompressible values of one size. */
export class BulkData {
  readonly #count: number
  readonly #valueBytes: number
  /** How often all keys have been overwritten. */
  #overwrites = 0

  constructor(megabytes: number, valueBytes: number) {
    this.#count = Math.ceil((megabytes * 1e6) / valueBytes)
    this.#valueBytes = valueBytes
  }

  get bytes(): number {
    return this.#count * (KEY_BYTES + this.#valueBytes)
  }

  /** Each pair once, in a new random order. In a repeated order, whole files would become obsolete and need no rewriting. */
  *pairs(): Generator<Pair> {
    const left = Uint32Array.from({ length: this.#count }, (_, index) => index)
    for (let count = left.length; count > 0; count--) {
      const at = uniform(count)
      const key = keyOf(left[at] as number)
      left[at] = left[count - 1] as number
      yield [key, this.#valueOf(key)]
    }
  }

  *overwrite(times: number): Generator<Pair> {
    for (let time = 0; time < times; time++) {
      this.#overwrites++
      yield* this.pairs()
    }
  }

  /** @throws KvError Corrupt if one of a sample of the keys does not have its latest value */
  async check(system: System): Promise<void> {
    // One at a time, because many large responses together can outlast the client's timeout.
    for (let at = 0; at < CHECKED_PAIRS; at++) await checkPairs(system, this.#count, 1, (key) => this.#valueOf(key))
  }

  #valueOf(key: Buffer): Buffer {
    return valueOf(key, this.#valueBytes, this.#overwrites)
  }
}

/** Sizes are those of the node that has the largest. */
export interface BulkLoad extends FillStep {
  /** Of the keys and values that were put. */
  readonly storedBytes: number
  /** From the last put until the nodes were idle. The following figures include that time. */
  readonly settleSeconds: number
  readonly writtenBytes: number
  readonly peakDiskBytes: number
  readonly finalDiskBytes: number
  /** Without mapped files. */
  readonly peakMemoryBytes: number
}

export const memoryBytes = ({ nodes }: System): number =>
  Math.max(...nodes.map(({ pid }) => (runs(pid) ? anonymousBytes(pid) : 0)))

export async function putBulk(system: System, pairs: Generator<Pair>): Promise<FillStep> {
  using writer = openPlainWriter(system)
  return await putAll(system, writer, pairs, IN_FLIGHT)
}

export async function measureLoad(system: System, pairs: Generator<Pair>, children: Children): Promise<BulkLoad> {
  let storedBytes = 0
  function* counted(): Generator<Pair> {
    for (const [key, value] of pairs) {
      storedBytes += key.length + value.length
      yield [key, value]
    }
  }
  const sizes = { peakDiskBytes: 0, finalDiskBytes: 0, peakMemoryBytes: 0 }
  const sample = (): void => {
    sizes.finalDiskBytes = diskBytes(system, children)
    sizes.peakDiskBytes = Math.max(sizes.peakDiskBytes, sizes.finalDiskBytes)
    sizes.peakMemoryBytes = Math.max(sizes.peakMemoryBytes, memoryBytes(system))
  }
  const written = (): number[] => system.nodes.map(({ pid }) => deviceBytes(pid).written)
  const writtenBefore = written()
  using _sampling = setInterval(sample, SAMPLE_MS)
  const step = await putBulk(system, counted())
  const endMs = performance.now()
  sample()
  await untilSettled(system)
  const settleSeconds = (performance.now() - endMs) / 1_000
  sample()
  const writtenBytes = Math.max(...written().map((bytes, at) => bytes - (writtenBefore[at] as number)))
  return { ...step, ...sizes, storedBytes, settleSeconds, writtenBytes }
}
