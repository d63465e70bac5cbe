/** Checks that a cluster has healed itself and that its replicas are equal. */
import { setTimeout as sleep } from 'node:timers/promises'
import { toKvError } from '@base-kv/base'
import { fetchView, type TemporaryCluster } from '@base-kv/cli'
import type { ClusterView, RangeView } from '@base-kv/health'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import type { GetOperation } from '@base-kv/test-kit'
import { sharedClock } from './shared-clock.ts'
import type { Period } from './silence.ts'

const POLL_MS = 100
const DESCRIBE_TIMEOUT_MS = 2_000
const SCAN_WITHIN_MS = 30_000
/** The balancers' default target. */
export const VOTERS = 3

/** A time on `performance.now()`. A function is asked each time, so that it can postpone the deadline. */
export type Deadline = number | (() => number)

export const hasPassed = (deadline: Deadline): boolean =>
  performance.now() > (typeof deadline === 'number' ? deadline : deadline())

/**
 * Polls `holds`, which returns what is missing, or null.
 * @returns what is still missing at the deadline, or null
 */
export async function waitFor(
  { endpoints }: Pick<TemporaryCluster, 'endpoints'>,
  deadline: Deadline,
  missing: (view: ClusterView) => string | null,
): Promise<string | null> {
  for (;;) {
    const why = await fetchView(endpoints, DESCRIBE_TIMEOUT_MS).then(missing, (thrown: unknown) => {
      return toKvError(thrown).message
    })
    if (why === null) return null
    if (hasPassed(deadline)) return why
    await sleep(POLL_MS)
  }
}

/**
 * Requires that every node responds, every key has a range, and every range has a leader and all its replicas.
 * @param wanted
 * the number of nodes, because the view omits dead nodes that hold nothing
 */
export function whyUnhealthy({ nodes, ranges }: Pick<ClusterView, 'nodes' | 'ranges'>, wanted: number): string | null {
  const silent = nodes.filter(({ state }) => state !== 'up')
  if (silent.length > 0) return `${silent.map(({ node }) => node).join(', ')} does not answer`
  if (nodes.length < wanted) return `${nodes.length} of ${wanted} nodes answer`
  const isCovered =
    ranges.length > 0 &&
    ranges.every(({ startKey }, at) => showKey(startKey) === showKey(ranges[at - 1]?.endKey ?? null)) &&
    ranges.at(-1)?.endKey === null
  if (!isCovered) return `the ranges do not cover all keys once: ${ranges.map(showRange).join(', ')}`
  const poor = ranges.find(
    ({ leader, voters, votersUp }) => leader === null || votersUp < Math.max(voters.length, VOTERS),
  )
  if (!poor) return null
  return poor.leader === null
    ? `range ${poor.id} has no leader`
    : `range ${poor.id} has ${poor.votersUp} of ${Math.max(poor.voters.length, VOTERS)} voters`
}

/** Without load, all replicas of a range must reach the same applied index. */
export function whyLagging(view: ClusterView, wanted: number): string | null {
  const uneven = view.ranges.find(
    (range) => new Set(votersOf(range).flatMap(({ appliedIndex, lastIndex }) => [appliedIndex, lastIndex])).size !== 1,
  )
  const indexes = uneven && votersOf(uneven).map(({ node, appliedIndex }) => `${node} ${appliedIndex}`)
  return whyUnhealthy(view, wanted) ?? (uneven ? `range ${uneven.id} has applied ${indexes?.join(', ')}` : null)
}

interface Comparison {
  readonly replicas: number
  /** Each key and its value, as the first replica has it. */
  readonly items: ReadonlyMap<string, string>
  /** One line per key that differs between replicas. */
  readonly differences: readonly string[]
}

/** A comparison, and the time in which nothing changed. */
export interface IdleComparison extends Comparison, Period {}

/**
 * Compares the replicas of an idle cluster. Balancers may still move one, so a comparison counts only if nothing changed
 * during it.
 * @returns the reason if there was no such period
 */
