/** Copies of large ranges on complete nodes. The sizes, the rate and the time limits are scaled down together. */
import { expect, jest } from '@jest/globals'
import { limits } from '@base-kv/base'
import type { ClusterHealth } from '@base-kv/health'
import {
  changeReplicas,
  type ClusterNode,
  noBalancers,
  type NodeCluster,
  sleep,
  splitAt,
  startNodes,
  test,
  withBalancers,
} from '@base-kv/sim/nodes'
import { defaultSnapshotPace, SnapshotPace } from '../../../base-kv/store/src/snapshot/snapshot-pace.ts'

const [RANGES, RANGE_BYTES, VALUE_BYTES] = [12, 256 * 1024, 8 * 1024]
const COPY_S = 8

async function startWithLargeRanges() {
  const [usualLimits, usualPace] = [{ ...limits }, { ...defaultSnapshotPace }]
  const c = await startNodes(3, {
    settings: withBalancers({ 'replica-count': { replaceDeadAfterMs: 1_000 }, 'range-leader': {} }),
  })
  const prefix = (at: number) => String(at).padStart(2, '0')
  for (let at = 1; at < RANGES; at++) await splitAt(c, prefix(at))
  for (let at = 0; at < RANGES; at++)
    await Promise.all(
      Array.from({ length: RANGE_BYTES / VALUE_BYTES }, (_, n) =>
        c.client.put(`${prefix(at)}/${n}`, Buffer.alloc(VALUE_BYTES)),
      ),
    )
  await sleep(20_000)
  Object.assign(defaultSnapshotPace, { bytesPerSecondMax: RANGE_BYTES / COPY_S })
  // Copies that share the rate outlast this time limit.
  Object.assign(limits, {
    readViewAgeMaxMs: 1_000 * COPY_S,
    snapshotChunkBytes: VALUE_BYTES,
    copySlotBytes: RANGE_BYTES,
  })
  const restore = () => void [Object.assign(limits, usualLimits), Object.assign(defaultSnapshotPace, usualPace)]
  return { c, [Symbol.dispose]: restore }
}

/** @returns the copies that the health report showed in each second, until the node was a voter of that many ranges */
async function followCopies(c: NodeCluster, node: ClusterNode, count: number) {
  const seconds = []
  const voters = () => [...node.store.ranges].filter((range) => range.describe().config.voters.includes(node.id)).length
  while (voters() < count && seconds.length < 3 * count * COPY_S) {
    await sleep(1_000)
    expect([...node.store.ranges].filter(({ boundary }) => !boundary).length).toBeLessThanOrEqual(4)
    seconds.push((await c.nodes[0]!.admin.request<ClusterHealth>('/cluster/health')).json.copies ?? [])
  }
  return seconds
}

test.each([
  ['join', (3 * RANGES) / 4],
  ['repair', RANGES],
])('a %s copies a few ranges at a time, finishes each, and shows its progress', async (kind, count) => {
  using scene = await startWithLargeRanges()
  const { c } = scene
  if (kind === 'repair') {
    c.nodes[2]!.crash()
    await sleep(20_000)
  }
  const node = await c.add().start()
  const seconds = await followCopies(c, node, count)
  expect(seconds.length).toBeLessThan(1.3 * count * COPY_S)
  expect(node.store.counters).toMatchObject({ snapshotsInstalled: count, snapshotsFailed: 0 })
  const reports = seconds.flat()
  expect(new Set(reports.map(({ range }) => range)).size).toBe(count)
  const first = reports.filter(({ range }) => range === reports[0]?.range)
  expect(first[0]).toMatchObject({ node: 'n4', service: 'kv.store' })
  expect(first.at(-1)?.copiedBytes).toBeGreaterThan(RANGE_BYTES / 2)
  expect(first.at(-1)?.leftMs).toBeLessThan(first[0]!.leftMs!)
  await sleep(10_000)
  expect((await node.admin.request<ClusterHealth>('/cluster/health')).json.copies).toBeUndefined()
})

test.each([
  ['works', false],
  ['is down', true],
  ['has a hung disk', true],
])('while a voter %s, the chunks for a new member are urgent on both sides: %s', async (state, isUrgent) => {
  const c = await startNodes(3, { settings: noBalancers })
  const leader = await c.leader()
  const [sick, other] = c.others(leader) as [ClusterNode, ClusterNode]
  const added = await c.add().start()
  using _ = state === 'has a hung disk' ? sick.disk.hold('data') : null
  if (state === 'is down') sick.crash()
  for (const key of 'abcdef') await c.client.put(key, Buffer.alloc(1_000_000))
  await sleep(10_000)
  added.machine.snapshotPartMs = 200
  using take = jest.spyOn(SnapshotPace.prototype, 'take')
  await changeReplicas(c, [leader, other, added])
  // A follower sends its first chunks before the leader has told it whether they are urgent.
  const latest = new Map(take.mock.calls.map((call, at) => [take.mock.contexts[at], call[1]]))
  expect([...latest.values()]).toEqual([isUrgent, isUrgent])
})
