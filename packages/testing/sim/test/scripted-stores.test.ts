import { expect } from '@jest/globals'
import {
  converged,
  fill,
  get,
  KeyLoad,
  mergeAt,
  put,
  putAt,
  sleep,
  splitAt,
  startKeys,
  startStores,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

test('a crash keeps acknowledged writes, and ends the calls that were waiting', async () => {
  const c = await startStores(3)
  await put(c, 'a', '1')
  const leader = await c.leader()
  const waiting = putAt(leader, 'b', '1')
  for (const node of c.nodes) node.crash()
  expect(await waiting).toMatchObject({ code: 'OutcomeUnknown' })
  await Promise.all(c.nodes.map((node) => node.start()))
  await put(c, 'c', '1')
  expect(await converged(c)).toEqual(['a=1', 'c=1'])
})

test('a one-way partition drops one direction only', async () => {
  const c = await startStores(3)
  const leader = await c.leader()
  const deaf = c.follower(leader)
  c.partitionOneWay(leader, deaf)
  await sleep(10)
  const directions = new Set<string>()
  c.filter = ({ from, to }) => Boolean(directions.add(`${from.name}>${to.name}`))
  await put(c, 'a', '1')
  await until('the follower campaigns', () => directions.has(`${deaf.name}>${leader.name}`))
  expect(directions).not.toContain(`${leader.name}>${deaf.name}`)
  c.heal()
  expect(await converged(c)).toEqual(['a=1'])
})

test('a held log acknowledges nothing until it is released, and a crash loses the held write', async () => {
  const c = await startStores(1)
  const node = await c.leader()
  const outcomes: unknown[] = []
  {
    using _hold = node.disk.hold('log')
    void putAt(node, 'released', '1').then((error) => outcomes.push(error))
    await sleep(100)
    expect(outcomes).toEqual([])
  }
  await until('the write is acknowledged', () => outcomes.length > 0)
  expect(outcomes).toEqual([null])
  {
    using _hold = node.disk.hold()
    void putAt(node, 'lost', '1')
    await sleep(100)
    node.crash()
  }
  await node.start()
  expect([await get(c, 'released'), await get(c, 'lost')]).toEqual(['1', undefined])
})

test('a low disk refuses writes, and a full one ends the process', async () => {
  const c = await startStores(1)
  const node = await c.leader()
  node.disk.fill('low')
  expect(await putAt(node, 'a', '1')).toMatchObject({ code: 'NoSpace' })
  node.disk.repair()
  const write = putAt(node, 'a', '2')
  node.disk.failAfter(0)
  expect(await write).toMatchObject({ applied: 'unknown' })
  expect([node.up, node.poison?.code]).toEqual([false, 'StorageFailed'])
  await node.start()
  await put(c, 'a', '3')
  node.disk.fill('full')
  await node.ended()
})

test('a restored image has the earlier data, and a wiped disk is a new store', async () => {
  const c = await startStores(1, { mayDiverge: true })
  const node = await c.leader()
  await put(c, 'a', 'old')
  await node.stop()
  const image = node.disk.save()
  await node.start()
  await put(c, 'a', 'new')
  await node.stop()
  node.disk.restore(image)
  await node.start()
  expect(await get(c, 'a')).toBe('old')
  await node.stop()
  node.disk.wipe()
  await node.start()
  expect(node.hasRange).toBe(false)
  expect(node.id).not.toBe(image.first.store)
})

test('a corrupted log is reported at the next start', async () => {
  const c = await startStores(1)
  await fill(c, 20, 'a')
  const node = await c.leader()
  await node.stop()
  node.disk.corruptLog()
  await node.start()
  expect(node.logged('a replica is corrupt')).toBe(true)
})

test('ranges split and merge under load', async () => {
  const c = await startStores(3)
  const load = new KeyLoad(c, ['a', 'n', 'z'])
  for (const key of ['m', 't']) await splitAt(c, key)
  await mergeAt(c, 'm')
  await until('the load has progressed', () => load.writes > 20 && load.reads > 20)
  await load.stop()
  expect(await converged(c)).toHaveLength(3)
  expect(c.nodes.map(startKeys)).toEqual(c.nodes.map(() => ['', 't']))
})

test('a misspelt option or a call at the wrong time fails with a clear message', async () => {
  await expect(startStores(1, { mayDivrge: true } as never)).rejects.toThrow('unknown option "mayDivrge"')
  const node = await (await startStores(1)).leader()
  expect(() => node.disk.fill('ful' as never)).toThrow('unknown level "ful"; use low, critical, full')
  expect(() => node.disk.hold('logs' as never)).toThrow('unknown database "logs"')
  expect(() => node.disk.wipe()).toThrow('stop or crash the node')
  await expect(node.start()).rejects.toThrow('a is running already')
})

test('an image includes the value files, and a wipe removes them', async () => {
  const valueFileSizes = { valueBytesMin: 100, logBatchBytesMin: 100, fileBytes: 100 }
  const c = await startStores(1, { mayDiverge: true, valueFiles: { valueFileSizes } })
  const node = await c.leader()
  const old = 'old'.repeat(100)
  await put(c, 'a', old)
  await node.stop()
  const image = node.disk.save()
  node.disk.wipe()
  expect(node.disk.save().first.values.size).toBe(0)
  expect(image.first.values.size).toBeGreaterThan(0)
  node.disk.restore(image)
  await node.start()
  expect(await get(c, 'a')).toBe(old)
})
