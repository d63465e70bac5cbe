/** The suite `data`: what cross-range transactions, snapshots, watches, locks and counters cost, as ratios within one run. */
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { startEtcd } from '../etcd-cluster.ts'
import { fill, runLoad } from '../load/generator.ts'
import { keyOf, splitKeys, uniform } from '../load/data-set.ts'
import type { BenchOptions } from '../options.ts'
import { startOurs } from '../our-cluster.ts'
import { splitAndSpread } from '../range-layout.ts'
import type { BenchDeps } from '../run-bench.ts'
import { median } from '../statistics.ts'
import { beginRun, CLONE } from '../suite-run.ts'
import { comparer, type DataResults } from './comparisons.ts'
import { handoverMs, microsPerCall } from './coordination.ts'
import { type Calls, httpCalls, unaryCalls } from './http-calls.ts'
import {
  besideSnapshots,
  fullScanMs,
  hotKeyRates,
  SNAPSHOT_KEYS,
  SNAPSHOT_RANGES,
  SNAPSHOTS_PER_SECOND,
} from './snapshots.ts'
import { WATCHERS, watchLatency } from './watch-latency.ts'

const WARM_UP_KEYS = 1_000
const COUNTER_CLIENTS = 32
const WRITERS = 64
const VALUE = Buffer.alloc(256, 'v')

export async function runDataBench(
  { seconds, rounds, warmUpSeconds, sides }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<DataResults> {
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const { comparisons, compare } = comparer(rounds, say)

  const ours = await startOurs(children, CLONE)
  const { client } = ours
  await runLoad(ours, { kind: 'put', keys: WARM_UP_KEYS, inFlight: COUNTER_CLIENTS, seconds: warmUpSeconds })
  if (sides.includes('etcd')) {
    const etcd = await startEtcd(children)
    for (const keys of [1, WATCHERS]) {
      const what = `watch p99, ${WATCHERS} watchers of ${keys === 1 ? 'one key' : 'a key each'}, against etcd (ms)`
      await compare(
        what,
        1.5,
        () => watchLatency(ours, keys, seconds),
        () => watchLatency(etcd, keys, seconds),
      )
    }
    await etcd.close()
  }

  const handover = (waiters: number) => () => handoverMs(client, waiters, seconds)
  await handover(4)()
  await compare('lock handover, 400 waiters against 4 (ms)', 1.1, handover(400), handover(4))

  const clients = Array.from({ length: COUNTER_CLIENTS }, () => openClient({ endpoints: ours.endpoints }))
  const increments = () => microsPerCall(clients, seconds, (one) => one.increment('counter'))
  const puts = () => microsPerCall(clients, seconds, (one) => one.put('value', '12345'))
  for (const warmUp of [increments, puts]) await warmUp()
  await compare(`increment against put, ${COUNTER_CLIENTS} clients on one key (µs per call)`, 1.25, increments, puts)
  for (const one of clients) one.close()

  const { nodes, ranges } = await client.describe()
  const leader = ours.endpoints.indexOf(nodes.find(({ store }) => store?.id === ranges[0]?.leader)?.address ?? '')
  const protocols = [httpCalls(ours.admins[leader] ?? ''), unaryCalls(ours.endpoints[leader] ?? '')] as const
  for (const op of ['put', 'get'] as const) {
    const cost = (calls: Calls) => () =>
      microsPerCall(
        Array.from(clients, () => calls),
        seconds,
        (one) => one[op](),
      )
    for (const calls of protocols) await cost(calls)()
    await compare(
      `HTTP ${op} against unary gRPC, ${COUNTER_CLIENTS} in flight (µs per call)`,
      1.25,
      cost(protocols[0]),
      cost(protocols[1]),
    )
  }
  for (const calls of protocols) calls.close()

  await splitAcrossNodes(client)
  const writes = ['a', 'z'].map((key) => ({ put: { key, value: 'v' } }))
  const txn = () => medianMs(seconds, () => client.txn({ writes }))
  await txn()
  await compare('two-range transaction against a put, median (ms)', 4, txn, () =>
    medianMs(seconds, () => client.put('a', 'v')),
  )
  await ours.close()

  const sharded = await startOurs(children, CLONE, { prefix: 'sharded' })
  await fill(sharded, 0, SNAPSHOT_KEYS)
  const starts = splitKeys(SNAPSHOT_KEYS, SNAPSHOT_RANGES)
  await splitAndSpread(sharded, starts)
  using reader = openClient({ endpoints: sharded.endpoints })
  const putMicros = async (forSeconds: number): Promise<number> => {
    const workers = Array.from({ length: WRITERS }, () => sharded.client)
    return microsPerCall(workers, forSeconds, (one) => one.put(keyOf(uniform(SNAPSHOT_KEYS)), VALUE))
  }
  const scan = (snapshot: boolean) => () => fullScanMs(reader, snapshot, seconds)
  for (const warmUp of [scan(true), scan(false)]) await warmUp()
  await compare(
    `snapshot scan against plain, 100,000 keys in ${SNAPSHOT_RANGES} ranges (ms)`,
    1.11,
    scan(true),
    scan(false),
  )
  await besideSnapshots(reader, () => putMicros(warmUpSeconds))
  await compare(
    `put beside ${SNAPSHOTS_PER_SECOND} snapshots a second against alone, ${WRITERS} in flight (µs per call)`,
    1.18,
    () => besideSnapshots(reader, () => putMicros(seconds)),
    () => putMicros(seconds),
  )

  // Leaders rotate over three nodes, so the hot key has the leader of the first group.
  const groups = [sharded.client, reader].map((one, at) => ({ client: one, prefix: `${String(starts[at])}/` }))
  const hotKey = () => hotKeyRates(groups, `${String(starts[3])}/hot`, seconds * rounds)
  await hotKey()
  const rates = await hotKey()
  const what = 'faster against slower of two groups on a hot key (batches/s)'
  comparisons.push({ what, ratioMax: 1.43, measured: Math.max(...rates), baseline: Math.min(...rates) })
  await sharded.close()
  return { startedAt, machine, comparisons }
}

/** Leaves 'a' and 'z' in ranges with different leaders. */
async function splitAcrossNodes(client: SnapshotClient): Promise<void> {
  const { rightId } = await client.split({ key: 'm' })
  await client.put('z', 'v')
  const { nodes, ranges } = await client.describe()
  const to = nodes.find(({ store }) => ranges.every(({ leader }) => leader !== store?.id))?.store?.id
  await client.transfer({ rangeId: rightId, to: to ?? '' })
}

async function medianMs(seconds: number, call: () => Promise<unknown>): Promise<number> {
  const times: number[] = []
  for (const endMs = performance.now() + seconds * 1_000; performance.now() < endMs;) {
    const startMs = performance.now()
    await call()
    times.push(performance.now() - startMs)
  }
  return median(times)
}
