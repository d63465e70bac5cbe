/** One heartbeat per peer keeps the leaders of all ranges. */
import { expect } from '@jest/globals'
import { MessageType } from '@base-kv/raft'
import { getAt, put, putAt, sleep, splitAt, startStores, type StoreCluster, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { peerMessageType } from '../src/transport/peer-messages.ts'
import { wireStore } from '../src/transport/raft-wire.ts'

const KEYS = 'abcdefgh'.split('')
const ELECTION_TIMEOUT_MS = 300
const HEARTBEAT_MS = 50

/** One node leads a range for each key, and its followers have answered a store heartbeat. */
async function startRanges(raft: { hibernate?: boolean; lease?: boolean } = {}) {
  const c = await startStores(3, { raft: { hibernate: false, ...raft } })
  for (const key of KEYS.slice(1)) await splitAt(c, key)
  const leader = await c.leader()
  for (const key of KEYS) await put(c, key, 'old')
  await until('one node leads all ranges', () => KEYS.every((key) => leader.rangeAt(key).isLeader))
  await sleep(2 * ELECTION_TIMEOUT_MS)
  return { c, leader }
}

/** Counts the messages that arrive from now on, by type. */
function countMessages(c: StoreCluster): (type: number) => number {
  const counts = new Map<number, number>()
  const { filter } = c
  c.filter = (delivery) => {
    counts.set(delivery.message.type, (counts.get(delivery.message.type) ?? 0) + 1)
    return filter(delivery)
  }
  return (type) => counts.get(type) ?? 0
}

const cycles = (c: StoreCluster) => c.nodes.reduce((sum, { store }) => sum + store.readyCycles, 0)
const elections = (c: StoreCluster) => c.running.reduce((sum, { store }) => sum + store.counters.electionsWon, 0)

test('awake ranges keep their leaders without heartbeats or Ready cycles of their own', async () => {
  const { c } = await startRanges()
  const before = [cycles(c), elections(c)]
  const count = countMessages(c)
  await sleep(40 * HEARTBEAT_MS)
  expect([cycles(c), elections(c)]).toEqual(before)
  expect(count(MessageType.heartbeat)).toBe(0)
  expect(count(peerMessageType('heartbeats'))).toBeLessThanOrEqual(2 * 41)
})

test('a peer that ignores store heartbeats gets those of each range, and learns of commits', async () => {
  const { c, leader } = await startRanges()
  const old = c.follower(leader)
  c.filter = ({ to, message }) => to !== old || message.type !== peerMessageType('heartbeats')
  old.crash()
  await old.start()
  await sleep(2 * ELECTION_TIMEOUT_MS)
  const before = elections(c)
  const count = countMessages(c)
  await putAt(leader, 'a', 'new')
  await sleep(40 * HEARTBEAT_MS)
  expect(await getAt(old, 'a', 'stale')).toBe('new')
  expect(KEYS.map((key) => old.rangeAt(key).leader)).toEqual(KEYS.map(() => leader.id))
  expect(elections(c)).toBe(before)
  // For that peer only.
  expect(count(MessageType.heartbeat) / KEYS.length).toBeLessThanOrEqual(41)
  expect(count(MessageType.preVote)).toBe(0)
})

test('the last append of a range is sent again if it is lost', async () => {
  const { c, leader } = await startRanges()
  const follower = c.follower(leader)
  c.filter = ({ to, message }) => to !== follower || message.type !== MessageType.append
  await putAt(leader, 'a', 'new')
  await sleep(HEARTBEAT_MS)
  c.filter = () => true
  await sleep(5 * HEARTBEAT_MS)
  expect(await getAt(follower, 'a', 'stale')).toBe('new')
})

test('the followers of a leader that receives nothing replace it, although its heartbeats arrive', async () => {
  const { c, leader } = await startRanges()
  c.filter = ({ to }) => to !== leader
  await sleep(8 * ELECTION_TIMEOUT_MS)
  for (const key of KEYS) expect(c.others(leader).some((node) => node.rangeAt(key).isLeader)).toBe(true)
})

test('followers in a later term depose a leader that only exchanges store heartbeats with them', async () => {
  const { c, leader } = await startRanges()
  const isStoreHeartbeat = (type: number) =>
    type === peerMessageType('heartbeats') || type === peerMessageType('heartbeatsReply')
  leader.pause()
  c.filter = ({ from, to }) => from !== leader && to !== leader
  await until('another node leads', () => c.others(leader).some((node) => node.rangeAt('a').isLeader))
  c.filter = ({ from, to, message }) => (from !== leader && to !== leader) || isStoreHeartbeat(message.type)
  leader.resume()
  await sleep(3 * ELECTION_TIMEOUT_MS)
  expect(leader.rangeAt('a').isLeader).toBe(false)
})

test('ranges hibernate, and the stores then send nothing', async () => {
  const { c } = await startRanges({ hibernate: true })
  await until('all ranges hibernate', () => c.nodes.every(({ store }) => store.awakeCount === 0))
  await sleep(HEARTBEAT_MS)
  const before = c.frames
  await sleep(4 * ELECTION_TIMEOUT_MS)
  expect(c.frames).toBe(before)
})

test('only a range that serves lease reads runs heartbeat rounds, which keep its lease', async () => {
  const { c, leader } = await startRanges({ lease: true })
  await getAt(leader, 'a', 'lease')
  const count = countMessages(c)
  for (let read = 0; read < 10; read++) {
    await sleep(ELECTION_TIMEOUT_MS)
    const beganMs = performance.now()
    expect(await getAt(leader, 'a', 'lease')).toBe('old')
    expect(performance.now()).toBe(beganMs)
  }
  expect(count(MessageType.heartbeat)).toBeLessThanOrEqual(2 * (1 + (10 * ELECTION_TIMEOUT_MS) / HEARTBEAT_MS))
})

test('a store heartbeat with corrupt bytes changes nothing', async () => {
  const { c, leader } = await startRanges()
  const follower = c.follower(leader)
  const bodies: Uint8Array[] = []
  c.filter = ({ to, message }) => {
    if (to === follower && message.type === peerMessageType('heartbeats')) bodies.push(Uint8Array.from(message.body))
    return true
  }
  await until('a heartbeat arrives', () => bodies.length > 0)
  const { applied } = follower.range
  const stores = { fromStore: wireStore(leader.id), toStore: wireStore(follower.id) }
  for (let at = 0; at < bodies[0]!.length; at++) {
    const body = Uint8Array.from(bodies[0]!).fill(at % 2 === 0 ? 0xff : 0x43, at, at + 3)
    follower.inject({ ...stores, type: peerMessageType('heartbeats'), body })
    follower.inject({ ...stores, type: peerMessageType('heartbeatsReply'), body: body.subarray(0, at) })
  }
  await sleep(HEARTBEAT_MS)
  expect(follower.range.applied).toBe(applied)
  expect(await putAt(leader, 'a', 'new')).toBeNull()
})
