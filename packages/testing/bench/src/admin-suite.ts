/** Measures whether heavy use of the leader's admin API slows down data traffic. */
import type { Children } from './children.ts'
import { clientLoad } from './client-suite.ts'
import { parseSummary } from './h2load.ts'
import type { OurSystem } from './our-cluster.ts'
import { median } from './statistics.ts'
import { adminTarget } from './suites.ts'

export interface AdminResult {
  readonly inFlight: number
  /** Medians of the rounds: put latency without and with admin requests. */
  readonly quietP99Ms: number
  readonly floodedP99Ms: number
  readonly quietPerSecond: number
  readonly floodedPerSecond: number
  readonly answersPerSecond: number
}

/** Well below saturation, so that a slowdown is visible. */
const IN_FLIGHT = 8
const CALLERS = 10
const PATH = '/store/landscape?store_name=kv.store'

export async function measureAdmin(
  ours: OurSystem,
  { seconds, rounds, mark }: { readonly seconds: number; readonly rounds: number; readonly mark: string },
  children: Children,
): Promise<AdminResult> {
  const puts = (name: string) =>
    clientLoad(children, {
      endpoints: ours.endpoints,
      inFlight: IN_FLIGHT,
      warmUpSeconds: 1,
      seconds,
      mark: `${mark}${name}`,
      keys: 'new',
    })
  const flood = async (): Promise<number> => {
    const printed = await children.run('flood', 'h2load', [
      '--h1',
      // Also while the puts warm up.
      `--duration=${seconds + 1}`,
      `--clients=${CALLERS}`,
      `--rps=${adminTarget.requestsPerSecond / CALLERS}`,
      '--threads=1',
      `http://${await ours.leaderAdmin()}${PATH}`,
    ])
    return parseSummary(printed).answered / (seconds + 1)
  }
  const all = []
  for (let round = 0; round < rounds; round++) {
    const quiet = await puts(`q${round}`)
    const [flooded, answers] = await Promise.all([puts(`f${round}`), flood()])
    all.push({ quiet, flooded, answers })
  }
  return {
    inFlight: IN_FLIGHT,
    quietP99Ms: median(all.map(({ quiet }) => quiet.p99Ms)),
    floodedP99Ms: median(all.map(({ flooded }) => flooded.p99Ms)),
    quietPerSecond: median(all.map(({ quiet }) => quiet.acknowledged / quiet.seconds)),
    floodedPerSecond: median(all.map(({ flooded }) => flooded.acknowledged / flooded.seconds)),
    answersPerSecond: median(all.map(({ answers }) => answers)),
  }
}
