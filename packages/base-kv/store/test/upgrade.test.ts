import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { landscapeOf, upgradeStatus } from '@base-kv/landscape'
import { until } from '@base-kv/test-kit'
import { LevelMessage } from '../src/index.ts'
import { startEmpty, startServing, type TestCluster, type TestNode } from './cluster.ts'
import { change, ids } from './operator.ts'

/** Makes a node ignore level messages, as an old release does. Resolves once it has ignored several. */
async function actOld(cluster: TestCluster, node: TestNode): Promise<void> {
  let ignored = 0
  cluster.passes = ({ to, message }) => {
    if (to !== node || message.type !== LevelMessage.request) return true
    ignored++
    return false
  }
  await until('the old node is asked repeatedly', () => ignored >= 3)
}

const statusOf = (nodes: TestNode[], old?: TestNode) =>
  upgradeStatus(
    new Map([
      [
        'kv.store',
        landscapeOf(nodes.map((node) => ({ ...node.store.describe(), supportedLevel: node === old ? 1 : 2 }))),
      ],
    ]),
  )

test('one old learner keeps a range at level 1; the upgrade then completes by itself and survives a crash', async () => {
  await using c = await startServing(1)
  const [leader, learner] = [c.nodes[0]!, await c.add().start()]
  await change(c, [leader], [learner])
  expect(statusOf(c.nodes)).toMatchObject({ started: false, done: false, blockers: [] })
  expect(statusOf(c.nodes, learner).blockers).toEqual(['node b runs an older release'])
  expect(statusOf([leader]).blockers).toEqual([expect.stringContaining(learner.id)])
  await Promise.all([actOld(c, learner), leader.store.enableLevel(2)])
  await c.put('a', '1')
  expect([leader.range.level, learner.store.level]).toEqual([1, 1])

  await leader.crash()
  await leader.start()
  c.passes = () => true
  await until('both replicas are upgraded', () => c.nodes.every((node) => node.hasRange && node.range.level === 2))
  expect(statusOf(c.nodes).done).toBe(true)
  const identity = JSON.parse(readFileSync(join(learner.folder, 'identity.json'), 'utf8'))
  expect(identity.level).toBe(2)
  expect(identity.formatVersion).toBeGreaterThanOrEqual(2)
  expect(await c.get('a')).toBe('1')
})

test('an upgraded range adds a store only after it has enabled the level', async () => {
  await using c = await startServing(1)
  const [leader, joiner] = [c.nodes[0]!, await c.add().start()]
  await leader.store.enableLevel(2)
  await until('the range is upgraded', () => leader.range.level === 2)
  const asked = actOld(c, joiner)
  const changed = change(c, [leader], [joiner])
  await asked
  expect(leader.range.members).toHaveLength(1)
  c.passes = () => true
  await changed
  expect(joiner.store.level).toBe(2)
})

test('a new cluster is upgraded before it serves', async () => {
  await using c = await startEmpty(1)
  await c.nodes[0]!.store.enableLevel(2)
  await c.nodes[0]!.store.bootstrap(ids(c.nodes))
  expect((await c.leader()).range.describe()).toMatchObject({ level: 2, ver: { high: 0, low: 0 } })
})

test('a merge needs equal levels and keeps the higher floor; a split inherits both', async () => {
  await using c = await startServing(1)
  const { store, range: left } = c.nodes[0]!
  const right = store.range(await left.admin.split(Buffer.from('m')))!
  await until('the right half has a leader', () => right.isLeader)
  await expect(right.admin.upgrade({ level: 3, floor: 1 })).rejects.toMatchObject({ code: 'BadRequest' })
  await right.admin.upgrade({ level: 2, floor: 900 })
  await expect(store.merge(left, right.id)).rejects.toThrow('different feature levels')
  await left.admin.upgrade({ level: 2, floor: 100 })
  await store.merge(left, right.id)
  const half = store.range(await left.admin.split(Buffer.from('x')))!
  expect([left.floor, half.floor, half.level]).toEqual([900, 900, 2])
})
