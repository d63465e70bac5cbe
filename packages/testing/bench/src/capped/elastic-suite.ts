/** `--suite elastic`: three capped nodes with default settings are saturated, more join, the clients double for a while, and the new nodes are removed again. */
import { KvError } from '@base-kv/base'
import type { Child } from '../children.ts'
import { fill, pad } from '../load/generator.ts'
import type { Machine } from '../machine.ts'
import type { BenchOptions } from '../options.ts'
import { type OurSystem, startOurs } from '../our-cluster.ts'
import { rangesOf } from '../range-layout.ts'
import type { BenchDeps } from '../run-bench.ts'
import { beginRun, checkCheckout, CLONE, versionOf } from '../suite-run.ts'
import { SHARDING_KEYS } from '../suites.ts'
import { CpuGroups, parentForSuite } from './cpu-groups.ts'
import { type Mix, MixedLoad, type Sample } from './mixed-load.ts'

export const STEP_SECONDS = 5
/** Rates are means over this time. */
export const PERIOD_SECONDS = 35
/** The balancers have a period in which to react to the cap. */
const THREE_NODES_SECONDS = 2 * PERIOD_SECONDS
/** A phase in which ranges move ends once they have stayed in place for this long, which lets the new nodes compile their code. */
const SETTLED_SECONDS = 3 * PERIOD_SECONDS
const PHASE_SECONDS_MAX = 1_200
const MIX: Mix = { inFlight: 512, writeShare: 0.5 }

export interface Step extends Sample {
  /** The voters of each range, its leader first. */
  readonly ranges: readonly (readonly string[])[]
}

export interface ElasticRun {
  readonly version: string
  /** Absent means 6. */
  readonly grownNodes?: number
  /** Three nodes without balancers, before and after the other phases. Their difference shows the machine's drift. */
  readonly offBefore: readonly Step[]
  readonly offAfter: readonly Step[]
  readonly three: readonly Step[]
  readonly growing: readonly Step[]
  /** With twice as many requests in flight, after the ranges have settled. Runs of release 0.6.0 lack it. */
  readonly doubled?: readonly Step[]
  readonly shrinking: readonly Step[]
}

export interface ElasticResults extends Mix, ElasticRun, Pick<BenchOptions, 'warmUpSeconds' | 'capCores'> {
  readonly startedAt: string
  readonly machine: Machine
  readonly keys: number
  readonly megabytes: number
  readonly capsProcess?: boolean | undefined
}

/** @returns null if this process cannot create cgroups, after saying why */
export async function runElasticBench(
  { warmUpSeconds, capCores, capsProcess, grownNodes = 6, megabytes = 400, baseline: clone = CLONE }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<ElasticResults | null> {
  checkCheckout(clone)
  const parent = parentForSuite({ nodes: grownNodes, capCores, capsProcess }, say)
  if (parent === null) return null
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const keys = SHARDING_KEYS
  const cap = (nodes: readonly Child[]): void => new CpuGroups(parent, nodes, children).cap(capCores)
  const loadOn = ({ endpoints }: OurSystem): MixedLoad => new MixedLoad(endpoints.slice(0, 3), keys, MIX)
  const warmUp = async (system: OurSystem): Promise<void> => {
    say('filling three nodes, and warming them up without a cap')
    const running = { ...system, endpoints: system.endpoints.slice(0, 3) }
    await fill(running, 0, keys)
    await pad(running, keys, megabytes)
    await using load = loadOn(system)
    await load.sample(warmUpSeconds)
    cap(system.nodes)
  }
  const follow = async (phase: string, system: OurSystem, load: MixedLoad, isOver: PhaseEnd): Promise<Step[]> => {
    const steps: Step[] = []
    while (!isOver(steps)) {
      const [sample, ranges] = await Promise.all([load.sample(STEP_SECONDS, system.nodes), placementOf(system)])
      steps.push({ ...sample, ranges })
      const cores = sample.cores.map((one) => one.toFixed(2)).join(' ')
      const rate = `${Math.round(sample.perSecond)}/s, ${sample.errors} errors`
      say(`${phase}, ${steps.length * STEP_SECONDS} s: ${rate}; cores ${cores}; ${ranges.join(' ')}`)
    }
    return steps
  }
  const off = await startOurs(children, clone, { prefix: 'off' })
  const measureOff = async (): Promise<Step[]> => {
    await using load = loadOn(off)
    await load.sample(STEP_SECONDS)
    return await follow('balancers off', off, load, after(PERIOD_SECONDS))
  }
  await warmUp(off)
  const offBefore = await measureOff()

  const on = await startOurs(children, clone, { spare: grownNodes - 3, balances: true })
  await warmUp(on)
  const measureOn = async (): Promise<Pick<ElasticRun, 'three' | 'growing' | 'doubled' | 'shrinking'>> => {
    await using load = loadOn(on)
    const three = await follow('three nodes', on, load, after(THREE_NODES_SECONDS))
    const joined = on.startSpare()
    cap(joined)
    const usesJoined = ({ ranges }: Step): boolean => joined.some(({ name }) => ranges.flat().includes(name))
    const grown = { ...on, nodes: [...on.nodes, ...joined] }
    const growing = await follow('growing', grown, load, settled(usesJoined, SETTLED_SECONDS))
    load.setInFlight(2 * MIX.inFlight)
    const doubled = await follow('twice the clients', grown, load, after(STEP_SECONDS + PERIOD_SECONDS))
    load.setInFlight(MIX.inFlight)
    const [shrinking] = await Promise.all([
      follow(
        'shrinking',
        on,
        load,
        settled((step) => !usesJoined(step), PERIOD_SECONDS),
      ),
      decommission(on, joined),
    ])
    return { three, growing, doubled, shrinking }
  }
  const phases = await measureOn()
  const offAfter = await measureOff()
  await Promise.all([on.close(), off.close()])
  const version = versionOf(clone)
  return {
    startedAt,
    machine,
    keys,
    megabytes,
    warmUpSeconds,
    capCores,
    capsProcess,
    grownNodes,
    ...MIX,
    version,
    offBefore,
    offAfter,
    ...phases,
  }
}

/** The voters of each range, whichever of them leads. */
export const layoutOf = ({ ranges }: Step): string => ranges.map((voters) => voters.toSorted()).join(' ')

type PhaseEnd = (steps: readonly Step[]) => boolean

const after =
  (seconds: number): PhaseEnd =>
  (steps) =>
    steps.length * STEP_SECONDS >= seconds

const settled =
  (isPlaced: (step: Step) => boolean, seconds: number): PhaseEnd =>
  (steps) => {
    const last = steps.slice(-seconds / STEP_SECONDS)
    const layouts = new Set(last.map(layoutOf))
    return after(PHASE_SECONDS_MAX)(steps) || (after(seconds)(last) && layouts.size === 1 && last.every(isPlaced))
  }

/** Empty if no node answers in time. */
async function placementOf(system: OurSystem): Promise<Step['ranges']> {
  const ranges = await rangesOf(system).catch(() => [])
  return ranges.map(({ leader, voters }) => [
    leader?.node ?? '-',
    ...voters.flatMap(({ node }) => (node === leader?.node ? [] : node)),
  ])
}

async function decommission({ admins: [admin] }: OurSystem, nodes: readonly Child[]): Promise<void> {
  for (const { name } of nodes) {
    const response = await fetch(`http://${admin}/node/decommission`, {
      method: 'PUT',
      body: JSON.stringify({ node: name }),
    })
    const body = await response.text()
    if (!response.ok) throw new KvError('InternalError', `cannot decommission ${name}: ${response.status} ${body}`)
  }
}
