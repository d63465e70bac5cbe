/** No call, however it behaves and however often, harms other calls or exhausts the server. */
import { afterEach, expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import { once } from 'node:events'
import * as http2 from 'node:http2'
import { gzipSync } from 'node:zlib'
import { type BidiStream, openChannel, type RpcServerLimits, startRpcServer, type UnaryHandler } from '../src/index.ts'
import { failure, log } from './support.ts'

const MIB = 1024 * 1024
const hi = Buffer.from('hi')
const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean()
})

function frame(message: Buffer, flag = 0): Buffer {
  const prefix = Buffer.of(flag, 0, 0, 0, 0)
  prefix.writeUInt32BE(message.length, 1)
  return Buffer.concat([prefix, message])
}

async function start(limits: Partial<RpcServerLimits> = {}) {
  const seen = { held: [] as BidiStream[], cancelled: 0 }
  const size: UnaryHandler = (request, _call, reply) => reply(null, Buffer.from(String(request.length)))
  const server = await startRpcServer({
    bind: '127.0.0.1:0',
    log,
    limits: { pingTimeoutMs: 60_000, ...limits },
    services: [
      {
        unary: {
          '/t/Size': size,
          '/basekv.v1.Peer/Hello': size,
          '/t/Store': (_request, call, reply) =>
            reply(null, Buffer.from(`${call.storeName()} ${call.get('client_id')}`)),
          '/t/Hyphenated': (_request, call, reply) => reply(null, Buffer.from(`${call.get('store-name')}`)),
          '/t/Surrogate': (_request, _call, reply) => reply(new KvError('BadRequest', 'half \ud83d')),
          '/t/Large': (_request, call, reply) =>
            reply(call.hasRoomFor(MIB) ? null : new KvError('TryLater', 'full'), Buffer.alloc(MIB)),
        },
        bidi: {
          '/t/Hold': (call, stream) => {
            seen.held.push(stream)
            call.onCancel(() => seen.cancelled++)
            stream.pause()
          },
          '/t/Echo': (_call, stream) => {
            stream.onMessage = (message) => void stream.write(message)
            stream.onEnd = () => stream.end()
          },
        },
      },
    ],
  })
  cleanups.push(() => server.close(0))
  const channel = () => {
    const opened = openChannel(server.address, { stuckMs: 60_000 })
    cleanups.push(() => opened.close())
    return opened
  }
  const connect = async () => {
    const session = http2.connect(`http://${server.address}`, { maxSessionMemory: 1000 }).on('error', () => {})
    cleanups.push(() => session.destroy())
    await once(session, 'remoteSettings')
    const open = (path: string, headers = {}) =>
      session
        .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers })
        .on('error', () => {})
    const ask = async (path: string, headers = {}, body = frame(hi)) => {
      const stream = open(path, headers).end(body)
      const answer: Record<string, string> = {}
      for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(answer, more))
      answer.text = Buffer.concat(await stream.toArray()).toString('utf8', 5)
      return answer
    }
    return { session, open, ask }
  }
  return { seen, channel, connect }
}

test('the server opens its flow-control window', async () => {
  const { session } = await (await start()).connect()
  expect(session.remoteSettings.initialWindowSize).toBe(MIB)
})

test('unary calls get backpressure, and long-lived streams raise the limit', async () => {
  const { connect, seen } = await start()
  const { session, open, ask } = await connect()
  await Promise.all(Array.from({ length: 300 }, () => ask('/t/Size')))
  expect(session.remoteSettings.maxConcurrentStreams).toBe(256)
  for (let i = 0; i < 300; i++) open('/t/Hold')
  await until(() => seen.held.length === 300)
  expect(await ask('/t/Size')).toMatchObject({ text: '2' })
})

test('a stream sends many messages per event-loop tick, in order', async () => {
  const replies: number[] = []
  let end: unknown = 'open'
  const stream = (await start()).channel().bidi('/t/Echo', {
    onMessage: (reply) => replies.push(Number(reply)),
    onEnd: (error) => (end = error),
  })
  const numbers = Array.from({ length: 1000 }, (_, i) => i)
  stream.write(Buffer.from('0'))
  await until(() => replies.length === 1)
  for (const i of numbers.slice(1)) stream.write(Buffer.from(String(i)))
  stream.end()
  let ticks = 0
  for (; stream.queuedBytes > 0; ticks++) await new Promise(setImmediate)
  expect(ticks).toBeLessThan(100)
  await until(() => end !== 'open')
  expect([end, replies]).toEqual([undefined, numbers])
})

test('a paused stream that is closed with NO_ERROR is cancelled, and late writes are ignored', async () => {
  const { seen, connect } = await start()
  const { open, ask } = await connect()
  const stream = open('/t/Hold')
  stream.write(frame(hi), () => stream.close())
  await until(() => seen.cancelled === 1)
  seen.held[0]!.write(hi)
  seen.held[0]!.end()
  expect(await ask('/t/Size')).toMatchObject({ text: '2' })
})

