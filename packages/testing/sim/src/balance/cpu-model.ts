/**
 * What clients get from nodes with limited CPU time. Costs are in units of load, and fitted to `npm run bench -- --suite scale`
 * (test/cpu-model.test.ts has the comparison).
 *
 * A node pays for each request, and for each round: a log entry for every range with a write, and messages for every leader and
 * follower that have a request. A plain call also costs the node that receives it, which forwards it to the leader. The time that the requests leave decides how long a round takes, so latency rises towards
 * saturation. Clients keep a limited number of requests in flight, so they are served less once that number is reached.
 */

export interface NodeSize {
  /** The CPU limit of the main thread. */
  readonly cores: number
  /** Units per second. */
  readonly capacity: number
}

export const CAPPED_CORE: NodeSize = { cores: 0.2, capacity: 6_500 }
export const WHOLE_CORE: NodeSize = { cores: 1, capacity: 50_000 }
/** A faster processor, whose time is mostly idle while few clients wait for the disk and the network. */
export const FAST_CORE: NodeSize = { cores: 1, capacity: 175_000 }
/** A follower's part of the leader's cost of a write or log entry. */
export const FOLLOWER_SHARE = 0.75
const ENTRY_COST = 18
/** For each end of a link whose messages carry entries, which the follower must sync. */
const APPEND_COST = 36
/** The same if they only confirm reads, and if they forward calls. */
const CONFIRM_COST = 4
const FORWARD_COST = 4
/** For the node that receives a plain call. */
const CALL_COST = 8
/**
 * Several leaders are never equally fast, and the requests in flight gather at the one that is slowest at the moment. This is how
 * much longer a request takes if each goes to another leader.
 */
const SPREAD_DELAY = 0.5
/** The network and the disk. */
const FIXED_LATENCY_S = 0.002
/** Clients that get all that they ask for send together, as `base-kv load` does. The others send whenever they have an answer. */
const TICK_S = 0.01
const IN_FLIGHT = 512
const STEPS = 20

export interface Requests {
  readonly keysPerSecond: number
  readonly work: number
}

export interface ServedRange {
  /** 0 if there is none. */
  readonly leader: number
  readonly followers: readonly number[]
  readonly reads: Requests
  readonly writes: Requests
}

export interface Resources {
  /** The live nodes. */
  readonly nodes: readonly number[]
  readonly size?: NodeSize
  readonly inFlight?: number
  /** The nodes over which clients of plain gRPC spread their calls. By default they use the library, which calls the leaders. */
  readonly called?: readonly number[]
  /** As a share of the capacity. */
  readonly speedOf?: (node: number) => number
  /** The share of a node's CPU time that is not available for requests. */
  readonly otherUsage?: (node: number) => number
}

export interface Service {
  /** Of the offered load. */
  readonly share: number
  readonly keysPerSecond: number
  readonly latencyMs: number
  readonly roundsPerSecond: number
  /** Of each node's CPU time. */
  readonly usage: ReadonlyMap<number, number>
}

interface NodeCost {
  readonly capacity: number
  available: number
  /** Per second, of the offered load. */
  work: number
  perRound: number
  /** The share of the requests that wait for this node. */
  visits: number
}

/** The keys per second that one leader and one follower have in common. */
interface Flow {
  readonly keys: number
  readonly written: number
}

