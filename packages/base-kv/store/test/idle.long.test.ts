/** Hundreds of ranges in which nothing happens: what they cost, and that they are there when something does. */
import { afterEach, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { startServing, type TestCluster, type TestNode } from './cluster.ts'
import { leaderOf, put, starts, whole } from './many-ranges.ts'
import { MemoryDisks } from './memory-disks.ts'

let cluster: TestCluster
afterEach(() => cluster[Symbol.asyncDispose]())

const RANGES = 200
const name = (i: number): string => `key${String(i).padStart(6, '0')}`

test('sleep: no clock ticks, no message crosses; a write, a lost node and a new one wake them', async () => {
  const disks = new MemoryDisks()
  const c = (cluster = await startServing(3, {
    openStorage: disks.openStorage,
  }))
  // Each split cuts the last range, so one after the other; the elections go on beside.
  for (let i = 1; i < RANGES; i++) {
    const { range } = await leaderOf(c, name(i))
    await range.split(Buffer.from(name(i)))
  }
  const asleep = () => c.running.every((node) => node.store.awakeCount === 0)
  await until('all sleep', asleep)
  for (const node of c.nodes) expect(starts(node)).toHaveLength(RANGES)

  let messages = 0
  c.passes = () => ++messages > 0
  const wakeUps = () => c.nodes.reduce((sum, node) => sum + node.wakeUps, 0)
  const wokenBefore = wakeUps()
  const sinceMs = performance.now()
  await until('a second goes by', () => performance.now() - sinceMs > 1_000)
  expect(messages).toBe(0)
  // Each store's slow look at all ranges, if it falls into this second.
  expect(wakeUps() - wokenBefore).toBeLessThanOrEqual(2 * c.nodes.length)
  expect(asleep()).toBe(true)

  // One wakes, the others do not.
  await put(c, name(150), '1')
  expect(Math.max(...c.nodes.map((node) => node.store.awakeCount))).toBeLessThan(10)
  const leader = await c.leader()
  await until('it sleeps again', asleep)

  // The leader of all is lost: its followers notice, and every key has a leader again.
  c.isolate(leader)
  await leader.stop()
  for (const node of c.running) node.store.peerDown(leader.id)
  for (const i of [0, 1, 50, 177, 199]) await put(c, name(i), '2')
  await until('all have new leaders', () =>
    c.running.every((node) =>
      node.store.describe().ranges.every((range) => range.leader && range.leader !== leader.id),
    ),
  )
  // Without a quorum nobody leads, also where nobody asks for anything.
  await until('all sleep without it', asleep)
  const [last, other] = c.running as [TestNode, TestNode]
  c.isolate(other)
  last.store.peerDown(other.id)
  await until('nobody leads', () => last.store.describe().ranges.every((range) => range.leader === null))
  c.heal()
  await leader.start()
  for (const node of c.running) if (node !== leader) node.store.peerUp(leader.id)
  last.store.peerUp(other.id)
  const pairs = await whole(c)
  expect(pairs).toEqual([
    `${name(0)}=2`,
    `${name(1)}=2`,
    `${name(50)}=2`,
    `${name(150)}=1`,
    `${name(177)}=2`,
    `${name(199)}=2`,
  ])
  await until('all sleep at last', asleep)
}, 120_000)

test('a range that sleeps for a leader of whose end nobody told finds another one', async () => {
  const c = (cluster = await startServing(3))
  await put(c, 'a', '1')
  await until('all sleep', () => c.running.every((node) => node.store.awakeCount === 0))
  const leader = await c.leader()
  await leader.crash()
  await until('another one leads', () => c.running.some((node) => node.range.isLeader))
  await put(c, 'a', '2')
}, 60_000)
