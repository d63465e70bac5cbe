/** `--suite expiry`: what TTLs and leases cost, and how late keys end beside much data and a million expiring keys. */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import { openClient, type SnapshotClient } from '@base-kv/client/internal'
import type { Machine } from './machine.ts'
import type { BenchOptions } from './options.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { cpuSeconds, runs } from './process-stat.ts'
import { columns, count, percent, type Table } from './report.ts'
import type { BenchDeps } from './run-bench.ts'
import { median, sum } from './statistics.ts'
import { beginRun, checkCheckout, CLONE } from './suite-run.ts'
import { until } from './until.ts'

const HOUR_MS = 3_600_000
const DOCUMENT_BYTES = 20_000
const EXPIRING_KEYS = 1_000_000
const BURST_KEYS = 200_000
const LEASED_KEYS = 60_000
const BATCH_KEYS = 500
const LOCK_TTL_MS = 5_000
const PUT_ROUNDS = 5
const PUTS_PER_ROUND = 30_000
const IDLE_MS = 10_000
const TIMEOUT_MS = 120_000

export interface ExpiryResults {
  readonly version: string
  readonly startedAt: string
  readonly machine: Machine
  readonly nodes: number
  readonly megabytes: number
  /** The CPU time of a put with a TTL, to that of a plain put. */
  readonly ttlPutRatio: number
  /** Shares of a core, as the mean of the nodes. */
  readonly idleShare: number
  readonly leasedIdleShare: number
  /** From the end of a dead holder's TTL until the next caller has the lock. */
  readonly lockMs: Readonly<Record<'steady' | 'burst' | 'restart', number>>
  /** The keys of the burst that a count found one second after their end, and the time that it took. */
  readonly burst: { readonly counted: number; readonly countMs: number }
}

/** Runs `work` for the numbers below `total`, with `width` calls in flight. */
async function each(total: number, width: number, work: (at: number) => Promise<unknown>): Promise<void> {
  let next = 0
  const loop = async (): Promise<void> => {
    while (next < total) await work(next++)
  }
  await Promise.all(Array.from({ length: width }, loop))
}

type Lifetime = NonNullable<Parameters<SnapshotClient['put']>[2]>

/** @returns when all their TTLs have ended. A TTL starts when its put is applied, and not when it is sent. */
async function putKeys(
  client: SnapshotClient,
  prefix: string,
  keys: number,
  lifetime: () => Pick<Lifetime, 'ttlMs' | 'lease'>,
): Promise<number> {
  let endMs = 0
  await each(keys / BATCH_KEYS, 4, async (batch) => {
    const own = lifetime()
    await client.batch(
      Array.from({ length: BATCH_KEYS }, (_, at) => ({ put: { key: `${prefix}${batch}/${at}`, value: '1', ...own } })),
    )
    endMs = Math.max(endMs, performance.now() + (own.ttlMs ?? 0))
  })
  return endMs
}

async function cpuOf({ nodes }: OurSystem, work: () => Promise<unknown>): Promise<number> {
  const total = (): number => sum(nodes.map(({ pid }) => cpuSeconds(pid)))
  const before = total()
  await work()
  return total() - before
}

/** Each round overwrites the keys of the previous one. The first warms the nodes up. */
async function measurePuts(system: OurSystem, client: SnapshotClient): Promise<number> {
  const value = randomBytes(256)
  const round = (prefix: string, lifetime?: Lifetime): Promise<number> =>
    cpuOf(system, () => each(PUTS_PER_ROUND, 64, (at) => client.put(prefix + at, value, lifetime)))
  const ratios: number[] = []
  while (ratios.length <= PUT_ROUNDS) ratios.push((await round('timed/', { ttlMs: HOUR_MS })) / (await round('plain/')))
  return median(ratios.slice(1))
}

async function idleShare(system: OurSystem): Promise<number> {
  await sleep(IDLE_MS)
  return (await cpuOf(system, () => sleep(IDLE_MS))) / (IDLE_MS / 1_000) / system.nodes.length
}

/** @param meanwhile runs once the holder has died */
async function lockDelayMs(client: SnapshotClient, name: string, meanwhile?: () => Promise<void>): Promise<number> {
  await client.lock(name, { ttlMs: LOCK_TTL_MS, keepAlive: false })
  const endMs = performance.now() + LOCK_TTL_MS
  const next = client.lock(name, { waitMs: TIMEOUT_MS }).then(async (lock) => {
    const delayMs = performance.now() - endMs
    await lock.release()
    return delayMs
  })
  return (await Promise.all([next, meanwhile?.()]))[0]
}