test('thousands of cancelled and refused calls leave the other calls on the connection alone', async () => {
  const { seen, channel } = await start()
  const shared = channel()
  const events: unknown[] = []
  const bystander = shared.bidi('/t/Echo', {
    onMessage: (reply) => events.push(`${reply}`),
    onEnd: (end) => events.push(end),
  })
  const calls = Array.from({ length: 1500 }, () => shared.bidi('/t/Hold', { onMessage() {}, onEnd() {} }))
  await until(() => seen.held.length === calls.length, 60_000)
  // These replies cross the resets.
  for (const stream of seen.held) stream.write(hi)
  for (const call of calls) call.cancel()
  await until(() => seen.cancelled === calls.length, 60_000)
  const refused = await Promise.all(calls.map(() => failure(shared.unary('/t/Absent', hi))))
  expect(new Set(refused.map(({ code }) => code))).toEqual(new Set(['Unimplemented']))
  bystander.write(hi)
  await until(() => events.length > 0)
  expect(events).toEqual(['hi'])
})

test('gzip requests succeed, and the size limit applies after decompression', async () => {
  const { ask } = await (await start({ requestBytesMax: 10_000 })).connect()
  const gzip = (bytes: number) => ask('/t/Size', { 'grpc-encoding': 'gzip' }, frame(gzipSync(Buffer.alloc(bytes)), 1))
  for (const answer of await Promise.all(Array.from({ length: 50 }, () => gzip(9000)))) expect(answer.text).toBe('9000')
  expect(await gzip(11_000)).toMatchObject({ 'grpc-status': '3' })
})

test('a timeout of weeks does not overflow, and any error text can be sent', async () => {
  const { connect, seen } = await start()
  const { ask, open } = await connect()
  open('/t/Hold', { 'grpc-timeout': '720H' })
  expect(await ask('/t/Hold', { 'grpc-timeout': '50m' })).toMatchObject({ 'grpc-status': '4' })
  expect(await ask('/t/Surrogate')).toMatchObject({ 'grpc-status': '3' })
  expect(seen.cancelled).toBe(1)
})

test('metadata has two spellings, near misses are refused, and the answer names the store', async () => {
  const { connect, channel } = await start()
  const { ask } = await connect()
  expect(await ask('/t/Store', { 'store-name': 'a', 'client-id': 'c' })).toMatchObject({
    text: 'a c',
    'store-name': 'a',
  })
  expect(await ask('/t/Store', { 'client-ip': '1', 'x-client-id': '2' })).toMatchObject({ 'store-name': 'kv.store' })
  expect(await ask('/t/Store', { store_name: 'k\xe4se' })).toMatchObject({ 'store-name': 'k?se' })
  for (const name of ['store', 'storename', 'x-store-name', 'store_nmae', 'clientid', 'idempotencykey']) {
    expect(await ask('/t/Store', { [name]: 'a' })).toMatchObject({ 'grpc-status': '3' })
  }
  expect(await ask('/t/Store', { store_name: 'a', 'store-name': 'b' })).toMatchObject({ 'grpc-status': '3' })
  expect(`${await channel().unary('/t/Hyphenated', hi, { metadata: { store_name: 'käse' } })}`).toBe('käse')
})

test('unfinished requests are bounded, and small requests and peers still get through', async () => {
  const { connect } = await start({ bufferedRequestBytesMax: MIB })
  const { open, ask } = await connect()
  const statuses: unknown[] = []
  for (let i = 0; i < 6; i++) {
    const stream = open('/t/Size').on('response', (headers) => statuses.push(headers['grpc-status']))
    stream.write(frame(Buffer.alloc(MIB)).subarray(0, 400_000))
  }
  await until(() => statuses.length >= 4)
  expect(new Set(statuses)).toEqual(new Set(['14']))
  expect(await ask('/t/Size')).toMatchObject({ text: '2' })
  expect(await ask('/basekv.v1.Peer/Hello', {}, frame(Buffer.alloc(2 * MIB)))).toMatchObject({ 'grpc-status': '0' })
})

test('a client that reads nothing does not block the reads of others', async () => {
  const { connect, channel } = await start({ unreadBytesMax: 4 * MIB })
  const { open } = await connect()
  await Promise.all(Array.from({ length: 8 }, () => once(open('/t/Large').end(frame(hi)), 'response')))
  expect((await channel().unary('/t/Large', hi)).length).toBe(MIB)
})

test('a stalled call is reset when memory is short', async () => {
  const { open } = await (await start({ unreadBytesMax: MIB, stallTimeoutMs: 50 })).connect()
  const stream = open('/t/Large').end(frame(hi))
  await until(() => stream.closed)
  expect(stream.rstCode).toBe(http2.constants.NGHTTP2_ENHANCE_YOUR_CALM)
})

test('at the call limit, other connections and peers are still served', async () => {
  const { connect } = await start({ callsMax: 8 })
  const { open, ask } = await connect()
  for (let i = 0; i < 8; i++) open('/t/Hold')
  expect(await ask('/t/Size')).toMatchObject({ 'base-kv-code': 'TryLater' })
  expect(await ask('/basekv.v1.Peer/Hello')).toMatchObject({ text: '2' })
  expect(await (await connect()).ask('/t/Size')).toMatchObject({ text: '2' })
})

test('at the connection limit, idle connections make room and peers are never locked out', async () => {
  const { connect, seen } = await start({ connectionsMax: 4 })
  const idle = await connect()
  for (let i = 1; i <= 4; i++) {
    ;(await connect()).open('/t/Hold')
    await until(() => seen.held.length === i)
  }
  await until(() => idle.session.destroyed)
  const late = await connect()
  expect(await late.ask('/t/Size')).toMatchObject({ 'base-kv-code': 'TryLater' })
  await until(() => late.session.destroyed)
  expect(await (await connect()).ask('/basekv.v1.Peer/Hello')).toMatchObject({ text: '2' })
  expect(seen.cancelled).toBe(0)
})
