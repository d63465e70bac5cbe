/** The ranges of a store share log syncs, and frames to each peer. */
import { expect } from '@jest/globals'
import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { MessageType } from '@base-kv/raft'
import {
  commands,
  getAt,
  put,
  propose,
  putAt,
  sleep,
  type StoreClusterOptions,
  splitAt,
  startKeys,
  startStores,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

test('concurrent writes to many ranges share syncs and frames', async () => {
  const c = await startStores(3)
  const letters = 'abcdefghijklmnopqrstuvwxyz'.split('')
  for (const letter of letters.slice(1)) await splitAt(c, letter)
  const leader = await c.leader()
  const ranges = () => letters.map((letter) => leader.rangeAt(letter))

  await until('all nodes have all ranges, and they hibernate', () =>
    c.nodes.every((node) => startKeys(node).length === letters.length && node.store.awakeCount === 0),
  )
  const syncs = () => c.nodes.map(({ storage }) => storage.log.stats.flushes)
  const [framesBefore, syncsBefore] = [c.frames, syncs()]
  let appends = 0
  c.filter = ({ message }) => {
    if (message.type === MessageType.append && message.entries.length > 0) appends++
    return true
  }
  const written = letters.map(
    (letter, at) =>
      new Promise((resolve) => {
        ranges()[at]!.propose(KvCommand.put, commands.put(letter, '1'), (error) => resolve(error))
      }),
  )
  expect(await Promise.all(written)).toEqual(letters.map(() => null))
  await until('both followers have all entries', () => appends === 2 * letters.length)
  // Without sharing: 26 syncs per node, and 104 frames including the responses.
  expect(c.frames - framesBefore).toBeLessThan(40)
  for (const [at, count] of syncs().entries()) expect(count - syncsBefore[at]!).toBeLessThan(8)
})

/** One node leads a range for each of the keys. */
async function startRanges(keys: readonly string[], options: StoreClusterOptions = {}) {
  const c = await startStores(3, options)
  for (const key of keys.slice(1)) await splitAt(c, key)
  const leader = await c.leader()
  for (const key of keys) await put(c, key, '0')
  await until('one node leads all ranges', () => keys.every((key) => leader.rangeAt(key).isLeader))
  return { c, leader }
}

// The leader needs one cycle to propose and one to apply, and each follower one to append. Followers could append outside a
// cycle, but that saves only about 5% of the time per entry, and needs a second path that the scheduler's crash guard misses.
test('an entry costs its three replicas about four Ready cycles: two at the leader and one at each follower', async () => {
  const keys = 'abcdefgh'.split('')
  const { c, leader } = await startRanges(keys)
  const cycles = () => c.nodes.reduce((sum, { store }) => sum + store.readyCycles, 0)
  const before = cycles()
  for (let round = 0; round < 50; round++) await Promise.all(keys.map((key) => putAt(leader, key, `${round}`)))
  expect((cycles() - before) / (50 * keys.length)).toBeLessThan(4.5)
})

test('writes that look sequential to each range still share a frame', async () => {
  const keys = 'abcdefgh'.split('')
  const { c, leader } = await startRanges(keys)
  const writeAll = () => Promise.all(keys.map((key) => putAt(leader, key, 'v')))
  for (let round = 0; round < 5; round++) await writeAll()
  await sleep(30)
  const before = c.frames
  await writeAll()
  // Two appends, two responses, and perhaps a round of heartbeats.
  expect(c.frames - before).toBeLessThanOrEqual(8)
})

test('followers learn of a commit within a heartbeat interval while other ranges keep the link busy', async () => {
  const { c, leader } = await startRanges(['a', 'm'])
  for (let round = 0; round < 10; round++) {
    await putAt(leader, 'a', `${round}`)
    const committedMs = performance.now()
    for (const follower of c.others(leader)) {
      while ((await getAt(follower, 'a', 'stale')) !== `${round}`) {
        // The heartbeat interval, a tick and the network.
        expect(performance.now() - committedMs).toBeLessThan(50 + 25 + 15)
        await putAt(leader, 'm', 'busy')
      }
    }
  }
})

test('the commit of a split is announced at once, and that of a put is not', async () => {
  const { c, leader } = await startRanges(['a'])
  const notices: number[] = []
  c.filter = ({ message }) => {
    if (message.type === MessageType.heartbeat && message.round === 0) notices.push(message.commit)
    return true
  }
  await putAt(leader, 'a', 'v')
  await sleep(30)
  expect(notices).toEqual([])
  await splitAt(c, 'm')
  await sleep(30)
  expect(notices).toContain(leader.rangeAt('a').applied)
})

test('the commands of a transaction neither start a proposal round nor wait for one', async () => {
  const keys = 'abcd'.split('')
  const { leader } = await startRanges(keys, { wrapDeps: ({ clock }) => ({ loopBusyMs: () => clock.monotonicMs() }) })
  await sleep(200)
  const finish = async (key: string) => {
    const body = v1.TxnDecision.encode({ spans: [{ start: Buffer.from(key) }] }).finish()
    expect((await propose(leader, KvCommand.finish, body, leader.rangeAt(key))).error).toBeNull()
  }
  const before = leader.store.proposalRounds
  for (let round = 0; round < 2; round++) await Promise.all(keys.map(finish))
  expect(leader.store.proposalRounds).toBe(before)

  await Promise.all(keys.map((key) => putAt(leader, key, 'v')))
  expect(leader.store.proposalRounds).toBe(before + 1)
  const beganMs = performance.now()
  await finish('a')
  // The pause lasts 16 ms.
  expect(performance.now() - beganMs).toBeLessThan(9)
})
