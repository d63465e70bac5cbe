/** Derives events from two successive placements. A change that is undone between them leaves no event. */
import { compareKeys, shortRangeId } from '@base-kv/base'
import { parseBytes } from '@base-kv/client/internal'
import type { Failover } from '@base-kv/landscape'
import type { LeaderChange } from './leader-changes.ts'
import type { PlacedRange, Placement } from './placement.ts'

/** Keeps one failure in a large cluster from displacing the whole timeline. */
const RANGE_EVENTS_PER_KIND_MAX = 10
const KEY_CHARS_MAX = 64

const summaries = {
  unavailable: 'ranges became unavailable',
  election: 'ranges elected a leader',
  transfer: 'ranges were handed to another leader',
  split: 'ranges were created by splits',
  merge: 'ranges were merged into others',
  move: 'ranges changed their replicas',
}

export interface ClusterEvent {
  readonly atMs: number
  readonly kind: 'down' | 'up' | 'removed' | 'drain' | 'undrain' | 'decommission' | keyof typeof summaries
  readonly message: string
  readonly node?: string
  readonly range?: string
  /** For an election, if the new leader has reported it. For several, the longest time, and whether any range was idle. */
  readonly failover?: Failover
}

type Change = Omit<ClusterEvent, 'atMs'>

/** @param departing the stores that are known to leave permanently */
export function eventsBetween(
  before: Placement,
  after: Placement,
  leaders: readonly LeaderChange[],
  atMs: number,
  departing: ReadonlySet<string>,
): ClusterEvent[] {
  const changes = [...lifecycleChanges(before, after), ...nodeChanges(before, after, departing)]
  const slowestLast = leaders.toSorted((a, b) => (a.failover?.ms ?? 0) - (b.failover?.ms ?? 0))
  const ofRanges = [...rangeChanges(before, after), ...slowestLast.map(leaderChange)]
  for (const kind of Object.keys(summaries) as (keyof typeof summaries)[]) {
    const all = ofRanges.filter((change) => change.kind === kind)
    if (all.length > RANGE_EVENTS_PER_KIND_MAX)
      changes.push({ kind, message: `${all.length} ${summaries[kind]}`, ...longestFailover(all) })
    else changes.push(...all)
  }
  return changes.map((change) => ({ atMs, ...change }))
}

/** Empty unless every time is known, because an unknown one could be the longest. */
function longestFailover(changes: readonly Change[]): Pick<Change, 'failover'> {
  const known = changes.flatMap(({ failover }) => failover ?? [])
  if (known.length < changes.length) return {}
  return { failover: { ms: Math.max(...known.map(({ ms }) => ms)), wasIdle: known.some(({ wasIdle }) => wasIdle) } }
}

const upNodes = ({ nodes }: Placement) => new Set(nodes.flatMap(({ name, up }) => (up ? name : [])))

function* nodeChanges(before: Placement, after: Placement, departing: ReadonlySet<string>): Iterable<Change> {
  const was = upNodes(before)
  const is = upNodes(after)
  for (const { name: node, up, store } of before.nodes) {
    if (!up || is.has(node)) continue
    // A node can give up its last replica and stop between two samples.
    const hasReplicas = after.nodes.some((one) => one.store === store && one.replicas > 0)
    if (!hasReplicas && departing.has(store))
      yield { kind: 'removed', node, message: `${node} was removed from the cluster` }
    else yield { kind: 'down', node, message: `${node} is unreachable` }
  }
  for (const node of is) if (!was.has(node)) yield { kind: 'up', node, message: `${node} is reachable` }
}

function* lifecycleChanges(before: Placement, after: Placement): Iterable<Change> {
  const was = new Map(before.nodes.map(({ store, lifecycle }) => [store, lifecycle]))
  for (const { name: node, store, lifecycle } of after.nodes) {
    if ((was.get(store) ?? lifecycle) === lifecycle) continue
    if (lifecycle === 'active') yield { kind: 'undrain', node, message: `${node} is back in service` }
    else if (lifecycle === 'drained') yield { kind: 'drain', node, message: `${node} was drained` }
    else yield { kind: 'decommission', node, message: `${node} is being decommissioned` }
  }
}

function* rangeChanges(before: Placement, after: Placement): Iterable<Change> {
  const gone = new Map(before.ranges.map((range) => [range.id, range]))
  const up = upNodes(after)
  for (const now of after.ranges) {
    const { id: range, leader } = now
    const old = gone.get(range)
    gone.delete(range)
    if (old === undefined) {
      const parent = rangeAround(before, now.startKey)
      if (parent) {
        const message = `Range ${nameOf(parent)} was split at ${quote(now.startKey)}, which created ${nameOf(now)}`
        yield { kind: 'split', range, message }
      }
      continue
    }
    if (old.available && !now.available) {
      const hasMajority = 2 * now.voters.filter((voter) => up.has(voter)).length > now.voters.length
      const problem = hasMajority ? (leader ? 'cannot commit writes' : 'has no leader') : 'has no quorum'
      yield { kind: 'unavailable', range, message: `Range ${describe(now)} ${problem}` }
    }
    const moves = memberChanges(old, now)
    if (moves) yield { kind: 'move', range, message: `The replicas of range ${describe(now)} changed: ${moves}` }
  }
  for (const old of gone.values()) {
    const merged = rangeAround(after, old.startKey)
    if (merged)
      yield { kind: 'merge', range: merged.id, message: `Range ${describe(old)} was merged into ${nameOf(merged)}` }
    else if (old.available)
      yield { kind: 'unavailable', range: old.id, message: `Range ${describe(old)} has no reachable replica` }
  }
}

function leaderChange({ kind, range, from, to, failover }: LeaderChange): Change {
  const message =
    kind === 'transfer'
      ? `${from} handed the leadership of range ${describe(range)} to ${to}`
      : `${to} was elected leader of range ${describe(range)}${from !== null && from !== to ? `, replacing ${from}` : ''}`
  return { kind, range: range.id, node: to, message, ...(kind === 'election' && failover && { failover }) }
}

function memberChanges(old: PlacedRange, now: PlacedRange): string {
  const roleIn = ({ voters, learners }: PlacedRange, node: string) =>
    voters.includes(node) ? 'became a voter' : learners.includes(node) ? 'became a learner' : 'was removed'
  return [...new Set([...now.voters, ...now.learners, ...old.voters, ...old.learners])]
    .filter((node) => roleIn(old, node) !== roleIn(now, node))
    .map((node) => `${node} ${roleIn(now, node)}`)
    .join(', ')
}

/** The range that contains `key` and does not start at it. */
function rangeAround({ ranges }: Placement, key: string | null): PlacedRange | undefined {
  if (key === null) return undefined
  const bytes = parseBytes(key)
  let low = 0
  let high = ranges.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (compareKeys(parseBytes(ranges[middle]?.startKey ?? ''), bytes) < 0) low = middle + 1
    else high = middle
  }
  const range = ranges[low - 1]
  return range && (range.endKey === null || compareKeys(bytes, parseBytes(range.endKey)) < 0) ? range : undefined
}

const nameOf = ({ id }: PlacedRange): string => shortRangeId(id)

const describe = (range: PlacedRange): string =>
  range.startKey === null ? nameOf(range) : `${nameOf(range)} (starting at ${quote(range.startKey)})`

const quote = (key: string | null): string =>
  `"${key !== null && key.length > KEY_CHARS_MAX ? `${key.slice(0, KEY_CHARS_MAX)}…` : key}"`
