/** The suite `transactions`: what scans and turns in `transact`, and gets of a snapshot, cost, as ratios within one run. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type SnapshotClient, openClient, type SpanTx } from '@base-kv/client/internal'
import type { BenchOptions } from '../options.ts'
import { startOurs } from '../our-cluster.ts'
import type { BenchDeps } from '../run-bench.ts'
import { beginRun, CLONE } from '../suite-run.ts'
import { comparer, type DataResults } from './comparisons.ts'
import { microsPerCall } from './coordination.ts'

const CALLERS = 16
const SPAN_KEYS = 10
const WRITERS = 64
const PARALLEL_GETS = 8_000
const VALUE = Buffer.alloc(100, 'v')

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index)
const prefixOf = (caller: number): string => `span/${caller}/`
const keysOf = (caller: number): string[] => upTo(SPAN_KEYS).map((index) => prefixOf(caller) + index)

export async function runTransactionsBench(
  { seconds, rounds, warmUpSeconds }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<DataResults> {
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const { comparisons, compare } = comparer(rounds, say)
  const ours = await startOurs(children, CLONE)
  using client = openClient({ endpoints: ours.endpoints })
  const callers = upTo(CALLERS)
  await client.batch(callers.flatMap(keysOf).map((key) => ({ put: { key, value: VALUE } })))

  const transaction = (read: (tx: SpanTx, caller: number) => Promise<unknown>) => (caller: number) =>
    client.transact(async (tx) => {
      await read(tx, caller)
      tx.put(`result/${caller}`, VALUE)
    })
  const scanning = transaction(async (tx, caller) => {
    const values: Uint8Array[] = []
    for await (const { value } of tx.scan({ prefix: prefixOf(caller) })) values.push(value)
    return values
  })
  const getting = transaction((tx, caller) => Promise.all(keysOf(caller).map((key) => tx.get(key))))
  for (const call of [scanning, getting]) await microsPerCall(callers, warmUpSeconds / 2, call)
  await compare(
    `transaction that scans ${SPAN_KEYS} keys against one that gets them, ${CALLERS} callers (µs per call)`,
    1.25,
    () => microsPerCall(callers, seconds, scanning),
    () => microsPerCall(callers, seconds, getting),
  )

  const puts = (): Promise<number> =>
    microsPerCall(upTo(WRITERS), seconds, (writer) => client.put(`put/${writer}`, VALUE))
  const putsBesideScans = async (): Promise<number> =>
    (await Promise.all([puts(), microsPerCall([0], seconds, scanning)]))[0]
  await putsBesideScans()
  await compare(
    `put beside a caller that scans another span against alone, ${WRITERS} in flight (µs per call)`,
    1.11,
    putsBesideScans,
    puts,
  )

  say('a hot key')
  await hotKeyCommits(client, seconds)
  const commits = await hotKeyCommits(client, seconds * rounds)
  comparisons.push({
    what: `fastest against slowest of ${CALLERS} callers on a hot key, whose functions take 0 to ${2 * (CALLERS - 1)} ms (commits)`,
    ratioMax: 3.33,
    measured: Math.max(...commits),
    baseline: Math.min(...commits),
  })

  const keys = upTo(PARALLEL_GETS).map((index) => `user/${index}`)
  for (let at = 0; at < keys.length; at += 1_000)
    await client.batch(keys.slice(at, at + 1_000).map((key) => ({ put: { key, value: VALUE } })))
  await using snapshot = await client.snapshot({ prefix: 'user/' }, { maxAgeMs: 3_600_000 })
  const gets = (source: Pick<SnapshotClient, 'get'>) => async () =>
    (await microsPerCall([source], seconds, (one) => Promise.all(keys.map((key) => one.get(key))))) / keys.length
  for (const source of [snapshot, client]) await gets(source)()
  await compare('snapshot get against plain, 8,000 at once (µs per call)', 1.43, gets(snapshot), gets(client))
  await snapshot.close()
  await ours.close()
  return { startedAt, machine, comparisons }
}

/** By caller. Each one's function takes 2 ms longer than that of the one before. */
function hotKeyCommits(client: SnapshotClient, seconds: number): Promise<number[]> {
  const endMs = performance.now() + seconds * 1_000
  return Promise.all(
    upTo(CALLERS).map(async (caller) => {
      let commits = 0
      for (; performance.now() < endMs; commits++) {
        await client.transact(async (tx) => {
          await tx.get('hot')
          if (caller > 0) await sleep(2 * caller)
          tx.put('hot', VALUE)
        })
      }
      return commits
    }),
  )
}
