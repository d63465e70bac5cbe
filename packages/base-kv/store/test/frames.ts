/** Messages and packed frames for the codec's tests. */
import { type Random, rangeId, storeIdFromBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { EntryType, initialConfig, type Message, MessageType } from '@base-kv/raft'
import { seededRandom } from '@base-kv/test-kit'
import { packFrames } from '../src/transport/packed-frame.ts'
import { type Outgoing, type OutgoingRaft, toWire, wireStore } from '../src/transport/raft-wire.ts'

export const storeOfByte = (byte: number) => storeIdFromBytes(new Uint8Array(16).fill(byte))
export const [FROM, TO] = [storeOfByte(0xa1), storeOfByte(0x02)]
/** Both sides of each varint length, and of the 32-bit limits. */
const NUMBERS = [0, 2 ** 53 - 9, ...[7, 14, 21, 28, 31, 32, 35, 42, 49].flatMap((bits) => [2 ** bits - 1, 2 ** bits])]
export const STORE_MESSAGE = {
  type: 140,
  fromStore: wireStore(FROM),
  toStore: wireStore(TO),
  body: Buffer.from('body'),
}

export function randomMessage(random: Random, type: MessageType, fields: object = {}): OutgoingRaft {
  const number = () => NUMBERS[random.below(NUMBERS.length)]!
  const index = number()
  const entries = Array.from({ length: type === MessageType.append ? random.below(4) : 0 }, (_, i) => ({
    index: index + 1 + i,
    term: number(),
    type: Object.values(EntryType)[random.below(3)],
    data: Buffer.alloc(1 + random.below(200), random.below(256)),
  }))
  const isOffer = type === MessageType.snapshotOffer
  const message = {
    type,
    from: { store: FROM, replica: number() },
    to: { store: TO, replica: number() },
    term: number(),
    index,
    logTerm: number(),
    commit: number(),
    entries,
    reject: random.below(2) === 0,
    hintIndex: number(),
    hintTerm: number(),
    round: number(),
    force: random.below(2) === 0,
    snapshot: isOffer ? { index: number(), term: number(), config: initialConfig([FROM, TO]) } : null,
    ...fields,
  }
  return { range: rangeId(2n ** 64n - 1n - BigInt(number()), BigInt(number())), message: message as unknown as Message }
}

export function appendOf(...sizes: number[]): OutgoingRaft {
  const entries = sizes.map((bytes, i) => ({ index: 1 + i, term: 1, type: 1, data: Buffer.alloc(bytes, i) }))
  return randomMessage(seededRandom(1), MessageType.append, { index: 0, entries })
}

export const pack = (...messages: Outgoing[]): Buffer => Buffer.concat(packFrames(FROM, TO, messages))
export const throughProtobuf = (one: Outgoing) => v1.RaftMessage.decode(v1.RaftMessage.encode(toWire(one)).finish())

/** Wraps a frame's content in a valid tag and length. */
export const frameOf = (packed: Uint8Array): Buffer => Buffer.from(v1.RaftFrame.encode({ packed }).finish())
