/** One client's bodies and pipelined requests must not use up what others need. */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import type { AdminServer, KeyTraffic } from '../src/index.ts'
import { startTestServer } from './test-server.ts'

const MIB = 1024 * 1024
let server: AdminServer
let sockets: Socket[]
let started: (KeyTraffic | undefined)[]
let gate: Promise<void>

beforeEach(async () => {
  ;[sockets, started, gate] = [[], [], Promise.resolve()]
  const keys = (traffic?: KeyTraffic) => {
    started.push(traffic)
    const client: Partial<SnapshotClient> = {
      txn: () => gate.then(() => ({ succeeded: true, revision: 2, entries: [] })),
      getEntry: (key) => gate.then(() => ({ key: Buffer.from(key), value: Buffer.alloc(Number(key)), revision: 2 })),
    }
    return client as SnapshotClient
  }
  server = await startTestServer({ overrides: { keys }, keys: { callers: 'local', bodyBytesMax: 4 * MIB } })
})
afterEach(() => {
  for (const socket of sockets) socket.destroy()
  return server.close()
})

function send(text: string) {
  const socket = connect(Number(server.address.split(':')[1]), '127.0.0.1')
  sockets.push(socket)
  let received = ''
  socket.on('data', (chunk) => (received += chunk)).write(text)
  return { socket, statuses: () => [...received.matchAll(/HTTP\/1\.1 (\d+)/g)].map(([, status]) => Number(status)) }
}

const head = (framing: string) => `PUT /kv/a HTTP/1.1\r\nhost: localhost\r\n${framing}\r\n\r\n`
const chunked = (bytes: number) =>
  `${head('transfer-encoding: chunked')}${bytes.toString(16)}\r\n${'v'.repeat(bytes)}\r\n0\r\n\r\n`
const put = async (bytes: number) =>
  (await fetch(`http://${server.address}/kv/a`, { method: 'PUT', body: Buffer.alloc(bytes) })).status

test.each([`content-length: ${3 * MIB}`, 'transfer-encoding: chunked'])(
  'a body that has not arrived takes no room (%s)',
  async (framing) => {
    const idle = [1, 2, 3].map(() => send(head(`${framing}\r\nexpect: 100-continue`)))
    await Promise.all(idle.map(({ socket }) => once(socket, 'data')))
    expect(await put(2 * MIB)).toBe(200)
    expect(idle.map(({ statuses }) => statuses())).toEqual([[100], [100], [100]])
  },
)

test('bodies that have arrived exclude large requests only, until their responses', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  gate = promise
  const first = send(chunked(3 * MIB))
  await until('the write starts', () => started.length === 1)
  gate = Promise.resolve()
  expect([await put(2 * MIB), await put(10)]).toEqual([503, 200])
  expect(started).toEqual(['large', 'small'])
  resolve()
  await once(first.socket, 'data')
  expect(await put(3 * MIB)).toBe(200)
})

test('reads of a large value leave the client for small requests to others', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  gate = promise
  const get = async (bytes: number) => (await fetch(`http://${server.address}/kv/${bytes}`)).arrayBuffer()
  const burst = [get(MIB), get(MIB), get(MIB)]
  await until('the reads start', () => started.length === 3)
  resolve()
  await Promise.all(burst)
  expect(started.splice(0)).toEqual(['small', 'large', 'large'])
  for (const bytes of [MIB, 10, 10]) await get(bytes)
  expect(started).toEqual(['large', 'small', 'small'])
})

test('a chunked body over the limit is refused, and its connection stays usable', async () => {
  const { statuses } = send(chunked(3 * MIB + 1) + chunked(1))
  await until('both are answered', () => statuses().length === 2)
  expect(statuses()).toEqual([413, 200])
})

test('pipelined requests run one at a time, and their number is limited', async () => {
  const { promise, resolve } = Promise.withResolvers<void>()
  gate = promise
  const { statuses } = send(chunked(1).repeat(130))
  await until('the first write starts', () => started.length > 0)
  expect(started).toHaveLength(1)
  resolve()
  await until('all are answered', () => statuses().length === 130)
  expect(statuses()).toEqual([...Array.from({ length: 129 }, () => 200), 503])
})
