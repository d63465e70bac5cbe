/** Scans and increments in transactions, turns at hot keys, and renewals with a new TTL, on simulated nodes. */
import { expect } from '@jest/globals'
import { limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { lead, noBalancers, sleep, splitAt, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvCommand } from '../src/index.ts'
import { loneCoprocessor } from './lone-coprocessor.ts'

const badRequest = { code: 'BadRequest', applied: 'no' }
const times = (count, run) => Promise.all(Array.from({ length: count }, (_, index) => run(index)))
const puts = (keys, value = 'v') => keys.map((key) => ({ put: { key, value } }))
const pairs = async (items) => (await Array.fromAsync(items)).map(({ key, value }) => `${text(key)}=${text(value)}`)

async function start(...splits) {
  const cluster = await startNodes(3, { settings: noBalancers, latencyMs: 1 })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 4))
  for (const [at, key] of splits.entries()) {
    await splitAt(cluster, key)
    await lead(cluster, key, cluster.nodes[at % 3])
  }
  return cluster
}

test.each([[[]], [['seats/3', 'seats/6']]])(
  'ten callers take three of three seats, with splits at %j',
  async (splits) => {
    const { client } = await start(...splits)
    const took = await times(10, (caller) =>
      client.transact(async (tx) => {
        if ((await tx.count({ prefix: 'seats/' })) >= 3) return false
        tx.put(`seats/${caller}`, '')
        return true
      }),
    )
    expect([took.filter(Boolean).length, await client.count({ prefix: 'seats/' })]).toEqual([3, 3])
  },
)

test('only a change in the part that was read makes the function run again', async () => {
  const { client } = await start('p/4')
  const runsWith = async (range, change, stopAfter = Infinity) => {
    await client.deleteRange({ prefix: 'p/' })
    await client.batch(puts(['p/1', 'p/3', 'p/5', 'p/7']))
    let runs = 0
    await client.transact(async (tx) => {
      let seen = 0
      for await (const _ of tx.scan({ prefix: 'p/', ...range })) if (++seen >= stopAfter) break
      if (++runs === 1) await client.batch([change])
      tx.put('out', '')
    })
    return runs
  }
  const [put, remove] = [(key) => ({ put: { key, value: 'v' } }), (key) => ({ delete: { key } })]
  for (const [range, change, runs, stopAfter] of [
    [{}, put('p/0'), 2],
    [{}, put('p/9'), 2],
    [{}, put('p/5'), 2],
    [{}, remove('p/7'), 2],
    [{}, put('p0'), 1],
    [{ limit: 3 }, put('p/4'), 2],
    [{ limit: 3 }, remove('p/5'), 2],
    [{ limit: 3 }, put('p/5\0'), 1],
    [{ limit: 4 }, put('p/8'), 1],
    [{ limit: 5 }, put('p/8'), 2],
    [{ limit: 1, reverse: true }, put('p/8'), 2],
    [{ limit: 1, reverse: true }, put('p/6'), 1],
    [{}, put('p/2'), 1, 1],
    [{ prefix: 'p/8' }, put('p/80'), 2],
  ])
    expect([range, change, await runsWith(range, change, stopAfter)]).toEqual([range, change, runs])
})

test('a scan sees the writes of its own transaction, in either direction', async () => {
  const { client } = await start('c')
  await client.batch(puts(['a', 'b', 'c', 'd'], '1'))
  await client.transact(async (tx) => {
    tx.delete('a')
    tx.put('b', 'own')
    tx.put('bb', '7')
    tx.increment('bb')
    tx.increment('c', 2)
    tx.increment('c', 3)
    tx.increment('e')
    const all = ['b=own', 'bb=8', 'c=6', 'd=1', 'e=1']
    expect(await pairs(tx.scan())).toEqual(all)
    expect(await pairs(tx.scan({ reverse: true }))).toEqual(all.toReversed())
    expect(await pairs(tx.scan({ limit: 2, keysOnly: true }))).toEqual(['b=', 'bb='])
    expect([await tx.count({ end: 'c' }), text(await tx.get('c'))]).toEqual([2, '6'])
  })
  expect(await pairs(client.scan())).toEqual(['b=own', 'bb=8', 'c=6', 'd=1', 'e=1'])
})

test('the limit on scanned keys is reachable, and one more is refused without another attempt', async () => {
  const { client } = await start('k/15000')
  const keys = Array.from({ length: limits.txnSpanKeysMax }, (_, index) => `k/${10_000 + index}`)
  for (let at = 0; at < keys.length; at += 2_500) await client.batch(puts(keys.slice(at, at + 2_500)))
  let runs = 0
  const addOne = () =>
    client.transact(async (tx) => (runs++, tx.put('k/new', String(await tx.count({ prefix: 'k/' })))))
  await addOne()
  await expect(addOne()).rejects.toMatchObject({ ...badRequest, message: expect.stringContaining('10000 keys') })
  expect([runs, await client.getText('k/new')]).toEqual([2, '10000'])
})

