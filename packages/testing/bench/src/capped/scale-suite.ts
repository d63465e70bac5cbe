/** `--suite scale`: what fixed layouts of three and six nodes serve. A CPU cap makes each node stand in for a machine of its own. */
import { fill } from '../load/generator.ts'
import type { Machine } from '../machine.ts'
import type { BenchOptions } from '../options.ts'
import { startOurs } from '../our-cluster.ts'
import type { BenchDeps } from '../run-bench.ts'
import { beginRun, CLONE } from '../suite-run.ts'
import { SHARDING_KEYS } from '../suites.ts'
import { CpuGroups, parentForSuite } from './cpu-groups.ts'
import { arrange, type FixedLayout, layoutName } from './fixed-layout.ts'
import { type Mix, MixedLoad, mixName, type Sample } from './mixed-load.ts'

const NODES = 6
/** In an order that needs few copies. */
const LAYOUTS: readonly FixedLayout[] = [
  { nodes: 3, ranges: 1, leaders: 1 },
  { nodes: 3, ranges: 3, leaders: 3 },
  { nodes: 3, ranges: 12, leaders: 1 },
  { nodes: 3, ranges: 12, leaders: 3 },
  { nodes: 6, ranges: 2, leaders: 2 },
  { nodes: 6, ranges: 6, leaders: 6 },
]
const MIXES: readonly Mix[] = [
  { inFlight: 512, writeShare: 0 },
  { inFlight: 512, writeShare: 0.5 },
  { inFlight: 512, writeShare: 1 },
  { inFlight: 64, writeShare: 0.5 },
]
/** For the client to connect and find the leaders. */
const SETTLE_SECONDS = 1
/** A cap stretches every pause of a node, and an election would change the layout. */
const ENVIRONMENT = { BASE_KV_RAFT_ELECTION_TIMEOUT_MS: '3000' }

export interface ScaleRow extends FixedLayout, Mix {
  readonly rounds: Sample[]
}

export interface ScaleResults extends Pick<BenchOptions, 'seconds' | 'rounds' | 'warmUpSeconds' | 'capCores'> {
  readonly startedAt: string
  readonly machine: Machine
  readonly keys: number
  readonly capsProcess?: boolean | undefined
  readonly rows: readonly ScaleRow[]
}

/** @returns null if this process cannot create cgroups, after saying why */
export async function runScaleBench(options: BenchOptions, { say, signal }: BenchDeps): Promise<ScaleResults | null> {
  const { seconds, rounds, warmUpSeconds, capCores, capsProcess } = options
  const parent = parentForSuite({ nodes: NODES, capCores, capsProcess }, say)
  if (parent === null) return null
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const keys = SHARDING_KEYS
  const system = await startOurs(children, CLONE, { count: NODES, environment: ENVIRONMENT })
  const groups = new CpuGroups(parent, system.nodes, children)
  const measure = async (mix: Mix, forSeconds: number): Promise<Sample> => {
    await using load = new MixedLoad(system.endpoints, keys, mix)
    await load.sample(SETTLE_SECONDS)
    return await load.sample(forSeconds, system.nodes)
  }

  say('filling, and warming up without a cap')
  await fill(system, 0, keys)
  await arrange(system, { nodes: NODES, ranges: NODES, leaders: NODES }, keys)
  // Six nodes share the machine.
  await measure({ inFlight: 512, writeShare: 0.5 }, 2 * warmUpSeconds)

  const rows = LAYOUTS.map((layout) => MIXES.map((mix): ScaleRow => ({ ...layout, ...mix, rounds: [] })))
  for (let round = 0; round < rounds; round++) {
    for (const [at, layout] of LAYOUTS.entries()) {
      await arrange(system, layout, keys)
      groups.cap(capCores)
      for (const row of rows[at] ?? []) {
        const sample = await measure(row, seconds)
        row.rounds.push(sample)
        say(`${layoutName(row)}; ${mixName(row)}: ${Math.round(sample.perSecond)}/s, ${sample.errors} errors`)
      }
      groups.release()
    }
  }
  await system.close()
  return { startedAt, machine, keys, seconds, rounds, warmUpSeconds, capCores, capsProcess, rows: rows.flat() }
}
