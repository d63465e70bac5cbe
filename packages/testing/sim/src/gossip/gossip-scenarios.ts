/**
 * The guarantees of membership and the replicated maps, each as a run with a verdict and measurements. `npm test` uses the
 * scale 'test', and `npm run sim -- --gossip` uses 'full'.
 */
import { type GossipMember, GossipWorld } from './gossip-world.ts'

export interface GossipResult {
  /** null if every invariant held. */
  readonly violation: string | null
  readonly metrics: Readonly<Record<string, number>>
}

export type Scale = 'test' | 'full'

export interface GossipScenario {
  readonly name: string
  readonly promise: string
  run(seed: number, scale: Scale): GossipResult
}

const MINUTE = 60_000
const HOUR = 60 * MINUTE

/** `count` members that know each other. */
function settled(world: GossipWorld, count: number, options: { skewHours?: number } = {}): GossipMember[] {
  const members = Array.from({ length: count }, (_, i) => {
    const hours = options.skewHours ?? 0
    return world.start(`m${i + 1}:1`, ['m1:1', 'm2:1'], { skewMs: world.prng.between(-hours, hours) * HOUR })
  })
  world.runUntil(30_000, () => members.every((member) => world.sees(member, members)))
  return members
}

const result = (violation: string | null, metrics: Readonly<Record<string, number>>): GossipResult => ({
  violation,
  metrics,
})

function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? 0
}

/** No healthy member is suspected under 5% loss, because the reliable probe succeeds. */
const peace: GossipScenario = {
  name: 'peace',
  promise: 'no healthy member is suspected or dead under 5 % loss',
  run(seed, scale) {
    const world = new GossipWorld(seed)
    const members = settled(world, scale === 'test' ? 16 : 64)
    let suspected = 0
    let dead = 0
    world.onSighting = ({ state }) => {
      if (state === 'suspect') suspected++
      if (state === 'dead') dead++
    }
    world.lossChance = 0.05
    const before = world.packetBytes
    const ms = scale === 'test' ? HOUR : 24 * HOUR
    world.run(ms)
    const together = members.every((member) => world.sees(member, members))
    const violation =
      dead > 0
        ? `${dead} times a healthy member was dead`
        : suspected > 0
          ? `${suspected} times a healthy member was suspected`
          : together
            ? null
            : 'members lost sight of each other'
    const bytesPerSecond = Math.round((world.packetBytes - before) / members.length / (ms / 1000))
    return result(violation, { members: members.length, hours: ms / HOUR, suspected, dead, bytesPerSecond })
  },
}

/** Kills one member at a time. */
function deaths(name: string, counts: readonly number[], targetMs: number): GossipScenario {
  return {
    name,
    promise: `all survivors notice a death within ${targetMs} ms (p99), with ${counts.join(', ')} members`,
    run(seed, scale) {
      const took: number[] = []
      const resurrections: string[] = []
      const kills = scale === 'test' ? 20 : 200
      for (const count of counts) {
        const world = new GossipWorld(seed + count)
        settled(world, count)
        world.lossChance = 0.01
        // Members whose death all others have detected.
        const dead = new Set<string>()
        world.onSighting = ({ host, state, seer }) => {
          if (dead.has(host) && state !== 'dead' && state !== 'left') resurrections.push(`${host} at ${seer.host}`)
        }
        for (let i = 0; i < kills; i++) {
          world.run(world.prng.between(2_000, 4_000))
          const killed = world.prng.pick(world.up)
          world.kill(killed)
          const survivors = world.up
          const unseen = (one: GossipMember): boolean => {
            const state = world.stateOf(one, killed.host)
            return state === 'alive' || state === 'suspect'
          }
          took.push(world.runUntil(60_000, () => !survivors.some(unseen)))
          dead.add(killed.host)
          world.start(`again${count}-${i}:1`, [world.prng.pick(survivors).address])
        }
      }
      const p99 = percentile(took, 0.99)
      const violation =
        p99 > targetMs
          ? `p99 is ${p99} ms`
          : resurrections.length > 0
            ? `dead members came back: ${resurrections[0]}`
            : null
      return result(violation, { kills: took.length, p50: percentile(took, 0.5), p99, worst: Math.max(...took) })
    },
  }
}