export async function compareWhenIdle(cluster: TemporaryCluster, deadline: Deadline): Promise<IdleComparison | string> {
  const look = (): Promise<ClusterView> => fetchView(cluster.endpoints, DESCRIBE_TIMEOUT_MS)
  const missing = (view: ClusterView): string | null => whyLagging(view, cluster.endpoints.length)
  for (;;) {
    const uneven = await waitFor(cluster, deadline, missing)
    if (uneven !== null) return uneven
    const fromMs = sharedClock.monotonicMs()
    const before = await look()
    const comparison = await compareReplicas(before)
    if (missing(before) === null && shapeOf(before) === shapeOf(await look())) {
      return { ...comparison, fromMs, toMs: sharedClock.monotonicMs() }
    }
    if (hasPassed(deadline)) return 'the ranges did not stabilize'
  }
}

/**
 * Converts the replicas' contents to reads of all used and all stored keys, so that the linearizability check finds writes
 * that every replica lost and values that no client wrote.
 */
export function asReads(
  { items, fromMs, toMs }: Pick<IdleComparison, 'items' | 'fromMs' | 'toMs'>,
  used: Iterable<string>,
): GetOperation[] {
  return Array.from(new Set([...used, ...items.keys()]), (key) => {
    return { kind: 'get', key, client: 'replicas', beginMs: fromMs, found: items.get(key) ?? null, endMs: toMs }
  })
}

const shapeOf = ({ ranges }: ClusterView): string =>
  JSON.stringify(ranges.map(({ id, ver, voters, appliedIndex }) => [id, ver, voters, appliedIndex]))

/** Compares each voter's own data, key by key. */
async function compareReplicas({ nodes, ranges }: ClusterView): Promise<Comparison> {
  const addresses = new Map(nodes.map(({ store, address }) => [store, address]))
  const differences: string[] = []
  const items = new Map<string, string>()
  let replicas = 0
  for (const range of ranges) {
    const held = await Promise.all(
      range.voters.map(async ({ node, store }) => ({
        node,
        items: await scanOwn(addresses.get(store) ?? '', range, showKey),
      })),
    )
    replicas += held.length
    for (const key of new Set(held.flatMap((one) => [...one.items.keys()]))) {
      const values = held.map((one) => ({ node: one.node, value: one.items.get(key) }))
      const [first] = values
      if (first?.value !== undefined) items.set(key, first.value)
      if (new Set(values.map(({ value }) => value)).size === 1) continue
      const words = values.map(({ node, value }) => `${node} has ${value === undefined ? 'nothing' : value}`)
      differences.push(`range ${range.id}, key ${key}: ${words.join(', ')}`)
    }
  }
  return { replicas, items, differences }
}

/** A stale scan of exactly this node. The client library might choose another. */
export async function scanOwn<T>(
  address: string,
  { startKey, endKey }: RangeView,
  decode: (value: Uint8Array | null) => T,
): Promise<Map<string, T>> {
  const request = v1.ScanRequest.encode({
    ...(startKey && { start: startKey }),
    ...(endKey && { end: endKey }),
    consistency: v1.Consistency.STALE,
  }).finish()
  const channel = openChannel(address)
  try {
    const items = new Map<string, T>()
    for await (const page of channel.serverStream('/basekv.v1.KV/Scan', request, { deadlineMs: SCAN_WITHIN_MS })) {
      for (const { key, value } of v1.ScanPage.decode(page).items)
        items.set(showKey(key ?? null), decode(value ?? null))
    }
    return items
  } finally {
    channel.close()
  }
}

const votersOf = ({ replicas }: RangeView) => replicas.filter(({ member }) => member === 'voter')
const showKey = (bytes: Uint8Array | null): string => (bytes === null ? '' : Buffer.from(bytes).toString())
const showRange = ({ id, startKey, endKey }: RangeView): string => `${id} [${showKey(startKey)}, ${showKey(endKey)})`
