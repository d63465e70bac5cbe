import { expect, test } from '@jest/globals'
import { limits, rangeId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { EntryType, MessageType } from '@base-kv/raft'
import { seededRandom } from '@base-kv/test-kit'
import { packFrames, unpackFrame } from '../src/transport/packed-frame.ts'
import { fromWire, type Incoming, type IncomingRaft, isIncomingRaft } from '../src/transport/raft-wire.ts'
import { rangeOf, wireRange } from '../src/transport/wire-ids.ts'
import {
  appendOf,
  frameOf,
  FROM,
  pack,
  randomMessage,
  STORE_MESSAGE,
  storeOfByte,
  throughProtobuf,
  TO,
} from './frames.ts'

const asRaft = (one: Incoming) => (isIncomingRaft(one) ? one : fromWire(one))
const entriesOf = (frame: Buffer) => unpackFrame(frame).messages.flatMap((one) => (one as IncomingRaft).entries)

test.each(Object.entries(MessageType))('%s arrives as it was sent, and as it does through protobuf', (_, type) => {
  const random = seededRandom(type)
  const sent = Array.from({ length: 100 }, () => randomMessage(random, type))
  const { to, messages } = unpackFrame(pack(...sent))
  expect(to).toBe(TO)
  expect(messages.every(isIncomingRaft)).toBe(type !== MessageType.snapshotOffer)
  const [packed, protobuf] = [messages.map(asRaft), sent.map(throughProtobuf).map(asRaft)]
  expect(packed).toEqual(sent.map(({ range, message }) => ({ range, ...message })))
  expect(packed).toEqual(protobuf)
  expect(Object.keys(packed[0]!)).toEqual(Object.keys(protobuf[0]!))
})

test('messages that a Raft record cannot express keep their place and their protobuf form', () => {
  const random = seededRandom(1)
  const others = [
    STORE_MESSAGE,
    randomMessage(random, MessageType.gone, { from: { store: storeOfByte(3), replica: 1 } }),
    randomMessage(random, MessageType.heartbeatResponse, { round: 2 ** 60 }),
  ]
  const { messages } = unpackFrame(pack(appendOf(1), ...others, appendOf(0)))
  expect(messages.map(isIncomingRaft)).toEqual([true, false, false, false, true])
  expect(messages.slice(1, -1)).toEqual(others.map(throughProtobuf))
})

test('the layout is stable, and is a RaftFrame', () => {
  const { message } = randomMessage(seededRandom(1), MessageType.append, {
    from: { store: FROM, replica: 1 },
    to: { store: TO, replica: 2 },
    ...{ term: 3, index: 300, logTerm: 4, commit: 5, hintIndex: 6, hintTerm: 7, round: 8, reject: true, force: false },
    entries: [{ index: 301, term: 9, type: EntryType.command, data: Buffer.from([0xee, 0xff]) }],
  })
  const { packed } = v1.RaftFrame.decode(pack({ range: rangeId(10n, 11n), message }, { type: 100 }))
  const header = 'a1'.repeat(16) + '02'.repeat(16)
  const raftRecord = '45 000000000000000a000000000000000b 01 02 03 ac02 04 05 06 07 08 01 01 09 02 eeff'
  expect(Buffer.from(packed).toString('hex')).toBe(`${header} ${raftRecord} 00 02 1064`.replaceAll(' ', ''))
})

test('a frame ends once it reaches the soft limit', () => {
  const [small, much, big] = [10, 0.6 * limits.raftFrameBytesSoft, 4 * limits.raftFrameBytesSoft].map(Math.floor)
  const sizes = [small, much, much, small, small, big, big] as number[]
  const frames = packFrames(
    FROM,
    TO,
    sizes.map((bytes) => appendOf(bytes)),
  )
  const received = frames.map((frame) => entriesOf(frame).map(({ data }) => data.length))
  expect(received).toEqual([[small, much, much], [small, small, big], [big]])
})

test('entries are views of their frame, except small ones in a large frame', () => {
  const areViews = (frame: Buffer) => {
    const entries = entriesOf(frame)
    frame.fill(0xff)
    return entries.map(({ data }) => data[0] === 0xff)
  }
  expect(areViews(pack(appendOf(10, 20_000)))).toEqual([true, true])
  expect(areViews(pack(appendOf(10, 200_000)))).toEqual([false, true])
})

test('range IDs with the same hash are told apart', () => {
  // The last step of the hash multiplies by this number and then XORs the last word.
  const ids = [rangeId(0n, 0n), rangeId(0n, (1n << 32n) | 0x0100_0193n)]
  expect([...ids, ...ids].map((id) => rangeOf(wireRange(id)))).toEqual([...ids, ...ids])
})

test('every truncation of a frame is refused', () => {
  const frame = pack(appendOf(5, 6), STORE_MESSAGE)
  for (let length = 0; length < frame.length; length++) {
    expect(() => unpackFrame(frame.subarray(0, length))).toThrow('cannot decode a packed frame')
  }
})

const RANGE = '00'.repeat(16)
const zeros = (count: number) => '00'.repeat(count)
test.each([
  ['message type 63 is unknown', `3f${RANGE}${zeros(10)}`],
  ['entry type 3 is unknown', `05${RANGE}${zeros(9)}01030000`],
  ['a number exceeds 2^53', `07${RANGE}8080808080808010${zeros(9)}`],
  ['a number exceeds 2^53', `07${RANGE}${'80'.repeat(9)}00${zeros(9)}`],
  ['an index exceeds 2^53', `05${RANGE}${zeros(3)}ffffffffffffff0f${zeros(5)}01010000`],
  ['it is truncated', `05${RANGE}${zeros(9)}ffffffff0f010000`],
  ['it is truncated', `05${RANGE}${zeros(9)}01010002ee`],
  ['a record is not a RaftMessage', '00010a'],
])('a frame is refused because %s', (reason, record) => {
  expect(() => unpackFrame(frameOf(Buffer.from(zeros(32) + record, 'hex')))).toThrow(reason)
})