/** Short and long partitions into two halves, after which membership and maps must converge. */
const partition: GossipScenario = {
  name: 'partition',
  promise: 'membership and maps converge within 30 s after a partition of any length',
  run(seed, scale) {
    const world = new GossipWorld(seed)
    const count = scale === 'test' ? 10 : 50
    const members = settled(world, count, { skewHours: 5 })
    for (const member of members) world.write(member, 'before', Uint8Array.of(1))
    world.lossChance = 0.02
    const took: number[] = []
    for (const cutMs of scale === 'test' ? [20_000, 5 * MINUTE] : [20_000, 5 * MINUTE, 3 * HOUR]) {
      const half = new Set(world.prng.shuffled(members).slice(0, Math.floor(count / 2)))
      world.passes = (from, to) => half.has(from) === half.has(to)
      world.run(cutMs)
      for (const member of members) {
        world.write(member, 'before', null)
        world.write(member, `cut ${took.length}`, Uint8Array.of(took.length))
      }
      world.passes = () => true
      const agree = (): boolean => {
        const entries = world.entries(members[0] as GossipMember)
        return members.every((member) => world.sees(member, members) && world.entries(member) === entries)
      }
      took.push(world.runUntil(2 * MINUTE, agree))
    }
    const worst = Math.max(...took)
    const [first] = members
    const back = first ? world.entries(first).includes('before') : false
    const violation = worst > 30_000 ? `it took ${worst} ms` : back ? 'a deleted entry came back' : null
    return result(violation, { members: count, worst })
  },
}

/** Guests join and leave, most of them gracefully. */
const churn: GossipScenario = {
  name: 'churn',
  promise: 'no stale member after 10,000 joins and leaves, a leave reaches all members in 1 s, tables stay bounded',
  run(seed, scale) {
    const world = new GossipWorld(seed)
    const residents = settled(world, 5)
    const total = scale === 'test' ? 600 : 10_000
    const at = 20
    world.lossChance = 0.01
    world.delayMaxMs = 40
    const leftAt = new Map<string, number>()
    const late: string[] = []
    world.onSighting = ({ host, state, atMs, seer }) => {
      const left = leftAt.get(host)
      if (left !== undefined && state === 'alive' && atMs > left + 1_000) late.push(`${host} at ${seer.host}`)
    }
    let slowest = 0
    for (let come = 0; come < total; come += at) {
      const guests = Array.from({ length: at }, (_, i) => world.start(`g${come + i}:1`, ['m1:1', 'm2:1', 'm3:1']))
      const everybody = [...residents, ...guests]
      const met = world.runUntil(20_000, () => everybody.every((one) => world.sees(one, everybody)))
      if (late.length > 0) break
      if (!Number.isFinite(met)) return result('guests were not taken in', { joins: come })
      for (const guest of guests) world.write(guest, 'here', Uint8Array.of(1))
      const leaving = guests.slice(1)
      for (const guest of leaving) {
        leftAt.set(guest.host, world.heap.now)
        world.leave(guest)
      }
      const gone = (one: GossipMember): boolean =>
        leaving.every(({ host }) => world.stateOf(one, host) === 'left' || world.stateOf(one, host) === undefined)
      slowest = Math.max(
        slowest,
        world.runUntil(10_000, () => residents.every(gone)),
      )
      world.run(700)
      // One of them is killed instead.
      const [killed] = guests
      if (killed) world.kill(killed)
    }
    const clean = world.runUntil(2 * MINUTE, () => residents.every((one) => world.sees(one, residents)))
    const ghosts = residents.some((one) =>
      [...one.core.replicator.maps.owners].some((owner) => world.host(owner)?.state === 'down'),
    )
    // The killed ones' entries are kept for a minute.
    if (ghosts) world.run(70_000)
    const entries = new Set(residents.flatMap((one) => [...one.core.replicator.maps.owners])).size
    const malformed = world.members.reduce((sum, { core }) => sum + core.swim.counts.malformed, 0)
    const table = Math.max(...residents.map((one) => one.core.swim.members().length))
    const violation =
      late.length > 0
        ? `who had left came back: ${late[0]}`
        : slowest > 1_000
          ? `a goodbye took ${slowest} ms`
          : !Number.isFinite(clean)
            ? 'ghosts stay'
            : entries > residents.length
              ? `entries of ${entries - residents.length} that are gone stay`
              : table > 3_000
                ? `a table has ${table} members`
                : malformed > 0
                  ? `${malformed} messages could not be read`
                  : null
    return result(violation, { joins: total, slowestGoodbye: slowest, table })
  },
}

