/** What the broker needs from its parser, beyond the conformance suites. */
import { expect, test } from '@jest/globals'
import type { Packet } from 'mqtt-packet'
import { PacketReader } from '../src/server/packet-reader.ts'

function read(chunks: Buffer[]): (Packet | Error)[] {
  const seen: (Packet | Error)[] = []
  const add = (one: Packet | Error) => void seen.push(one)
  const reader = new PacketReader({ packet: add, malformed: add, skipsOversized: () => false })
  for (const chunk of chunks) reader.read(chunk)
  return seen
}

/** A CONNECT of MQTT 3.1 with the password flag, but without a user name. */
function connectWith(password: string): Buffer {
  const body = Buffer.from(`\0\x06MQIsdp\x03\x42\0\0\0\x01c${password}`, 'latin1')
  return Buffer.from([0x10, body.length, ...body])
}

test('an MQTT 3.1 client can send a password without a user name, in any chunks', () => {
  const expected = [expect.objectContaining({ clientId: 'c', clean: true, password: Buffer.from('pw') })]
  expect(read([connectWith('\0\x02pw')])).toEqual(expected)
  expect(read(Array.from(connectWith('\0\x02pw'), (byte) => Buffer.of(byte)))).toEqual(expected)
})

test.each(['', '\0', '\0\x03pw'])('such a password that is cut short as %j is malformed', (password) => {
  expect(read([connectWith(password)])).toEqual([new Error('protocol error: connect is truncated')])
})

test("a connection's parser holds on to no part of Node's buffer pool", () => {
  // Starts a new pool, so that the next allocations are adjacent.
  const pool = Buffer.allocUnsafe(8).buffer
  while (Buffer.allocUnsafe(8).buffer === pool);
  const before = Buffer.allocUnsafe(8)
  const seen = read([])
  expect([seen, Buffer.allocUnsafe(8).byteOffset - before.byteOffset]).toEqual([[], 8])
})
