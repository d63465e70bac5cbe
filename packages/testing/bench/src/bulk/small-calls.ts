/** Small puts and gets, alone and beside a bulk load. */
import type { Pair } from '../fill-load.ts'
import { fill, type LoadResult, runLoad } from '../load/generator.ts'
import type { BenchOptions } from '../options.ts'
import { untilSettled } from '../quiet.ts'
import { sum } from '../statistics.ts'
import type { System } from '../system.ts'
import { type BulkData, putBulk } from './bulk-load.ts'

const KEYS = 10_000
const IN_FLIGHT = 8

export interface SmallCalls {
  readonly kind: 'put' | 'get'
  readonly isBesideBulk: boolean
  readonly perSecond: number
  readonly slowestMs: number
  readonly failedCalls: number
}

export async function measureSmallCalls(
  system: System,
  data: BulkData,
  { seconds, rounds, warmUpSeconds }: Pick<BenchOptions, 'seconds' | 'rounds' | 'warmUpSeconds'>,
): Promise<SmallCalls[]> {
  const load = { keys: KEYS, inFlight: IN_FLIGHT }
  async function measure(isBesideBulk: boolean): Promise<SmallCalls[]> {
    const results: Record<SmallCalls['kind'], LoadResult[]> = { put: [], get: [] }
    const kinds = ['put', 'get'] as const
    for (let round = 0; round < rounds; round++)
      for (const kind of kinds) results[kind].push(await runLoad(system, { ...load, kind, seconds }))
    return kinds.map((kind) => ({
      kind,
      isBesideBulk,
      perSecond: sum(results[kind].map((one) => one.acknowledged)) / sum(results[kind].map((one) => one.seconds)),
      slowestMs: Math.max(...results[kind].map(({ maxMs }) => maxMs)),
      failedCalls: sum(results[kind].map(({ failed }) => failed)),
    }))
  }
  await fill(system, 0, KEYS)
  await runLoad(system, { ...load, kind: 'mix', seconds: warmUpSeconds })
  await untilSettled(system)
  const alone = await measure(false)
  // It writes the current values again, so that the data stays valid wherever it stops.
  function* endless(): Generator<Pair> {
    for (;;) yield* data.pairs()
  }
  const pairs = endless()
  const [beside] = await Promise.all([measure(true).finally(() => pairs.return(undefined)), putBulk(system, pairs)])
  return [...alone, ...beside]
}
