/** The wire form of each peer message is fixed, because nodes of two releases exchange them during an upgrade. */
import { expect, test } from '@jest/globals'
import { rangeId, storeId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { dispatchPeerMessage, encodePeerMessage } from '../src/transport/peer-messages.ts'
import { wireRange, wireStore } from '../src/transport/wire-ids.ts'

const [FROM, TO] = [1, 2].map((n) => storeId(`00000000-0000-4000-8000-00000000000${n}`))
const RANGE = rangeId(1n, 2n)
const body = Buffer.from('body')
const replicas = { fromReplica: 3, toReplica: 4 }
const stores = { fromStore: wireStore(FROM), toStore: wireStore(TO) }
const range = wireRange(RANGE)

const released = [
  ['removalQuery', { range: RANGE, ...replicas, startKey: body }, { type: 100, range, ...replicas, body }],
  ['removalNotice', { range: RANGE, ...replicas }, { type: 101, range, ...replicas }],
  ['fencingNotice', { range: RANGE, ...replicas }, { type: 102, range, ...replicas }],
  ['absorbedNotice', { range: RANGE, ...replicas, owner: body }, { type: 103, range, ...replicas, body }],
  ['merge', { range: RANGE, payload: body }, { type: 110, range, body }],
  [
    'checkReport',
    { range: RANGE, fromReplica: 3, index: 5, digests: body, hasProvenance: 1 },
    { type: 120, range, fromReplica: 3, index: 5, round: 1, body },
  ],
  ['levelRequest', { level: 3 }, { type: 130, range: new Uint8Array(16), index: 3 }],
  ['levelReply', { level: 3 }, { type: 131, range: new Uint8Array(16), index: 3 }],
  ['leaderCheck', { requestId: 6, claims: body }, { type: 140, round: 6, body }],
  ['leaderCheckReply', { requestId: 6, claims: body }, { type: 141, round: 6, body }],
  ['readIndexRequest', { requestId: 6, claim: body }, { type: 142, round: 6, body }],
  ['readIndexReply', { requestId: 6, readIndex: 5, claim: body }, { type: 143, round: 6, index: 5, body }],
  ['spaceNotice', { space: 2 }, { type: 144, index: 2 }],
  ['heartbeats', { records: body }, { type: 146, body }],
  [
    'heartbeatsReply',
    { records: body, syncMs: 7, writeLimit: 9, writers: 2 },
    { type: 147, hintIndex: 7, index: 9, round: 2, body },
  ],
]

/** The handler calls that a message causes. */
function dispatched(wire) {
  const calls = []
  const handlers = new Proxy({}, { get: (_, name) => (from, message) => calls.push([name, from, message]) })
  const isHandled = dispatchPeerMessage(v1.RaftMessage.decode(v1.RaftMessage.encode(wire).finish()), handlers)
  expect(isHandled).toBe(calls.length > 0)
  return calls
}

test.each(released)('%s keeps its wire form', (name, message, wire) => {
  expect(encodePeerMessage(FROM, TO, name, message)).toEqual({ ...stores, ...wire })
  expect(dispatched({ ...stores, ...wire })).toEqual([[name, FROM, message]])
})

test.each(released)('%s is dropped if its sender is invalid', (_name, _message, wire) => {
  expect(dispatched({ ...stores, ...wire, fromStore: new Uint8Array(15) })).toEqual([])
})

test.each([
  ['an unknown type', { type: 199 }],
  ['a short range ID', { type: 110, range: range.subarray(1) }],
  ['an integer above 2^53', { type: 144, index: 2 ** 60 }],
])('a message with %s is dropped', (_what, wire) => {
  expect(dispatched({ ...stores, ...wire })).toEqual([])
})
