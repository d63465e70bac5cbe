/** Operator actions on ranges. Each goes to the current leader and is retried until it has taken effect. */
import { compareEnds, compareStarts, KvError, type RangeId, type StoreId } from '@base-kv/base'
import type { RangeVersion } from '@base-kv/landscape'
import type { Range } from '@base-kv/range'
import { until } from '@base-kv/test-kit'
import { bytes, put } from './requests.ts'
import { retry } from './retry.ts'
import type { Leader, SimCluster } from './sim-cluster.ts'
import type { SimNode } from './sim-node.ts'

export const ids = (nodes: readonly SimNode[]): StoreId[] => nodes.map((node) => node.id)

const startsAt = (range: Range, key: string | Uint8Array): boolean =>
  compareStarts(range.boundary?.start ?? null, Buffer.from(key)) === 0

/** Makes `target` the leader of the range that contains `key`. */
export function lead(cluster: SimCluster, key: string | Uint8Array, target: SimNode): Promise<void> {
  return retry(`${target.name} leads`, async () => {
    const { node, range } = await cluster.leaderOf(key)
    if (node === target) return
    await node.run(() => range.admin.transferLeader(target.id))
    throw new KvError('TryLater', 'the transfer is in progress')
  })
}

/** @returns the ID of the right half */
export function splitAt(cluster: SimCluster, key: string | Uint8Array): Promise<RangeId> {
  return retry('the split', async () => {
    const { node, range } = await cluster.leaderOf(key)
    // An attempt whose outcome was unknown has been applied.
    if (startsAt(range, key)) return range.id
    return node.run(() => range.admin.split(Buffer.from(key)))
  })
}

/** Merges the range that starts at `key` into its left neighbour. */
export function mergeAt(cluster: SimCluster, key: string): Promise<RangeVersion> {
  return retry(`the merge at ${key}`, async () => {
    const right = (await cluster.leaderOf(key)).range
    if (!startsAt(right, key)) return right.ver
    const left = leaderBefore(cluster, bytes(key))
    if (!left) throw new KvError('TryLater', 'the left range has no leader')
    return left.node.run(() => left.node.store.merge(left.range, right.id))
  })
}

/** The leader of the range that ends at `end`, if there is one now. */
export function leaderBefore<Node extends SimNode>(
  cluster: SimCluster<Node>,
  end: Uint8Array | null,
): Leader<Node> | undefined {
  const replicas = cluster.running.flatMap((node) => [...node.store.ranges].map((range) => ({ node, range })))
  return cluster.findLeader(
    replicas.filter(({ range }) => range.boundary && compareEnds(range.boundary.end, end) === 0),
  )
}

/** Sets the members of the first range. */
export async function changeReplicas(
  cluster: SimCluster,
  voters: readonly SimNode[],
  learners: readonly SimNode[] = [],
): Promise<void> {
  await retry('the membership change', async () => {
    const { node, range } = await cluster.leaderOf('')
    await node.run(() => range.admin.changeReplicas({ voters: ids(voters), learners: ids(learners) }))
  })
}

/** Store options under which a log is compacted as soon as its entries are flushed. */
export const eagerCompaction = {
  compaction: { logBytesSoft: 8 * 1024, logEntriesSoft: 20, patienceMs: 0 },
  storage: { flushAgeMs: 5 },
} as const

/** Writes until the first range has compacted its log so far that `late` needs a snapshot. */
export async function compactPast(cluster: SimCluster, late: SimNode): Promise<void> {
  await until('the log is compacted', async () => {
    await put(cluster, 'one more', 'x'.repeat(200))
    const { id, snapshotIndex } = (await cluster.leaderOf('')).range.describe()
    return snapshotIndex > late.storage.log.lastIndex(id)
  })
}
