/** The load generator for both systems. It opens one connection to each node and uses them in rotation. */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import { KEY_BYTES, VALUE_BYTES } from '../call-body.ts'
import { percentile } from '../statistics.ts'
import { BATCH_PUTS, type BatchShape, type CallKind } from '../suites.ts'
import type { System } from '../system.ts'
import { Connection } from './connection.ts'
import { keyOf, scattered } from './data-set.ts'
import { batch, putPair, type Request, workload } from './requests.ts'

const FILL_IN_FLIGHT = 8
const PAD_IN_FLIGHT = 64
const FILL_ATTEMPTS_MAX = 100
const FILL_RETRY_MS = 100

export type Target = Pick<System, 'side' | 'endpoints'>

export interface LoadOptions {
  readonly kind: CallKind
  readonly shape?: BatchShape
  readonly keys: number
  readonly inFlight: number
  readonly seconds: number
}

export interface LoadResult {
  /** Calls that succeeded, and calls that did not. Latencies cover both. */
  readonly acknowledged: number
  readonly failed: number
  readonly seconds: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly maxMs: number
}

export const summarizeLatency = (latenciesMs: readonly number[]): Pick<LoadResult, 'p50Ms' | 'p99Ms' | 'maxMs'> => ({
  p50Ms: percentile(latenciesMs, 0.5),
  p99Ms: percentile(latenciesMs, 0.99),
  maxMs: percentile(latenciesMs, 1),
})

/** A closed loop. Calls in flight at the end are waited for and counted. */
export async function runLoad(
  target: Target,
  { kind, shape, keys, inFlight, seconds }: LoadOptions,
): Promise<LoadResult> {
  const nextRequest = workload(target.side, kind, keys, shape)
  const latenciesMs: number[] = []
  let failed = 0
  const startMs = performance.now()
  await runWorkers(target, inFlight, async (connection) => {
    while (performance.now() - startMs < seconds * 1_000) {
      const request = nextRequest()
      const sentMs = performance.now()
      if (!(await connection().call(request))) failed++
      latenciesMs.push(performance.now() - sentMs)
    }
  })
  const elapsedMs = performance.now() - startMs
  return {
    acknowledged: latenciesMs.length - failed,
    failed,
    seconds: elapsedMs / 1_000,
    ...summarizeLatency(latenciesMs),
  }
}

/** Writes the keys `from` to `to` (exclusive), in key order. */
export async function fill(target: Target, from: number, to: number): Promise<void> {
  let next = from
  await runWorkers(target, FILL_IN_FLIGHT, async (connection) => {
    while (next < to) {
      const request = batch(
        target.side,
        Array.from({ length: Math.min(BATCH_PUTS, to - next) }, () => next++),
      )
      await store(target, connection, request)
    }
  })
}

/**
 * Stores an incompressible value after each of the first `keys` keys, so that the data grows to this size while
 * the requests stay the same.
 * @returns the bytes stored
 */
export async function pad(
  target: Target,
  keys: number,
  megabytes: number,
  order: 'ascending' | 'random' = 'ascending',
): Promise<number> {
  const bytes = Math.round((megabytes * 1e6) / keys) - 2 * KEY_BYTES - VALUE_BYTES
  if (bytes <= 0) return 0
  let next = 0
  await runWorkers(target, PAD_IN_FLIGHT, async (connection) => {
    while (next < keys) {
      const index = order === 'random' ? scattered(next++, keys) : next++
      const key = Buffer.concat([keyOf(index), Buffer.from('+')])
      await store(target, connection, putPair(target.side, key, randomBytes(bytes)))
    }
  })
  return keys * bytes
}

async function store({ side }: Target, connection: () => Connection, request: Request): Promise<void> {
  for (let attempt = 1; !(await connection().call(request)); attempt++) {
    if (attempt === FILL_ATTEMPTS_MAX) throw new KvError('InternalError', `${side} rejects the initial data`)
    await sleep(FILL_RETRY_MS)
  }
}

/** Runs `count` workers. Each call of `connection` returns the connection to the next node. */
export async function runWorkers(
  { endpoints }: Target,
  count: number,
  worker: (connection: () => Connection, index: number) => Promise<void>,
): Promise<void> {
  const connections = endpoints.map((address) => new Connection(address))
  let calls = 0
  const next = (): Connection => connections[calls++ % connections.length] as Connection
  try {
    await Promise.all(Array.from({ length: count }, (_, index) => worker(next, index)))
  } finally {
    for (const connection of connections) connection.close()
  }
}
