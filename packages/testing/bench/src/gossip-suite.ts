/** Measures the cost of gossip and how quickly updates spread. */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { KvError, pollUntil } from '@base-kv/base'
import { openClient, realDeps } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import type { Child, Children } from './children.ts'
import { freePorts } from '@base-kv/test-kit'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { cpuSeconds } from './process-stat.ts'
import { median } from './statistics.ts'
import { until } from './until.ts'

const START_WITHIN_MS = 60_000
const SEEN_WITHIN_MS = 30_000
const SETTLES_MS = 120_000
/** The polling interval, by which results are rounded up. */
const POLL_MS = 25

export interface IdleCost {
  readonly nodes: number
  /** The highest of any process, as a share of one core. */
  readonly cpuShare: number
  /** Sent and received; the highest of any process. */
  readonly bytesPerSecond: number
}

/** Measures `count` idle processes that only gossip. */
export async function measureIdleCost(children: Children, count: number, seconds: number): Promise<IdleCost> {
  const addresses = (await freePorts(count)).map((port) => `127.0.0.1:${port}`)
  // Use compiled code: the garbage from loading sources would be collected during the measurement.
  const script = fileURLToPath(new URL('../dist/gossip-process.js', import.meta.url))
  const processes = addresses.map((address, i) =>
    children.start(`g${i + 1}`, process.execPath, [script, address, ...addresses.slice(0, 3)]),
  )
  await until(`${count} processes that know each other`, START_WITHIN_MS, async () =>
    processes.every((child) => lastWords(children, child).members === count) ? true : undefined,
  )
  // Wait for the initial gossip to end and for V8 to settle. It compiles and collects for 90 s after a start, which is a
  // quarter of the CPU time in that period.
  await sleep(SETTLES_MS)
  const look = () =>
    processes.map((child) => {
      const { atMs, sentBytes, receivedBytes } = lastWords(children, child)
      return { cpu: cpuSeconds(child.pid), atMs, bytes: sentBytes + receivedBytes }
    })
  const before = look()
  await sleep(seconds * 1_000)
  const used = look().map(({ cpu, atMs, bytes }, i) => ({
    cpu: cpu - (before[i]?.cpu ?? 0),
    bytesPerSecond: (bytes - (before[i]?.bytes ?? 0)) / ((atMs - (before[i]?.atMs ?? 0)) / 1_000),
  }))
  for (const { pid } of processes) process.kill(pid, 'SIGKILL')
  return {
    nodes: count,
    cpuShare: Math.max(...used.map(({ cpu }) => cpu)) / seconds,
    bytesPerSecond: Math.max(...used.map(({ bytesPerSecond }) => bytesPerSecond)),
  }
}

/** A process's own report, taken at `atMs`. */
interface ProcessReport {
  readonly atMs: number
  readonly members: number
  readonly sentBytes: number
  readonly receivedBytes: number
}

function lastWords(children: Children, child: Child): ProcessReport {
  child.check()
  const lines = readFileSync(`${children.folder}/${child.name}.log`, 'utf8').trim().split('\n')
  const words = JSON.parse(lines.at(-1) || '{}') as Partial<ProcessReport>
  return { atMs: 0, members: 0, sentBytes: 0, receivedBytes: 0, ...words }
}

