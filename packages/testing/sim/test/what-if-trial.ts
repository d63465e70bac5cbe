/** Asks what-if on a node of a random model cluster, then applies the scenario and runs until the cluster is quiet. */
import { builtInFactories } from '@base-kv/balancers'
import type { Random } from '@base-kv/base'
import { type Configured, configure, FactoryRegistry, type Override, settingsOf } from '@base-kv/runtime/internal'
import { project, type Projection, type Scenario } from '@base-kv/control'
import { ModelNodes, seededRandom, VirtualTime } from '@base-kv/test-kit'
import { LoadedCluster } from '../src/balance/loaded-cluster.ts'
import type { Stream } from '../src/balance/workloads.ts'

const MIB = 1_048_576
/** Longer than any wait of a balancer under constant load: for a merge, or for the copy of a 256 MiB range. */
const QUIET_S = 700
const DETECTED_S = 6
const SETTLES_WITHIN_S = 3 * 3_600

export type ChangeKind = 'grow' | 'lose' | 'replace' | 'voters' | 'split' | 'merge' | 'loadSplit'
export type LoadKind = 'idle' | 'even' | 'skewed'

export interface Outcome {
  readonly ranges: number
  readonly lostQuorums: number
  /** By node, in ascending order: new nodes get random IDs, so nothing predicts which of two equal nodes gets a range. */
  readonly replicas: readonly number[]
  readonly mib: readonly number[]
  readonly copiedMib: number
}

export interface Trial {
  readonly about: string
  readonly load: LoadKind
  readonly rangesBefore: number
  readonly largestMib: number
  readonly projection: Projection
  readonly projected: Outcome
  readonly actual: Outcome
}

export async function runTrial(seed: number, change: ChangeKind, load: LoadKind): Promise<Trial> {
  const random = seededRandom(seed)
  const layout = layoutOf(random, change, load)
  const run = new Run(layout, random)
  run.settle()
  const rangesBefore = run.cluster.ranges.length
  const { scenario, rules } = changeOf(random, change, layout, run.cluster)
  const projection = await run.whatIf(scenario, rules)
  run.apply(scenario, rules, projection)
  run.settle()
  const { after, lostQuorums, moves } = projection
  return {
    about: JSON.stringify({ seed, load, ...layout, streams: undefined, scenario, rules }),
    load,
    rangesBefore,
    largestMib: Math.max(...run.cluster.ranges.map(({ size }) => size)) / MIB,
    projection,
    projected: {
      // A range that has lost all replicas is only among the lost quorums.
      ranges: new Set([...after.ranges.map(({ range }) => range), ...lostQuorums].map(({ id }) => id)).size,
      lostQuorums: lostQuorums.length,
      replicas: ascending(after.nodes.map(({ replicas }) => replicas)),
      mib: ascending(after.nodes.map(({ bytes }) => Math.round(bytes / MIB))),
      copiedMib: Math.round(sum(moves.map(({ bytes }) => bytes)) / MIB),
    },
    actual: run.outcome(),
  }
}

interface Layout {
  readonly nodes: number
  readonly ranges: number
  readonly mib: number
  /** 0: none is set. */
  readonly zones: number
  readonly machines: number
  readonly keysPerSecond: number
  readonly streams: readonly Stream[]
}

/** By the balancer's short name. */
type Rules = Readonly<Record<string, Override['rules']>>

const between = (random: Random, least: number, most: number): number => least + random.below(most - least + 1)

function layoutOf(random: Random, change: ChangeKind, load: LoadKind): Layout {
  const nodes = between(random, change === 'lose' || change === 'voters' ? 5 : 3, change === 'grow' ? 5 : 8)
  const domains = random.below(3)
  const keysPerSecond = load === 'idle' ? 0 : between(random, 2_000, 12_000)
  const stream = {
    keysPerSecond,
    writeShare: between(random, 1, 5) / 10,
    costPerKey: 1,
    shareBefore: (position: number) => (load === 'skewed' ? Math.min(1, 8 * position) : position),
  }
  return {
    nodes,
    // With few and small ranges, load is what makes them split.
    ranges: between(random, change === 'merge' ? 6 : 1, load === 'idle' ? 12 : 3),
    mib: load === 'idle' ? 64 * between(random, 100, 1_200) : between(random, 100, 300),
    zones: domains === 1 ? 3 : 0,
    machines: domains === 2 ? between(random, 3, 4) : 0,
    keysPerSecond,
    streams: load === 'idle' ? [] : [stream],
  }
}

