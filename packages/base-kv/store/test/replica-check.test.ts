import { describe, expect, jest } from '@jest/globals'
import {
  converged,
  fill,
  get,
  put,
  sleep,
  splitAt,
  startStores,
  type StoreCluster,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

const serve = (mayDiverge = true) => startStores(3, { replicaCheckMs: 100, mayDiverge })

const FOUND = 'replicas have diverged'

/** Changes the applied data without going through Raft. */
function tamper(node: StoreNode, key: string, value: string | null): void {
  const data = node.storage.data.range(node.range.id)
  if (value === null) data.delete('user', Buffer.from(key))
  else data.put('user', Buffer.from(key), Buffer.from(value))
  data.setApplied(data.record.applied)
}

const checks = (c: StoreCluster): number => c.nodes.reduce((sum, { store }) => sum + store.checksBegun, 0)

describe('the consistency check', () => {
  test('reaches every range, although a round takes longer than the interval', async () => {
    const c = await startStores(1, { replicaCheckMs: 100 })
    for (const key of ['g', 'm', 't']) await splitAt(c, key)
    const ranges = [...(await c.leader()).store.ranges]
    const spies = ranges.map(({ driver }) => jest.spyOn(driver.check, 'begin'))
    await sleep(10_000)
    expect(spies.map(({ mock }) => mock.calls.length > 0)).toEqual([true, true, true, true])
  })

  test('finds no difference between healthy replicas, even during writes', async () => {
    const c = await serve(false)
    await until('three checks', async () => {
      await put(c, `a${c.random.below(100)}`, `${performance.now()}`)
      await sleep(20)
      return checks(c) >= 3
    })
    await until('the last one ends', () => c.nodes.every(({ range }) => !range.driver.check.underWay))
    expect(c.nodes.some((node) => node.logged(FOUND))).toBe(false)
    expect(c.nodes.map(({ range }) => range.self.replica)).toEqual([1, 1, 1])
  })

  test.each(['a follower', 'the leader'])(
    '%s that lost a key is replaced; then splits are allowed again',
    async (who) => {
      const c = await serve()
      await fill(c, 40, 'a')
      await converged(c)
      const leader = await c.leader()
      const diverged = who === 'the leader' ? leader : c.follower(leader)
      const { replica } = diverged.range.self
      tamper(diverged, 'a-7', null)
      await until('it is found', () => c.nodes.some((node) => node.logged(FOUND)))
      await until('it is replaced', () => diverged.hasRange && diverged.range.self.replica > replica)
      await converged(c)

      await until('a later check passes', () => c.nodes.every(({ range }) => !range.replicasDiffer))
      await splitAt(c, 'a-3')
      expect(await get(c, 'a-20')).toMatch(/^ax+$/)
    },
  )

  test('if no two replicas agree, none is replaced, and splits are refused until they do', async () => {
    const c = await serve()
    await fill(c, 20, 'a')
    const { range: led } = await c.leader()
    const isIdle = ({ range }: StoreNode) => !range.driver.check.underWay && range.applied === led.describe().lastIndex
    await until('all entries are applied and no check is in progress', () => c.nodes.every(isIdle))
    for (const node of c.nodes) tamper(node, 'a-7', `from ${node.name}`)
    await until('all know of it', () => c.nodes.every(({ range }) => range.replicasDiffer))
    const leader = await c.leader()
    await expect(leader.range.admin.split(Buffer.from('a-3'))).rejects.toThrow('have diverged')
    expect(c.nodes.map(({ range }) => range.self.replica)).toEqual([1, 1, 1])
    expect(leader.described).toMatchObject({ replicasDiffer: true, damage: '' })
    // Writes continue, and this one repairs the key.
    await put(c, 'a-7', 'whole')
    await until('a later check passes', () => c.nodes.every(({ range }) => !range.replicasDiffer))
    expect(await get(c, 'a-7')).toBe('whole')
  })
})
