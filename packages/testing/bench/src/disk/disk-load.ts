/** The workloads of the suite `disk`, and the bystander that runs beside them. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import { keyOf, smallKey } from '../fill-load.ts'
import type { Connection } from '../load/connection.ts'
import { uniform } from '../load/data-set.ts'
import { type LoadResult, runWorkers, summarizeLatency, type Target } from '../load/generator.ts'
import { putPair } from '../load/requests.ts'
import type { Side } from '../options.ts'
import { revisionCalls } from './revision-calls.ts'
import type { VersionedPairs } from './versioned-pairs.ts'

export const IN_FLIGHT = 64
const BYSTANDER_PAUSE_MS = 20

interface Caller {
  readonly side: Side
  readonly pairs: VersionedPairs
  readonly connection: Connection
}

/** Resolves to whether the operation on the key with this index succeeded. */
type Operation = (caller: Caller, index: number) => Promise<boolean>

/** @returns the checked reply, or undefined if the call failed */
async function read({ side, pairs, connection }: Caller, index: number): Promise<Buffer | undefined> {
  const reply = await connection.reply(revisionCalls[side].get(keyOf(index)))
  if (reply) pairs.check(index, revisionCalls[side].valueOf(reply))
  return reply
}

const get: Operation = async (caller, index) => (await read(caller, index)) !== undefined

const put: Operation = ({ side, pairs, connection }, index) =>
  pairs.write(index, (key, value) => connection.call(putPair(side, key, value)))

const readModifyWrite: Operation = async (caller, index) => {
  const calls = revisionCalls[caller.side]
  const found = await read(caller, index)
  if (!found) return false
  const revision = calls.revisionOf(found)
  if (revision === undefined) throw new KvError('BadRequest', 'read-modify-write needs a release with revisions')
  return caller.pairs.write(index, async (key, value) => {
    const reply = await caller.connection.reply(calls.putIf(key, revision, value))
    return reply !== undefined && calls.hasSucceeded(reply)
  })
}

const OPERATIONS = {
  Gets: get,
  'Half gets, half puts': (caller, index) => (Math.random() < 0.5 ? get : put)(caller, index),
  'Read-modify-write': readModifyWrite,
} as const satisfies Record<string, Operation>

export type DiskWorkload = keyof typeof OPERATIONS
export const diskWorkloads = Object.keys(OPERATIONS) as readonly DiskWorkload[]

/**
 * Runs a workload on uniformly random keys. Each worker has its own keys, so that it knows what every get must return.
 * @throws KvError Corrupt if a get returns a wrong value
 */
export async function runDiskLoad(
  target: Target,
  pairs: VersionedPairs,
  workload: DiskWorkload,
  seconds: number,
): Promise<{ readonly load: LoadResult; readonly bystander: LoadResult }> {
  const { side } = target
  const [load, bystander] = await Promise.all([
    closedLoop(target, { inFlight: IN_FLIGHT, seconds, pauseMs: 0 }, (connection, worker) => {
      const index = worker + IN_FLIGHT * uniform(Math.ceil((pairs.count - worker) / IN_FLIGHT))
      return OPERATIONS[workload]({ side, pairs, connection }, index)
    }),
    closedLoop(target, { inFlight: 1, seconds, pauseMs: BYSTANDER_PAUSE_MS }, (connection) => {
      const key = smallKey()
      return connection.call(putPair(side, key, key))
    }),
  ])
  return { load, bystander }
}

/** Opens connections of its own. A worker stops after a failure that has closed one of them. */
async function closedLoop(
  target: Target,
  { inFlight, seconds, pauseMs }: { readonly inFlight: number; readonly seconds: number; readonly pauseMs: number },
  operate: (connection: Connection, worker: number) => Promise<boolean>,
): Promise<LoadResult> {
  const latenciesMs: number[] = []
  let failed = 0
  const startMs = performance.now()
  await runWorkers(target, inFlight, async (nextConnection, worker) => {
    while (performance.now() - startMs < seconds * 1_000) {
      const connection = nextConnection()
      if (connection.isClosed) return
      const sentMs = performance.now()
      if (!(await operate(connection, worker))) failed++
      latenciesMs.push(performance.now() - sentMs)
      if (pauseMs > 0) await sleep(pauseMs)
    }
  })
  return {
    acknowledged: latenciesMs.length - failed,
    failed,
    seconds: Math.max(seconds, (performance.now() - startMs) / 1_000),
    ...summarizeLatency(latenciesMs),
  }
}
