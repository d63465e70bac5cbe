/**
 * The best that a workload gets from a fixed layout, chosen with knowledge of the whole run. The candidates have ranges of equal
 * width or of equal mean load, in rotation on disjoint triples of nodes. When nodes join or leave, the layout changes at no cost.
 */
import { serviceOf } from './cpu-model.ts'
import { demandsOf, servedRange } from './demand.ts'
import { quantile } from './positions.ts'
import type { Stream, Workload } from './workloads.ts'

export interface Score {
  /** Keys per second, and the mean time of a request. */
  readonly served: number
  readonly latencyMs: number
}

/** A time with constant load. */
interface Phase {
  readonly seconds: number
  readonly streams: readonly Stream[]
}

interface Totals {
  keys: number
  waitedMs: number
}

const RANGES_PER_TRIPLE = [1, 2, 3, 6, 12]
/** Of layouts that serve this nearly the same, the one with the lowest latency is best. */
const SAME_SHARE = 0.999

export function bestFixedLayout(workload: Workload): Score {
  const { events = [], seconds, phaseS } = workload
  const totals: Totals = { keys: 0, waitedMs: 0 }
  let fromS = 0
  let nodes = workload.nodes
  for (const event of [...events, null]) {
    const untilS = event?.atS ?? seconds
    const phases: Phase[] = []
    for (let atS = fromS; atS < untilS;) {
      const phase = Math.floor(atS / phaseS)
      const endS = Math.min(untilS, (phase + 1) * phaseS)
      phases.push({ seconds: endS - atS, streams: workload.streams(phase) })
      atS = endS
    }
    const { keys, waitedMs } = bestOf(workload, phases, Math.floor(nodes / 3))
    totals.keys += keys
    totals.waitedMs += waitedMs
    fromS = untilS
    if (event)
      nodes += 'start' in event ? event.start.length : -('kill' in event ? event.kill : event.decommission).length
  }
  return { served: totals.keys / seconds, latencyMs: totals.waitedMs / totals.keys }
}

function bestOf(workload: Workload, phases: readonly Phase[], triples: number): Totals {
  const weighted = phases.flatMap(({ seconds, streams }) =>
    streams.map((stream) => ({ ...stream, keysPerSecond: seconds * stream.keysPerSecond })),
  )
  const edgesBy = [(share: number) => share, (share: number) => quantile(demandsOf(weighted, 0, 1).costBefore, share)]
  const nodes = Array.from({ length: 3 * triples }, (_, at) => at + 1)
  const results: Totals[] = []
  for (const used of new Set([1, triples])) {
    for (const count of RANGES_PER_TRIPLE.map((each) => each * used)) {
      for (const edgeAt of edgesBy) {
        const edges = [0, ...Array.from({ length: count - 1 }, (_, at) => edgeAt((at + 1) / count)), 1]
        const totals: Totals = { keys: 0, waitedMs: 0 }
        for (const { seconds, streams } of phases) {
          const ranges = edges.slice(1).map((to, at) => {
            const members = [1, 2, 3].map((n) => 3 * (at % used) + n)
            return servedRange(
              demandsOf(streams, edges[at] as number, to),
              members[Math.floor(at / used) % 3] as number,
              members,
            )
          })
          const { keysPerSecond, latencyMs } = serviceOf(ranges, {
            ...workload,
            nodes,
            called: workload.hasPlainCalls ? nodes : [],
          })
          totals.keys += seconds * keysPerSecond
          totals.waitedMs += seconds * keysPerSecond * latencyMs
        }
        results.push(totals)
      }
    }
  }
  const most = Math.max(...results.map(({ keys }) => keys))
  return results.filter(({ keys }) => keys >= SAME_SHARE * most).sort((a, b) => a.waitedMs - b.waitedMs)[0] as Totals
}
