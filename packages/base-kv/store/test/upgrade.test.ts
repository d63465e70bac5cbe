/** Ranges below the serving level. app/cli/test/feature-levels.test.ts covers the levels above it. */
import { expect } from '@jest/globals'
import { SERVING_LEVEL } from '@base-kv/landscape'
import {
  changeReplicas,
  converged,
  get,
  getAt,
  ids,
  lead,
  put,
  putAt,
  sleep,
  splitAt,
  startEmptyStores,
  startStores,
  type StoreCluster,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { peerMessageType } from '../src/transport/peer-messages.ts'

const BEING_UPGRADED = { code: 'TryLater', message: expect.stringContaining('is being upgraded') }

/** Stops the whole cluster, and starts these nodes as stores at the serving level. */
async function restartToServe(c: StoreCluster, nodes: readonly StoreNode[]): Promise<void> {
  for (const node of c.running) node.crash()
  for (const node of c.nodes) node.machine.openingLevel = SERVING_LEVEL
  await Promise.all(nodes.map((node) => node.start()))
}

const areRaised = (nodes: readonly StoreNode[]): Promise<unknown> =>
  until('all ranges are at the serving level', () =>
    nodes.every(({ store }) => [...store.ranges].every(({ level }) => level === SERVING_LEVEL)),
  )

test.each([1, 2, 3, 4])(
  'idle ranges at level %i are raised with one node missing, which follows later',
  async (level) => {
    const c = await startStores(3, { level, raft: { hibernate: true } })
    const [a, b, missing] = c.nodes as [StoreNode, StoreNode, StoreNode]
    for (const key of ['g', 'm']) await splitAt(c, key)
    await converged(c)
    missing.crash()
    for (const key of ['a', 'h', 'x']) await put(c, key, 'old')
    const { floor } = a.range

    await restartToServe(c, [a, b])
    await areRaised([a, b])
    // Only level 1 has no revisions to continue.
    expect(a.range.floor > floor).toBe(level === 1)
    await put(c, 'h', 'new')
    await missing.start()
    await areRaised(c.nodes)
    await converged(c)
    expect(await Promise.all(['a', 'h', 'x'].map((key) => getAt(missing, key, 'stale')))).toEqual(['old', 'new', 'old'])
  },
)

/** A step is a disk write or a message. The last case checks that the range is raised within this many. */
const STEPS = 24

test.each(Array.from({ length: STEPS }, (_, at) => at + 1))(
  'a cluster with one node missing is raised although another is killed at its step %i',
  async (step) => {
    const c = await startStores(3, { level: 1 })
    const [a, b, missing] = c.nodes as [StoreNode, StoreNode, StoreNode]
    missing.crash()
    await put(c, 'key', 'old')
    await restartToServe(c, [b])
    a.start().catch(() => {})
    a.machine.effectsUntilCrash = step
    await a.ended()
    if (step === STEPS) expect(b.range.level).toBe(SERVING_LEVEL)

    await Promise.all([a.start(), missing.start()])
    await areRaised(c.nodes)
    await converged(c)
    expect(new Set(c.nodes.map(({ range }) => range.floor)).size).toBe(1)
    expect(await Promise.all(c.nodes.map((node) => getAt(node, 'key', 'stale')))).toEqual(['old', 'old', 'old'])
  },
)

test('a range below the serving level refuses commands, reads and membership changes', async () => {
  const c = await startStores(1, { level: 4 })
  const [leader, other] = [c.nodes[0]!, await c.add().start()]
  await put(c, 'a', 'old')
  using stall = leader.disk.hold('log')
  await leader.store.enableLevel(SERVING_LEVEL)
  expect(await putAt(leader, 'a', 'new')).toMatchObject(BEING_UPGRADED)
  for (const consistency of ['linearizable', 'lease', 'stale'] as const)
    await expect(getAt(leader, 'a', consistency)).rejects.toMatchObject(BEING_UPGRADED)
  const move = leader.range.admin.changeReplicas({ voters: ids([leader, other]), learners: [] })
  await expect(move).rejects.toMatchObject(BEING_UPGRADED)
  stall[Symbol.dispose]()
  expect(await get(c, 'a')).toBe('old')
})

test('a pending repair whose store is away does not prevent the upgrade', async () => {
  const c = await startStores(3, { level: 1 })
  const [a, b, away] = c.nodes as [StoreNode, StoreNode, StoreNode]
  await lead(c, '', a)
  await put(c, 'a', 'old')
  await away.stop()
  away.disk.corruptLog()
  await away.start()
  while (!a.logged('replacing a permanently lost replica')) await sleep(0.2)
  away.crash()
  await sleep(500)
  expect(a.logged('replaced a replica')).toBeFalsy()

  await restartToServe(c, [a, b])
  await areRaised([a, b])
  expect(await get(c, 'a')).toBe('old')
})

test('a merge in progress ends without the missing node, and both ranges are then raised', async () => {
  const c = await startStores(3, { level: 1, raft: { hibernate: true } })
  const [a, b] = c.nodes as [StoreNode, StoreNode]
  await splitAt(c, 'm')
  for (const key of ['a', 'x']) await put(c, key, 'old')
  await lead(c, 'a', a)
  const right = a.rangeAt('x')
  a.run(() => a.store.merge(a.rangeAt('a'), right.id)).catch(() => {})
  while (!right.isFrozen) await sleep(0.1)

  await restartToServe(c, [a, b])
  await areRaised([a, b])
  expect([await get(c, 'a'), await get(c, 'x')]).toEqual(['old', 'old'])
})

test('a range adds a store only after it has announced the level', async () => {
  const c = await startStores(1)
  const [leader, joiner] = [c.nodes[0]!, await c.add().start()]
  let ignored = 0
  c.filter = ({ message }) => message.type !== peerMessageType('levelRequest') || ++ignored < 0
  const changed = changeReplicas(c, [leader], [joiner])
  await until('the store is asked repeatedly', () => ignored >= 3)
  expect(leader.range.members).toHaveLength(1)
  c.filter = () => true
  await changed
})

test('a new cluster is raised before it serves, without waiting for a silent voter', async () => {
  const c = await startEmptyStores(3)
  c.nodes[2]!.crash()
  await c.nodes[0]!.store.bootstrap(ids(c.nodes))
  expect((await c.leader()).range.describe()).toMatchObject({ level: SERVING_LEVEL, ver: { high: 0, low: 0 } })
})

test('a merge needs equal levels and keeps the higher floor; a split inherits both', async () => {
  const c = await startStores(1, { level: 1 })
  const { store, range: left } = c.nodes[0]!
  const right = store.range(await left.admin.split(Buffer.from('m')))!
  await until('the right half has a leader', () => right.isLeader)
  await expect(right.admin.upgrade({ level: 99, floor: 1 })).rejects.toMatchObject({ code: 'BadRequest' })
  await right.admin.upgrade({ level: 2, floor: 900 })
  await expect(store.merge(left, right.id)).rejects.toThrow('different feature levels')
  await left.admin.upgrade({ level: 2, floor: 100 })
  await store.merge(left, right.id)
  const half = store.range(await left.admin.split(Buffer.from('x')))!
  expect([left.floor, half.floor, half.level]).toEqual([900, 900, 2])
})