/** All keys and a lock end at the same moment. */
async function measureBurst(client: SnapshotClient): Promise<ExpiryResults['burst'] & { readonly lockMs: number }> {
  const endMs = performance.now() + 30_000
  const lastEndMs = await putKeys(client, 'burst/', BURST_KEYS, () => ({
    ttlMs: Math.round(endMs - performance.now()),
  }))
  const untilLockMs = endMs - LOCK_TTL_MS - performance.now()
  if (untilLockMs < 0) throw new KvError('DeadlineExceeded', 'the keys of the burst were not written in time')
  await sleep(untilLockMs + 200)
  const lock = lockDelayMs(client, 'locks/burst')
  await sleep(lastEndMs + 1_000 - performance.now())
  const counted = await client.count({ prefix: 'burst/' })
  return { counted, countMs: performance.now() - lastEndMs - 1_000, lockMs: await lock }
}

async function restartLeader(system: OurSystem): Promise<void> {
  const { name, pid } = (await system.leader()).node
  process.kill(pid, 'SIGKILL')
  await until('the leader ends', 10_000, async () => (runs(pid) ? undefined : true))
  system.startOne(name)
}

/** @throws KvError */
export async function runExpiryBench(
  { megabytes = 4_000, baseline }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<ExpiryResults> {
  if (baseline !== undefined) checkCheckout(baseline)
  await using run = beginRun(signal)
  const system = await startOurs(run.children, baseline ?? CLONE)
  using _leaderClient = system.client
  using client = openClient({ endpoints: system.endpoints, timeoutMs: TIMEOUT_MS, unreachablePatienceMs: TIMEOUT_MS })
  const idle = await idleShare(system)
  const lease = await client.lease({ ttlMs: HOUR_MS, keepAlive: false })
  await putKeys(client, 'leased/', LEASED_KEYS, () => ({ lease }))
  const leasedIdleShare = await idleShare(system)
  say(`idle: ${percent(idle)} of a core, and ${percent(leasedIdleShare)} with leased keys`)
  const ttlPutRatio = await measurePuts(system, client)
  say(`a put with a TTL costs ${ttlPutRatio.toFixed(2)} plain puts`)

  const bytes = randomBytes(16 * 1024 * 1024)
  await each(Math.ceil((megabytes * 1e6) / DOCUMENT_BYTES / 50), 2, (batch) => {
    const from = (batch * 1e6) % (bytes.length - 1e6)
    const value = (at: number): Buffer => bytes.subarray(from + at * DOCUMENT_BYTES, from + (at + 1) * DOCUMENT_BYTES)
    const key = (at: number): string => `documents/${String(batch * 50 + at).padStart(9, '0')}`
    return client.batch(Array.from({ length: 50 }, (_, at) => ({ put: { key: key(at), value: value(at) } })))
  })
  await putKeys(client, 'expiring/', EXPIRING_KEYS, () => ({ ttlMs: HOUR_MS }))
  say(`stored ${count(megabytes)} MB and ${count(EXPIRING_KEYS)} expiring keys`)
  const steady = await lockDelayMs(client, 'locks/steady')
  const { lockMs: burstMs, ...burst } = await measureBurst(client)
  const restart = await lockDelayMs(client, 'locks/restart', () => restartLeader(system))
  const { startedAt, machine } = run
  return {
    version: system.version,
    startedAt,
    machine,
    nodes: system.nodes.length,
    megabytes,
    ttlPutRatio,
    idleShare: idle,
    leasedIdleShare,
    lockMs: { steady, burst: burstMs, restart },
    burst,
  }
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`

export const expiryTable = ({ lockMs, burst, ...results }: ExpiryResults): Table => [
  ['Figure', 'Measured'],
  ['CPU time of a put with a TTL, to a plain put', `${results.ttlPutRatio.toFixed(2)}×`],
  ['Idle node, share of a core', percent(results.idleShare)],
  [`The same with ${count(LEASED_KEYS)} leased keys`, percent(results.leasedIdleShare)],
  [
    `Delay of a dead holder's lock, beside ${count(results.megabytes)} MB and ${count(EXPIRING_KEYS)} expiring keys`,
    seconds(lockMs.steady),
  ],
  [`The same while ${count(BURST_KEYS)} keys end together`, seconds(lockMs.burst)],
  ['The same if the leader is killed and restarted', seconds(lockMs.restart)],
  ['Keys of that burst that a count finds 1 s after their end', count(burst.counted)],
  ['Duration of that count', seconds(burst.countMs)],
]

export const expiryReport = (results: ExpiryResults): string => columns(expiryTable(results)).join('\n')
