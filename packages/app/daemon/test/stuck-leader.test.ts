/** A leader that commits nothing gives way only where that can help, and the health report follows the writes. */
import { expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import type { ClusterHealth } from '@base-kv/health'
import { defaultCompactionOptions } from '@base-kv/range'
import {
  changeReplicas,
  type ClusterNode,
  compactPast,
  lead,
  noBalancers,
  type NodeCluster,
  sleep,
  splitAt,
  startNodes,
  test,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const healthAt = async ({ admin }: ClusterNode) => (await admin.request<ClusterHealth>('/cluster/health')).json

/** All nodes vote, n1 leads, and the last `lateCount` nodes are down and have missed more than its log keeps. */
async function startWithLateVoters(count: number, lateCount: number) {
  const usual = { ...defaultCompactionOptions }
  Object.assign(defaultCompactionOptions, { logEntriesSoft: 10, patienceMs: 0 })
  const c = await startNodes(count, { settings: { ...noBalancers, 'storage.flushAgeMs': 20 } })
  const [leader, late] = [c.nodes[0]!, c.nodes.slice(-lateCount)]
  await changeReplicas(c, c.nodes)
  await lead(c, '', leader)
  for (const node of late) node.crash()
  for (const node of late) await compactPast(c, node)
  return { c, leader, late, [Symbol.dispose]: () => void Object.assign(defaultCompactionOptions, usual) }
}

/** Sends a put and a get every second. @returns how many of each succeeded, and the health after each second */
async function loadFor(seconds: number, c: NodeCluster, observer: ClusterNode) {
  const client = c.openClient({ timeoutMs: 5_000 })
  const result = { puts: 0, gets: 0, reports: [] as ClusterHealth[] }
  const gets = []
  for (let left = seconds; left > 0; left--) {
    client.put('key', 'value').then(
      () => result.puts++,
      () => {},
    )
    gets.push(
      client.get('other').then(
        () => true,
        () => false,
      ),
    )
    await sleep(1_000)
    result.reports.push(await healthAt(observer))
  }
  const { puts } = result
  return { ...result, puts, gets: (await Promise.all(gets)).filter(Boolean).length }
}

test.each([
  { voters: 5, down: 1 },
  // The voters that do not answer could complete a quorum, so this leader does try to give way.
  { voters: 7, down: 2 },
])('a leader of $voters keeps serving reads while its quorum waits for snapshots', async ({ voters, down }) => {
  using scene = await startWithLateVoters(voters, 2)
  const { c, leader, late } = scene
  for (const node of late) {
    node.machine.snapshotPartMs = 7_000
    await node.start()
  }
  await sleep(1_000)
  for (const node of c.nodes.slice(-2 - down, -2)) node.crash()
  const { term } = leader.range.describe()
  const { puts, gets, reports } = await loadFor(11, c, leader)
  expect({ puts, gets }).toEqual({ puts: 0, gets: 11 })
  expect(reports.slice(6).map(({ status }) => status)).toEqual(Array(5).fill('unavailable'))
  expect(reports.at(-1)!.summary).toContain(`cannot commit writes; stalled: n${voters - 1}, n${voters}; missing:`)
  await expect(c.client.transfer({ rangeId: leader.range.id, to: 'n2', timeoutMs: 1_000 })).rejects.toThrow()

  await c.client.put('key', 'value', { timeoutMs: 60_000 })
  expect(leader.range.describe()).toMatchObject({ role: 'Leader', term })
  expect((await healthAt(leader)).status).toBe('degraded')
})

test.each(['is low on space', 'has a hung flush'])(
  'a leader keeps serving reads while its quorum needs a snapshot on a node that %s',
  async (fault) => {
    using scene = await startWithLateVoters(5, 2)
    const { c, leader, late } = scene
    await c.client.put('large', Buffer.alloc(100_000))
    for (const node of late) {
      node.machine.snapshotPartMs = 1_000
      if (fault === 'is low on space') node.disk.fill('low')
      await node.start()
      if (fault === 'has a hung flush') node.disk.hold('data')
    }
    await sleep(2_000)
    c.named('n3').crash()
    const { term } = leader.range.describe()
    // A low disk takes deletes, so this one stays in the log.
    await expect(c.client.delete('large', { timeoutMs: 1_000 })).rejects.toThrow()
    expect(await loadFor(40, c, leader)).toMatchObject({ puts: 0, gets: 40 })
    expect(leader.range.describe()).toMatchObject({ role: 'Leader', term })
  },
)

test('a leader gives way if the snapshot that the quorum needs does not arrive from it', async () => {
  using scene = await startWithLateVoters(3, 1)
  const { c, leader, late } = scene
  let isSending = false
  leader.store.sendSnapshot = async function* () {
    isSending = true
    yield await new Promise<never>(() => {})
  }
  // The leader may ask n2 to send the snapshot instead.
  const { store } = c.named('n2')
  const send = store.sendSnapshot.bind(store)
  store.sendSnapshot = (...request) => {
    if (leader.range.isLeader) throw new KvError('TryLater', 'the snapshot must come from the leader')
    return send(...request)
  }
  await late[0]!.start()
  await until('the leader sends the snapshot', () => isSending)
  c.partition(leader, c.named('n2'))
  await c.client.put('key', 'value', { timeoutMs: 40_000 })
  expect(leader.range.isLeader).toBe(false)
})

test.each(['the same', 'a longer'])(
  'a follower whose flush hangs, and that has %s log, helps to replace a dead leader',
  async (log) => {
    const c = await startNodes(3, { settings: { ...noBalancers, 'storage.flushAgeMs': 20 } })
    const leader = await c.leader()
    const [hung, healthy] = c.others(leader) as [ClusterNode, ClusterNode]
    using _ = hung.disk.hold('data')
    await c.client.put('key', 'value')
    await sleep(8_000)
    if (log === 'a longer') c.isolate(healthy)
    await c.client.put('key', 'last')
    leader.crash()
    c.heal()
    await c.client.put('key', 'after', { timeoutMs: 4_000 })
    await until('the healthy voter leads', () => healthy.range.isLeader, 2_000)
    const { puts, reports } = await loadFor(8, c, healthy)
    expect(puts).toBe(8)
    expect(new Set(reports.slice(1).map(({ status }) => status))).toEqual(new Set(['degraded']))
  },
)

test.each([550, 700])('a range is unavailable while its leaders come and go on links of %i ms', async (delayMs) => {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.put('key', 'value')
  for (const node of c.nodes) c.degradeLinks(node, { delayMs })
  await loadFor(8, c, c.nodes[0]!)
  const { puts, reports } = await loadFor(30, c, c.nodes[0]!)
  expect(puts).toBe(0)
  expect(reports.filter(({ status }) => status !== 'unavailable')).toEqual([])
})

test.each([0, 3_000, 7_000])(
  'a snapshot comes from the successor of a leader whose links lose large messages, with writes after %i ms',
  async (idleMs) => {
    using scene = await startWithLateVoters(3, 1)
    const { c, leader, late } = scene
    await c.client.put('large', Buffer.alloc(100_000))
    c.degradeLinks(leader, { messageBytesMax: 1_400 })
    await late[0]!.start()
    await sleep(idleMs)
    await until(
      'a put succeeds',
      () => c.client.put('key', Buffer.alloc(2_000), { timeoutMs: 3_000 }).then(() => true),
      35_000,
    )
  },
)

test('a slow snapshot that is arriving continues after its sender has stopped leading', async () => {
  using scene = await startWithLateVoters(3, 1)
  const { c, leader, late } = scene
  const receiver = late[0]!
  for (const key of 'abcd') await c.client.put(key, Buffer.alloc(1_000_000))
  // Each part takes over 12 s.
  c.degradeLinks(receiver, { bytesPerSecond: 80_000 })
  await receiver.start()
  await sleep(25_000)
  await lead(c, '', c.nodes[1]!)
  const { id } = leader.range
  await until(
    'it is installed',
    () => receiver.storage.data.range(id).get('user', Buffer.from('d')) !== undefined,
    45_000,
  )
  // The follower that was asked first has sent no data in time.
  expect(receiver.store.counters.snapshotsFailed).toBe(1)
})

test('a hung leader does not wait for a hung voter before it gives way', async () => {
  const c = await startNodes(5, { settings: noBalancers })
  const [leader, hung, hidden] = c.nodes as [ClusterNode, ClusterNode, ClusterNode]
  await changeReplicas(c, c.nodes)
  await lead(c, '', leader)
  // The leader cannot see that the others are a faster quorum.
  c.partition(leader, hidden)
  using _own = leader.disk.hang()
  using _other = hung.disk.hang()
  const beganMs = c.clock.monotonicMs()
  await c.client.put('key', 'value', { timeoutMs: 30_000 })
  expect(c.clock.monotonicMs() - beganMs).toBeLessThan(9_000)
  await until('the leader logs why it stepped down', () => leader.logged('"reason":"stuck"'))
})

/** n1 leads the left range of a merge, and n2 the right one. Their link breaks as soon as n2 has logged the freeze. */
async function partitionDuringMerge(syncMs = 0) {
  const c = await startNodes(3, { settings: noBalancers })
  const [first, second] = c.nodes as [ClusterNode, ClusterNode]
  await splitAt(c, 'm')
  await lead(c, 'a', first)
  await lead(c, 'z', second)
  await sleep(200)
  for (const node of c.nodes) node.disk.slow(syncMs)
  const [left, right] = [first.rangeAt('a')!, second.rangeAt('z')!]
  const { lastIndex } = right.describe()
  first.run(() => left.admin.merge({ right: right.id, ver: right.ver, end: null }, left.ver)).catch(() => {})
  while (right.describe().lastIndex === lastIndex) await sleep(0.1)
  c.partition(first, second)
  await until('the right range is frozen', () => right.isFrozen)
  return { c, right }
}

test('the leader of a frozen range gives way if it cannot reach the leader that decides the merge', async () => {
  const { c, right } = await partitionDuringMerge()
  await sleep(8_000)
  expect([right.isLeader, right.isFrozen]).toEqual([true, true])
  await c.client.put('z', 'value', { timeoutMs: 6_000 })
})

test('the leader of a frozen range waits for a merge on slow disks', async () => {
  const { c, right } = await partitionDuringMerge(400)
  // Both waits of 5 s are extended, by seven syncs in all.
  await sleep(10_000 + 7 * 400)
  expect(c.named('n3').rangeAt('z')!.leader).toBe(right.self.store)
  await c.client.put('z', 'value', { timeoutMs: 20_000 })
})

test('a split waits while the quorum needs a voter whose flush hangs', async () => {
  const c = await startNodes(3, { settings: { ...noBalancers, 'storage.flushAgeMs': 20 } })
  const leader = await c.leader()
  const [hung, down] = c.others(leader) as [ClusterNode, ClusterNode]
  {
    using _ = hung.disk.hold('data')
    down.crash()
    await loadFor(8, c, leader)
    await expect(leader.run(() => leader.range.admin.split(Buffer.from('m')))).rejects.toThrow(/has a stalled disk/)
    await c.client.put('right', 'value')
    await sleep(30_000)
  }
  await splitAt(c, 'm')
  await c.client.put('right', 'again')
})

test('a snapshot arrives although each leader is replaced before its first data does', async () => {
  using scene = await startWithLateVoters(3, 1)
  const { c, late } = scene
  const receiver = late[0]!
  receiver.machine.snapshotPartMs = 28_000
  await receiver.start()
  const { counters } = receiver.store
  for (let change = 1; change <= 15 && counters.snapshotsInstalled === 0; change++) {
    await sleep(12_000)
    await lead(c, '', c.nodes[change % 2]!)
  }
  expect(counters).toMatchObject({ snapshotsInstalled: 1, snapshotsFailed: 1 })
})