function changeOf(
  random: Random,
  change: ChangeKind,
  { nodes, zones, machines, mib, keysPerSecond }: Layout,
  { ranges }: LoadedCluster,
): { scenario: Scenario; rules: Rules } {
  const anyNode = () => `n${between(random, 1, nodes)}`
  const newNode = () => ({
    ...(zones > 0 && random.below(2) === 0 && { zone: `z${random.below(zones + 1)}` }),
    ...(machines > 0 && { machine: `m${random.below(machines + 2)}` }),
  })
  const meanBytes = (mib * MIB) / ranges.length
  switch (change) {
    case 'grow':
      return { scenario: { newNodes: Array.from({ length: between(random, 1, 4) }, newNode) }, rules: {} }
    case 'replace':
      return { scenario: { loseNodes: [anyNode()], newNodes: [newNode()] }, rules: {} }
    case 'lose': {
      const domain = zones > 0 ? { loseZones: ['z1'] } : machines > 0 ? { loseMachines: ['m1'] } : {}
      const loseNodes = Array.from({ length: between(random, zones + machines > 0 ? 0 : 1, 2) }, anyNode)
      return { scenario: { ...domain, loseNodes }, rules: {} }
    }
    case 'voters':
      return { scenario: {}, rules: { 'replica-count': { votersPerRange: random.below(3) === 0 ? 1 : 5 } } }
    case 'split': {
      const maxSizePerRange = Math.round((meanBytes * between(random, 14, 45)) / 100)
      return { scenario: {}, rules: { 'range-split': { maxSizePerRange } } }
    }
    case 'loadSplit': {
      const maxLoadPerRange = Math.round(((keysPerSecond / ranges.length) * between(random, 26, 45)) / 100)
      return { scenario: {}, rules: { 'range-split': { maxLoadPerRange, maxRangesPerStore: 100 } } }
    }
    case 'merge': {
      const maxSizeToMerge = Math.round((meanBytes * between(random, 21, 50)) / 10)
      return {
        scenario: {},
        rules: { 'range-merge': { maxSizeToMerge }, 'range-split': { maxSizePerRange: 4 * maxSizeToMerge } },
      }
    }
  }
}

class Run {
  readonly cluster: LoadedCluster
  readonly #nodes: ModelNodes
  readonly #time = new VirtualTime(0)
  readonly #balancers: readonly Configured[]
  readonly #isIdle: boolean
  #second = 0
  #changedS = 0
  #commands = 0
  #copiedBytes = 0

