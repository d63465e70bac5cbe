/** The requests that a workload's streams send to one range. */
import type { ServedRange } from './cpu-model.ts'
import type { Stream } from './workloads.ts'

export type Kind = 'kv_io_query' | 'kv_io_mutation'

/** One kind of access to one range. */
export interface Demand {
  readonly keysPerSecond: number
  readonly work: number
  /** The share of the accesses before a position. */
  readonly shareBefore: (position: number) => number
}

export type Demands = Readonly<Record<Kind, Demand>> & {
  /** The share of the cost of both kinds before a position. */
  readonly costBefore: (position: number) => number
}

export function demandsOf(streams: readonly Stream[], from: number, to: number): Demands {
  const before = (position: number, weigh: (stream: Stream) => number): number =>
    streams.reduce((sum, stream) => {
      const share = stream.shareBefore(Math.min(to, Math.max(from, position))) - stream.shareBefore(from)
      return sum + stream.keysPerSecond * share * weigh(stream)
    }, 0)
  const demandOf = (shareOf: (stream: Stream) => number): Demand => {
    const keysPerSecond = before(to, shareOf)
    const work = before(to, (stream) => shareOf(stream) * stream.costPerKey)
    return { keysPerSecond, work, shareBefore: (position) => before(position, shareOf) / keysPerSecond }
  }
  const reads = demandOf(({ writeShare }) => 1 - writeShare)
  const writes = demandOf(({ writeShare }) => writeShare)
  const costBefore = (position: number): number =>
    before(position, ({ costPerKey }) => costPerKey) / (reads.work + writes.work)
  return { kv_io_query: reads, kv_io_mutation: writes, costBefore }
}

export const servedRange = (demands: Demands, leader: number, members: readonly number[]): ServedRange => ({
  leader,
  followers: members.filter((n) => n !== leader),
  reads: demands.kv_io_query,
  writes: demands.kv_io_mutation,
})
