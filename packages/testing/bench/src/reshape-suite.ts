/**
 * Alternates splits and merges of a large and a small range. Measures the call's duration, and the latency of concurrent puts,
 * which the client retries.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { median } from './statistics.ts'

export interface ReshapeResult {
  readonly keys: number
  /** The median duration of the call, and the longest put of all rounds. */
  readonly splitMs: number
  readonly splitPutMs: number
  readonly mergeMs: number
  readonly mergePutMs: number
  readonly rounds: readonly ReshapeRound[]
}

interface ReshapeRound {
  readonly splitMs: number
  readonly splitPutMs: number
  readonly mergeMs: number
  readonly mergePutMs: number
}

const BATCH = 500
const BATCHES_AT_ONCE = 8
/** Puts are observed for this long before and after the call, to include its after-effects. */
const AROUND_MS = 300
const PREFIXES = ['b', 's'] as const

/** Alternates, so that both sizes see the same machine conditions. */
export async function measureReshape(
  endpoints: readonly string[],
  sizes: readonly [large: number, small: number],
  rounds: number,
  say: (line: string) => void,
): Promise<readonly [ReshapeResult, ReshapeResult]> {
  const client = openClient({ endpoints, timeoutMs: 30_000 })
  try {
    // Each prefix is a range of its own.
    for (const prefix of PREFIXES) {
      await client.split({ key: prefix })
      await client.split({ key: String.fromCharCode(prefix.charCodeAt(0) + 1) })
    }
    for (const [at, prefix] of PREFIXES.entries()) {
      say(`writes ${sizes[at]} keys`)
      await fill(client, prefix, sizes[at] ?? 0)
    }
    const measured: [ReshapeRound[], ReshapeRound[]] = [[], []]
    for (let round = 1; round <= rounds; round++) {
      for (const [at, prefix] of PREFIXES.entries()) {
        const result = await reshape(client, prefix)
        measured[at]?.push(result)
        say(
          `${round}/${rounds} ${sizes[at]} keys: split ${result.splitMs.toFixed(1)} ms, longest put ` +
            `${result.splitPutMs.toFixed(1)} ms; merge ${result.mergeMs.toFixed(1)} ms, longest put ${result.mergePutMs.toFixed(1)} ms`,
        )
      }
    }
    return [summarize(sizes[0], measured[0]), summarize(sizes[1], measured[1])]
  } finally {
    client.close()
  }
}

function summarize(keys: number, rounds: readonly ReshapeRound[]): ReshapeResult {
  const of = (field: keyof ReshapeRound): number => median(rounds.map((round) => round[field]))
  return {
    keys,
    splitMs: of('splitMs'),
    splitPutMs: Math.max(...rounds.map(({ splitPutMs }) => splitPutMs)),
    mergeMs: of('mergeMs'),
    mergePutMs: Math.max(...rounds.map(({ mergePutMs }) => mergePutMs)),
    rounds,
  }
}

const keyOf = (prefix: string, number: number, count: number): string =>
  `${prefix}${Math.floor((number / count) * 0x1_0000_0000)
    .toString(16)
    .padStart(8, '0')}`

async function fill(client: SnapshotClient, prefix: string, count: number): Promise<void> {
  let next = 0
  const worker = async (): Promise<void> => {
    while (next < count) {
      const from = next
      next = Math.min(next + BATCH, count)
      const ops = Array.from({ length: next - from }, (_, i) => ({
        put: { key: keyOf(prefix, from + i, count), value: 'a value of forty bytes, as small ones are' },
      }))
      await client.batch(ops)
    }
  }
  await Promise.all(Array.from({ length: BATCHES_AT_ONCE }, worker))
}

async function reshape(client: SnapshotClient, prefix: string): Promise<ReshapeRound> {
  const middle = `${prefix}80000000`
  const split = await watched(client, prefix, () => client.split({ key: middle }))
  const { left, rightId } = split.result
  const merge = await watched(client, prefix, () => client.merge({ leftId: left.id ?? '', rightId }))
  return { splitMs: split.tookMs, splitPutMs: split.putMs, mergeMs: merge.tookMs, mergePutMs: merge.putMs }
}

/** Runs `call` with one sequential writer in each half. */
async function watched<T>(client: SnapshotClient, prefix: string, call: () => Promise<T>) {
  let running = true
  let putMs = 0
  const writer = async (key: string): Promise<void> => {
    while (running) {
      const sinceMs = performance.now()
      await client.put(key, 'v')
      putMs = Math.max(putMs, performance.now() - sinceMs)
    }
  }
  const writers = [writer(`${prefix}2`), writer(`${prefix}c`)]
  await sleep(AROUND_MS)
  putMs = 0
  const sinceMs = performance.now()
  const result = await call()
  const tookMs = performance.now() - sinceMs
  await sleep(AROUND_MS)
  running = false
  await Promise.all(writers)
  return { result, tookMs, putMs }
}
