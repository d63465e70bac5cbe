import { expect, jest } from '@jest/globals'
import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import {
  converged,
  get,
  ids,
  lead,
  propose,
  put,
  putAt,
  sleep,
  startEmptyStores,
  startStores,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { SpaceGuard } from '../src/replicas/space-guard.ts'
import { peerMessageType } from '../src/transport/peer-messages.ts'

const LARGE = 'v'.repeat(500_000)

const deleteAt = async (node: StoreNode, key: string) =>
  (await propose(node, KvCommand.delete, v1.DeleteRequest.encode({ key: Buffer.from(key) }).finish())).error

async function startThree() {
  const c = await startStores(3)
  await put(c, 'kept', 'v')
  await converged(c)
  const leader = await c.leader()
  const [first, second] = c.others(leader) as [StoreNode, StoreNode]
  return { c, leader, first, second }
}

test('a low disk accepts deletes, but no command that also writes', async () => {
  const c = await startStores(1)
  for (const key of ['a', 'b', 'c']) await put(c, key, 'v')
  const leader = await c.leader()
  leader.disk.fill('low')
  const del = (key: string) => ({ key: Buffer.from(key) })
  const send = async (kind: number, body: Uint8Array) => (await propose(leader, kind, body)).error?.code
  const batch = (ops: object[]) => send(KvCommand.batch, v1.BatchRequest.encode({ ops }).finish())
  expect(await putAt(leader, 'd', 'v')).toMatchObject({ code: 'NoSpace' })
  expect(await send(KvCommand.delete, v1.DeleteRequest.encode(del('a')).finish())).toBeUndefined()
  expect(await batch([{ delete: del('b') }])).toBeUndefined()
  expect(await batch([{ delete: del('c') }, { put: { ...del('d'), value: Buffer.from('v') } }])).toBe('NoSpace')
  expect(await Promise.all(['a', 'b', 'c'].map((key) => get(c, key)))).toEqual([undefined, undefined, 'v'])
})

test('stores that are low on disk from the start all receive the first range', async () => {
  const c = await startEmptyStores(3)
  for (const node of c.nodes) node.disk.fill('low')
  await c.nodes[0]!.store.bootstrap(ids(c.nodes))
  await converged(c)
  expect(c.nodes.map(({ storage, range }) => storage.space.low && storage.data.has(range.id))).toEqual([
    true,
    true,
    true,
  ])
})

test.each(['low', 'critical'] as const)(
  'a leader rejects writes that need a follower whose space is %s, but deletes, reads and elections work',
  async (level) => {
    const { c, leader, first, second } = await startThree()
    // The range hibernates, so the leader learns of the disks only through a write.
    await sleep(3_000)
    for (const node of [first, second]) node.disk.fill(level)
    await putAt(leader, 'in flight', LARGE)
    // The second follower's notice may arrive after the commit.
    await sleep(30)
    for (let i = 0; i < 5; i++) {
      expect(await putAt(leader, 'new', LARGE)).toMatchObject({ code: 'NoSpace' })
      await sleep(20_000)
    }
    expect(await deleteAt(leader, 'in flight')).toBeNull()
    leader.crash()
    expect(await get(c, 'kept')).toBe('v')
    await leader.start()
    first.disk.repair()
    await until('writes resume', async () => (await putAt(await c.leader(), 'new', 'v')) === null)
    await converged(c)
  },
)

test('a follower that is low on space blocks writes only while another voter is down', async () => {
  const { leader, first, second } = await startThree()
  first.disk.fill('low')
  for (let i = 0; i < 5; i++) expect(await putAt(leader, 'key', 'v')).toBeNull()
  second.crash()
  await until('a rejection', async () => (await putAt(leader, 'key', 'v'))?.code === 'NoSpace')
  await second.start()
  await until('writes resume', async () => (await putAt(leader, 'key', 'v')) === null)
})

test.each([
  ['hears', true],
  ['ignores', false],
])('a follower with critical space stops taking writes if its leader %s notices, and catches up', async (_, hears) => {
  const { c, leader, first } = await startThree()
  let sentBytes = 0
  c.filter = ({ to, message }) => {
    if (to === first) for (const { data } of message.entries) sentBytes += data!.length
    return hears || message.type !== peerMessageType('spaceNotice')
  }
  first.disk.fill('critical')
  const before = first.range.describe().lastIndex
  for (let i = 0; i < 24; i++) expect(await putAt(leader, `key${i}`, LARGE)).toBeNull()
  await sleep(2_000)
  expect(first.range.describe().lastIndex - before).toBeLessThanOrEqual(8)
  sentBytes = 0
  await sleep(4_000)
  if (hears) expect(sentBytes).toBeLessThan(8_000_000)
  expect(leader.range.isLeader).toBe(true)
  first.disk.repair()
  await converged(c)
})

test('a leader hands over each time that its disk becomes nearly full', async () => {
  const c = await startStores(3)
  const first = await c.leader()
  for (let left = 2; left > 0; left--) {
    await put(c, 'key', 'value')
    await sleep(500)
    first.disk.fill('low')
    await sleep(3_000)
    expect(first.range.isLeader).toBe(false)
    first.disk.repair()
    await sleep(3_000)
    await lead(c, '', first)
  }
})

test('writes resume soon although the notice that the followers have space again was lost', async () => {
  const { leader, first, second } = await startThree()
  // The handshakes after the start clear all notices.
  await sleep(3_000)
  for (const node of [first, second]) node.disk.fill('low')
  await until('writes are refused', async () => (await putAt(leader, 'new', 'v'))?.code === 'NoSpace')
  {
    using _ = jest.spyOn(SpaceGuard.prototype, 'onNotice').mockImplementation(() => {})
    for (const node of [first, second]) node.disk.repair()
    await sleep(7_000)
    expect(await putAt(leader, 'new', 'v')).toMatchObject({ code: 'NoSpace' })
  }
  await sleep(7_000)
  expect(await putAt(leader, 'new', 'v')).toBeNull()
})
