/** The time limits of a range follow its size. The ranges here only claim to be large, and their reads are slowed instead. */
import { expect, jest } from '@jest/globals'
import { converged, fill, put, sleep, startStores, type StoreCluster, test } from '@base-kv/sim/stores'
import { SizeSample } from '@base-kv/storage'
import { until } from '@base-kv/test-kit'
import { LogRetention } from '../src/replicas/log-retention.ts'
import { ReplicaChecks } from '../src/replicas/replica-checks.ts'
import type { StoreContext } from '../src/store-context.ts'

const [MINUTE_MS, MIB, GIB] = [60_000, 2 ** 20, 2 ** 30]
const SLOW_TICKS = { raft: { heartbeatIntervalMs: 2_000, electionTimeoutMs: 10_000 } }

function claimSize(cluster: StoreCluster, mib: number): void {
  const sizes = Array.from({ length: mib / 16 }, (_, i) => [`large${i}`, 16 * MIB] as const)
  for (const node of cluster.nodes)
    if (node.hasRange) node.storage.data.range(node.range.id).sample = SizeSample.restore(16 * MIB, sizes)
}

test('a large range gets a new voter although its snapshot takes a quarter of an hour', async () => {
  const cluster = await startStores(1, SLOW_TICKS)
  const leader = await cluster.leader()
  for (let i = 0; i < 40; i++) await put(cluster, `k${i}`, Buffer.alloc(256 * 1024, i))
  claimSize(cluster, 8_192)
  const added = cluster.add()
  await added.start()
  cluster.onChunk = () => sleep(22_000)
  await leader.run(() => leader.range.admin.changeReplicas({ voters: [leader.store.id, added.store.id], learners: [] }))
  await converged(cluster)
  expect(cluster.pulls).toBe(1)
  expect(added.store.counters).toMatchObject({ snapshotsInstalled: 1, snapshotsFailed: 0 })
})

test('the consistency check of 8 GiB ends although it takes a quarter of an hour', async () => {
  const pace = jest.spyOn(ReplicaChecks.prototype, 'pace').mockImplementation(() => sleep(15 * MINUTE_MS))
  try {
    const cluster = await startStores(1, {
      ...SLOW_TICKS,
      replicaCheckMs: 2 * MINUTE_MS,
    })
    const leader = await cluster.leader()
    claimSize(cluster, 8_192)
    await fill(cluster, 1, 'a')
    await sleep(35 * MINUTE_MS)
    await until('the check has ended', () => leader.logged('all replicas are consistent'))
    expect(leader.logged('aborted a consistency check')).toBe(false)
  } finally {
    pace.mockRestore()
  }
})

/** @returns what a store drops of a range's retained log. `freeBytes` is what that log leaves. */
function dropped(sizes: { dataBytes: number; retainedBytes: number; freeBytes: number }): unknown[] {
  const { dataBytes, retainedBytes, freeBytes } = sizes
  const driver = { retainedBytes, dropRetained: jest.fn() }
  const context = { ranges: new Map([['r', { id: 'r', driver }]]), storage: { space: { freeBytes, low: false } } }
  new LogRetention(context as unknown as StoreContext, () => dataBytes).tick(0)
  return driver.dropRetained.mock.calls.flat()
}

test('the log that was written during the snapshot of a large range is kept, if the disk has room', async () => {
  const isDropped = (dataBytes: number, freeBytes: number): boolean =>
    dropped({ dataBytes, retainedBytes: GIB, freeBytes }).length > 0
  expect([isDropped(8 * GIB, 100 * GIB), isDropped(8 * GIB, 0.9 * GIB), isDropped(GIB / 2, 100 * GIB)]).toEqual([
    false,
    true,
    true,
  ])
})

test('the largest range that a disk allows keeps the writes that are no faster than its copy', async () => {
  for (const dataBytes of [GIB, 5 * GIB, 16 * GIB])
    for (const share of [0.25, 0.5, 0.99]) {
      const retainedBytes = share * dataBytes
      expect(dropped({ dataBytes, retainedBytes, freeBytes: 2 * dataBytes - retainedBytes })).toEqual([])
    }
})

test('a log never takes more space than it leaves, even for a snapshot in transit', async () => {
  expect(dropped({ dataBytes: 16 * GIB, retainedBytes: 5 * GIB, freeBytes: 4.9 * GIB })).toEqual(['all'])
})
