/** The ranges of a store share log syncs, and frames to each peer. */
import { expect } from '@jest/globals'
import { KvCommand } from '@base-kv/kv-store'
import { type Message, MessageType } from '@base-kv/raft'
import { commands, getAt, put, putAt, sleep, splitAt, startKeys, startStores, test } from '@base-kv/sim/stores'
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
async function startRanges(keys: readonly string[]) {
  const c = await startStores(3)
  for (const key of keys.slice(1)) await splitAt(c, key)
  const leader = await c.leader()
  for (const key of keys) await put(c, key, '0')
  await until('one node leads all ranges', () => keys.every((key) => leader.rangeAt(key).isLeader))
  return { c, leader }
}

test('an entry costs its three replicas at most six Ready cycles', async () => {
  const keys = 'abcdefgh'.split('')
  const { c, leader } = await startRanges(keys)
  const cycles = () => c.nodes.reduce((sum, { store }) => sum + store.readyCycles, 0)
  const before = cycles()
  for (let round = 0; round < 50; round++) await Promise.all(keys.map((key) => putAt(leader, key, `${round}`)))
  expect((cycles() - before) / (50 * keys.length)).toBeLessThanOrEqual(6)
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
  const { range } = leader
  const mayDelay = () =>
    range.driver.mayDelay({ type: MessageType.heartbeat, round: 0, commit: range.applied } as Message)
  expect(mayDelay()).toBe(true)
  await splitAt(c, 'm')
  expect(mayDelay()).toBe(false)
})
