/** Linearizable reads that the store confirms for all its ranges at once. */
import { expect } from '@jest/globals'
import type { v1 } from '@base-kv/protocol'
import { MessageType } from '@base-kv/raft'
import {
  getAt,
  put,
  putAt,
  sleep,
  splitAt,
  startStores,
  type StoreCluster,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { peerMessageType } from '../src/transport/peer-messages.ts'

const isCheck = ({ type }: v1.RaftMessage) =>
  type === peerMessageType('leaderCheck') || type === peerMessageType('leaderCheckReply')

/** A cluster whose leader has found out that its peers reply to checks. */
async function startChecking(count = 3) {
  const c = await startStores(count)
  await put(c, 'k', 'old')
  const leader = await c.leader()
  const replied = new Set<StoreNode>()
  c.filter = ({ from, message }) => {
    if (message.type === peerMessageType('leaderCheckReply')) replied.add(from)
    return true
  }
  await until('every follower replies', async () => (await getAt(leader, 'k')) === 'old' && replied.size === count - 1)
  return { c, leader }
}

/**
 * Lets the others elect a leader and overwrite the key while `leader` is paused. Afterwards it receives only `heard`.
 */
async function depose(
  c: StoreCluster,
  leader: StoreNode,
  heard: (message: v1.RaftMessage, from: StoreNode) => boolean,
) {
  c.filter = ({ from, to, message }) => (from === leader ? isCheck(message) : to !== leader || heard(message, from))
  leader.pause()
  await until('another node overwrites the key', async () => {
    const next = c.others(leader).find(({ range }) => range.isLeader)
    return next !== undefined && (await putAt(next, 'k', 'new')) === null
  })
  leader.resume()
  expect(leader.range.isLeader).toBe(true)
}

test('concurrent reads of many ranges share requests, and need no Ready cycles', async () => {
  const { c, leader } = await startChecking()
  const keys = 'abcdefghijlmnopqrstuvwxyz'.split('')
  for (const key of keys) await splitAt(c, key)
  await until('one node leads all ranges', () => keys.every((key) => leader.rangeAt(key).isLeader))
  const readAll = () => Promise.all(keys.map((key) => getAt(leader, key)))
  await readAll()

  const cycles = () => c.nodes.reduce((sum, { store }) => sum + store.readyCycles, 0)
  const beganMs = performance.now()
  const before = cycles()
  let requests = 0
  c.filter = ({ message }) => {
    if (message.type === peerMessageType('leaderCheck')) requests++
    return true
  }
  for (let round = 0; round < 40; round++) await readAll()
  const heartbeats = 1 + (performance.now() - beganMs) / 50
  // The second follower is asked once per heartbeat interval.
  expect(requests).toBeGreaterThanOrEqual(40)
  expect(requests).toBeLessThanOrEqual(2 * 40 + heartbeats)
  // Only the regular heartbeats remain. A round for each read would take four cycles.
  expect(cycles() - before).toBeLessThan(40 * keys.length)
})

test('a deposed leader does not answer, although its followers reply', async () => {
  const { c, leader } = await startChecking()
  let replies = 0
  await depose(c, leader, (message) => isCheck(message) && ++replies > 0)
  await expect(getAt(leader, 'k')).rejects.toMatchObject({ code: 'TryLater' })
  expect(replies).toBeGreaterThan(0)
})

test('replies to earlier requests confirm nothing', async () => {
  const { c, leader } = await startChecking()
  const replies: v1.RaftMessage[] = []
  c.filter = ({ message }) => message.type !== peerMessageType('leaderCheckReply') || replies.push(message) > 0
  await until('a reply to a claim', async () => (await getAt(leader, 'k')) && replies.some(({ body }) => body.length))
  const earlier = [...replies]
  await depose(c, leader, () => false)
  const { filter } = c
  c.filter = (delivery) => {
    if (delivery.message.type === peerMessageType('leaderCheck')) for (const reply of earlier) leader.inject(reply)
    return filter(delivery)
  }
  await expect(getAt(leader, 'k')).rejects.toMatchObject({ code: 'TryLater' })
})

test('one follower of four does not confirm a read', async () => {
  const { c, leader } = await startChecking(5)
  const [loyal] = c.others(leader) as [StoreNode]
  // It keeps following the old leader, because it receives nothing from the new one.
  c.partition(
    loyal,
    c.others(leader).filter((node) => node !== loyal),
  )
  await depose(c, leader, isCheck)
  await expect(getAt(leader, 'k')).rejects.toMatchObject({ code: 'TryLater' })
})

test('reads are served beside peers that ignore checks, which are asked rarely', async () => {
  const c = await startStores(3)
  await put(c, 'k', 'v')
  const leader = await c.leader()
  let requests = 0
  c.filter = ({ message }) => message.type !== peerMessageType('leaderCheck') || ++requests < 0
  const beganMs = performance.now()
  for (let i = 0; i < 200; i++) expect(await getAt(leader, 'k')).toBe('v')
  expect(requests).toBeLessThanOrEqual(2 * (1 + (performance.now() - beganMs) / 300))
})

test.each([0, 1])('a silent follower delays one read at most (follower %d)', async (index) => {
  const { c, leader } = await startChecking()
  const timed = async () => {
    const beganMs = performance.now()
    expect(await getAt(leader, 'k')).toBe('old')
    return performance.now() - beganMs
  }
  const silent = c.others(leader)[index]
  c.filter = ({ from }) => from !== silent
  const times = []
  for (let i = 0; i < 100; i++) times.push(await timed())
  expect(times.filter((ms) => ms >= 10).length).toBeLessThanOrEqual(1)
  expect(Math.max(...times)).toBeLessThan(50)
})

test('a range that is only read stays awake, so that its followers notice a silent leader', async () => {
  const { c, leader } = await startChecking()
  let sleeps = 0
  c.filter = ({ message }) => message.type !== MessageType.sleep || ++sleeps > 0
  for (let i = 0; i < 30; i++) {
    await getAt(leader, 'k')
    await sleep(100)
  }
  expect(sleeps).toBe(0)
})

test('a read that waits for a check fails when its store closes', async () => {
  const { c, leader } = await startChecking()
  const outcomes: unknown[] = []
  let isAsked = false
  c.filter = ({ message }) => !(isAsked ||= isCheck(message))
  leader.range.read('linearizable', (error) => outcomes.push(error?.code))
  while (!isAsked) await sleep(0.1)
  await leader.stop()
  expect(outcomes).toEqual(['TryLater'])
})

test('malformed checks are ignored', async () => {
  const { c, leader } = await startChecking()
  const seen: v1.RaftMessage[] = []
  c.filter = ({ message }) => !isCheck(message) || seen.push(message) > 0
  await until('a request and a reply', async () => (await getAt(leader, 'k')) && seen.length >= 2)
  for (const message of seen.slice(0, 2)) {
    for (const change of [
      { body: Buffer.alloc(41, 0xff) },
      { body: Buffer.alloc(7) },
      { fromStore: Buffer.alloc(3) },
    ]) {
      for (const node of c.nodes) node.inject(Object.assign({}, message, change))
    }
  }
  expect(await getAt(leader, 'k')).toBe('old')
})
