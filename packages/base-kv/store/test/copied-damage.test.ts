/** A replica that has silently lost a key must not outvote an intact one through its copies. */
import { expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import {
  bytes,
  changeReplicas,
  compactPast,
  converged,
  eagerCompaction,
  fill,
  lead,
  mergeAt,
  put,
  sleep,
  splitAt,
  startStores,
  type StoreCluster,
  type StoreClusterOptions,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { peerMessageType } from '../src/transport/peer-messages.ts'

const KEY = 'p'

type Started = readonly [cluster: StoreCluster, a: StoreNode, b: StoreNode, c: StoreNode]

/** Three replicas that have been together from the start, and hold `KEY`. */
async function start(options: StoreClusterOptions = {}): Promise<Started> {
  const cluster = await startStores(3, { mayDiverge: true, leaderSendsSnapshots: true, ...options })
  await put(cluster, KEY, 'v')
  await converged(cluster)
  return [cluster, ...cluster.nodes] as unknown as Started
}

const replicaOf = (node: StoreNode, key = KEY) =>
  [...node.store.ranges].find(({ boundary }) => {
    const [from, to] = [boundary?.start, boundary?.end].map((bound) => bound && Buffer.from(bound).toString())
    return boundary && (!from || from <= key) && (!to || key < to)
  })

function dataOf(node: StoreNode) {
  const replica = replicaOf(node)
  return replica && node.storage.data.range(replica.id)
}

const holdsKey = (node: StoreNode): boolean => dataOf(node)?.get('user', bytes(KEY)) !== undefined

/** As a bit that flips in memory can. */
function loseKey(node: StoreNode): void {
  const data = dataOf(node)!
  data.delete('user', bytes(KEY))
  data.setApplied(data.record.applied)
}

/** Gives the range of `KEY` these members. The new ones are copied from `source`. */
async function move(cluster: StoreCluster, source: StoreNode, voters: readonly StoreNode[]): Promise<void> {
  await lead(cluster, KEY, source)
  const { admin } = replicaOf(source)!
  await source.run(() => admin.changeReplicas({ voters: voters.map(({ id }) => id), learners: [] }))
  await until('the members have the range', () => voters.every((node) => replicaOf(node)))
}

async function beginCheck(cluster: StoreCluster, key = KEY) {
  const { node, range } = await cluster.leaderOf(key)
  await node.run(async () => range.driver.check.begin())
  return range.driver.check
}

/** Runs one check of the range of `KEY`, and leaves time for the replacement of a replica. */
async function check(cluster: StoreCluster): Promise<void> {
  // Long after any copy was made, so that all replicas have the same recent log.
  for (let i = 0; i < 80; i++) await put(cluster, `${KEY}-more`, `${i}`)
  const running = await beginCheck(cluster)
  await until('the check ends', () => !running.underWay)
  await sleep(5_000)
}

/** The intact replica is still there, and the range reports the divergence. */
async function expectEven(cluster: StoreCluster, intact: StoreNode): Promise<void> {
  await check(cluster)
  expect([holdsKey(intact), replicaOf(intact)?.replicasDiffer]).toEqual([true, true])
}

async function expectRepaired(cluster: StoreCluster, diverged: StoreNode): Promise<void> {
  await check(cluster)
  await until('the diverged replica is replaced', () => holdsKey(diverged))
}

test('a replica and its copy do not outvote an intact one, even after a crash', async () => {
  const [cluster, , b, c] = await start()
  const d = await cluster.add().start()
  loseKey(c)
  await move(cluster, c, [b, c, d])
  d.crash()
  await d.start()
  await expectEven(cluster, b)
  await expectEven(cluster, b)
})

test('nor do two copies of a replica that has been removed', async () => {
  const [cluster, , b, c] = await start()
  const [d, e] = [await cluster.add().start(), await cluster.add().start()]
  loseKey(c)
  await move(cluster, c, [b, c, d])
  await move(cluster, c, [b, d, e])
  await expectEven(cluster, b)
})

test('nor does a replica with the copy of its copy', async () => {
  const [cluster, , b, c] = await start()
  const [d, e] = [await cluster.add().start(), await cluster.add().start()]
  loseKey(c)
  await move(cluster, c, [b, c, d])
  await move(cluster, d, [b, c, e])
  await expectEven(cluster, b)
})

test('a learner that is a copy is no witness either', async () => {
  const [cluster, , b, c] = await start()
  const [d, e] = [await cluster.add().start(), await cluster.add().start()]
  loseKey(c)
  await lead(cluster, KEY, c)
  await changeReplicas(cluster, [b, c, d], [e])
  await until('the learner has the range', () => replicaOf(e))
  await expectEven(cluster, b)
})

test('a voter that lagged and was sent a snapshot is a copy', async () => {
  const [cluster, a, b, c] = await start(eagerCompaction)
  await lead(cluster, KEY, c)
  loseKey(c)
  cluster.isolate(a)
  await fill(cluster, 60, 'b')
  await compactPast(cluster, a)
  cluster.heal()
  await until('it has the damage', () => !holdsKey(a))
  await expectEven(cluster, b)
})

test('both halves of a split remain copies', async () => {
  const [cluster, , b, c] = await start()
  const d = await cluster.add().start()
  loseKey(c)
  await move(cluster, c, [b, c, d])
  await splitAt(cluster, 'm')
  await expectEven(cluster, b)
})

test('a merged replica is a copy if its right part is one', async () => {
  const [cluster, a, b, c] = await start()
  const d = await cluster.add().start()
  await splitAt(cluster, 'm')
  await converged(cluster, [a, b, c])
  loseKey(c)
  await lead(cluster, '', a)
  await changeReplicas(cluster, [b, c, d])
  await move(cluster, c, [b, c, d])
  await mergeAt(cluster, 'm')
  await expectEven(cluster, b)
})

test('a copy without a provenance may be a copy of any replica', async () => {
  const [cluster, , b, c] = await start()
  const d = await cluster.add().start()
  loseKey(c)
  cluster.onChunk = ({ chunk }) => void (chunk.provenance = new Uint8Array(0))
  await move(cluster, c, [b, c, d])
  await expectEven(cluster, b)
})

test('a diverged source is replaced if the others are independent of each other', async () => {
  const [cluster, a, b, c] = await start()
  const d = await cluster.add().start()
  await move(cluster, a, [b, c, d])
  loseKey(c)
  await expectRepaired(cluster, c)
})

test.each(['with', 'without'])(
  'a copy %s a provenance is a witness once a check has passed, also after a restart',
  async (provenance) => {
    const [cluster, , b, c] = await start()
    const d = await cluster.add().start()
    if (provenance === 'without') cluster.onChunk = ({ chunk }) => void (chunk.provenance = new Uint8Array(0))
    await move(cluster, c, [b, c, d])
    await check(cluster)
    await d.stop()
    await d.start()
    loseKey(b)
    await expectRepaired(cluster, b)
  },
)

/** Starts a check of the first range, and holds back the report of `late`. @returns a function that lets the check pass */
async function holdCheck(cluster: StoreCluster, late: StoreNode): Promise<() => Promise<void>> {
  const reports = new Map<StoreNode, v1.RaftMessage>()
  cluster.filter = ({ from, message }) => {
    if (message.type !== peerMessageType('checkReport') || message.body.length === 0) return true
    reports.set(from, message)
    return from !== late
  }
  const { node: leader } = await cluster.leaderOf('')
  const running = await beginCheck(cluster, '')
  await until('the followers have reported', () => reports.size === 2)
  return async () => {
    cluster.filter = () => true
    // A report with an unknown provenance makes the leader log its verdict.
    leader.inject(Object.assign(reports.get(late)!, { round: 0 }))
    await until('the check passes', () => !running.underWay && leader.logged('all replicas are consistent'))
  }
}

test('a check that passes does not vouch for a snapshot that arrived after its digest', async () => {
  const [cluster, a, b, c] = await start(eagerCompaction)
  await lead(cluster, KEY, c)
  const pass = await holdCheck(cluster, b)
  loseKey(c)
  cluster.isolate(a)
  await fill(cluster, 60, 'b')
  await compactPast(cluster, a)
  cluster.heal()
  await until('it has the damage', () => !holdsKey(a))
  await pass()
  await expectEven(cluster, b)
})

test('nor for the keys that a merge has brought since', async () => {
  const [cluster, a, b, c] = await start()
  const d = await cluster.add().start()
  await splitAt(cluster, 'm')
  await converged(cluster, [a, b, c])
  loseKey(c)
  await changeReplicas(cluster, [b, c, d])
  await move(cluster, c, [b, c, d])
  await lead(cluster, '', c)
  const pass = await holdCheck(cluster, b)
  await mergeAt(cluster, 'm')
  await pass()
  await expectEven(cluster, b)
})

test.each(['removed', 'overwritten by a snapshot'])(
  'a replica of a diverged range is dumped before it is %s',
  async (fate) => {
    const [cluster, a, b, c] = await start(eagerCompaction)
    const d = await cluster.add().start()
    loseKey(c)
    await move(cluster, c, [b, c, d])
    await expectEven(cluster, b)
    const dumped: boolean[] = []
    jest.spyOn(b.storage, 'keepAside').mockImplementation(async (id) => {
      dumped.push(b.storage.data.range(id).get('user', bytes(KEY)) !== undefined)
    })
    if (fate === 'removed') await move(cluster, c, [a, c, d])
    else {
      cluster.isolate(b)
      await fill(cluster, 60, 'b')
      await compactPast(cluster, b)
      cluster.heal()
    }
    await until('its version is gone', () => !holdsKey(b) && dumped.length > 0)
    expect(dumped).toEqual([true])
  },
)

test('the only replica is not copied while its files are corrupt', async () => {
  const cluster = await startStores(1)
  await put(cluster, KEY, 'v')
  const [source, learner] = [cluster.nodes[0]!, await cluster.add().start()]
  const data = dataOf(source)!
  const readView = data.readView.bind(data)
  const corruptViews = jest.spyOn(data, 'readView').mockImplementation(() => {
    const view = readView()
    const scan = view.scan.bind(view)
    const next = () => Promise.reject(new KvError('Corrupt', 'a bad table'))
    view.scan = (space, options) => Object.assign(scan(space, options), space === 'user' ? { next } : {})
    return view
  })
  const change = changeReplicas(cluster, [source], [learner])
  await until('a transfer has ended', () => learner.logged('could not pull a snapshot') || holdsKey(learner))
  expect(holdsKey(learner)).toBe(false)
  corruptViews.mockRestore()
  await change
  await until('the learner has the key', () => holdsKey(learner))
})
