/**
 * The process in which `--suite entry` runs one build: `entry-process.ts CHECKOUT DATA_FOLDER`. It sends a message once its
 * cluster is ready, and then answers each `Step` with a `StepResult`.
 */
import type { HeapProfiler } from 'node:inspector'
import { Session } from 'node:inspector/promises'
import { promisify } from 'node:util'
import type { RunningNode } from '@base-kv/daemon'
import type * as KvStore from '@base-kv/kv-store'
import { keyOf, splitKeys, uniform } from '../load/data-set.ts'
import { put, workload } from '../load/requests.ts'
import { type Work, workPerOperation } from '../metrics.ts'
import { splitAndSpread } from '../range-layout.ts'
import { SHARDED_RANGES, SHARDING_KEYS, shardingPoints } from '../suites.ts'
import { allocationBreakdown, type Breakdown, cpuBreakdown } from './layers.ts'
import { importBuilt, startMemoryCluster } from './memory-cluster.ts'

const FILL_IN_FLIGHT = 1_000
const CPU_SAMPLE_MICROSECONDS = 250
const HEAP_SAMPLING = {
  samplingInterval: 16_384,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
} as HeapProfiler.StartSamplingParameterType

export interface Step {
  readonly load: 'put' | 'batch'
  readonly seconds: number
  readonly profiler?: 'cpu' | 'heap'
}

/** Totals over the three nodes. */
export interface StepResult {
  readonly requests: number
  readonly mainThreadMicroseconds: number
  readonly cpuMicroseconds: number
  readonly work: Work
  readonly profile: Breakdown | null
}

type Done = (error: Error | null) => void
type Send = (done: Done) => void

process.on('disconnect', () => process.exit())
const [clone = '', directory = ''] = process.argv.slice(2)
const cluster = await startMemoryCluster(clone, directory)
const boundaries = splitKeys(SHARDING_KEYS, SHARDED_RANGES)
const leaders = await splitAndSpread({ client: cluster.client, nodes: [] }, boundaries)
const putKey = await keyWriter()
await fill()
const senders: Record<Step['load'], Send> = {
  put: (done) => putKey(uniform(SHARDING_KEYS), done),
  batch: batchSender(),
}
const inspector = new Session()
inspector.connect()
process.on('message', (step: Step) => void runStep(step).then((result) => process.send?.(result)))
process.send?.('ready')

/** Puts go straight to the leader's gateway, because a call and its forwarding are costs per request, not per entry. */
async function keyWriter(): Promise<(index: number, done: Done) => void> {
  const { KvCommand } = await importBuilt<typeof KvStore>(clone, 'services/kv-store')
  const puts = Array.from({ length: SHARDING_KEYS }, (_, index) => {
    const key = keyOf(index)
    const body = put('ours', index).message
    const request = { store: 'kv.store', key, write: true, kind: KvCommand.put, consistency: 0, body }
    const leader = leaders[boundaries.findLastIndex((boundary) => boundary.compare(key) <= 0) + 1]
    return { request, gateway: (cluster.nodes.find(({ name }) => name === leader) as RunningNode).gateway }
  })
  return (index, done) => {
    const { gateway, request } = puts[index] as (typeof puts)[number]
    gateway.execute(request, done)
  }
}

/** A store counts the keys of a nearly empty range after every change, which it does not do in the steady state. */
async function fill(): Promise<void> {
  const write = promisify(putKey)
  for (let from = 0; from < SHARDING_KEYS; from += FILL_IN_FLIGHT) {
    await Promise.all(Array.from({ length: FILL_IN_FLIGHT }, (_, at) => write((from + at) % SHARDING_KEYS)))
  }
}

function batchSender(): Send {
  const nextRequest = workload('ours', 'batch', SHARDING_KEYS, shardingPoints.batch.shape)
  return (done) => {
    const { path, message } = nextRequest()
    cluster.channels[uniform(cluster.channels.length)]?.unary(path, message).then(() => done(null), done)
  }
}

/**
 * A closed loop. It rejects if any request fails.
 * @returns the number of requests
 */
function runLoad({ load, seconds }: Step): Promise<number> {
  return new Promise((resolve, reject) => {
    const send = senders[load]
    let { inFlight } = shardingPoints[load]
    let requests = 0
    let isOver = false
    setTimeout(() => (isOver = true), seconds * 1_000)
    const done = (error: Error | null): void => {
      if (error) return reject(error)
      requests++
      if (!isOver) send(done)
      else if (--inFlight === 0) resolve(requests)
    }
    for (let i = 0; i < inFlight; i++) send(done)
  })
}

/** @returns a function that stops the profiler */
async function startProfiler(profiler: Step['profiler']): Promise<() => Promise<Breakdown | null>> {
  if (profiler === undefined) return async () => null
  if (profiler === 'heap') {
    await inspector.post('HeapProfiler.startSampling', HEAP_SAMPLING)
    return async () => allocationBreakdown((await inspector.post('HeapProfiler.stopSampling')).profile)
  }
  await inspector.post('Profiler.enable')
  await inspector.post('Profiler.setSamplingInterval', { interval: CPU_SAMPLE_MICROSECONDS })
  await inspector.post('Profiler.start')
  return async () => {
    const { profile } = await inspector.post('Profiler.stop')
    await inspector.post('Profiler.disable')
    return cpuBreakdown(profile)
  }
}

async function runStep(step: Step): Promise<StepResult> {
  const workBefore = cluster.work()
  const stopProfiler = await startProfiler(step.profiler)
  const threadBefore = process.threadCpuUsage()
  const processBefore = process.cpuUsage()
  const requests = await runLoad(step)
  const thread = process.threadCpuUsage(threadBefore)
  const all = process.cpuUsage(processBefore)
  const profile = await stopProfiler()
  return {
    requests,
    mainThreadMicroseconds: thread.user + thread.system,
    cpuMicroseconds: all.user + all.system,
    work: workPerOperation(workBefore, cluster.work(), 1),
    profile,
  }
}
