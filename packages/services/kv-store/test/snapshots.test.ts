/** Read snapshots on simulated nodes. The sim's snapshot-scenarios.ts has the races with transactions and leaders. */
import { expect } from '@jest/globals'
import { limits } from '@base-kv/base'
import { snapshotCalls } from '@base-kv/client/internal'
import { lead, noBalancers, type NodeCluster, sleep, splitAt, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { delayRequests } from '../../../testing/sim/src/nodes/data/snapshot-scenarios.ts'
import { KvCommand, KvQuery } from '../src/index.ts'

const WHOLE = { start: null, end: null }
const puts = (keys: readonly string[], value: string) => keys.map((key) => ({ put: { key, value } }))

/** n1 leads the keys before "h", n2 those before "p", and n3 the rest. */
async function startSharded(): Promise<NodeCluster> {
  const cluster = await startNodes(3, { settings: noBalancers, latencyMs: 2 })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 3))
  for (const key of ['h', 'p']) await splitAt(cluster, key)
  for (const [at, key] of ['a', 'h', 'p'].entries()) await lead(cluster, key, cluster.nodes[at]!)
  await cluster.client.batch(puts(['a', 'i', 'x'], 'old'))
  return cluster
}

async function pairs(items: AsyncIterable<{ key: Uint8Array; value: Uint8Array }>) {
  const all: string[] = []
  for await (const { key, value } of items) all.push(`${text(key)}=${text(value)!.slice(0, 3)}`)
  return all
}

const held = ({ nodes }: NodeCluster) =>
  Promise.all(
    nodes.map(async ({ admin }) =>
      Number(/^base_kv_read_snapshots\S* (\d+)/m.exec((await admin.request('/metrics')).text)![1]),
    ),
  )

test('gets and scans show the instant of opening, and closing frees every node', async () => {
  const cluster = await startSharded()
  const { client } = cluster
  await client.put('b', '"text"', { ttlMs: 30_000 })
  const before = await client.getEntry('b')
  const snapshot = await client.snapshot({ end: 'y' })
  await client.batch([...puts(['a', 'c', 'x'], 'new'), { delete: { key: 'i' } }])
  await sleep(40_000)

  expect(await client.get('b')).toBeUndefined()
  expect(await pairs(snapshot.scan())).toEqual(['a=old', 'b="te', 'i=old', 'x=old'])
  expect(await pairs(snapshot.scan({ start: 'b', reverse: true, limit: 2 }))).toEqual(['x=old', 'i=old'])
  expect([await snapshot.getText('i'), await snapshot.get('c'), await snapshot.getJson('b')]).toEqual([
    'old',
    undefined,
    'text',
  ])
  const entry = await snapshot.getEntry('b')
  expect(entry!.revision).toBe(before!.revision)
  expect(entry!.ttlMs).toBeGreaterThan(28_000)
  await expect(snapshot.get('y')).rejects.toMatchObject({
    code: 'BadRequest',
    message: expect.stringContaining('outside'),
  })
  await expect(pairs(snapshot.scan({ prefix: 'z' }))).rejects.toMatchObject({ code: 'BadRequest' })

  expect(await held(cluster)).toEqual([1, 1, 1])
  await snapshot.close()
  await sleep(50)
  expect(await held(cluster)).toEqual([0, 0, 0])
  await expect(snapshot.get('a')).rejects.toMatchObject({ code: 'HistoryLost' })
})

test('a scan with the snapshot option is not changed by writes between its pages', async () => {
  const cluster = await startSharded()
  const { client } = cluster
  const seen: string[] = []
  for await (const { key, value } of client.scan({}, { snapshot: true })) {
    seen.push(`${text(key)}=${text(value)}`)
    await client.batch(puts(['i', 'x', 'y'], 'new'))
  }
  expect(seen).toEqual(['a=old', 'i=old', 'x=old'])
  await sleep(50)
  expect(await held(cluster)).toEqual([0, 0, 0])
  expect(await client.count({ start: 'z', end: 'a' }, { snapshot: true })).toBe(0)
  await expect(client.count({}, { snapshot: true, consistency: 'stale' })).rejects.toMatchObject({ code: 'BadRequest' })
  await expect(pairs(client.scan({ snapshot: true } as never))).rejects.toMatchObject({ code: 'BadRequest' })
  await expect(client.get('a', { snapshot: true } as never)).rejects.toMatchObject({ code: 'BadRequest' })
})

