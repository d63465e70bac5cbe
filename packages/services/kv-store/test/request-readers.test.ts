/** The hand-written readers agree with protobufjs on any field order, repeated and unknown fields, and padded varints. */
import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { v1 } from '@base-kv/protocol'
import { leaderTime } from '../src/commands/command.ts'
import { firstKey, KvCommand } from '../src/kv-commands.ts'
import { hasOnlyKey, putSizes, readPipelineFrame, readPut, readTimedPut } from '../src/request-readers.ts'
import { toKey } from '../src/spans.ts'
import { decodeTxn, NO_TXN } from '../src/txn/txn.ts'

type Encoded = fc.Arbitrary<number[]>

const varint = (value: number, padding: number): number[] =>
  value < 0x80 && padding <= 0 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7, padding - 1)]
const padding = fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 0, 1, 4)
const field = (number: number, type: number, payload: Encoded): Encoded =>
  fc.tuple(padding, payload).map(([pad, bytes]) => [...varint(number * 8 + type, pad), ...bytes])
const numeric = (number: number) =>
  field(
    number,
    0,
    fc.tuple(fc.nat(2), padding).map(([n, pad]) => varint(n, pad)),
  )
const delimited = (number: number, payload: Encoded) =>
  field(
    number,
    2,
    fc.tuple(payload, padding).map(([bytes, pad]) => [...varint(bytes.length, pad), ...bytes]),
  )
const filled = (...lengths: number[]): Encoded =>
  fc.tuple(fc.constantFrom(...lengths), fc.constantFrom(0x0a, 0x12, 0x61, 0xff)).map(([n, byte]) => Array(n).fill(byte))
const bytes = filled(0, 1, 2, 127, 128)
const group = fc.constant([...varint(93 * 8 + 3, 0), 0x0a, 1, 0x78, ...varint(93 * 8 + 4, 0)])
const unknown = fc.oneof(numeric(90), delimited(900, bytes), field(91, 1, filled(8)), field(92, 5, filled(4)), group)
const message = (...fields: Encoded[]): Encoded =>
  fc.array(fc.oneof(...fields, ...fields, unknown), { maxLength: 4 }).map((parts) => parts.flat())

const put = message(delimited(1, bytes), delimited(2, bytes))
const get = message(delimited(1, bytes), numeric(2))
const frame = message(delimited(1, message(numeric(1), delimited(2, put), delimited(3, get), numeric(8))))

const hex = (value: unknown) => Buffer.from(value as Uint8Array).toString('hex')
const forAll = (encoded: Encoded, check: (body: Buffer) => void) =>
  fc.assert(
    fc.property(encoded, (body) => check(Buffer.from(body))),
    { seed: 1, numRuns: 2_000 },
  )

test('the key and value of a put', () =>
  forAll(put, (body) => {
    const { key, value } = v1.PutRequest.decode(body)
    expect([firstKey(body), readPut(body).key, readPut(body).value].map(hex)).toEqual([key, key, value].map(hex))
    expect([putSizes(body).key.length, putSizes(body).value.length]).toEqual([key.length, value.length])
  }))

test('the key and consistency of a get', () =>
  forAll(get, (body) => {
    const { key, consistency } = v1.GetRequest.decode(body)
    expect(hex(firstKey(body))).toBe(hex(key))
    if (hasOnlyKey(body)) expect(consistency).toBe(0)
  }))

test('the operations of a pipeline frame', () =>
  forAll(frame, (body) => {
    const read = v1.RawPipelineRequest.encode(readPipelineFrame(body)).finish()
    const canonical = (encoded: Uint8Array) =>
      hex(v1.PipelineRequest.encode(v1.PipelineRequest.decode(encoded)).finish())
    expect(canonical(read)).toBe(canonical(body))
  }))

test('a transaction that is one put with a TTL', async () => {
  const sequence = (...parts: Encoded[]): Encoded => fc.tuple(...parts).map((all) => all.flat())
  const number = (id: number) =>
    field(id, 0, fc.constantFrom([0], [0xe8, 7], [0x80, 0], [...Array(6).fill(0xff), 1], [...Array(8).fill(0xff), 1]))
  const rarely = (...fields: Encoded[]) => fc.oneof({ arbitrary: fc.constant([]), weight: 12 }, message(...fields))
  const [key, value, ttl, time] = [delimited(1, bytes), delimited(2, bytes), number(3), number(15)]
  const inner = rarely(key, value, ttl, delimited(4, delimited(1, bytes)))
  const write = delimited(2, sequence(inner, key, inner, value, inner, ttl, inner))
  const outer = rarely(write, time, delimited(4, bytes))
  let recognized = 0
  await forAll(sequence(outer, write, outer, time, outer), (body) => {
    const timed = readTimedPut(body)
    if (!timed) return
    recognized++
    const { nowMs, ...fields } = timed
    const { txn } = decodeTxn(KvCommand.txn, body)
    expect(txn).toEqual({ ...NO_TXN, writes: [{ ...fields, key: toKey(timed.key), lease: null }] })
    expect(nowMs).toBe(leaderTime(body))
  })
  expect(recognized).toBeGreaterThan(100)
})