test('a span check takes the items of a scan, and refuses a list that cannot be right', async () => {
  const { client } = await start('m')
  await client.batch(puts(['a', 'x']))
  const keys = await Array.fromAsync(client.scan({ metadata: true }))
  const holds = async (check) => (await client.txn({ checks: [check] })).succeeded
  expect([await holds({ keys }), await holds({ keys: keys.slice(1) })]).toEqual([true, false])
  for (const check of [
    { prefix: 'a', keys },
    { keys: [keys[0], keys[0]] },
    { keys: [{ key: 'a', revision: 0 }] },
    { keys: [{ key: 'a' }] },
    { prefix: 'a' },
    { start: 'b', end: 'a', keys: [] },
    { key: 'a', keys: [] },
  ])
    await expect(holds(check)).rejects.toMatchObject(badRequest)
})

test('increments conflict with nothing, and a bad one writes nothing', async () => {
  const { client } = await start('m')
  let runs = 0
  await times(20, () => client.transact((tx) => (runs++, tx.increment('a'), tx.increment('x', -2, { ttlMs: 3_000 }))))
  await client.batch([{ increment: { key: 'a', delta: 5 } }, { put: { key: 'word', value: 'one' } }])
  expect([runs, await client.getText('a'), await client.getText('x')]).toEqual([20, '25', '-40'])
  for (const other of ['a', 'n']) {
    const failing = client.batch([{ increment: { key: other } }, { increment: { key: 'word' } }])
    await expect(failing).rejects.toMatchObject({
      ...badRequest,
      message: expect.stringMatching(/word.*not an integer/),
    })
  }
  await client.txn({ writes: [...puts(['b'], '5'), { increment: { key: 'b' } }, { increment: { key: 'b' } }] })
  await client.batch([{ increment: { key: 'brief' } }], { ttlMs: 1_000 })
  await sleep(5_000)
  expect(await pairs(client.scan())).toEqual(['a=25', 'b=7', 'word=one'])
})

test.each([
  ['one key', async (tx) => tx.put('hot', String(Number(text(await tx.get('hot')) ?? 0) + 1))],
  ['two ranges', async (tx) => times(2, async (at) => tx.put('ax'[at], `${(await tx.get('ax'[at]))?.length}`))],
  ['a span', async (tx) => tx.put('p/1', String(await tx.count({ prefix: 'p/' })))],
])('slow callers get their turn at %s', async (_, work) => {
  const { client, clock } = await start('m')
  const endMs = clock.monotonicMs() + 3_000
  const commits = await times(8, async (caller) => {
    let count = 0
    for (; clock.monotonicMs() < endMs; count++)
      await client.transact(async (tx) => {
        await work(tx)
        await sleep(caller * 5)
      })
    return count
  })
  expect(Math.min(...commits)).toBeGreaterThan(0.5 * Math.max(...commits))
})

test('a caller whose first run was too slow for a turn gets one later', async () => {
  const { client } = await start()
  const rivals = { isRunning: true }
  const add = (waitMs) =>
    client.transact(async (tx) => {
      await tx.get('hot')
      await sleep(waitMs())
      tx.put('hot', '')
    })
  const running = times(3, async () => {
    while (rivals.isRunning) await add(() => 20)
  })
  let runs = 0
  await add(() => (++runs === 1 ? 4_200 : 200))
  rivals.isRunning = false
  await running
  expect(runs).toBeLessThan(5)
})

test('a caller that stalls during its turn delays other transactions briefly, and plain writes not at all', async () => {
  const { client, clock } = await start()
  let runs = 0
  void client.transact(async (tx) => {
    await tx.get('hot')
    await (++runs <= 2 ? client.put('hot', '') : new Promise(() => {}))
    tx.put('hot', 'never')
  })
  await until('the caller has its turn', () => runs === 3)
  const elapsedMs = async (work) => -clock.monotonicMs() + (await work().then(() => clock.monotonicMs()))
  expect(await elapsedMs(() => client.put('hot', 'plain'))).toBeLessThan(100)
  const waitedMs = await elapsedMs(() => client.transact(async (tx) => tx.put('hot', `${text(await tx.get('hot'))}!`)))
  expect([waitedMs > 500, waitedMs < 2_000, await client.getText('hot')]).toEqual([true, true, 'plain!'])
})

