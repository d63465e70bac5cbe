/** Measures the start time and idle cost of three nodes with many idle ranges. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError, toKvError } from '@base-kv/base'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import type { OurSystem } from './our-cluster.ts'
import { runs } from './process-stat.ts'
import { measureIdle, type IdleRow } from './rest-suite.ts'
import { until } from './until.ts'

export interface IdleRangesResult {
  readonly ranges: number
  /** The time to create them, one by one. */
  readonly madeMs: number
  /** From the start of three processes on their data until each range has a leader. */
  readonly startMs: number
  readonly rows: readonly IdleRow[]
  /** The time to list them all. */
  readonly describeMs: number
  /** The first put of a client without cached routes. */
  readonly firstPutMs: number
}

const SPLITS_AT_ONCE = 16
const START_WITHIN_MS = 300_000
const IDLE_SECONDS = 20
/** By then all leaders are known and the garbage from startup is collected. */
const IDLE_AFTER_MS = 25_000

export async function measureIdleRanges(
  ours: OurSystem,
  ranges: number,
  { say, signal }: { readonly say: (line: string) => void; readonly signal: AbortSignal },
): Promise<{ readonly measured: IdleRangesResult; readonly system: OurSystem }> {
  const sinceMs = performance.now()
  const client = openClient({ endpoints: ours.endpoints, timeoutMs: 60_000 })
  try {
    await halve(evenKeys(ranges), (key) => splitAt(client, key))
  } finally {
    client.close()
  }
  const madeMs = performance.now() - sinceMs
  say(`made ${ranges} ranges in ${(madeMs / 1_000).toFixed(1)} s`)
  await ours.close()
  for (const { pid } of ours.nodes) process.kill(pid, 'SIGTERM')
  await until('the nodes end', 60_000, async () => (ours.nodes.every(({ pid }) => !runs(pid)) ? true : undefined))
  const startedMs = performance.now()
  const system = ours.startAgain()
  await withClient(system, (fresh) => allLed(fresh, ranges, system))
  const startMs = performance.now() - startedMs
  say(`started with ${ranges} ranges in ${(startMs / 1_000).toFixed(1)} s`)
  await sleep(IDLE_AFTER_MS, undefined, { signal })
  const rows = await measureIdle([system], IDLE_SECONDS, signal)
  const describeMs = await withClient(system, (fresh) => timed(() => fresh.describe({ timeoutMs: 60_000 })))
  const firstPutMs = await withClient(system, (fresh) => timed(() => fresh.put('first', 'put')))
  return { measured: { ranges, madeMs, startMs, rows, describeMs, firstPutMs }, system }
}

/** Retries after an unknown outcome, which is safe because a split at an existing boundary is rejected. */
async function splitAt(client: SnapshotClient, key: Uint8Array): Promise<void> {
  try {
    await client.split({ key })
  } catch (thrown) {
    const { code } = toKvError(thrown)
    if (code === 'OutcomeUnknown') return splitAt(client, key)
    if (code !== 'BadRequest') throw thrown
  }
}

async function withClient<T>(system: OurSystem, work: (client: SnapshotClient) => Promise<T>): Promise<T> {
  const client = openClient({ endpoints: system.endpoints, timeoutMs: 60_000 })
  try {
    return await work(client)
  } finally {
    client.close()
  }
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const sinceMs = performance.now()
  await work()
  return performance.now() - sinceMs
}

const allLed = (client: SnapshotClient, count: number, system: OurSystem): Promise<true> =>
  until('a leader of each range', START_WITHIN_MS, async () => {
    for (const node of system.nodes) node.check()
    const { nodes, ranges } = await client.describe({ timeoutMs: 30_000 })
    if (nodes.some(({ store }) => !store)) return undefined
    if (ranges.length !== count) throw new KvError('TryLater', `${ranges.length} ranges`)
    return ranges.every(({ leader }) => leader !== '') ? true : undefined
  })

function evenKeys(ranges: number): Uint8Array[] {
  return Array.from({ length: ranges - 1 }, (_, i) => {
    const key = Buffer.alloc(3)
    key.writeUIntBE(Math.floor(((i + 1) * 2 ** 24) / ranges), 0, 3)
    return key
  })
}

/** Splits at the middle key and then on both sides concurrently, so that each split has its own range. */
async function halve(keys: readonly Uint8Array[], work: (key: Uint8Array) => Promise<void>): Promise<void> {
  let wave: (readonly Uint8Array[])[] = [keys]
  while (wave.length > 0) {
    const now = wave.filter((part) => part.length > 0)
    for (let at = 0; at < now.length; at += SPLITS_AT_ONCE) {
      await Promise.all(
        now.slice(at, at + SPLITS_AT_ONCE).map((part) => work(part[part.length >> 1] ?? new Uint8Array(0))),
      )
    }
    wave = now.flatMap((part) => [part.slice(0, part.length >> 1), part.slice((part.length >> 1) + 1)])
  }
}