  /** Starts with three nodes, so that the balancers themselves produce the layout. */
  constructor({ nodes, ranges, mib, zones, machines, streams }: Layout, random: Random) {
    const time = this.#time
    const workload = { name: '', about: '', seconds: 0, nodes: 3, ranges, phaseS: Number.POSITIVE_INFINITY }
    this.cluster = new LoadedCluster(
      { ...workload, streams: () => streams, bytes: () => mib * MIB },
      { clock: time, random },
    )
    this.#isIdle = streams.length === 0
    const placeOf = (n: number) => ({
      ...(zones > 0 && { zone: `z${n % zones}` }),
      ...(machines > 0 && { machine: `m${n % machines}` }),
    })
    for (const [n, store] of this.cluster.stores) Object.assign(store, placeOf(n))
    this.#balancers = configure(new FactoryRegistry(builtInFactories(4)), 'kv.store', { named: null }).balancers
    this.#nodes = new ModelNodes(
      this.cluster,
      { balancers: this.#balancers, gossipMs: 500, copyMs: 4_000 },
      {
        time,
        random,
        onLandscape: (n, landscape) => this.cluster.observe(n, landscape),
        onEnd: ({ range }, _result, copies) => {
          this.#changedS = this.#second
          this.#commands++
          this.#copiedBytes += copies * (this.cluster.rangeOf(range)?.size ?? 0)
        },
      },
    )
    this.cluster.onMerge = ({ size }, copies) => (this.#copiedBytes += copies * size)
    for (let n = 4; n <= nodes; n++) this.#start(n, placeOf(n))
  }

  /** Runs until no command has ended for `QUIET_S`. Constant load needs no finer steps once it has been measured. */
  settle(): void {
    const untilS = this.#second + SETTLES_WITHIN_S
    this.#changedS = this.#second
    while (this.#second - this.#changedS < QUIET_S) {
      if (this.#second > untilS) throw new Error('the cluster does not converge')
      const quietS = this.#second - this.#changedS
      const isMeasuring = quietS < (this.#isIdle ? 10 : 20) || this.#second % 5 !== 0
      this.#step(isMeasuring ? 1 : 5 * Math.floor(quietS / 10))
    }
  }

  whatIf(scenario: Scenario, rules: Rules): Promise<Projection> {
    const overrides = this.#overridesOf(rules)
    const snapshot = this.#nodes.controller(1).snapshot()
    const instances = snapshot.instances.map((instance, i) => ({
      ...instance,
      ...settingsOf(this.#balancers[i]!, overrides.get(instance.factory.className)),
    }))
    const timers = { after: (_ms: number, run: () => void) => (queueMicrotask(run), () => {}) }
    return project(
      { ...snapshot, instances },
      scenario,
      { clock: this.#time, timers },
      { isChange: overrides.size > 0 },
    )
  }

  /** @param projection gives the zones of the new nodes that the scenario leaves open */
  apply(scenario: Scenario, rules: Rules, { after }: Projection): void {
    const { loseNodes = [], loseMachines = [], loseZones = [], newNodes = [] } = scenario
    const last = this.cluster.stores.size
    this.#copiedBytes = 0
    for (const [n, { zone = '', machine = '' }] of this.cluster.stores)
      if (loseNodes.includes(`n${n}`) || loseZones.includes(zone) || loseMachines.includes(machine)) this.#nodes.kill(n)
    // What-if assumes that a loss has been detected when the new nodes join.
    if (this.cluster.stores.size < last) for (let s = 0; s < DETECTED_S; s++) this.#step(1)
    for (const [i, place] of newNodes.entries()) {
      const zone = after.nodes.find(({ node }) => node === `new-${i + 1}`)?.zone
      this.#start(last + i + 1, { ...(zone && { zone }), ...place })
    }
    this.#nodes.overrides(this.#overridesOf(rules))
  }

  outcome(): Outcome {
    const { ranges, stores } = this.cluster
    const hosted = [...stores.keys()].map((n) =>
      ranges.filter(({ voters, learners }) => voters.includes(n) || learners.includes(n)),
    )
    return {
      ranges: ranges.length,
      lostQuorums: ranges.filter(({ leader }) => leader === 0).length,
      replicas: ascending(hosted.map(({ length }) => length)),
      mib: ascending(hosted.map((own) => Math.round(sum(own.map(({ size }) => size)) / MIB))),
      copiedMib: Math.round(this.#copiedBytes / MIB),
    }
  }

  #step(seconds: number): void {
    const [untilS, commands] = [this.#second + seconds, this.#commands]
    // A command ends a long step, so that its effect is measured at once.
    do {
      this.cluster.serve(this.#second++)
      this.#nodes.pass(1_000)
    } while (this.#second < untilS && this.#commands === commands)
    for (const n of this.cluster.stores.keys())
      if ((seconds > 1 || this.#second % 5 === n % 5) && this.cluster.report(n).hasChanged) this.#nodes.says(n)
  }

  #start(n: number, place: object): void {
    this.#nodes.start(n)
    Object.assign(this.cluster.stores.get(n)!, place)
  }

  #overridesOf(rules: Rules): Map<string, Override> {
    return new Map(
      this.#balancers.flatMap(({ factory: { className, shortName } }) =>
        rules[shortName] ? [[className, { rules: rules[shortName] }]] : [],
      ),
    )
  }
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)
const ascending = (values: readonly number[]): number[] => values.toSorted((a, b) => a - b)