/** Milliseconds from a leader change until all `count` nodes show it. */
export async function measurePropagation(
  children: Children,
  clone: string,
  { count, rounds }: { readonly count: number; readonly rounds: number },
): Promise<readonly number[]> {
  const system = await startOurs(children, clone, { prefix: 'd', count })
  const client = openClient({ endpoints: system.endpoints })
  const views = system.endpoints.map((endpoint) => openChannel(endpoint, {}))
  try {
    await until(`${count} nodes that know each other`, START_WITHIN_MS, async () => {
      const sizes = await Promise.all(views.map(async (view) => (await landscape(view)).length))
      return sizes.every((size) => size === count) ? true : undefined
    })
    const took: number[] = []
    for (let round = 0; round < rounds; round++) {
      await sleep(500)
      const [range] = (await client.describe()).ranges
      const stores = await landscape(views[0] as RpcChannel)
      const holders = stores.filter((store) => store.ranges > 0 && store.id !== range?.leader)
      const next = holders[round % holders.length]
      if (!range || !next) throw new KvError('InternalError', 'the range has no second voter')
      await client.transfer({ rangeId: range.rangeId, to: next.id })
      const sinceMs = performance.now()
      const seen = async (view: RpcChannel) =>
        (await landscape(view)).some(({ id, leads }) => id === next.id && leads > 0)
      await Promise.all(views.map((view) => seenBy(view, seen)))
      took.push(performance.now() - sinceMs)
    }
    return took
  } finally {
    client.close()
    for (const view of views) view.close()
    await end(system)
  }
}

/**
 * Kills one node of three and stops another gracefully.
 * @returns the milliseconds until the others know
 */
export async function measureDepartures(
  children: Children,
  clone: string,
  rounds: number,
): Promise<{ readonly deathMs: readonly number[]; readonly leaveMs: readonly number[] }> {
  const deathMs: number[] = []
  const leaveMs: number[] = []
  for (let round = 0; round < rounds; round++) {
    const system = await startOurs(children, clone, { prefix: `k${round}-` })
    const [watching, leaving, dying] = system.endpoints as [string, string, string]
    const views = [watching, leaving].map((endpoint) => openChannel(endpoint, {}))
    const departed = async (address: string, state: string, by: readonly RpcChannel[]): Promise<number> => {
      const sinceMs = performance.now()
      const seen = async (view: RpcChannel) =>
        (await members(view)).some((member) => member.address === address && member.state === state)
      await Promise.all(by.map((view) => seenBy(view, seen)))
      return performance.now() - sinceMs
    }
    const pidAt = (endpoint: string): number => system.nodes[system.endpoints.indexOf(endpoint)]?.pid ?? 0
    process.kill(pidAt(dying), 'SIGKILL')
    deathMs.push(await departed(dying, 'dead', views))
    process.kill(pidAt(leaving), 'SIGTERM')
    leaveMs.push(await departed(leaving, 'left', views.slice(0, 1)))
    for (const view of views) view.close()
    await end(system)
  }
  return { deathMs, leaveMs }
}

export const typical = (values: readonly number[]) => ({ median: median(values), worst: Math.max(...values) })

async function seenBy(view: RpcChannel, seen: (view: RpcChannel) => Promise<boolean>): Promise<void> {
  const isSeen = await pollUntil(() => seen(view), { intervalMs: POLL_MS, timeoutMs: SEEN_WITHIN_MS }, realDeps)
  if (!isSeen) throw new KvError('DeadlineExceeded', 'a node never heard the news')
}

/** The stores of one service, one per node. */
async function landscape(view: RpcChannel): Promise<{ id: string; ranges: number; leads: number }[]> {
  const reply = await view.unary('/basekv.v1.Cluster/Landscape', new Uint8Array(0), { deadlineMs: 5_000 })
  return v1.LandscapeReply.decode(reply)
    .stores.filter(({ descriptor }) => descriptor?.name === 'kv.store')
    .map(({ descriptor, ranges, leads }) => ({ id: descriptor?.id ?? '', ranges: ranges ?? 0, leads: leads ?? 0 }))
}

async function members(view: RpcChannel): Promise<readonly v1.ClusterMember.$Properties[]> {
  const reply = await view.unary('/basekv.v1.Cluster/Members', new Uint8Array(0), { deadlineMs: 5_000 })
  return v1.MembersReply.decode(reply).members
}

async function end(system: OurSystem): Promise<void> {
  await system.close()
  for (const { pid } of system.nodes) {
    try {
      process.kill(pid, 'SIGKILL')
    } catch {
      // It has ended.
    }
  }
}
