/** A slow caller of `transact` beside fast ones, for each way to read and each way to write, on simulated nodes. */
import { expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import type { SpanTx } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import { lead, type NodeCluster, noBalancers, sleep, splitAt, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvQuery } from '../src/index.ts'

const times = <T>(count: number, run: (index: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, (_, index) => run(index)))

async function start(...splits: string[]): Promise<NodeCluster> {
  const cluster = await startNodes(3, { settings: noBalancers, latencyMs: 1 })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 4))
  for (const [at, key] of splits.entries()) {
    await splitAt(cluster, key)
    await lead(cluster, key, cluster.nodes[at % 3]!)
  }
  return cluster
}

type Work = (tx: SpanTx, round: number) => unknown

/** Runs `measure` while `count` callers repeat `write`. */
async function beside<T>(
  count: number,
  write: (round: number) => Promise<unknown>,
  measure: () => Promise<T>,
): Promise<T> {
  const state = { isRunning: true, round: 0 }
  const running = times(count, async () => {
    while (state.isRunning) await write(state.round++)
  })
  await sleep(50)
  return measure().finally(() => ((state.isRunning = false), running))
}

const shard = (round: number): string => `p/${10 + (round % 30)}`
const number = (value: Uint8Array | undefined): number => Number(text(value) ?? 0)
const add = async (tx: SpanTx, key: string): Promise<void> => tx.put(key, String(number(await tx.get(key)) + 1))
const count: Work = (tx) => tx.count({ prefix: 'p/' })
const getAll: Work = (tx) => times(30, (at) => tx.get(shard(at)))
const update: Work = (tx, round) => add(tx, shard(round))
const append: Work = async (tx) => {
  const [last] = await Array.fromAsync(tx.scan({ prefix: 'p/', reverse: true, limit: 1 }))
  const next = number(last?.value) + 1
  tx.put(`p/${90_000 + next}`, String(next))
}
const rotate: Work = async (tx) => {
  const [first] = await Array.fromAsync(tx.scan({ prefix: 'p/', limit: 1 }))
  if (first) tx.delete(first.key)
  tx.put(`p/${90_000 + number(first?.value)}`, String(number(first?.value) + 1))
}

const contests: [string, Work, Work][] = [
  ['appends beside appends', append, append],
  ['takes the first key beside others that do', rotate, rotate],
  ['scans beside updates', count, update],
  ['scans all keys beside updates', (tx) => tx.count(), update],
  ['scans beside increments', count, (tx, round) => tx.increment(shard(round))],
  ['scans beside callers that queue elsewhere', count, (tx, round) => (tx.put(shard(round), ''), add(tx, 'hot'))],
  ['gets many keys beside updates', getAll, update],
  ['gets a key beside puts', (tx) => tx.get('hot'), (tx) => tx.put('hot', '')],
]

for (const splits of [[], ['p/20', 'p/30']])
  test.each(contests)(`with ${splits.length} splits, a slow caller that %s commits`, async (_, slow, fast) => {
    const { client } = await start(...splits)
    const work = async (tx: SpanTx): Promise<void> => {
      await slow(tx, 0)
      await sleep(100)
      tx.put('out', '')
    }
    await beside(
      4,
      (round) => client.transact((tx) => fast(tx, round)),
      async () => {
        for (let round = 0; round < 3; round++) await client.transact(work, { attemptsMax: 6 })
      },
    )
  })

test.each<[string, (tx: SpanTx, rest: string) => Promise<Uint8Array | undefined>]>([
  ['gets', (tx) => tx.get('x/last')],
  ['scans', async (tx) => (await Array.fromAsync(tx.scan({ prefix: 'x/last' })))[0]?.value],
  ['follows a pointer', (tx, first) => tx.get(`x/${first}`)],
])('a function that only %s sees one instant beside plain writes', async (_, second) => {
  const { client } = await start('m')
  const write = (round: number): Promise<void> =>
    client.batch(['a', 'x/last', `x/${round}`].map((key) => ({ put: { key, value: String(round) } })))
  const work = async (tx: SpanTx): Promise<number> => {
    const first = number(await tx.get('a'))
    await sleep(100)
    return number(await second(tx, String(first))) - first
  }
  expect(await beside(1, write, () => client.transact(work, { attemptsMax: 4 }))).toBe(0)
})

