/**
 * The process that measures one system at one distance, in a network namespace of its own: `distance-process.ts SIDE ROUND_TRIP_MS`.
 * It prints a `DistanceRun` as JSON. The client is next to every node, so only the traffic between the nodes is delayed.
 */
import { randomBytes } from 'node:crypto'
import { networkInterfaces } from 'node:os'
import { extname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { KvError } from '@base-kv/base'
import { startEtcd } from '../etcd-cluster.ts'
import { openLibrary } from '../library.ts'
import { Connection } from '../load/connection.ts'
import { put, type Request, workload } from '../load/requests.ts'
import { startOurs } from '../our-cluster.ts'
import { median } from '../statistics.ts'
import { beginRun, CLONE } from '../suite-run.ts'
import type { PeerHosts, System } from '../system.ts'
import { until } from '../until.ts'
import type { DistanceRun } from './distance-suite.ts'

const HOSTS: PeerHosts = { bind: '10.77.0.1', advertise: '10.77.0.2' }
const START_WITHIN_MS = 10_000
const SERIAL_CALLS = 21
const STEADY = { calls: 500, meanGapMs: 20 } as const
/** The pause lets TCP return to its initial window. */
const LARGE = { calls: 3, bytes: 2 ** 20, pauseMs: 4_000 } as const

async function timed(call: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  if ((await call()) === false) throw new KvError('InternalError', 'a call failed')
  return performance.now() - startMs
}

async function serial(count: number, call: () => Promise<unknown>, pauseMs = 0): Promise<number> {
  const latenciesMs: number[] = []
  while (latenciesMs.length < count) latenciesMs.push(await sleep(pauseMs).then(() => timed(call)))
  return median(latenciesMs)
}

/** Calls arrive at random, whether or not the earlier ones have been answered. */
async function steady(call: () => Promise<unknown>): Promise<number> {
  const calls: Promise<number>[] = []
  while (calls.length < STEADY.calls) {
    calls.push(timed(call))
    await sleep(-STEADY.meanGapMs * Math.log(1 - Math.random()))
  }
  return median(await Promise.all(calls))
}

async function measure(system: System): Promise<DistanceRun['latenciesMs']> {
  const { node } = await system.leader()
  const leaderAt = system.nodes.indexOf(node)
  const [leader, follower] = [leaderAt, (leaderAt + 1) % 3].map((at) => new Connection(system.endpoints[at] ?? ''))
  const on = (connection: Connection | undefined, request: Request) => async () => connection?.call(request)
  const write = put(system.side, 0)
  const read = workload(system.side, 'get', 1)()
  const key = Buffer.from('large')
  const library = await openLibrary(system.side, system.endpoints.slice(leaderAt, leaderAt + 1))
  await library.get(key)
  const putLarge = (): Promise<unknown> => library.put(key, randomBytes(LARGE.bytes))
  // The first pass only warms the nodes up.
  await steady(on(leader, write))
  return {
    Put: await serial(SERIAL_CALLS, on(leader, write)),
    'Put, 50 a second': await steady(on(leader, write)),
    'Put through a follower': await serial(SERIAL_CALLS, on(follower, write)),
    'Linearizable get': await serial(SERIAL_CALLS, on(leader, read)),
    'Linearizable get through a follower': await serial(SERIAL_CALLS, on(follower, read)),
    'Put of 1 MiB on idle links': await serial(LARGE.calls, putLarge, LARGE.pauseMs),
  }
}

async function main(side: string | undefined, roundTripMs: string): Promise<DistanceRun> {
  await using run = beginRun(new AbortController().signal)
  const delayLine = fileURLToPath(new URL(`delay-line${extname(import.meta.url)}`, import.meta.url))
  const link = run.children.start('delay-line', process.execPath, [delayLine, HOSTS.bind, HOSTS.advertise, roundTripMs])
  await until('the delayed link', START_WITHIN_MS, async () => {
    link.check()
    return Object.values(networkInterfaces()).some((list) => list?.[0]?.address === HOSTS.bind) || undefined
  })
  const system = await (side === 'etcd'
    ? startEtcd(run.children, 3, HOSTS)
    : startOurs(run.children, CLONE, { hosts: HOSTS }))
  return { version: system.version, latenciesMs: await measure(system) }
}

const result = await main(process.argv[2], process.argv[3] ?? '')
process.stdout.write(JSON.stringify(result), () => process.exit())