test('pages merge the unfinished writes of a committed transaction, in both directions', async () => {
  const cluster = await startSharded()
  const { client, random } = cluster
  const big = (value: string) => value.padEnd(40_000)
  const keys = Array.from({ length: 60 }, (_, i) => `q${10 + i}`)
  const model = new Map(keys.filter((key) => key < 'q30' || random.below(2)).map((key) => [key, 'old']))
  await client.batch(puts([...model.keys()], big('old')))
  const finishes = delayRequests(cluster, ({ write, kind }) => write && kind === KvCommand.finish)
  // More than a page of the view is deleted.
  const deleted = keys.filter((key) => key < 'q25' || random.below(4) === 0)
  const written = keys.filter((key) => !deleted.includes(key) && random.below(2))
  await client.batch([...puts(['a', ...written], big('new')), ...deleted.map((key) => ({ delete: { key } }))])
  const snapshot = await client.snapshot({ prefix: 'q' })
  expect(finishes.count()).toBeGreaterThan(0)
  finishes.release()

  for (const key of deleted) model.delete(key)
  for (const key of written) model.set(key, 'new')
  const expected = [...model].map(([key, value]) => `${key}=${value}`).sort()
  expect(await pairs(snapshot.scan())).toEqual(expected)
  expect(await pairs(snapshot.scan({ reverse: true }))).toEqual(expected.toReversed())
  expect(await pairs(snapshot.scan({ limit: 3 }))).toEqual(expected.slice(0, 3))
  expect(await snapshot.get(deleted[0]!)).toBeUndefined()
})

test('the keys of a node that dies fail clearly, and the others stay readable', async () => {
  const cluster = await startSharded()
  const snapshot = await cluster.client.snapshot()
  await cluster.client.batch(puts(['a', 'i', 'x'], 'new'))
  const node = cluster.nodes[1]!
  node.crash()
  await sleep(5_000)
  await expect(snapshot.get('i', { timeoutMs: 3_000 })).rejects.toThrow('holds part of the snapshot is unreachable')
  expect(await snapshot.getText('x')).toBe('old')
  await node.start()
  await expect(snapshot.get('i')).rejects.toMatchObject({ code: 'HistoryLost' })
})

test('a snapshot ends at its maximum age, or a minute after its client has gone', async () => {
  const cluster = await startSharded()
  const [gone, { client }] = [cluster.openClient(), cluster]
  const [short, kept] = [await client.snapshot({}, { maxAgeMs: 2_000 }), await client.snapshot()]
  await gone.snapshot()
  gone.close()
  await sleep(2_100)
  await expect(short.get('x')).rejects.toThrow('maximum age of 2000 ms')
  await sleep(55_000)
  expect(await held(cluster)).toEqual([2, 2, 2])
  await sleep(20_000)
  expect(await held(cluster)).toEqual([1, 1, 1])
  expect(await pairs(kept.scan())).toEqual(['a=old', 'i=old', 'x=old'])
})

test('long snapshots leave room for brief ones, and closing one makes room', async () => {
  const { client } = await startSharded()
  const open = (maxAgeMs?: number) => client.snapshot({ prefix: 'a' }, { maxAgeMs, timeoutMs: 500 })
  const long = await Promise.all(Array.from({ length: limits.snapshotsMax / 2 }, () => open()))
  await expect(open()).rejects.toMatchObject({ code: 'TryLater', message: expect.stringContaining('no room') })
  await Promise.all(Array.from({ length: limits.snapshotsMax / 2 }, () => open(10_000)))
  await expect(open(10_000)).rejects.toThrow('no room')
  await long[0]!.close()
  expect(await (await open()).getText('a')).toBe('old')
})

test('snapshots that keep too many write buffers in memory are refused', async () => {
  const { client } = await startSharded()
  let refusal
  for (let count = 0; count < 40 && !refusal; count++) {
    await client.batch(puts(['a1', 'a2', 'a3'], ''.padEnd(1_000_000)))
    await client.snapshot({ prefix: 'a' }, { timeoutMs: 300 }).catch((thrown: unknown) => (refusal = thrown))
  }
  expect(refusal).toMatchObject({ code: 'TryLater', message: expect.stringContaining('MiB') })
})

