/** The guarantees that a range gives its coprocessor, tested with a service other than kv-store. */
import { describe, expect } from '@jest/globals'
import type { KvError } from '@base-kv/base'
import { clientIdFromBytes, type Range, type RequestId } from '@base-kv/range'
import {
  eagerCompaction,
  mergeAt,
  splitAt,
  startKeys,
  startStores,
  type StoreCluster,
  type StoreClusterOptions,
  type StoreNode,
  test,
  text,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { GET, Records, SET, SET_REFUSED, setCommand, type Call } from './records.ts'

/** The calls that each coprocessor of a node received, in the order in which they were created. */
const events = new Map<StoreNode, Call[][]>()
const eventsAt = (node: StoreNode): Call[][] => events.get(node) ?? []

function serve(count: number, options: StoreClusterOptions = {}): Promise<StoreCluster> {
  events.clear()
  const makeCoprocessor = (node: StoreNode) => {
    const mine: Call[] = []
    events.set(node, [...eventsAt(node), mine])
    return new Records(mine)
  }
  return startStores(count, { ...options, makeCoprocessor })
}

function setAt(range: Range, id: string, value: string, kind = SET): Promise<KvError | null> {
  return new Promise((resolve) => range.propose(kind, setCommand(id, value), (error) => resolve(error)))
}

async function set(c: StoreCluster, id: string, value: string): Promise<void> {
  const { range } = await c.leaderOf(`${id}/a`)
  expect(await setAt(range, id, value)).toBeNull()
}

const hooks = (list: readonly Call[]) => list.filter(({ what }) => what === 'hook')
const hookIds = (list: readonly Call[]) => hooks(list).map(({ id }) => id)
const factAt = (node: StoreNode, key: string) =>
  text(node.store.describe().ranges.find(({ id }) => id === node.rangeAt(key)?.id)?.fact)

describe('commit hooks', () => {
  test('run once on every replica, in log order, with the state visible and before the response', async () => {
    const c = await serve(3)
    const { node: leader, range } = await c.leaderOf('a')
    const mine = eventsAt(leader)[0]!
    const ids = Array.from({ length: 50 }, (_, i) => `r${i}`)
    await Promise.all(
      ids.map((id) =>
        setAt(range, id, `v${id}`).then((error) => {
          expect(error).toBeNull()
        }),
      ),
    )
    // The response follows the hook in the same Ready cycle.
    await new Promise<void>((resolve) =>
      range.propose(SET, setCommand('last', 'x'), () => {
        mine.push({ what: 'answer', id: 'last' })
        resolve()
      }),
    )
    expect(mine.slice(-2).map(({ what, id }) => `${what} ${id}`)).toEqual(['hook last', 'answer last'])
    for (const node of c.nodes) {
      await until('the hooks have run', () => hooks(eventsAt(node)[0]!).length >= 51)
      const ran = hooks(eventsAt(node)[0]!)
      expect(ran.map(({ id }) => id)).toEqual([...ids, 'last'])
      for (const { id, seen } of ran) expect(seen).toBe(id === 'last' ? 'x' : `v${id}`)
      const indexes = ran.map(({ committed }) => committed!.index)
      expect(indexes).toEqual([...indexes].sort((a, b) => a - b))
      expect(new Set(ran.map(({ committed }) => committed!.isLeader))).toEqual(new Set([node === leader]))
    }
  })

  test('of a refused command and of a retry do not run', async () => {
    const c = await serve(3)
    const { node, range } = await c.leaderOf('a')
    expect(await setAt(range, 'no', '1', SET_REFUSED)).toMatchObject({ code: 'BadRequest' })
    const client = clientIdFromBytes(Buffer.alloc(16, 7))!
    const requestId: RequestId = { client, sequence: 1, seen: 0, isRetry: false }
    const once = () =>
      new Promise<KvError | null>((resolve) => range.propose(SET, setCommand('yes', '1'), (e) => resolve(e), requestId))
    expect(await once()).toBeNull()
    expect(await once()).toBeNull()
    expect(hookIds(eventsAt(node)[0]!)).toEqual(['yes'])
  })

  test('report the leader at the time they run, also after a transfer', async () => {
    const c = await serve(3)
    const { node: before, range } = await c.leaderOf('a')
    await set(c, 'one', '1')
    const next = c.others(before)[0]!
    range.admin.transferLeader(next.id)
    await until('it leads', () => next.rangeAt('a')?.isLeader)
    await set(c, 'two', '2')
    await until('the former leader has applied it', () => hookIds(eventsAt(before)[0]!).includes('two'))
    const led = (node: StoreNode) =>
      hooks(eventsAt(node)[0]!).map(({ id, committed }) => `${id} ${committed!.isLeader}`)
    expect(led(before)).toEqual(['one true', 'two false'])
    expect(led(next)).toEqual(['one false', 'two true'])
  })

  test('run again after a crash, but only for entries that were not flushed', async () => {
    const c = await serve(1, { storage: { flushAgeMs: 60_000 } })
    const [node] = c.nodes as [StoreNode]
    await set(c, 'flushed', '1')
    await node.storage.data.flushNow()
    await set(c, 'applied', '1')
    node.crash()
    await node.start()
    await set(c, 'new', '1')
    const [first, second] = eventsAt(node)
    expect(hookIds(first!)).toEqual(['flushed', 'applied'])
    expect(hookIds(second!)).toEqual(['applied', 'new'])
    expect(second![0]).toMatchObject({ what: 'open' })
  })
})

describe('reset', () => {
  test('comes first when a replica opens, with its pairs readable, and close last', async () => {
    const c = await serve(3)
    await set(c, 'a', '1')
    const follower = c.follower(await c.leader())
    await until('applied there', () => factAt(follower, 'a') === '1')
    await follower.stop()
    // A follower starts without data and is filled by a snapshot.
    const [first, ...rest] = eventsAt(follower)[0]!
    expect(first!.what).toBe('snapshot')
    expect(rest.at(-1)).toEqual({ what: 'close' })
    expect(rest.filter(({ what }) => what === 'open' || what === 'snapshot')).toEqual([])
    await follower.start()
    await until('counted from its pairs', () => factAt(follower, 'a') === '1')
    expect(eventsAt(follower)[1]![0]).toEqual({ what: 'open', start: '', end: '' })
  })

  test('follows a snapshot, instead of the hooks of its entries', async () => {
    const c = await serve(3, eagerCompaction)
    const leader = await c.leader()
    const late = c.follower(leader)
    await set(c, 'before', '1')
    await late.stop()
    for (let i = 0; i < 60; i++) await set(c, `r${i}`, 'x'.repeat(300))
    await until('the log is compacted', () => leader.store.describe().ranges[0]!.snapshotIndex > 40)
    await late.start()
    await until('it has counted all', () => factAt(late, 'a') === '61')
    const [, after] = eventsAt(late)
    expect(after!.map(({ what }) => what)).toContain('snapshot')
    expect(hooks(after!).length).toBeLessThan(60)
  })

  test('reaches both halves of a split with their boundaries, and drops the old fact', async () => {
    const c = await serve(3)
    for (const id of ['a', 'b', 'x', 'y', 'z']) await set(c, id, '1')
    await splitAt(c, 'm')
    for (const node of c.nodes) {
      await until('both halves are there', () => startKeys(node).length === 2)
      await until('both have counted', () => factAt(node, 'a') === '2' && factAt(node, 'x') === '3')
      // A replica that voted in the right half before it applied the split has an unused coprocessor.
      const [left, right] = eventsAt(node).filter((list) => list.length > 0)
      expect(left!.filter(({ what }) => what === 'split')).toEqual([{ what: 'split', start: '', end: 'm' }])
      expect(right![0]).toEqual({ what: 'open', start: 'm', end: '' })
    }
  })
  test('reaches the left range of a merge with the merged boundary; the right coprocessor is closed', async () => {
    const c = await serve(3)
    for (const id of ['a', 'b', 'x', 'y', 'z']) await set(c, id, '1')
    await splitAt(c, 'm')
    await set(c, 'w', '1')
    await until('the right half is counted', () => c.nodes.every((node) => factAt(node, 'w') === '4'))
    await mergeAt(c, 'm')
    for (const node of c.nodes) {
      await until('all are counted', () => factAt(node, 'w') === '6')
      const [left, right] = eventsAt(node).filter((list) => list.length > 0)
      expect(left!.at(-1)).toEqual({ what: 'merge', start: '', end: '' })
      await until('the right one has ended', () => right!.at(-1)!.what === 'close')
    }
    await set(c, 'v', '1')
    await until('the hooks keep the count', () => c.nodes.every((node) => factAt(node, 'a') === '7'))
  })
})

describe('a split key', () => {
  test('never separates the keys of one record', async () => {
    const c = await serve(3)
    for (const id of ['a', 'm', 'z']) await set(c, id, id)
    await splitAt(c, 'm/b')
    expect(startKeys(c.nodes[0]!)).toEqual(['', 'm'])
    for (const id of ['a', 'm', 'z']) {
      const { range } = await c.leaderOf(`${id}/a`)
      await new Promise<void>((resolve, reject) => range.read('linearizable', (e) => (e ? reject(e) : resolve())))
      expect(text(await range.query(GET, Buffer.from(id)))).toBe(`${id},${id}`)
    }
  })

  test('that the service moves onto the boundary, or out of it, is refused and changes nothing', async () => {
    const c = await serve(3)
    await splitAt(c, 'm')
    const { range } = await c.leaderOf('m/a')
    // Moved to the start of record m, the key equals the boundary.
    await expect(range.admin.split(Buffer.from('m/b'))).rejects.toMatchObject({ code: 'BadRequest' })
    const proto = Records.prototype
    const aligned = proto.toSplitKey
    try {
      for (const moved of [null, Buffer.from(''), Buffer.from('a'), Buffer.from('m'), Buffer.alloc(20_000, 'z')]) {
        proto.toSplitKey = () => moved
        await expect(range.admin.split(Buffer.from('p'))).rejects.toMatchObject({ code: 'BadRequest' })
      }
    } finally {
      proto.toSplitKey = aligned
    }
    expect(range.ver).toEqual({ high: 1, low: 0 })
    expect(startKeys(c.nodes[0]!)).toEqual(['', 'm'])
  })
})

test('a fact that changes is seen in the descriptor at once', async () => {
  const c = await serve(3)
  const { node } = await c.leaderOf('a')
  for (let i = 1; i <= 5; i++) {
    await set(c, `r${i}`, '1')
    expect(factAt(node, 'a')).toBe(String(i))
  }
})
