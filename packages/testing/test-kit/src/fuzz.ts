/**
 * Fuzzes a decoder with mutations of valid encodings. One seed determines a run. The decoder may reject an input, but must not
 * throw anything else, hang or allocate excessively.
 *
 * In the unit tests each decoder gets a few inputs; `npm run fuzz` gives each a million.
 */
import { getHeapStatistics } from 'node:v8'
import { KvError, type Random } from '@base-kv/base'
import { seededRandom } from './seeded-random.ts'

export interface FuzzTarget {
  readonly name: string
  /** Valid encodings of every kind. */
  readonly corpus: readonly Uint8Array[]
  /** Rejects an input by returning undefined, null or a KvError, or by throwing a KvError. */
  take(bytes: Uint8Array): unknown
  /** The number of inputs outside `npm run fuzz`; default 3,000. */
  readonly share?: number
  /** One of `fuzzBatches()`. The run then has `share` inputs, also in `npm run fuzz`, and each batch has different ones. */
  readonly batch?: number
  /** What one input may allocate; default 32 MiB. */
  readonly allocatedBytesMax?: number
}

export interface FuzzFindings {
  readonly inputs: number
  readonly refused: number
}

/** CPU time of this thread. Other load on the machine does not inflate it, nor do the garbage collector's helper threads. */
const CPU_MS_MAX = 1_000
/** The real function, which the simulator replaces during a run. */
const { threadCpuUsage } = process
const INPUTS_PER_BATCH = 10_000

/** For a target so slow that `npm run fuzz` gives it one batch per `INPUTS_PER_BATCH`. Other runs have one batch. */
export const fuzzBatches = (): number[] =>
  Array.from({ length: Math.ceil(Number(process.env.BASE_KV_FUZZ_INPUTS ?? 1) / INPUTS_PER_BATCH) }, (_, at) => at)

/** The randomness of one batch of this run. */
export const fuzzRandom = (batch = 0): Random =>
  seededRandom(Number(process.env.BASE_KV_FUZZ_SEED ?? 1) + batch * 1_000_003)

/** @throws Error with the seed, and the input in base64 */
export async function fuzz(target: FuzzTarget): Promise<FuzzFindings> {
  const { name, corpus, take, batch, share = 3_000, allocatedBytesMax = 32 * 2 ** 20 } = target
  const seed = process.env.BASE_KV_FUZZ_SEED ?? '1'
  const asked = batch === undefined ? process.env.BASE_KV_FUZZ_INPUTS : undefined
  const inputs = Number(asked ?? share)
  // A Buffer's slices would share its memory.
  const samples = corpus.map((sample) => new Uint8Array(sample))
  const random = fuzzRandom(batch)
  // Identifies the target if the run hangs.
  if (asked) process.stderr.write(`${name}: ${inputs} inputs, seed ${seed} …\n`)
  const begunMs = performance.now()
  let refused = 0
  let slowestMs = 0
  for (let number = 0; number < inputs; number++) {
    const bytes = mutate(samples, random)
    const problem = (what: string, cause?: unknown): Error =>
      new Error(`${name}: input ${number} of seed ${seed} ${what}: ${bytes.toBase64()}`, { cause })
    const before = allocated()
    const atMs = cpuMs()
    let made: unknown
    try {
      made = await take(bytes)
    } catch (thrown) {
      if (!(thrown instanceof KvError)) throw problem(`is answered with "${String(thrown)}"`, thrown)
    }
    const tookMs = cpuMs() - atMs
    const grown = allocated() - before
    if (made == null || made instanceof KvError) refused++
    // Time is checked first, because a hang also leaves garbage, which would count as memory.
    if (tookMs > CPU_MS_MAX) throw problem(`takes ${Math.round(tookMs)} ms of CPU time`)
    if (grown > allocatedBytesMax) throw problem(`takes ${grown} bytes`)
    slowestMs = Math.max(slowestMs, tookMs)
  }
  if (asked) {
    const seconds = ((performance.now() - begunMs) / 1_000).toFixed(1)
    process.stderr.write(`${name}: fine after ${seconds} s; ${refused} refused, slowest ${slowestMs.toFixed(1)} ms\n`)
  }
  return { inputs, refused }
}

function cpuMs(): number {
  const { user, system } = threadCpuUsage()
  return (user + system) / 1_000
}

function allocated(): number {
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics()
  return heap + buffers
}

/** Boundary values for lengths and counts. */
const EDGES = [0, 1, 0x7f, 0x80, 0xff]

function mutate(samples: readonly Uint8Array[], random: Random): Uint8Array {
  const { below } = random
  const sample = (): Uint8Array => samples[below(samples.length)] ?? new Uint8Array(0)
  const bytes = sample()
  const at = below(bytes.length + 1)
  switch (below(8)) {
    case 0:
      return bytes.slice(0, at)
    case 1:
      return Uint8Array.from({ length: below(300) }, () => below(256))
    case 2:
      return joined(
        bytes.subarray(0, at),
        Uint8Array.from({ length: 1 + below(20) }, () => below(256)),
        bytes.subarray(at),
      )
    case 3: {
      // Splice in the tail of a sample, possibly the same one.
      const other = sample()
      return joined(bytes.subarray(0, at), other.subarray(below(other.length + 1)))
    }
    case 4: {
      const copy = bytes.slice()
      copy.fill(EDGES[below(EDGES.length)] ?? 0, at, at + 1 + below(8))
      return copy
    }
    default: {
      const copy = bytes.slice()
      if (copy.length === 0) return copy
      for (let left = below(4); left >= 0; left--) copy[below(copy.length)] = below(256)
      return copy
    }
  }
}

function joined(...parts: readonly Uint8Array[]): Uint8Array {
  const out = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    out.set(part, at)
    at += part.length
  }
  return out
}
