/** The suite `gossip`: runs its parts in sequence on its own processes, and simulates clusters too large for one machine. */
import { idleGossipCost } from '@base-kv/sim'
import { measureDepartures, measurePropagation, measureIdleCost, type IdleCost, typical } from './gossip-suite.ts'
import type { Machine } from './machine.ts'
import type { BenchOptions } from './options.ts'
import { columns, ms, percent, verdictText } from './report.ts'
import type { Verdict } from './results.ts'
import type { BenchDeps } from './run-bench.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { gossipTarget } from './suites.ts'

const IDLE_SECONDS = 30
const PROPAGATION_ROUNDS = 15

interface Times {
  readonly median: number
  readonly worst: number
  readonly verdict: Verdict
}

export interface GossipResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly rest: IdleCost & { readonly verdict: Verdict }
  /** Until a new descriptor is seen everywhere. */
  readonly news: Times
  /** Until the survivors of three nodes detect it. */
  readonly death: Times
  readonly leave: Times
  readonly simulated: readonly { readonly members: number; readonly bytesPerSecond: number }[]
}

/** @throws KvError */
export async function runGossipBench({ rounds }: BenchOptions, { say, signal }: BenchDeps): Promise<GossipResults> {
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const { nodes, cpuShare, bytesPerSecond, newsMs, deathMs, leaveMs } = gossipTarget
  const cost = await measureIdleCost(children, nodes, IDLE_SECONDS)
  say(`${nodes} processes at rest: ${percent(cost.cpuShare)} of a core, ${kilobytes(cost.bytesPerSecond)}`)
  const rest = {
    ...cost,
    verdict: {
      target: `< ${cpuShare * 100} % of a core, < ${bytesPerSecond / 1_000} kB/s`,
      reached: cost.cpuShare < cpuShare && cost.bytesPerSecond < bytesPerSecond,
    },
  }
  const news = typical(await measurePropagation(children, CLONE, { count: nodes, rounds: PROPAGATION_ROUNDS }))
  say(`news on ${nodes} nodes: ${ms(news.median)} ms`)
  const departures = await measureDepartures(children, CLONE, rounds)
  const death = typical(departures.deathMs)
  const leave = typical(departures.leaveMs)
  say(`a death is noticed after ${ms(death.median)} ms, a goodbye after ${ms(leave.median)} ms`)
  const simulated = gossipTarget.simulated.map((members) => {
    const one = { members, bytesPerSecond: idleGossipCost(members) }
    say(`${members} simulated members: ${kilobytes(one.bytesPerSecond)} each`)
    return one
  })
  return {
    startedAt,
    machine,
    rest,
    news: { ...news, verdict: { target: `median <= ${newsMs} ms`, reached: news.median <= newsMs } },
    death: { ...death, verdict: { target: `<= ${deathMs} ms`, reached: death.worst <= deathMs } },
    leave: { ...leave, verdict: { target: `<= ${leaveMs} ms`, reached: leave.worst <= leaveMs } },
    simulated,
  }
}

export function gossipReport({ machine, rest, news, death, leave, simulated }: GossipResults): string {
  const row = (what: string, { median, worst, verdict }: Times) => [what, ms(median), ms(worst), verdictText(verdict)]
  return [
    '',
    `${machine.cores} × ${machine.cpu}, Linux ${machine.kernel}`,
    '',
    `gossip at rest on ${rest.nodes} nodes: ${percent(rest.cpuShare)} of a core, ${kilobytes(rest.bytesPerSecond)}, the most of one node`,
    verdictText(rest.verdict),
    '',
    ...columns([
      ['until all know', 'median ms', 'worst ms', 'target'],
      row(`a new descriptor, ${rest.nodes} nodes`, news),
      row('a killed node, 3 nodes', death),
      row('a node that stops, 3 nodes', leave),
    ]),
    '',
    ...columns([
      ['simulated members', 'sent by each at rest'],
      ...simulated.map(({ members, bytesPerSecond }) => [String(members), kilobytes(bytesPerSecond)]),
    ]),
    '',
  ].join('\n')
}

const kilobytes = (perSecond: number): string => `${(perSecond / 1_000).toFixed(2)} kB/s`