/** Puts that one writer completes in five seconds beside 20 readers, to the number that it completes alone. */
async function writerShare(cluster: NodeCluster): Promise<{ share: number; opened: number }> {
  const { client, clock } = cluster
  const repeat = async (work: () => Promise<unknown>) => {
    let count = 0
    for (const untilMs = clock.monotonicMs() + 5_000; clock.monotonicMs() < untilMs;)
      count += await work().then(
        () => 1,
        () => 0,
      )
    return count
  }
  const alone = await repeat(() => client.put('a', 'new'))
  const readers = Array.from({ length: 20 }, async (_, at) => {
    await sleep(37 * at)
    return repeat(async () => (await client.snapshot({}, { timeoutMs: 3_000 })).close())
  })
  const beside = await repeat(() => client.put('a', 'new'))
  return { share: beside / alone, opened: (await Promise.all(readers)).reduce((a, b) => a + b) }
}

test('many readers pause writers for only a fifth of the time', async () => {
  const { share, opened } = await writerShare(await startSharded())
  expect(share).toBeGreaterThan(0.75)
  expect(opened).toBeGreaterThan(100)
})

test('so do readers whose nodes stall before they confirm', async () => {
  const cluster = await startSharded()
  delayRequests(cluster, ({ kind }, to) => to !== undefined && kind >= KvQuery.confirmSnapshot)
  expect((await writerShare(cluster)).share).toBeGreaterThan(0.7)
})

test('a range without a quorum fails the snapshot without pausing the others', async () => {
  const cluster = await startSharded()
  const [n1, n2, n3] = cluster.nodes
  await n3!.run(() => n3!.rangeAt('x')!.admin.changeReplicas({ voters: [n3!.id], learners: [] }))
  n3!.crash()
  const holds = delayRequests(
    { nodes: [n1, n2] } as never,
    ({ kind }, to) => to !== undefined && kind === KvQuery.holdSnapshot,
  )
  await expect(cluster.client.snapshot({}, { timeoutMs: 8_000 })).rejects.toMatchObject({ code: 'TryLater' })
  expect(holds.count()).toBe(0)
})

test('a snapshot opens although one leader has a slow disk', async () => {
  const cluster = await startSharded()
  const { client } = cluster
  for (const node of cluster.nodes.slice(1)) node.disk.slow(300)
  let isDone = false
  const writer = (async () => {
    for (let n = 0; !isDone; n++) await client.batch(puts(['a', 'i', 'x'], String(n)))
  })()
  for (let count = 0; count < 5; count++) {
    await sleep(700)
    const values = (await pairs(client.scan({}, { snapshot: true }))).map((pair) => pair.slice(2))
    expect(new Set(values).size).toBe(1)
  }
  isDone = true
  await writer
})

test('a node refuses malformed IDs, empty spans and reads outside the span', async () => {
  const calls = snapshotCalls((await startSharded()).client)
  const key = Buffer.from('x')
  await expect(calls.get('none', key, false)).rejects.toThrow('malformed')
  await expect(calls.open({ start: key, end: key }, 0)).rejects.toThrow('empty')
  await expect(calls.open(WHOLE, 2 ** 31)).rejects.toThrow('24 hours')
  await expect(calls.get(await calls.open({ start: null, end: key }, 0), key, false)).rejects.toThrow('outside')
})

test('a page of GET /kv never holds half of a batch, in one range or across ranges', async () => {
  const { client, nodes, clock } = await startSharded()
  let isDone = false
  const keys = [...Array.from({ length: 20 }, (_, i) => `a${10 + i}`), 'a', 'i', 'x']
  await client.batch(puts(keys, '0'.padEnd(20_000)))
  const writer = (async () => {
    for (let n = 1; !isDone; n++) await client.batch(puts(keys, String(n).padEnd(20_000))).then(() => sleep(5))
  })()
  const versions = new Set()
  for (const untilMs = clock.monotonicMs() + 1_500; clock.monotonicMs() < untilMs;) {
    for (const [query, count] of [
      ['prefix=a', 21],
      ['', 23],
      ['limit=22', 22],
      ['limit=3&reverse', 3],
    ] as const) {
      const { json } = await nodes[1]!.admin.request<{ items: { value: string }[]; cursor: string | null }>(
        `/kv?${query}`,
      )
      expect([json.items.length, json.cursor !== null]).toEqual([count, query.includes('limit')])
      expect(new Set(json.items.map(({ value }) => Number(value))).size).toBe(1)
      versions.add(Number(json.items[0]!.value))
    }
  }
  isDone = true
  await writer
  expect(versions.size).toBeGreaterThan(5)
})

