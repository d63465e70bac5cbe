/** Runs one workload on virtual time, with the real controller and the default balancers on every node, or with none. */
import { builtInFactories } from '@base-kv/balancers'
import { type Command, HINT_WINDOW_MS } from '@base-kv/landscape'
import { configure, type Controller, FactoryRegistry } from '@base-kv/runtime/internal'
import { commandText, ModelNodes, seededRandom, VirtualTime } from '@base-kv/test-kit'
import { LoadedCluster } from './loaded-cluster.ts'
import { SlowestPeriod } from './slowest-period.ts'
import type { Workload } from './workloads.ts'

export interface WorkloadMetrics {
  transfers: number
  splits: number
  merges: number
  /** Replicas that were copied, and their size. */
  copies: number
  copiedBytes: number
  /** Those after the first two cycles, if the load has a cycle. */
  lateTransfers: number
  lateCopies: number
  /** The load of the busiest node in each second, averaged over the run. */
  busiest: number
  /** The longest time from the start of a hot spot until the busiest node stays near the mean; null without hot spots. */
  hotSpotS: number | null
  /** Keys per second that clients got, and the mean time of their requests. */
  served: number
  latencyMs: number
  /** The lowest mean of `served` over 35 s. */
  slowest: number
  /** At the end. */
  ranges: number
}

export interface WorkloadRunOptions {
  readonly seed: number
  readonly balances: boolean
  /** Gets every command as a line. */
  readonly say?: ((line: string) => void) | undefined
  /** Gets the controller of a live node after each step. */
  readonly inspect?: ((controller: Controller) => void) | undefined
  /** Gets the cluster whenever it is measured, and the length of that step. */
  readonly observe?: (second: number, cluster: LoadedCluster, seconds: number) => void
}

/** A hot spot is handled once no node leads more than this multiple of the mean load for `HANDLED_FOR_S`. */
const HANDLED_FACTOR = 1.3
const HANDLED_FOR_S = 30
/** Decides the default range cap. */
const CORES = 16
const WINDOW_S = HINT_WINDOW_MS / 1_000
/** Once constant load has caused no command for this long, time advances in larger steps. */
const QUIET_S = 90
/** Whole load windows; at most this share of the time since the last change. */
const QUIET_STEP_SHARE = 0.5
const QUIET_STEP_MAX_S = 600
const LONG_S = 3_600

export const runWorkload = (workload: Workload, options: WorkloadRunOptions): WorkloadMetrics =>
  new WorkloadRun(workload, options).run(options.inspect)