test('renew lengthens or shortens a TTL, and keeps the revision', async () => {
  const { client } = await start()
  await client.batch([...puts(['forever']), { put: { key: 'k', value: '', ttlMs: 2_000 } }])
  const entry = await client.getEntry('k')
  expect(await client.renew(entry, { ttlMs: 3_600_000 })).toBe(true)
  await sleep(6_000)
  expect(await client.renew(entry)).toBe(true)
  expect((await client.getEntry('k')).ttlMs).toBeGreaterThan(3_590_000)
  expect(await client.renew(await client.getEntry('forever'), { ttlMs: 1_000 })).toBe(false)
  expect(await client.renew(entry, { ttlMs: 1_000 })).toBe(true)
  await sleep(3_000)
  expect(await pairs(client.scan())).toEqual(['forever=v'])
})

test('a gRPC batch takes increments, and no operation has an increment beside other fields', async () => {
  const cluster = await start('m')
  const { client, nodes } = cluster
  const [a, x] = [Buffer.from('a'), Buffer.from('x')]
  const batch = (ops) =>
    cluster.channel(nodes[0]).unary('/basekv.v1.KV/Batch', v1.BatchRequest.encode({ ops }).finish())
  await batch([{ increment: { key: x, delta: 3 } }, { put: { key: a } }])
  await expect(batch([{ delete: { key: a }, increment: { key: x } }])).rejects.toMatchObject(badRequest)
  expect(await pairs(client.scan())).toEqual(['a=', 'x=3'])
  const mixed = v1.TxnRequest.encode({ checks: [{ key: a, revision: 0, span: {} }] }).finish()
  expect(loneCoprocessor(1024).check(KvCommand.txn, mixed, 4)).toMatchObject(badRequest)
})

test.each([false, true])('a loop deletes the first key 600 times, with reverse %s', async (reverse) => {
  const { client } = await start('k/1300')
  await client.batch(puts(Array.from({ length: 601 }, (_, index) => `k/${1_000 + index}`)))
  await client.transact(async (tx) => {
    for (let count = 0; count < 600; count++)
      for await (const { key } of tx.scan({ prefix: 'k/', limit: 1, reverse })) tx.delete(key)
  })
  expect(await pairs(client.scan())).toEqual([reverse ? 'k/1000=v' : 'k/1600=v'])
})

test('random scans and writes, with a foreign write among them, act as if they ran after it', async () => {
  const { client, random } = await start('d')
  const anyKey = () => 'abcdefg'[random.below(7)]
  for (let round = 0; round < 300; round++) {
    await client.batch(puts([anyKey(), anyKey(), anyKey()], String(round)))
    const steps = Array.from({ length: 8 }, () => ({
      range: {
        ...(random.below(3) === 0 && { start: anyKey() }),
        limit: 1 + random.below(2),
        reverse: random.below(3) === 0,
      },
      action: random.below(4),
      key: anyKey(),
    }))
    let [foreignAt, model] = [random.below(steps.length), new Map()]
    const seen = await client.transact(async (tx) => {
      const results = []
      for (const [at, { range, action, key }] of steps.entries()) {
        if (at === foreignAt) {
          foreignAt = -1
          await (random.below(2) ? client.put(anyKey(), 'foreign') : client.delete(anyKey()))
          model = new Map((await pairs(client.scan())).map((pair) => pair.split('=')))
        }
        const found = await pairs(tx.scan(range))
        results.push(found)
        if (action === 0) tx.put(key, 'own')
        if (action === 1 && found[0]) tx.delete(found[0][0])
      }
      return results
    })
    for (const [at, { range, action, key }] of steps.entries()) {
      const keys = [...model.keys()].filter((one) => one >= (range.start ?? '')).sort()
      const found = (range.reverse ? keys.reverse() : keys).slice(0, range.limit)
      expect([round, seen[at]]).toEqual([round, found.map((one) => `${one}=${model.get(one)}`)])
      if (action === 0) model.set(key, 'own')
      if (action === 1) model.delete(found[0])
    }
  }
})

test.each([
  ['an ended lease', 'LeaseEnded', (tx) => tx.put('out', '', { lease: { key: 'gone', revision: 5 } })],
  ['an increment of text', 'BadRequest', (tx) => tx.increment('word')],
  ['too many writes', 'BadRequest', (tx) => times(limits.batchOpsMax + 1, (at) => tx.delete(`k${at}`))],
  ['too many gets', 'BadRequest', (tx) => times(limits.txnReadsMax, (at) => tx.get(`k${at}`))],
  ['too many scans', 'BadRequest', (tx) => times(limits.txnReadsMax, (at) => tx.count({ prefix: `k${at}/` }))],
])('%s fails a transaction only if its reads are current', async (_, code, refused) => {
  const { client } = await start('m')
  await client.batch(puts(['flag', 'word']))
  const run = (meanwhile) =>
    client.transact(async (tx) => {
      if (!(await tx.get('flag'))) return 'ran again'
      await meanwhile()
      return refused(tx)
    })
  await expect(run(() => {})).rejects.toMatchObject({ code })
  expect(await run(() => client.delete('flag'))).toBe('ran again')
})
