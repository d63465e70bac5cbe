import { describe, expect } from '@jest/globals'
import { limits } from '@base-kv/base'
import { KvCommand, KvQuery } from '@base-kv/kv-store'
import { shortStore } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import {
  commands,
  converged,
  get,
  getAt,
  propose,
  put,
  putAt,
  query,
  startEmptyStores,
  startStores,
  type StoreNode,
  test,
  text,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

const key = (name: string) => Buffer.from(name)

describe('bootstrap', () => {
  test('nothing is served before a majority holds the first range; two of three are enough', async () => {
    const c = await startEmptyStores(3)
    const [a, b, d] = c.nodes as [StoreNode, StoreNode, StoreNode]
    c.isolate(a)
    await a.store.bootstrap(c.nodes.map((node) => node.id))
    await until('a campaigns', () => a.described!.term > 0 && a.described!.role !== 'Leader')
    expect((await putAt(a, 'k', 'v'))?.code).toBe('TryLater')
    await expect(getAt(a, 'k', 'stale')).rejects.toMatchObject({ code: 'TryLater' })
    expect(a.store.epoch).toMatchObject({ confirmed: false })

    await d.stop()
    c.heal()
    await put(c, 'k', 'v')
    expect(await get(c, 'k')).toBe('v')
    expect(a.store.epoch?.confirmed).toBe(true)
    await until('the other one knows', () => b.store.epoch?.confirmed)
    expect(b.store.epoch?.epoch).toBe(a.store.epoch?.epoch)

    await d.start()
    await until('the third joins later', () => d.hasRange && d.range.confirmed)
    await converged(c)
  })

  test('a single store serves at once', async () => {
    const c = await startStores(1)
    await put(c, 'k', 'v')
    expect(await get(c, 'k')).toBe('v')
  })

  test('a store never joins a second epoch', async () => {
    // The first ranges of the two epochs overlap.
    const c = await startStores(3, { mayDiverge: true })
    const outsider = await c.add().start()
    await outsider.store.bootstrap([outsider.id, ...c.nodes.slice(0, 2).map((node) => node.id)])
    const asked = new Set<string>()
    c.filter = ({ from, to }) => {
      if (from === outsider) asked.add(to.name)
      return true
    }
    await until('both were asked for their vote', () => asked.size === 2)
    await put(c, 'k', 'v')
    for (const node of c.nodes.slice(0, 3)) expect([...node.store.ranges]).toHaveLength(1)
    expect(outsider.store.epoch?.confirmed).toBe(false)
  })
})

describe('operations', () => {
  test('put, get, delete, compare-and-set, batch', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    expect(await putAt(leader, 'a', '1')).toBeNull()
    expect(await getAt(leader, 'a')).toBe('1')
    expect(await getAt(leader, 'nothing')).toBeUndefined()
    expect((await propose(leader, KvCommand.delete, commands.delete('a'))).error).toBeNull()
    expect(await getAt(leader, 'a')).toBeUndefined()

    const cas = async (expect_: string | null, value: string) => {
      const { error, reply } = await propose(leader, KvCommand.compareAndSet, commands.cas('c', expect_, value))
      expect(error).toBeNull()
      const { succeeded, current } = v1.CompareAndSetReply.decode(reply as Uint8Array)
      return [succeeded, text(current)]
    }
    expect(await cas('x', 'never')).toEqual([false, undefined])
    expect(await cas(null, 'one')).toEqual([true, undefined])
    expect(await cas(null, 'never')).toEqual([false, 'one'])
    expect(await cas('one', '')).toEqual([true, undefined])
    // Empty is not absent.
    expect(await cas(null, 'never')).toEqual([false, ''])

    const ops = [
      { put: { key: key('x'), value: key('1') } },
      { put: { key: key('y'), value: key('2') } },
      { delete: { key: key('x') } },
    ]
    expect((await propose(leader, KvCommand.batch, v1.BatchRequest.encode({ ops }).finish())).error).toBeNull()
    expect([await getAt(leader, 'x'), await getAt(leader, 'y')]).toEqual([undefined, '2'])
    await converged(c)
  })

  test('a scan returns pages in order, limited by count and by bytes', async () => {
    const c = await startStores(1)
    const [node] = c.nodes as [StoreNode]
    await Promise.all(Array.from({ length: 50 }, (_, i) => putAt(node, `k${String(i).padStart(2, '0')}`, `v${i}`)))
    const page = async (request: v1.ScanRequest.$Properties) => {
      const bytes = await query(node, KvQuery.scan, v1.ScanRequest.encode(request).finish())
      return (v1.ScanPage.decode(bytes).items ?? []).map((item) => text(item.key))
    }
    expect(await page({ limit: 3 })).toEqual(['k00', 'k01', 'k02'])
    expect(await page({ start: key('k10'), end: key('k12') })).toEqual(['k10', 'k11'])
    expect(await page({ start: key('k49') })).toEqual(['k49'])
    expect(await page({ start: key('l') })).toEqual([])
    expect(await page({ start: key('k3'), end: key('k1') })).toEqual([])
    expect(await page({})).toHaveLength(50)

    const large = 'x'.repeat(100 * 1024)
    for (let i = 0; i < 5; i++) await putAt(node, `z${i}`, large)
    expect(await page({ start: key('z') })).toHaveLength(3)
  })

  test.each<[string, number, Uint8Array]>([
    ['an empty key', KvCommand.put, commands.put('', 'v')],
    ['a key over 16 KiB', KvCommand.put, commands.put('k'.repeat(16 * 1024 + 1), 'v')],
    ['a value over 1 MiB', KvCommand.put, commands.put('k', 'v'.repeat(1024 * 1024 + 1))],
    ['an empty batch', KvCommand.batch, v1.BatchRequest.encode({ ops: [] }).finish()],
    ['a batch with an empty operation', KvCommand.batch, v1.BatchRequest.encode({ ops: [{}] }).finish()],
    ['bytes that are no request', KvCommand.put, Buffer.from([0x0a, 0xff, 0xff])],
    ['an unknown command', 99, commands.put('k', 'v')],
    ["a command of the range's own", 128, new Uint8Array(0)],
  ])('%s is refused before anything is replicated', async (_, kind, body) => {
    const c = await startStores(1)
    const before = c.nodes[0]!.range.describe().lastIndex
    expect((await propose(c.nodes[0]!, kind, body)).error).toMatchObject({ code: 'BadRequest', applied: 'no' })
    expect(c.nodes[0]!.range.describe().lastIndex).toBe(before)
  })

  test('the largest key and value go through', async () => {
    const c = await startStores(3)
    const longest = 'k'.repeat(limits.keyBytesMax)
    await put(c, longest, 'v'.repeat(limits.valueBytesMax))
    expect((await get(c, longest))?.length).toBe(limits.valueBytesMax)
    await converged(c)
  })

  test("a query that does not decode is the caller's mistake", async () => {
    const c = await startStores(1)
    for (const kind of [KvQuery.get, KvQuery.scan]) {
      await expect(query(c.nodes[0]!, kind, Buffer.from([0x0a, 0x7f]))).rejects.toMatchObject({ code: 'BadRequest' })
    }
    await expect(query(c.nodes[0]!, KvQuery.get, new Uint8Array(0))).rejects.toMatchObject({ code: 'BadRequest' })
  })
})

