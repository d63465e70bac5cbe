/** How a client's socket writes a large payload. */
import { Duplex } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { ClientSocket } from '../src/server/client-socket.ts'
import { WriteTurns } from '../src/server/write-turns.ts'

const MIB = 1024 * 1024
const TIMEOUT_MS = 60_000
const image = [Buffer.from('head'), Buffer.alloc(MIB, 'image')] as const

function open(write: Duplex['_write'], { turns }: { turns: WriteTurns }) {
  const stream = new Duplex({ read() {}, write })
  return new ClientSocket({ drainTimeoutMs: TIMEOUT_MS }, { stream, turns, graceMs: () => 0, timedOut() {} })
}

test('a broadcast to sockets that take everything at once leaves the event loop its turns', async () => {
  const turns = new WriteTurns()
  let [bytes, done] = [0, 0]
  const take = (chunk: Buffer, _encoding: unknown, taken: () => void) => ((bytes += chunk.length), taken())
  for (let at = 0; at < 100; at++) open(take, { turns }).write(image, () => done++)
  let turnBytesMax = 0
  for (let before = 0; done < 100; before = bytes) {
    await nextTurn()
    turnBytesMax = Math.max(turnBytesMax, bytes - before)
  }
  expect(bytes).toBe(100 * (MIB + 4))
  expect(turnBytesMax).toBeLessThan(32 * MIB)
})

test('a packet follows a large payload that is waiting for its turn', async () => {
  const turns = new WriteTurns()
  turns.admit(64 * MIB)
  const chunks: Buffer[] = []
  const socket = open((chunk, _encoding, taken) => (chunks.push(chunk), taken()), { turns })
  socket.write(image)
  await until('the first pieces are written', () => chunks.length > 0)
  await new Promise<void>((resolve) => socket.write(Buffer.from('tail'), resolve))
  await nextTurn()
  expect(Buffer.concat(chunks).equals(Buffer.concat([...image, Buffer.from('tail')]))).toBe(true)
})