export function serviceOf(all: readonly ServedRange[], resources: Resources): Service {
  const { inFlight: inFlightMax = IN_FLIGHT } = resources
  const ranges = all.filter(({ leader }) => leader !== 0)
  const offered = keysOf(ranges)
  if (offered === 0) return { share: 1, keysPerSecond: 0, latencyMs: 0, roundsPerSecond: 0, usage: new Map() }
  let costs = costsOf(ranges, resources, offered, inFlightMax)
  const sameLeader = [...Map.groupBy(ranges, ({ leader }) => leader).values()].reduce(
    (sum, led) => sum + (keysOf(led) / offered) ** 2,
    0,
  )
  const spread = 1 + SPREAD_DELAY * (1 - sameLeader)
  const latencyAt = (share: number): number => {
    let seconds = FIXED_LATENCY_S
    for (const { available, work, perRound, visits } of costs.values())
      if (visits > 0) seconds += (visits * perRound) / Math.max(1e-9, available - share * work)
    return seconds * spread
  }
  // By Little's law, the requests in flight are the rate times the latency.
  let share = 1
  if (offered * latencyAt(1) > inFlightMax) {
    let low = 0
    let high = 1
    for (let step = 0; step < STEPS; step++) {
      const middle = (low + high) / 2
      if (middle * offered * latencyAt(middle) > inFlightMax) high = middle
      else low = middle
    }
    share = low
  } else {
    // Fewer requests in flight reach fewer ranges in a round.
    for (let step = 0; step < STEPS / 4; step++)
      costs = costsOf(ranges, resources, offered, Math.max(1, offered * latencyAt(1)))
  }
  const latencyS = latencyAt(share)
  // A request waits for a round on its leader and one on a follower. The other leaders go on while it waits for a slow one.
  const roundsPerSecond = Math.min(
    share * offered,
    share < 1 ? Infinity : 1 / TICK_S,
    2 / (latencyS / spread + FIXED_LATENCY_S),
  )
  const usageOf = ({ capacity, available, work, perRound }: NodeCost): number =>
    Math.min(1, (capacity - available + share * work + roundsPerSecond * perRound) / capacity)
  const usage = new Map([...costs].map(([n, cost]) => [n, usageOf(cost)]))
  return { share, keysPerSecond: share * offered, latencyMs: 1_000 * latencyS, roundsPerSecond, usage }
}

const keysOf = (ranges: readonly ServedRange[]): number =>
  ranges.reduce((sum, { reads, writes }) => sum + reads.keysPerSecond + writes.keysPerSecond, 0)

function costsOf(
  ranges: readonly ServedRange[],
  { nodes, called = [], size: { capacity } = WHOLE_CORE, speedOf = () => 1, otherUsage = () => 0 }: Resources,
  offered: number,
  inFlight: number,
): Map<number, NodeCost> {
  const costs = new Map(
    nodes.map((n) => {
      const own = capacity * speedOf(n)
      return [n, { capacity: own, available: own * (1 - otherUsage(n)), work: 0, perRound: 0, visits: 0 }]
    }),
  )
  const inRound = (keysPerSecond: number): number => 1 - Math.exp((-inFlight * keysPerSecond) / offered)
  const links = new Map<NodeCost, Map<NodeCost, Flow>>()
  for (const { leader, followers, reads, writes } of ranges) {
    const own = costs.get(leader) as NodeCost
    const others = followers.flatMap((n) => costs.get(n) ?? [])
    const keys = reads.keysPerSecond + writes.keysPerSecond
    const entry = ENTRY_COST * inRound(writes.keysPerSecond)
    const flows = links.get(own) ?? new Map<NodeCost, Flow>()
    links.set(own, flows)
    own.work += reads.work + writes.work
    own.perRound += entry
    own.visits += keys / offered
    for (const other of others) {
      other.work += FOLLOWER_SHARE * writes.work
      other.perRound += FOLLOWER_SHARE * entry
      other.visits += keys / offered / others.length
      const flow = flows.get(other) ?? { keys: 0, written: 0 }
      flows.set(other, { keys: flow.keys + keys, written: flow.written + writes.keysPerSecond })
    }
  }
  for (const [leader, flows] of links)
    for (const [follower, { keys, written }] of flows)
      for (const end of [leader, follower])
        end.perRound += APPEND_COST * inRound(written) + CONFIRM_COST * (inRound(keys) - inRound(written))
  for (const receiver of called.flatMap((n) => costs.get(n) ?? [])) {
    receiver.work += (CALL_COST * offered) / called.length
    for (const [n, led] of Map.groupBy(ranges, ({ leader }) => leader)) {
      const leader = costs.get(n) as NodeCost
      if (leader === receiver) continue
      const keys = keysOf(led) / called.length
      receiver.visits += keys / offered
      for (const end of [receiver, leader]) end.perRound += FORWARD_COST * inRound(keys)
    }
  }
  return costs
}