test('over HTTP, any node reads and closes a snapshot', async () => {
  const cluster = await startSharded()
  const [n1, n2, n3] = cluster.nodes.map(({ admin }) => admin)
  const { snapshot } = (await n1!.request<{ snapshot: string }>('/snapshot?end=y', { method: 'POST' })).json
  await cluster.client.batch(puts(['a', 'b', 'i', 'x'], 'new'))
  const list = async (more: string) =>
    (
      await n2!.request<{ items: { key: string; value: string }[]; cursor: string }>(
        `/kv?end=y&snapshot=${snapshot}${more}`,
      )
    ).json
  const first = await list('&limit=2')
  const items = [...first.items, ...(await list(`&cursor=${first.cursor}`)).items]
  expect(items.map(({ key, value }) => `${key}=${value}`)).toEqual(['a=old', 'i=old', 'x=old'])
  const get = (key: string) => n3!.request(`/kv/${key}?snapshot=${snapshot}`)
  expect([(await get('i')).text, (await get('b')).status, (await get('z')).status]).toEqual(['old', 404, 400])
  expect((await n3!.request('/kv?snapshot')).status).toBe(400)
  expect((await n3!.request('/snapshot', { method: 'POST', body: '{"prefix":"a"}' })).text).toContain('takes no body')
  expect((await n3!.request('/snapshot', { method: 'POST', headers: { 'idempotency-key': 'proxy' } })).status).toBe(200)
  expect((await n3!.request(`/snapshot?snapshot=${snapshot}`, { method: 'DELETE' })).status).toBe(204)
  expect((await get('x')).status).toBe(410)
})

test('parallel gets share the pipeline, far beyond the limit on scans', async () => {
  const { client, clock } = await startSharded()
  await using snapshot = await client.snapshot()
  await client.batch(puts(['a', 'b', 'i', 'x'], 'new'))
  const keys = Array.from({ length: 8 * limits.scansMax }, (_, at) => 'abix'[at % 4]!)
  const clientStartMs = clock.monotonicMs()
  await Promise.all(keys.map((key) => client.get(key)))
  const startMs = clock.monotonicMs()
  const values = await Promise.all(
    keys.map((key, at) => (at % 3 ? snapshot.get(key) : snapshot.getEntry(key).then((entry) => entry?.value))),
  )
  // A get that is refused waits before its retry.
  expect(clock.monotonicMs() - startMs).toBeLessThan(2 * (startMs - clientStartMs))
  expect(values.map(text)).toEqual(keys.map((key) => (key === 'b' ? undefined : 'old')))
})

test('an open that is cancelled in flight leaves no snapshot', async () => {
  const cluster = await startSharded()
  for (const delayMs of [1, 3, 5, 8]) {
    const request = new AbortController()
    const opening = cluster.client.snapshot({}, { signal: request.signal })
    void sleep(delayMs).then(() => request.abort())
    await expect(opening).rejects.toMatchObject({ code: 'Cancelled' })
  }
  await sleep(2_000)
  expect(await held(cluster)).toEqual([0, 0, 0])
})

test('hundreds of cancelled opens do not keep another client from opening one', async () => {
  const cluster = await startSharded()
  let opens = 0
  for (const { gateway } of cluster.nodes) {
    const queryAt = gateway.queryAt.bind(gateway)
    gateway.queryAt = (store, request, reply) => {
      if (request.kind === KvQuery.confirmSnapshot) opens += 1 / 3
      queryAt(store, request, reply)
    }
  }
  for (let round = 0; round < 100; round++) {
    const request = new AbortController()
    const opening = [1, 2, 3, 4].map(() =>
      cluster.client.snapshot({}, { signal: request.signal }).then(
        (one) => one.close(),
        () => {},
      ),
    )
    await sleep(0.5)
    request.abort()
    await Promise.all(opening)
  }
  await using snapshot = await cluster.client.snapshot()
  expect(await snapshot.getText('a')).toBe('old')
  expect(opens).toBeLessThan(50)
})

test('the TTLs of a snapshot stay those of its instant', async () => {
  const { client } = await startSharded()
  await client.put('b', '', { ttlMs: 30_000 })
  await client.put('c', '', { ttlMs: 600_000 })
  await sleep(10_300)
  await using snapshot = await client.snapshot({ prefix: '' })
  const ttls = async () => [(await snapshot.getEntry('b'))!.ttlMs!, (await snapshot.getEntry('c'))!.ttlMs!]
  const first = await ttls()
  for (let step = 0; step < 20; step++) {
    await client.put('a', 'busy')
    await sleep(10_000)
    for (const [at, ttlMs] of (await ttls()).entries()) expect(Math.abs(ttlMs - first[at]!)).toBeLessThan(50)
  }
})