test.each(['writes', 'reads another key', 'loses its snapshot'])('a pinned run that %s is checked', async (what) => {
  const { client, nodes } = await start()
  let runs = 0
  await client.transact(
    async (tx) => {
      await count(tx, 0)
      if (++runs <= 3) await client.put(shard(runs), '')
      if (runs !== 3) return
      if (what === 'writes') return tx.put('out', '')
      if (what === 'reads another key') return void (await tx.get('z'))
      for (const node of nodes) await (node.crash(), node.start())
      await count(tx, 0)
    },
    { timeoutMs: 30_000 },
  )
  expect([runs, await client.get('out')]).toEqual([4, undefined])
})

test('transactions that only write run once, and regain their speed after a turn', async () => {
  const { client } = await start()
  let runs = 0
  const rate = async (): Promise<number> => -runs + (await sleep(100).then(() => runs))
  await beside(
    16,
    () => client.transact((tx) => (runs++, tx.increment('hot'))),
    async () => {
      const before = await rate()
      await client.transact((tx) => add(tx, 'hot').then(() => sleep(20)), { attemptsMax: 6 })
      await sleep(400)
      expect(await rate()).toBeGreaterThan(0.8 * before)
    },
  )
  expect(number(await client.get('hot'))).toBe(runs + 1)
})

test('transactions that only write commit together after the turn that they waited for', async () => {
  const { client } = await start()
  let runs = 0
  let writers: Promise<unknown> | undefined
  await client.transact(async (tx) => {
    await add(tx, 'hot')
    if (++runs <= 2) await client.put('hot', '0')
    else writers = times(60, () => client.transact((other) => other.increment('hot')))
    await sleep(100)
  })
  await sleep(100)
  expect(number(await client.get('hot'))).toBe(61)
  await writers
})

test('a caller that always loses to plain writes lets others commit, and its error names the span', async () => {
  const { client, clock } = await start()
  let longestMs = 0
  const write = async (round: number): Promise<void> => {
    const startedMs = clock.monotonicMs()
    await client.transact((tx) => update(tx, round))
    longestMs = Math.max(longestMs, clock.monotonicMs() - startedMs)
    await sleep(20)
  }
  const work = async (tx: SpanTx): Promise<void> => {
    await count(tx, 0)
    await Promise.all([client.put('p/plain', ''), sleep(200)])
    tx.put('out', '')
  }
  await expect(beside(2, write, () => client.transact(work, { attemptsMax: 12 }))).rejects.toThrow('the prefix p/')
  expect(longestMs).toBeLessThan(500)
})

test.each<[string, Work]>([
  ['increment one key', async (tx) => (await tx.get('config'), tx.increment('p/counter'))],
  ['scan one span', async (tx, round) => (await tx.count({ prefix: 'p/config/' }), tx.put(`q/${round}`, ''))],
])('callers that %s without a conflict do not stay in a queue after the turn of another', async (_, work) => {
  const { client } = await start()
  let [reruns, runs] = [0, 0]
  const write = (round: number, isRerun = false): Promise<unknown> =>
    client.transact((tx) => ((reruns += Number(isRerun)), (isRerun = true), work(tx, round)))
  await beside(8, write, async () => {
    await client.transact(async (tx) => {
      await count(tx, 0)
      await (++runs <= 2 ? client.put('p/plain', '') : sleep(50))
      tx.put('out', '')
    })
    await sleep(400)
    reruns = 0
    await sleep(100)
  })
  expect(reruns).toBe(0)
})

test('a reader that is denied snapshots and spans still gets a turn at the first key', async () => {
  const { client, nodes } = await start()
  for (const { gateway } of nodes) {
    const execute = gateway.execute.bind(gateway)
    gateway.execute = (request, reply) => {
      const { write, kind, body } = request
      const isDenied =
        !write && (kind === KvQuery.locateSnapshot || (kind === KvQuery.turnQueue && v1.LockPoll.decode(body).span))
      return isDenied ? reply(new KvError('PermissionDenied', 'denied')) : execute(request, reply)
    }
  }
  const read = (): Promise<void> => client.transact(async (tx) => (await count(tx, 0), sleep(100)), { attemptsMax: 6 })
  await beside(4, () => client.transact((tx) => rotate(tx, 0)), read)
})

