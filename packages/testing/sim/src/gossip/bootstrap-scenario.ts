/**
 * The worst first minute of a new cluster: more nodes than expected start in any order, and are partitioned, paused, killed,
 * restarted and wiped. There must never be two first ranges, and in the end exactly one.
 */
import { type BootstrapNode, BootstrapWorld } from './bootstrap-world.ts'
import type { GossipResult, GossipScenario } from './gossip-scenarios.ts'

const FIRST_MINUTE_MS = 60_000

export const bootstrap: GossipScenario = {
  name: 'bootstrap',
  promise: 'empty nodes bootstrap exactly one first range',
  run(seed, scale) {
    const runs = scale === 'test' ? 200 : 5_000
    let slowest = 0
    let nodes = 0
    for (let i = 0; i < runs; i++) {
      const outcome = firstMinute(seed * 1_000_000 + i)
      if (outcome.violation !== null) return outcome
      slowest = Math.max(slowest, outcome.metrics['tookMs'] ?? 0)
      nodes += outcome.metrics['nodes'] ?? 0
    }
    return { violation: null, metrics: { runs, nodes, slowest } }
  },
}

function firstMinute(seed: number): GossipResult {
  const plan = new BootstrapWorld({ seed, expect: 1, seeds: [] }).prng
  const expect = plan.pick([1, 2, 3, 3, 3, 4, 5])
  const count = plan.integer(expect, 3 * expect + 1)
  const addresses = Array.from({ length: count }, (_, i) => `m${i + 1}:1`)
  const seeds = plan.shuffled(addresses).slice(0, plan.integer(1, Math.min(5, count)))
  // Add a seed that never responds. The others are still a majority.
  if (seeds.length > 1 && plan.chance(0.2)) seeds.push('nobody:1')
  const world = new BootstrapWorld({ seed, expect, seeds })
  const { prng } = world
  world.lossChance = prng.pick([0, 0.05, 0.2])
  world.answerLossChance = prng.pick([0, 0.1, 0.4])
  world.delayMaxMs = prng.pick([2, 50, 400])
  world.diskMaxMs = prng.pick([1, 20, 300])
  const cuts = new Set<string>()
  world.passes = (from, to) => !cuts.has(`${from.address} ${to.address}`)

  const within = prng.pick([10, 1_000, 30_000])
  for (const address of addresses) world.heap.after(prng.between(0, within), () => void world.begin(address))
  // Without faults, bootstrap is decided within a second of the last start, so that is when faults matter most.
  const until = prng.chance(0.2) ? FIRST_MINUTE_MS - 10_000 : within + 3_000
  for (let faults = prng.integer(0, 12); faults > 0; faults--) {
    const atMs = prng.chance(0.5) ? prng.between(0, until) : within + prng.between(0, 1_000)
    world.heap.after(atMs, () => fault(world, { addresses, seeds, cuts }))
  }
  const decidedEverywhere = (): boolean =>
    world.heap.now > until &&
    addresses.every((address) => world.nodes.get(address)?.member.state === 'up') &&
    [...world.nodes.values()].every(knows)
  // A node that knows the first range never creates another, so the run can stop.
  world.runUntil(FIRST_MINUTE_MS, decidedEverywhere)
  cuts.clear()
  world.lossChance = 0
  world.answerLossChance = 0
  const metrics = { seed, nodes: count, expect, seeds: seeds.length }
  const fail = (violation: string): GossipResult => ({ violation: `seed ${seed}: ${violation}`, metrics })
  const lost = (voters: readonly string[]): boolean => {
    const stores = new Set<string>([...world.disks.values()].map(({ store }) => store))
    return 2 * voters.filter((store) => stores.has(store)).length <= voters.length
  }
  const settled = (): boolean => {
    const [first] = [...world.nodes.values()].flatMap(({ bootstrapper: { first: one } }) => one ?? [])
    // A decision that was lost with a majority of its disks was never confirmed, and needs an operator.
    if (first && world.confirmed.size === 0 && lost(first.voters)) return true
    if (world.confirmed.size === 0) return false
    return [...world.nodes.values()].every(knows)
  }
  const tookMs = world.runUntil(2 * FIRST_MINUTE_MS, settled)
  if (world.confirmed.size > 1) return fail(`${world.confirmed.size} first ranges were confirmed`)
  if (world.created.size > 1) return fail(`${world.created.size} first ranges were made`)
  for (const voters of world.created.values()) {
    if (new Set(voters).size !== expect) return fail(`the first range has ${voters.length} voters`)
  }
  if (!Number.isFinite(tookMs)) {
    const waits = [...world.nodes.values()].map((one) => `${one.disk.address} ${one.bootstrapper.waitsFor}`)
    return fail(`nothing has begun: expect ${expect}, seeds ${seeds.join()}; ${waits.join('; ')}`)
  }
  return { violation: null, metrics: { ...metrics, tookMs } }
}

const knows = ({ bootstrapper: { first, joins }, disk }: BootstrapNode): boolean =>
  first !== null || joins !== null || disk.replica !== null

interface Scene {
  readonly addresses: readonly string[]
  readonly seeds: readonly string[]
  readonly cuts: Set<string>
}

function fault(world: BootstrapWorld, { addresses, seeds, cuts }: Scene): void {
  const { prng } = world
  const address = prng.pick(addresses)
  const node = world.nodes.get(address)
  const cutMs = prng.between(500, prng.pick([3_000, 10_000, 40_000]))
  switch (prng.pick(['kill', 'kill', 'pause', 'half', 'half', 'cut', 'wipe'] as const)) {
    case 'kill':
      if (node?.member.state !== 'up') return
      world.kill(node.member)
      return void world.heap.after(prng.pick([1, 500, 20_000]), () => void world.begin(address))
    case 'wipe':
      // Bootstrap guarantees nothing if a seed node loses its persisted promises.
      if (node?.member.state !== 'up' || seeds.includes(address)) return
      world.kill(node.member)
      world.wipe(address)
      return void world.heap.after(prng.pick([1, 500]), () => void world.begin(address))
    case 'pause':
      if (node?.member.state !== 'up') return
      world.pause(node.member)
      return void world.heap.after(prng.between(100, 15_000), () => world.resume(node.member))
    case 'half': {
      const half = new Set(prng.shuffled(addresses).slice(0, addresses.length >> 1))
      for (const from of addresses) {
        for (const to of addresses) if (half.has(from) !== half.has(to)) cuts.add(`${from} ${to}`)
      }
      return void world.heap.after(cutMs, () => cuts.clear())
    }
    case 'cut':
      cuts.add(`${address} ${prng.pick(addresses)}`)
      return void world.heap.after(cutMs, () => cuts.clear())
  }
}
