import { KvError, limits } from '@base-kv/base'
import { describe, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { type SnapshotClient, openClient } from '../src/internal.ts'
import { realDeps } from '../src/options.ts'
import { closing, collect, errorFrom, open, openCluster, startCluster, textOf } from './opened.ts'

describe('basic operations', () => {
  test('puts, gets, deletes, compares and sets, and batches', async () => {
    const { client } = await openCluster(3)
    await client.put('k', 'v')
    expect(textOf(await client.get('k'))).toBe('v')
    expect(await client.get('absent')).toBeUndefined()
    await client.put(Uint8Array.of(0, 255), Uint8Array.of())
    expect(await client.get(Uint8Array.of(0, 255))).toEqual(new Uint8Array())
    expect(await client.compareAndSet('c', { expect: null, value: '1' })).toEqual({ succeeded: true })
    expect(await client.compareAndSet('c', { expect: null, value: '2' })).toEqual({
      succeeded: false,
      current: new Uint8Array(Buffer.from('1')),
    })
    expect(await client.compareAndSet('nothing', { expect: 'x', value: '2' })).toEqual({ succeeded: false })
    await client.batch([{ put: { key: 'a', value: '1' } }, { delete: { key: 'k' } }])
    await client.batch([])
    expect(textOf(await client.get('a', { consistency: 'stale' }))).toBe('1')
    expect(await client.get('k', { consistency: 'lease' })).toBeUndefined()
    await client.delete('a')
    expect(await client.get('a')).toBeUndefined()
  })

  test('bytes given may be changed once the call returned', async () => {
    const { client } = await openCluster(1)
    const key = Buffer.from('key')
    const value = Buffer.from('value')
    const done = client.put(key, value)
    key.fill('x')
    value.fill('x')
    await done
    expect(textOf(await client.get('key'))).toBe('value')
  })

  test('calls in one event-loop tick share a frame', async () => {
    const { cluster, client } = await openCluster(1)
    await client.put('first', 'x')
    const before = cluster.nodes[0]!.frames
    await Promise.all(Array.from({ length: 500 }, (_, i) => client.put(`k${i}`, `v${i}`)))
    expect(cluster.nodes[0]!.frames).toBe(before + 1)
    expect(cluster.map.size).toBe(501)
  })

  test('calls still share a frame after sequential ones, which are sent at once', async () => {
    const { cluster, client } = await openCluster(1)
    for (let i = 0; i < 10; i++) await client.put('lone', `${i}`)
    const before = cluster.nodes[0]!.frames
    await Promise.all(Array.from({ length: 500 }, (_, i) => client.put(`k${i}`, `v${i}`)))
    expect(cluster.nodes[0]!.frames).toBe(before + 1)
  })

  test('large values are sent in frames within the size limit', async () => {
    const cluster = await startCluster(1)
    const client = open({ endpoints: cluster.endpoints, timeoutMs: 20_000 })
    const value = Buffer.alloc(limits.valueBytesMax, 'x')
    await Promise.all(Array.from({ length: 12 }, (_, i) => client.put(`k${i}`, value)))
    const values = await Promise.all(Array.from({ length: 12 }, (_, i) => client.get(`k${i}`)))
    expect(values.every((got) => got !== undefined && value.equals(got))).toBe(true)
  })

  test('scans by range, prefix and limit, in pages and key by key', async () => {
    const { cluster, client } = await openCluster(3)
    for (let i = 0; i < 20; i++) cluster.map.set(`k${String(i).padStart(2, '0')}`, Buffer.from(`v${i}`))
    cluster.map.set('z', Buffer.from('z'))
    const keys = async (range: Parameters<SnapshotClient['scan']>[0]): Promise<string[]> =>
      (await collect(client.scan(range))).map(({ key }) => textOf(key)!)
    expect(await keys({})).toHaveLength(21)
    expect(await keys({ prefix: 'k1' })).toEqual(Array.from({ length: 10 }, (_, i) => `k1${i}`))
    expect(await keys({ start: 'k03', end: 'k06' })).toEqual(['k03', 'k04', 'k05'])
    expect(await keys({ prefix: 'k', start: 'k18' })).toEqual(['k18', 'k19'])
    expect(await keys({ limit: 4 })).toEqual(['k00', 'k01', 'k02', 'k03'])
    expect(await keys({ start: 'b', end: 'a' })).toEqual([])
    expect(await keys({ reverse: true, limit: 2 })).toEqual(['z', 'k19'])
    expect(await keys({ prefix: 'k1', reverse: true })).toEqual(Array.from({ length: 10 }, (_, i) => `k1${9 - i}`))
    const [page] = await collect(client.scanPages({ end: 'k02', keysOnly: true }))
    expect(page).toEqual([
      { key: new Uint8Array(Buffer.from('k00')), value: new Uint8Array() },
      { key: new Uint8Array(Buffer.from('k01')), value: new Uint8Array() },
    ])
  })

  test('describes all nodes, also when one is down, and hands leadership over', async () => {
    const cluster = await startCluster(3)
    const client = open({ endpoints: cluster.endpoints.slice(0, 1) })
    await cluster.nodes[2]!.kill()
    const { nodes, ranges } = await client.describe()
    expect(nodes.map(({ store, error }) => store?.node ?? error?.code)).toEqual(['n1', 'n2', 'Unreachable'])
    expect(ranges).toMatchObject([{ rangeId: '1_1', leader: cluster.nodes[0]!.storeId }])
    const range = await client.transfer({ rangeId: '1_1', to: 'n2' })
    expect(range.leader).toBe(cluster.nodes[1]!.storeId)
    expect(await errorFrom(client.transfer({ rangeId: '1_1', to: 'n9' }))).toMatchObject({ code: 'NotFound' })
    expect(await errorFrom(client.transfer({ rangeId: '7_7', to: 'n1' }))).toMatchObject({ code: 'NotFound' })
    expect(await errorFrom(client.transfer({ rangeId: '1_1', to: '0000' }))).toMatchObject({ code: 'BadRequest' })
  })
})

describe('refused before anything is sent', () => {
  test.each([
    ['an empty key', (client: SnapshotClient) => client.put('', 'v'), /key is empty/],
    ['a long key', (client: SnapshotClient) => client.get(Buffer.alloc(limits.keyBytesMax + 1)), /limit of 16384/],
    [
      'a large value',
      (client: SnapshotClient) => client.put('k', Buffer.alloc(limits.valueBytesMax + 1)),
      /limit of 1048576/,
    ],
    [
      'too many operations in a batch',
      (client: SnapshotClient) => client.batch(Array.from({ length: 4097 }, () => ({ delete: { key: 'k' } }))),
      /limit of 4096/,
    ],
    [
      'too many bytes in a batch',
      (client: SnapshotClient) =>
        client.batch(Array.from({ length: 5 }, (_, i) => ({ put: { key: `${i}`, value: Buffer.alloc(1024 * 1024) } }))),
      /limit of 4194304/,
    ],
    ['a limit that is none', (client: SnapshotClient) => collect(client.scan({ limit: 0 })), /invalid limit 0/],
  ])('%s', async (_, call, message) => {
    const { cluster, client } = await openCluster(1)
    const error = await errorFrom(call(client))
    expect(error).toMatchObject({ code: 'BadRequest', message: expect.stringMatching(message) })
    expect(error.hint).toBeTruthy()
    expect(cluster.nodes[0]!.ops).toBe(0)
  })

  test('invalid endpoints', () => {
    expect(() => openClient({ endpoints: [] })).toThrow(KvError)
    expect(() => openClient({ endpoints: ['nonsense'] })).toThrow(/nonsense/)
  })

  test('a closed client', async () => {
    const { cluster, client } = await openCluster(1, (made) => (made.fate = () => ({ kind: 'silence', applied: true })))
    const sent = errorFrom(client.put('k', 'v'))
    await until(() => cluster.applied.length === 1)
    const unsent = errorFrom(client.put('k', 'w'))
    client.close()
    expect(await sent).toMatchObject({ code: 'OutcomeUnknown' })
    expect(await unsent).toMatchObject({ code: 'Unreachable', applied: 'no' })
    expect(await errorFrom(client.get('k'))).toMatchObject({ code: 'Unreachable' })
    expect(await errorFrom(collect(client.scan()))).toMatchObject({ code: 'Unreachable' })
  })

  test('a client that is closed before its first call dials nothing', async () => {
    const { client } = await openCluster(1)
    client.close()
    expect(await errorFrom(client.describe())).toMatchObject({
      code: 'Unreachable',
      message: expect.stringContaining('was closed'),
    })
  })

  test('closing fails operations that are backing off', async () => {
    const cluster = await startCluster(1)
    cluster.nodes[0]!.pagesBeforeBreak = 0
    let pausing = () => {}
    const random = { below: () => (pausing(), 0) }
    // No pause ever ends by itself.
    const client = openClient(
      { endpoints: cluster.endpoints },
      { ...realDeps, random, timers: { after: () => () => {} } },
    )
    closing.push(() => client.close())
    await client.put('k', 'v')
    const isPausing = new Promise<void>((resolve) => (pausing = resolve))
    const scan = errorFrom(collect(client.scan()))
    await isPausing
    client.close()
    expect(await scan).toMatchObject({ code: 'Unreachable', message: 'the client was closed' })
  })
})
