/** Fuzzes the decoders of peer input: Raft frames, snapshot chunks and snapshot requests. */
import { crc32 } from 'node:zlib'
import { expect, test } from '@jest/globals'
import { KvError, logIndex, term } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { initialConfig, MessageType } from '@base-kv/raft'
import { encodeState, firstState, type SnapshotPart } from '@base-kv/range'
import { changeReplicas, fill, Simulation, startStores } from '@base-kv/sim/stores'
import { fuzz, seededRandom, until } from '@base-kv/test-kit'
import { requestFromWire, requestToWire, snapshotFromChunks, snapshotToChunks } from '../src/snapshot/snapshot-wire.ts'
import { dispatchPeerMessage } from '../src/transport/peer-messages.ts'
import { unpackFrame } from '../src/transport/packed-frame.ts'
import { fromWire, type IncomingRaft, isIncomingRaft } from '../src/transport/raft-wire.ts'
import { appendOf, frameOf, pack, randomMessage, STORE_MESSAGE, throughProtobuf } from './frames.ts'

/** As in the peer transport, undecodable bytes end the stream. */
function decoded<T>(decode: () => T): T {
  try {
    return decode()
  } catch (cause) {
    throw new KvError('BadRequest', 'the bytes are no message', { cause })
  }
}

test('protobuf records of messages between replicas', async () => {
  const corpus = new Map<string, Uint8Array>()
  // The fuzzer measures real time, so only the corpus comes from a simulation.
  await new Simulation(1).run(async () => {
    const c = await startStores(3)
    c.filter = ({ message }) => {
      // A few of each kind.
      const kind = `${message.type}/${(message.entries ?? []).length % 4}/${corpus.size % 3}`
      if (!corpus.has(kind)) corpus.set(kind, v1.RaftMessage.encode(message).finish())
      return true
    }
    await fill(c, 40, 'a')
    const leader = await c.leader()
    await changeReplicas(c, c.nodes.slice(0, 2), c.nodes.slice(2))
    const right = await leader.range.admin.split(Buffer.from('a-2'))
    await until('the right half has a leader', () => leader.store.range(right)?.isLeader)
  })
  expect(corpus.size).toBeGreaterThan(10)
  const handlers = new Proxy({}, { get: () => () => {} }) as never
  const take = (bytes: Uint8Array): true | null => {
    const message = decoded(() => v1.RaftMessage.decode(bytes))
    return (fromWire(message) ?? dispatchPeerMessage(message, handlers)) ? true : null
  }
  const { inputs, refused } = await fuzz({ name: 'frames between replicas', corpus: [...corpus.values()], take })
  expect(refused).toBeGreaterThan(inputs / 10)
  expect(refused).toBeLessThan(inputs)
})

test('packed frames are refused, or hold messages that protobuf would also accept', async () => {
  const random = seededRandom(2)
  const corpus = Object.values(MessageType).map(
    (type) => v1.RaftFrame.decode(pack(randomMessage(random, type), appendOf(3, 0, 9), STORE_MESSAGE)).packed,
  )
  // The length is valid, or nearly every input would fail on it.
  const take = (content: Uint8Array): true => {
    for (const message of unpackFrame(frameOf(content)).messages.filter(isIncomingRaft)) {
      const summary = ({ entries, ...rest }: IncomingRaft) =>
        JSON.stringify([rest, entries.map(({ data, ...entry }) => [entry, [...data]])])
      expect(summary(fromWire(throughProtobuf({ range: message.range, message }))!)).toBe(summary(message))
    }
    return true
  }
  const { inputs, refused } = await fuzz({ name: 'packed frames', corpus, take })
  expect(refused).toBeGreaterThan(inputs / 10)
  expect(refused).toBeLessThan(inputs * 0.9)
})

const config = initialConfig([])
const point = { index: logIndex(9), term: term(2), config }
const parts: SnapshotPart[] = [
  { snapshot: point, state: encodeState(firstState(config)), view: 'h1/1', resumed: false },
  { space: 'user', pairs: [[Buffer.from('key'), Buffer.from('value')]] },
]

test.each(['as they come', 'with a checksum that fits'])('chunks of snapshots, %s', async (how) => {
  const corpus: Uint8Array[] = []
  for await (const chunk of snapshotToChunks(stream(parts), async () => {}))
    corpus.push(v1.SnapshotChunk.encode(chunk).finish())
  const take = async (bytes: Uint8Array): Promise<number> => {
    const chunk = decoded(() => v1.SnapshotChunk.decode(bytes)) as v1.SnapshotChunk
    if (how !== 'as they come') chunk.crc = crc32(chunk.pairs)
    let count = 0
    for await (const _ of snapshotFromChunks(stream([chunk, last(chunk)]), async () => {})) count++
    return count
  }
  const { inputs, refused } = await fuzz({ name: `chunks of snapshots, ${how}`, corpus, take })
  expect(refused).toBeGreaterThan(inputs / 10)
  expect(refused).toBeLessThan(inputs)
})

test('requests for snapshots', async () => {
  const resume = { view: 'h1/1', position: { space: 'user', key: Buffer.from('key') } } as const
  const corpus = [null, resume].map((one) =>
    v1.PullSnapshotRequest.encode(requestToWire({ indexMin: logIndex(5), resume: one })).finish(),
  )
  const take = (bytes: Uint8Array) =>
    requestFromWire(decoded(() => v1.PullSnapshotRequest.decode(bytes)) as v1.PullSnapshotRequest)
  const { inputs, refused } = await fuzz({ name: 'requests for snapshots', corpus, take })
  expect(refused).toBeGreaterThan(inputs / 100)
  expect(refused).toBeLessThan(inputs)
})

test('a request for a snapshot at an impossible index is refused', () => {
  const request = v1.PullSnapshotRequest.decode(Buffer.from('IPa9oPvY8K4unbU1/x47BQ==', 'base64'))
  expect(() => requestFromWire(request as v1.PullSnapshotRequest)).toThrow('the snapshot index exceeds 2^53')
})

async function* stream<T>(items: readonly T[]): AsyncGenerator<T> {
  yield* items
}

/** The final chunk of a stream that has at most one pair. */
function last({ pairs }: v1.SnapshotChunk): v1.SnapshotChunk {
  return v1.SnapshotChunk.decode(v1.SnapshotChunk.encode({ last: true, itemsTotal: pairs.length > 0 ? 1 : 0 }).finish())
}