class WorkloadRun {
  readonly #cluster: LoadedCluster
  readonly #nodes: ModelNodes
  readonly #workload: Workload
  readonly #balances: boolean
  readonly #say: WorkloadRunOptions['say']
  readonly #observe: WorkloadRunOptions['observe']
  readonly #time = new VirtualTime(0)
  readonly #slowest = new SlowestPeriod()
  readonly #metrics: Omit<WorkloadMetrics, 'slowest'> = {
    transfers: 0,
    splits: 0,
    merges: 0,
    copies: 0,
    copiedBytes: 0,
    lateTransfers: 0,
    lateCopies: 0,
    busiest: 0,
    hotSpotS: null,
    served: 0,
    latencyMs: 0,
    ranges: 0,
  }
  /** Each node reports in another second of the load window. */
  readonly #reportOffsets: readonly number[]
  #second = 0
  #changedS = 0
  #commands = 0
  #hotSpot: { readonly sinceS: number; unevenS: number } | null = null

  constructor(workload: Workload, { seed, balances, say, observe }: WorkloadRunOptions) {
    const random = seededRandom(seed)
    const time = this.#time
    this.#workload = workload
    this.#say = say
    this.#observe = observe
    // Reports that arrive together need fewer evaluations, which keeps runs of hours short.
    const isLong = workload.seconds > LONG_S
    this.#reportOffsets = Array.from({ length: 16 }, () => (isLong ? 0 : random.below(WINDOW_S)))
    this.#balances = balances
    this.#cluster = new LoadedCluster(workload, { clock: time, random })
    const { balancers } = configure(new FactoryRegistry(builtInFactories(CORES)), 'kv.store', { named: null })
    this.#nodes = new ModelNodes(
      this.#cluster,
      { balancers: balances ? balancers : [], gossipMs: isLong ? 50 : 500, copyMs: 0 },
      {
        time,
        random,
        onEnd: (command, { done }) => this.#ended(command, done),
        copy: (range, newcomers, onCopied) => {
          this.#copied(newcomers.length, range.size)
          this.#cluster.copies.start(range, newcomers, onCopied)
        },
        onLandscape: (n, landscape) => this.#cluster.observe(n, landscape),
      },
    )
  }

  run(inspect: WorkloadRunOptions['inspect']): WorkloadMetrics {
    while (this.#second < this.#workload.seconds) {
      this.#step()
      inspect?.(this.#nodes.controller(Math.min(...this.#cluster.stores.keys())))
    }
    const { busiest, served, latencyMs } = this.#metrics
    return {
      ...this.#metrics,
      busiest: busiest / this.#second,
      served: served / this.#second,
      latencyMs: latencyMs / served,
      slowest: this.#slowest.rate,
      ranges: this.#cluster.ranges.length,
    }
  }

  #step(): void {
    const { seconds: untilS, phaseS, events = [], noise = 0 } = this.#workload
    const second = this.#second
    if (second % phaseS === 0) this.#changedS = second
    for (const event of events.filter(({ atS }) => atS === second)) {
      this.#changedS = second
      if ('kill' in event) for (const n of event.kill) this.#nodes.kill(n)
      else if ('start' in event) for (const n of event.start) this.#nodes.start(n)
      else for (const n of event.decommission) this.#decommission(n)
    }
    const nextChangeS = Math.min(
      untilS,
      second + phaseS - (second % phaseS || 0),
      ...events.flatMap(({ atS }) => (atS > second ? atS : [])),
    )
    const quietS = second - this.#changedS
    const windows = Math.floor(Math.min(QUIET_STEP_SHARE * quietS, QUIET_STEP_MAX_S, nextChangeS - second) / WINDOW_S)
    const isQuiet = noise === 0 && quietS > QUIET_S && windows > 0
    if (!isQuiet) this.#cluster.serve(second)
    const commands = this.#commands
    let seconds = 0
    // A command ends the step, so that its effect is measured at once.
    do {
      const stepS = isQuiet ? WINDOW_S : 1
      this.#measure(second + seconds, stepS)
      this.#nodes.pass(stepS * 1_000)
      this.#cluster.copies.pass(stepS)
      seconds += stepS
    } while (isQuiet && seconds < windows * WINDOW_S && this.#commands === commands)
    this.#second += seconds
    if (this.#commands > commands) this.#changedS = this.#second
    for (const n of this.#balances ? this.#cluster.stores.keys() : []) {
      const isDue = isQuiet || this.#second % WINDOW_S === this.#reportOffsets[n]
      if (isDue && this.#cluster.report(n).hasChanged) this.#nodes.says(n)
    }
  }

  #decommission(n: number): void {
    Object.assign(this.#cluster.stores.get(n) ?? {}, { leaving: 'forGood' })
    this.#nodes.says(n)
  }

  #measure(second: number, seconds: number): void {
    this.#observe?.(second, this.#cluster, seconds)
    this.#metrics.busiest += Math.max(...this.#cluster.loads()) * seconds
    const { keysPerSecond, latencyMs } = this.#cluster.service()
    this.#metrics.served += keysPerSecond * seconds
    this.#metrics.latencyMs += keysPerSecond * seconds * latencyMs
    this.#slowest.add(keysPerSecond, seconds)
    if (this.#workload.hotSpotsAtS?.includes(second)) this.#hotSpot = { sinceS: second, unevenS: second }
    const hotSpot = this.#hotSpot
    if (hotSpot === null) return
    const loads = this.#cluster.loads('leader')
    const mean = loads.reduce((a, b) => a + b) / loads.length
    if (Math.max(...loads) > HANDLED_FACTOR * mean) hotSpot.unevenS = second + seconds
    else if (second - hotSpot.unevenS >= HANDLED_FOR_S) this.#hotSpot = null
    this.#metrics.hotSpotS = Math.max(this.#metrics.hotSpotS ?? 0, hotSpot.unevenS - hotSpot.sinceS)
  }

  #ended(command: Command, isDone: boolean): void {
    const loads = this.#say && this.#cluster.loads().map(Math.round).join(' ')
    this.#say?.(`${String(this.#second).padStart(8)} s  ${commandText(command)}${isDone ? '' : ' (failed)'}; ${loads}`)
    this.#commands++
    if (!isDone) return
    if (command.kind === 'split') this.#metrics.splits++
    else if (command.kind === 'merge') this.#metrics.merges++
    else if (command.kind === 'transferLeader') {
      this.#metrics.transfers++
      if (this.#isLate()) this.#metrics.lateTransfers++
    }
  }

  #copied(replicas: number, bytes: number): void {
    this.#metrics.copies += replicas
    this.#metrics.copiedBytes += replicas * bytes
    if (this.#isLate()) this.#metrics.lateCopies += replicas
  }

  #isLate(): boolean {
    return this.#second >= 2 * (this.#workload.cycleS ?? Number.POSITIVE_INFINITY)
  }
}
