/** The events of a balancer run. */
import type { Random } from '@base-kv/base'
import type { SplitHint } from '@base-kv/landscape'
import type { ModelCluster, ModelNodes } from '@base-kv/test-kit'

export interface StoreSite {
  readonly model: ModelCluster
  readonly nodes: ModelNodes
  readonly random: Random
  note(line: string): void
  zoneOf(store: number): string | undefined
}

export interface EventSite extends StoreSite {
  /** Sets the target number of voters per range. */
  setVoterTarget(count: number): void
  /** Disables or re-enables all balancers. */
  disable(isDisabled: boolean): void
}

export interface ClusterEvent<Site = EventSite> {
  readonly name: string
  /** Whether the minimum number of moves is known, because no replica is created and lost again during the event. */
  readonly isPlain: boolean
  happen(site: Site): void
}

const comes: ClusterEvent<StoreSite> = {
  name: 'stores come',
  isPlain: true,
  happen({ model, nodes, random, zoneOf }) {
    for (let count = 1 + random.below(3); count > 0; count--) {
      let n = 1
      while (model.hasKnown(n)) n++
      nodes.start(n, zoneOf(n))
      nodes.pass(random.below(2_000))
    }
  },
}

const dies: ClusterEvent<StoreSite> = {
  name: 'a store dies for good',
  isPlain: true,
  happen({ model, nodes, random }) {
    const spare = [...model.stores.keys()].filter((n) => canSpare(model, n))
    if (spare.length > 0) nodes.kill(one(random, spare))
  },
}

const restarts: ClusterEvent<StoreSite> = {
  name: 'a store restarts',
  isPlain: true,
  happen: (site) => restart(site, one(site.random, [...site.model.stores.keys()])),
}

const flaps: ClusterEvent<StoreSite> = {
  name: 'a store comes and goes',
  isPlain: true,
  happen(site) {
    const n = one(site.random, [...site.model.stores.keys()])
    for (let times = 2 + site.random.below(4); times > 0; times--) {
      restart(site, n)
      site.nodes.pass(site.random.below(90_000))
    }
  },
}

const hangs: ClusterEvent<StoreSite> = {
  name: 'a disk hangs',
  isPlain: true,
  happen({ model, nodes, random }) {
    const n = one(random, [...model.stores.keys()])
    const store = model.stores.get(n)
    if (store === undefined) return
    store.stalledMs = 10_000
    nodes.says(n)
    nodes.pass(random.below(120_000))
    store.stalledMs = 0
    nodes.says(n)
  },
}

const leaves: ClusterEvent<StoreSite> = {
  name: 'a store leaves for good',
  isPlain: true,
  happen({ model, nodes, random, note }) {
    const n = one(random, [...model.stores.keys()])
    const store = model.stores.get(n)
    if (store === undefined || [...model.stores.values()].filter(({ leaving }) => leaving === 'no').length < 2) return
    store.leaving = 'forGood'
    note(`${n} leaves`)
    nodes.says(n)
  },
}

const loadMoves: ClusterEvent = {
  name: 'the load moves',
  isPlain: false,
  happen({ model, nodes, random }) {
    for (const range of model.ranges) {
      range.hints = random.below(3) === 0 ? [loadOf(random, range.start)] : []
      nodes.changed(range)
    }
  },
}

const wishes: ClusterEvent = {
  name: 'operators want other voters',
  isPlain: false,
  happen({ random, setVoterTarget }) {
    setVoterTarget(one(random, [1, 3, 5]))
  },
}

/** The events that change no rule and no load. */
export const storeEvents = [comes, dies, restarts, flaps, hangs, leaves]
const single: readonly ClusterEvent[] = [...storeEvents, loadMoves, wishes]

const pauses: ClusterEvent = {
  name: 'balancers are disabled for a while',
  isPlain: false,
  happen(site) {
    site.disable(true)
    for (let count = 1 + site.random.below(3); count > 0; count--) {
      one(site.random, single).happen(site)
      site.nodes.pass(site.random.below(100_000))
    }
    site.disable(false)
  },
}

const crowds: ClusterEvent = {
  name: 'one thing after another',
  isPlain: false,
  happen(site) {
    for (let count = 2 + site.random.below(4); count > 0; count--) {
      one(site.random, single).happen(site)
      site.nodes.pass(site.random.below(100_000))
    }
  },
}

export const clusterEvents: readonly ClusterEvent[] = [...single, pauses, crowds]

/** Restarts within the grace period after which its replicas would be replaced. */
function restart({ model, nodes, random, zoneOf }: StoreSite, n: number): void {
  if (!model.stores.has(n)) return
  nodes.kill(n)
  nodes.pass(1_000 + random.below(50_000))
  nodes.start(n, zoneOf(n))
}

/** Whether every range keeps a majority without it. */
const canSpare = (model: ModelCluster, n: number): boolean =>
  model.ranges.every(
    ({ voters }) => 2 * voters.filter((one) => one !== n && model.stores.has(one)).length > voters.length,
  )

function loadOf(random: Random, start: string): SplitHint {
  const requests = random.below(20_000)
  return {
    type: 'kv_io_mutation',
    load: {
      ioDensity: random.below(150),
      ioLatencyNanos: 1_000,
      avgLatencyNanos: 1_000,
      reads: 0,
      writes: requests,
      bytes: requests,
      keys: 100,
      rate: requests / 5,
      sustainedRate: requests / 5,
      splitShare: random.below(3) === 0 ? 0.5 : 0,
    },
    splitKey: new TextEncoder().encode(start === '' ? '0' : `${start}m`),
  }
}

const one = <T>(random: Random, from: readonly T[]): T => from[random.below(from.length)] as T