test('without a conflict, a transaction costs its reads and one commit', async () => {
  const { client, nodes } = await start()
  let calls = 0
  for (const { gateway } of nodes) {
    const execute = gateway.execute.bind(gateway)
    gateway.execute = (request, reply) => ((calls += Number(!request.isInternal)), execute(request, reply))
  }
  const works: Work[] = [(tx) => tx.get('a'), (tx) => tx.increment('a'), update, count, append, getAll]
  const costs: number[] = []
  for (const work of works) costs.push(-calls + (await client.transact((tx) => work(tx, 0)).then(() => calls)))
  expect(costs).toEqual([1, 1, 2, 2, 2, 31])
})

test('several slow callers that always lose to plain writes leave most of the time to others', async () => {
  const { client } = await start()
  const doomed = async (tx: SpanTx): Promise<void> => {
    await count(tx, 0)
    await Promise.all([client.put('p/plain', ''), sleep(1_000)])
    tx.put('out', '')
  }
  const callers = times(4, () => client.transact(doomed, { attemptsMax: 30 }).catch(() => {}))
  let commits = 0
  const write = (): Promise<void> => client.transact((tx) => tx.increment('p/c')).then(() => (commits++, sleep(200)))
  await beside(1, write, () => sleep(40_000))
  expect(commits).toBeGreaterThan(100)
  await callers
})

test('a caller that gives up names the refusal of its last commit', async () => {
  const { client } = await start()
  const lease = await client.lease()
  await lease.release()
  const work = async (tx: SpanTx): Promise<void> => {
    await tx.get('hot')
    await client.put('hot', '')
    tx.put('out', '', { lease })
  }
  await expect(client.transact(work, { attemptsMax: 3 })).rejects.toMatchObject({
    code: 'TryLater',
    message: expect.stringContaining('LeaseEnded'),
  })
})

test('many readers leave room for a snapshot that the program asks for', async () => {
  const { client } = await start()
  await beside(
    1,
    () => client.put('p/a', '').then(() => sleep(300)),
    async () => {
      const readers = times(140, () => client.transact(async (tx) => (await count(tx, 0), sleep(1_000))))
      await sleep(2_700)
      await (await client.snapshot({ prefix: 'z' }, { timeoutMs: 300 })).close()
      await readers
    },
  )
})

test('a reader of more bytes than one transaction returns is pinned too', async () => {
  const { client } = await start()
  for (let at = 0; at < 10; at++) await client.put(shard(at), new Uint8Array(500_000))
  let runs = 0
  await client.transact(async (tx) => (runs++, await getAll(tx, 0), client.put(shard(29), '')), { attemptsMax: 4 })
  expect(runs).toBe(3)
})

test('a slow caller that loses a turn for a key to plain writes soon gets another', async () => {
  const { client } = await start()
  let runs = 0
  const work = async (tx: SpanTx): Promise<void> => {
    await add(tx, 'hot')
    if (++runs <= 3) await client.increment('hot')
    await sleep(600)
  }
  const write = (): Promise<void> => client.transact((tx) => add(tx, 'hot')).then(() => sleep(200))
  await beside(1, write, () => client.transact(work))
  expect(runs).toBeLessThanOrEqual(5)
})

test.each([false, true])('a slow caller takes keys beside fast ones from a scan with reverse: %s', async (reverse) => {
  const { client } = await start()
  await client.batch(Array.from({ length: 1_000 }, (_, at) => ({ put: { key: `p/${1_000 + at}`, value: '' } })))
  const take = (workMs: number) => async (tx: SpanTx) => {
    for await (const { key } of tx.scan({ prefix: 'p/', limit: 1, reverse })) tx.delete(key)
    await sleep(workMs)
  }
  await beside(
    4,
    () => client.transact(take(0)),
    () => client.transact(take(100), { attemptsMax: 6 }),
  )
})

test.each([
  [30, 1_000, 6],
  [200, 1_000, 6],
  [200, 10, 12],
])(
  'a caller of %i keys and %i ms commits although callers keep arriving for each key',
  async (keys, workMs, attemptsMax) => {
    const { client, random } = await start()
    const updates: Promise<void>[] = []
    const arrive = (_: number, key = `p/${random.below(keys)}`): Promise<void> => {
      updates.push(client.transact((tx) => add(tx, key)))
      return sleep(workMs / 10)
    }
    const work = (tx: SpanTx): Promise<void> => times(keys, (at) => add(tx, `p/${at}`)).then(() => sleep(workMs))
    await beside(1, arrive, () => client.transact(work, { attemptsMax }))
    await Promise.all(updates)
  },
)
