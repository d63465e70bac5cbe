import { expect } from '@jest/globals'
import { landscapeOf, LATEST_LEVEL, shortStore, upgradeStatus } from '@base-kv/landscape'
import {
  changeReplicas,
  get,
  ids,
  put,
  startEmptyStores,
  startStores,
  type StoreCluster,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { peerMessageType } from '../src/transport/peer-messages.ts'

/** Makes a node ignore level messages, as an old release does. Resolves once it has ignored several. */
async function actOld(c: StoreCluster, node: StoreNode): Promise<void> {
  let ignored = 0
  c.filter = ({ to, message }) => {
    if (to !== node || message.type !== peerMessageType('levelRequest')) return true
    ignored++
    return false
  }
  await until('the old node is asked repeatedly', () => ignored >= 3)
}

const statusOf = (nodes: StoreNode[], old?: StoreNode) =>
  upgradeStatus(
    new Map([
      [
        'kv.store',
        landscapeOf(nodes.map((node) => ({ ...node.store.describe(), supportedLevel: node === old ? 1 : 2 }))),
      ],
    ]),
  )

test('one old learner keeps a range at level 1; the upgrade then completes by itself and survives a crash', async () => {
  const c = await startStores(1)
  const [leader, learner] = [c.nodes[0]!, await c.add().start()]
  await changeReplicas(c, [leader], [learner])
  expect(statusOf(c.nodes)).toMatchObject({ started: false, done: false, blockers: [] })
  expect(statusOf(c.nodes, learner).blockers).toEqual(['node b runs an older release'])
  expect(statusOf([leader]).blockers).toEqual([
    expect.stringContaining(`store ${shortStore(learner.id)} holds replicas`),
  ])
  await Promise.all([actOld(c, learner), leader.store.enableLevel(2)])
  await put(c, 'a', '1')
  expect([leader.range.level, learner.store.level]).toEqual([1, 1])

  leader.crash()
  await leader.start()
  c.filter = () => true
  await until('both replicas are upgraded', () => c.nodes.every((node) => node.hasRange && node.range.level === 2))
  expect(statusOf(c.nodes).done).toBe(true)
  expect(learner.disk.level).toBe(2)
  expect(await get(c, 'a')).toBe('1')
})

test('an upgraded range adds a store only after it has enabled the level', async () => {
  const c = await startStores(1)
  const [leader, joiner] = [c.nodes[0]!, await c.add().start()]
  await leader.store.enableLevel(2)
  await until('the range is upgraded', () => leader.range.level === 2)
  const asked = actOld(c, joiner)
  const changed = changeReplicas(c, [leader], [joiner])
  await asked
  expect(leader.range.members).toHaveLength(1)
  c.filter = () => true
  await changed
  expect(joiner.store.level).toBe(2)
})

test('a member that has enabled only level 2 keeps a range there, and level 3 continues its revisions', async () => {
  const c = await startStores(1)
  const [leader, learner] = [c.nodes[0]!, await c.add().start()]
  await changeReplicas(c, [leader], [learner])
  await leader.store.enableLevel(2)
  await until('the range is at level 2', () => leader.range.level === 2)
  const { floor } = leader.range
  await Promise.all([actOld(c, learner), leader.store.enableLevel(3)])
  await put(c, 'a', '1')
  expect([leader.range.level, learner.store.level]).toEqual([2, 2])
  c.filter = () => true
  await until('both replicas are at level 3', () => c.nodes.every((node) => node.hasRange && node.range.level === 3))
  expect(leader.range.floor).toBe(floor)
})

test('a new cluster is upgraded before it serves', async () => {
  const c = await startEmptyStores(1)
  await c.nodes[0]!.store.enableLevel(2)
  await c.nodes[0]!.store.bootstrap(ids(c.nodes))
  expect((await c.leader()).range.describe()).toMatchObject({ level: 2, ver: { high: 0, low: 0 } })
})

test('a merge needs equal levels and keeps the higher floor; a split inherits both', async () => {
  const c = await startStores(1)
  const { store, range: left } = c.nodes[0]!
  const right = store.range(await left.admin.split(Buffer.from('m')))!
  await until('the right half has a leader', () => right.isLeader)
  await expect(right.admin.upgrade({ level: LATEST_LEVEL + 1, floor: 1 })).rejects.toMatchObject({ code: 'BadRequest' })
  await right.admin.upgrade({ level: 2, floor: 900 })
  await expect(store.merge(left, right.id)).rejects.toThrow('different feature levels')
  await left.admin.upgrade({ level: 2, floor: 100 })
  await store.merge(left, right.id)
  const half = store.range(await left.admin.split(Buffer.from('x')))!
  expect([left.floor, half.floor, half.level]).toEqual([900, 900, 2])
})