describe('reads', () => {
  test('a partitioned leader answers only stale reads', async () => {
    const c = await startStores(3, { raft: { lease: true } })
    await put(c, 'k', 'old')
    const old = await c.leader()
    await converged(c)
    c.isolate(old)
    const late = getAt(old, 'k').catch((error) => error)
    const rest = c.others(old)
    expect(await putAt(await c.leader(rest), 'k', 'new')).toBeNull()
    expect(await late).toMatchObject({ code: 'TryLater' })
    await expect(getAt(old, 'k')).rejects.toMatchObject({ code: 'TryLater' })
    await expect(getAt(old, 'k', 'lease')).rejects.toMatchObject({ code: 'TryLater' })
    expect(await getAt(old, 'k', 'stale')).toBe('old')
    c.heal()
    expect(await get(c, 'k')).toBe('new')
  })

  test('followers answer only stale reads, and name the leader', async () => {
    const c = await startStores(3)
    await put(c, 'k', 'v')
    await converged(c)
    const leader = await c.leader()
    const follower = c.follower(leader)
    await until('the follower knows the leader', () => follower.range.leader === leader.id)
    await expect(getAt(follower, 'k')).rejects.toMatchObject({
      code: 'TryLater',
      message: expect.stringContaining(shortStore(leader.id)),
    })
    expect(await getAt(follower, 'k', 'stale')).toBe('v')
  })

  test('a lease read needs no quorum until the lease expires', async () => {
    const c = await startStores(3, { raft: { lease: true } })
    await put(c, 'k', 'v')
    const leader = await c.leader()
    await converged(c)
    expect(await getAt(leader, 'k')).toBe('v')
    let dropped = 0
    c.filter = () => {
      dropped++
      return false
    }
    // All messages are dropped, so only the lease can answer this read.
    expect(await getAt(leader, 'k', 'lease')).toBe('v')
    await until('the leader steps down', () => !leader.range.isLeader)
    await expect(getAt(leader, 'k', 'lease')).rejects.toMatchObject({ code: 'TryLater' })
    expect(dropped).toBeGreaterThan(0)
  })

  test('a read sees every write that was acknowledged before it began', async () => {
    const c = await startStores(3)
    for (let i = 0; i < 50; i++) {
      await put(c, 'k', String(i))
      expect(await get(c, 'k')).toBe(String(i))
    }
  })
})
