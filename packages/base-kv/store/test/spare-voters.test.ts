import { expect, jest } from '@jest/globals'
import { rangeId, silentLog, storeIdFromBytes } from '@base-kv/base'
import { type Message, MessageType } from '@base-kv/raft'
import { converged, put, putAt, splitAt, startStores, type StoreNode, test } from '@base-kv/sim/stores'
import { until, VirtualTime } from '@base-kv/test-kit'
import { Outbox } from '../src/transport/outbox.ts'
import { unpackFrame } from '../src/transport/packed-frame.ts'
import { toProtobuf } from '../src/transport/raft-wire.ts'

/** An outbox that has just sent the append with index 1. `frames` lists the indexes in each later frame. */
function busyOutbox() {
  const time = new VirtualTime()
  const frames: number[][] = []
  const member = { store: storeIdFromBytes(new Uint8Array(16).fill(1)), replica: 1 }
  const outbox = new Outbox(
    { store: member.store, spareDelayMs: 20 },
    {
      clock: time,
      timers: time,
      log: silentLog,
      transport: {
        send: (_to, frame) => frames.push(unpackFrame(frame).messages.map((one) => toProtobuf(one).index)) > 0,
      },
    },
  )
  const append = (index: number, { isSpare = true, bytes = 1 } = {}) => {
    const message = {
      type: MessageType.append,
      from: member,
      to: member,
      index,
      entries: [{ data: Buffer.alloc(bytes) }],
    }
    outbox.add(rangeId(1n, 0n), message as unknown as Message, isSpare)
    outbox.flush()
  }
  append(1)
  expect(frames.splice(0)).toEqual([[1]])
  return { time, frames, outbox, append }
}

test('appends for a spare voter share a frame, which leaves within the delay', () => {
  const { time, frames, append } = busyOutbox()
  append(2)
  time.advance(19)
  append(3)
  expect(frames).toEqual([])
  time.advance(1)
  expect(frames).toEqual([[2, 3]])
})

test('infrequent appends are not delayed', () => {
  const { time, frames, append } = busyOutbox()
  time.advance(20)
  append(2)
  expect(frames).toEqual([[2]])
})

test.each([{ isSpare: false }, { bytes: 256 * 1024 }])(
  'an append with %j takes the delayed ones along, in order',
  (options) => {
    const { time, frames, append } = busyOutbox()
    append(2)
    append(3, options)
    expect(frames).toEqual([[2, 3]])
    time.advance(100)
    expect(frames).toHaveLength(1)
  },
)

test('the number of delayed appends is bounded, and a stopped outbox drops the rest', () => {
  const { time, frames, outbox, append } = busyOutbox()
  for (let index = 2; index < 42; index++) append(index)
  outbox.stop()
  time.advance(100)
  expect(frames.map(({ length }) => length)).toEqual([16, 16])
})

test('the voter that completed the last quorum is never spare', async () => {
  const c = await startStores(3)
  const leader = await c.leader()
  const [a, b] = c.others(leader) as [StoreNode, StoreNode]
  const isSpare = (node: StoreNode, type: MessageType = MessageType.append) =>
    leader.range.driver.isForSpareVoter({ type, to: node.range.self, entries: [] } as unknown as Message)
  for (const [silent, other] of [
    [a, b],
    [b, a],
  ] as const) {
    await until('both followers are caught up', () => {
      const { progress, lastIndex } = leader.range.describe()
      return progress.every(({ match }) => match === lastIndex)
    })
    c.filter = ({ from }) => from !== silent
    expect(await putAt(leader, 'k', silent.name)).toBeNull()
    expect([isSpare(silent), isSpare(other), isSpare(silent, MessageType.heartbeat)]).toEqual([true, false, false])
    c.filter = () => true
  }
})

test('a split is not delayed for a spare voter', async () => {
  const c = await startStores(3)
  await converged(c)
  const leader = await c.leader()
  const spare = c.follower(leader)
  await until('both followers replicate', () =>
    leader.range.describe().progress.every(({ state }) => state === 'replicate'),
  )
  c.filter = ({ from }) => from !== spare
  await put(c, 'k', '1')
  const { mock } = jest.spyOn(leader.range.driver, 'isForSpareVoter')
  await put(c, 'k', '2')
  await splitAt(c, 'm')
  const delayed = mock.calls.flatMap(([{ to, entries }], at) =>
    to.store === spare.id && entries.length > 0 ? [mock.results[at]!.value] : [],
  )
  expect(delayed).toEqual([true, false])
})