/** One process is paused while the others run. */
const pauses: GossipScenario = {
  name: 'pauses',
  promise:
    'a paused member rejoins within 30 s and suspects no other; a new process at an old address replaces it in 5 s',
  run(seed, scale) {
    const blamed: string[] = []
    let slowest = 0
    let replaced = 0
    for (let round = 0; round < (scale === 'test' ? 60 : 600); round++) {
      const world = new GossipWorld(seed + round)
      const count = world.prng.integer(3, 12)
      const members = settled(world, count)
      world.lossChance = 0.02
      const paused = world.prng.pick(members)
      world.onSighting = ({ seer, state, host }) => {
        if (seer === paused && (state === 'suspect' || state === 'dead')) blamed.push(`${host} by ${seer.host}`)
      }
      // A random delay, so that the pause can occur while it awaits a response.
      world.run(world.prng.between(0, 2_000))
      world.pause(paused)
      world.run(world.prng.between(500, 60_000))
      world.resume(paused)
      slowest = Math.max(
        slowest,
        world.runUntil(MINUTE, () => members.every((one) => world.sees(one, members))),
      )
      const killed = world.prng.pick(members)
      world.onSighting = () => {}
      world.kill(killed)
      const again = world.start(killed.address, ['m1:1', 'm2:1', 'm3:1'])
      const now = [...members.filter((one) => one !== killed), again]
      replaced = Math.max(
        replaced,
        world.runUntil(MINUTE, () => now.every((one) => world.sees(one, now))),
      )
    }
    const violation =
      blamed.length > 0
        ? `a paused process suspected ${blamed[0]}`
        : slowest > 30_000
          ? `it took ${slowest} ms to be back`
          : replaced > 5_000
            ? `it took ${replaced} ms until the old process was replaced`
            : null
    return result(violation, { slowest, replaced })
  },
}

/** Two clusters on one network, addresses reused between them. */
const strangers: GossipScenario = {
  name: 'strangers',
  promise: 'two clusters never mix, also when one gets the addresses of the other',
  run(seed) {
    const world = new GossipWorld(seed)
    const ours = settled(world, 4)
    const theirs = Array.from({ length: 3 }, (_, i) => world.start(`x${i}:1`, ['x0:1', 'm1:1'], { cluster: 'other' }))
    world.run(20_000)
    const [last] = ours.splice(3, 1)
    if (last) {
      world.kill(last)
      theirs.push(world.start(last.address, ['x0:1'], { cluster: 'other' }))
    }
    world.run(MINUTE)
    const apart = ours.every((one) => world.sees(one, ours)) && theirs.every((one) => world.sees(one, theirs))
    const foreign = [...ours, ...theirs].reduce((sum, { core }) => sum + core.swim.counts.foreign, 0)
    return result(apart ? (foreign > 0 ? null : 'nothing foreign was counted') : 'the clusters mixed', { foreign })
  },
}

/** The traffic of an idle node, in bytes per second. */
export function idleGossipCost(members: number, seed = 1): number {
  const world = new GossipWorld(seed)
  for (let i = 1; i <= members; i++) world.start(`m${i}:1`, ['m1:1', 'm2:1'])
  world.acquaint()
  // Maps are compared by a digest of fixed size, so a few entries represent any number.
  for (const member of world.members.slice(0, 30)) world.write(member, 's/store', new Uint8Array(200))
  // Wait until all updates have spread and are no longer broadcast.
  world.run(MINUTE)
  const before = world.packetBytes + world.callBytes
  // In a large cluster, rare events occur often enough in a shorter time.
  const ms = members < 300 ? 2 * MINUTE : MINUTE / 3
  world.run(ms)
  return Math.round((world.packetBytes + world.callBytes - before) / members / (ms / 1_000))
}

const cost: GossipScenario = {
  name: 'cost',
  promise: 'an idle node sends under 2 kB/s, nearly independent of cluster size',
  run(seed, scale) {
    const counts = scale === 'test' ? [3, 16, 100] : [3, 16, 100, 300, 1_000]
    const metrics = Object.fromEntries(counts.map((count) => [`bytesPerSecondOf${count}`, idleGossipCost(count, seed)]))
    const most = Math.max(...Object.values(metrics))
    return result(most > 2_000 ? `a node sends ${most} bytes a second` : null, metrics)
  },
}

export const gossipScenarios: readonly GossipScenario[] = [
  peace,
  deaths('deaths of few', [2, 3, 5], 6_000),
  deaths('deaths of 50', [50], 6_000),
  partition,
  churn,
  pauses,
  strangers,
  cost,
]
