/** What a caller may conclude from a failure: "not applied" only when nothing can have reached the server. */
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import dns from 'node:dns'
import { once } from 'node:events'
import * as http2 from 'node:http2'
import * as net from 'node:net'
import { networkInterfaces } from 'node:os'
import { until } from '@base-kv/test-kit'
import { openChannel, parseAddress, type RpcChannel, type ServiceTable, startRpcServer } from '../src/index.ts'
import { advance, advanceUntil, advanceUntilSettled, useSimulatedTime } from './simulated-time.ts'
import { stallProxy } from './stall-proxy.ts'
import { failure, log } from './support.ts'

const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean()
})

let served = 0
const service: ServiceTable = {
  unary: {
    '/t/Echo': (request, _call, reply) => {
      served++
      reply(null, request)
    },
    '/t/Never': () => void served++,
    '/t/Refuse': (request, _call, reply) => reply(new KvError('BadRequest', request.toString())),
    '/t/Slow': (request, _call, reply) => void setTimeout(() => reply(null, request), 900),
  },
  serverStream: {
    '/t/Pages': (_request, _call, stream) => {
      for (let page = 0; page < 4; page++) stream.write(Buffer.alloc(64 * 1024))
      stream.end()
    },
  },
  bidi: {
    '/t/Deaf': (_call, stream) => stream.pause(),
    '/t/EndsFirst': (_call, stream) => {
      stream.onMessage = (request) => {
        stream.write(request)
        stream.end()
      }
    },
    '/t/FailsFirst': (_call, stream) => {
      stream.onMessage = (request) => {
        stream.write(request)
        stream.fail(new KvError('TryLater', 'enough'))
      }
    },
  },
}

async function start(bind = '127.0.0.1:0') {
  served = 0
  const server = await startRpcServer({ bind, log, services: [service] })
  cleanups.push(() => server.close(0))
  return server
}

/** Tests of the watchdog pass `stuckMs` and use simulated time. In all others it never fires. */
function open(address: string, stuckMs = 3_600_000): RpcChannel {
  const channel = openChannel(address, { stuckMs, log })
  cleanups.push(() => channel.close())
  return channel
}

const hi = Buffer.from('hi')

/** Whether a HEADERS frame (type 1) follows the 24-byte preface. A 9-byte frame header begins with length and type. */
function hasRequest(bytes: Buffer): boolean {
  for (let at = 24; at + 9 <= bytes.length; at += 9 + bytes.readUIntBE(at, 3)) if (bytes[at + 3] === 1) return true
  return false
}

describe('certainly not sent', () => {
  test('the connection is refused', async () => {
    const server = await start()
    await server.close(0)
    const error = await failure(open(server.address).unary('/t/Echo', hi))
    expect(error).toMatchObject({ code: 'Unreachable', applied: 'no' })
    expect(error.message).toContain(server.address)
  })

  test('a name that does not exist', async () => {
    const notFound = Object.assign(new Error('getaddrinfo ENOTFOUND no-such-host.invalid'), { code: 'ENOTFOUND' })
    const lookup = jest
      .spyOn(dns, 'lookup')
      .mockImplementation((_host, _options, done) => setImmediate(() => done(notFound)))
    cleanups.push(() => lookup.mockRestore())
    const error = await failure(open('no-such-host.invalid:7701').unary('/t/Echo', hi))
    expect(error).toMatchObject({ code: 'Unreachable', applied: 'no' })
    expect(lookup).toHaveBeenCalled()
  })

  test.each(['10.0.0.256:7701', 'kv.1:7701', 'nonsense'])('an invalid address: %s', async (address) => {
    const error = await failure(open(address).unary('/t/Echo', hi))
    expect(error).toMatchObject({ code: 'Unreachable', applied: 'no' })
    expect(error.message).toContain(address)
  })

  test('the peer accepts but stays silent; the next call finds a healthy one at the same address', async () => {
    useSimulatedTime()
    const sockets: net.Socket[] = []
    const mute = net.createServer((socket) => void sockets.push(socket))
    mute.listen(0, '127.0.0.1')
    await once(mute, 'listening')
    const { port } = mute.address() as net.AddressInfo
    const channel = open(`127.0.0.1:${port}`, 400)
    const first = failure(channel.unary('/t/Echo', hi))
    expect(await advanceUntilSettled(first)).toBe(400)
    expect(await first).toMatchObject({ code: 'Unreachable', applied: 'no' })
    // After the back-off, the next call dials again and its deadline passes first.
    jest.advanceTimersByTime(500)
    const second = failure(channel.unary('/t/Echo', hi, { deadlineMs: 50 }))
    await advanceUntilSettled(second)
    expect(await second).toMatchObject({ code: 'Unreachable', applied: 'no' })
    mute.close()
    for (const socket of sockets) socket.destroy()
    await once(mute, 'close')
    await start(`127.0.0.1:${port}`)
    const reply = await until(() => {
      jest.advanceTimersByTime(100)
      return channel.unary('/t/Echo', hi)
    })
    expect(reply.toString()).toBe('hi')
  })

  test('the server reports the call as unprocessed, by GOAWAY or a refused stream', async () => {
    const settings = Buffer.from('000000040000000000', 'hex')
    const goaway = Buffer.from('0000080700000000000000000000000000', 'hex')
    const raw = net.createServer((socket) => {
      socket.on('error', () => {})
      socket.write(settings)
      let received = Buffer.alloc(0)
      socket.on('data', (chunk) => {
        received = Buffer.concat([received, chunk])
        if (hasRequest(received) && !socket.writableEnded) socket.end(goaway)
      })
    })
    const refusing = http2.createServer()
    refusing.on('stream', (stream) => {
      stream.on('error', () => {})
      stream.close(http2.constants.NGHTTP2_REFUSED_STREAM)
    })
    for (const server of [raw, refusing]) {
      server.listen(0, '127.0.0.1')
      await once(server, 'listening')
      cleanups.push(() => server.close())
      const { port } = server.address() as net.AddressInfo
      const error = await failure(open(`127.0.0.1:${port}`).unary('/t/Echo', hi))
      expect(error).toMatchObject({ code: 'Unreachable', applied: 'no' })
    }
  })

  test('a GOAWAY whose last stream includes the call proves nothing', async () => {
    const server = http2.createServer()
    server.on('stream', (stream) => {
      stream.on('error', () => {})
      stream.session?.goaway(http2.constants.NGHTTP2_REFUSED_STREAM, stream.id ?? 1)
    })
    server.listen(0, '127.0.0.1')
    await once(server, 'listening')
    cleanups.push(() => server.close())
    const { port } = server.address() as net.AddressInfo
    const error = await failure(open(`127.0.0.1:${port}`).unary('/t/Echo', hi))
    expect(error).toMatchObject({ code: 'OutcomeUnknown', applied: 'unknown' })
  })
})

test('a closed channel does not connect again after a failed attempt', async () => {
  useSimulatedTime()
  const rude = net.createServer((socket) => socket.on('error', () => {}).once('data', () => socket.destroy()))
  rude.listen(0, '127.0.0.1')
  await once(rude, 'listening')
  cleanups.push(() => rude.close())
  const sockets: net.Socket[] = []
  const onSocket = (event: unknown): void => void sockets.push((event as { socket: net.Socket }).socket)
  subscribe('net.client.socket', onSocket)
  cleanups.push(() => (unsubscribe('net.client.socket', onSocket), sockets.forEach((socket) => socket.destroy())))

  const channel = open(`127.0.0.1:${(rude.address() as net.AddressInfo).port}`)
  await failure(channel.unary('/t/Echo', hi))
  channel.close()
  await jest.advanceTimersByTimeAsync(10_000)
  expect(sockets).toHaveLength(1)
})

describe('may have been sent', () => {
  test('the connection breaks before the answer', async () => {
    const server = await start()
    const lost = failure(open(server.address).unary('/t/Never', hi))
    await until(() => served === 1)
    await server.close(0)
    expect(await lost).toMatchObject({ code: 'OutcomeUnknown', applied: 'unknown' })
  })

  test('a lost request or response soon fails with an unknown outcome', async () => {
    useSimulatedTime()
    const server = await start()
    const { port } = parseAddress(server.address)
    const proxy = await stallProxy(() => port)
    cleanups.push(() => proxy.close())
    const channel = open(`127.0.0.1:${proxy.port}`, 400)
    await channel.unary('/t/Echo', hi)
    proxy.stall()
    const lost = failure(channel.unary('/t/Echo', hi))
    // The watchdog checks eight times in 400 ms.
    expect(await advanceUntilSettled(lost)).toBeLessThanOrEqual(450)
    expect(await lost).toMatchObject({ code: 'OutcomeUnknown', applied: 'unknown' })
    // The stuck connection was dropped with its calls; the next one works.
    proxy.flow()
    expect(await channel.unary('/t/Echo', hi)).toEqual(hi)
  })

  test('the deadline passes', async () => {
    useSimulatedTime()
    const server = await start()
    const late = failure(open(server.address).unary('/t/Never', hi, { deadlineMs: 150 }))
    await until(() => served === 1)
    jest.advanceTimersByTime(150)
    expect(await late).toMatchObject({ code: 'DeadlineExceeded', applied: 'unknown' })
  })

  test('the caller cancels, or closes the channel', async () => {
    const server = await start()
    const channel = open(server.address)
    const giveUp = new AbortController()
    const first = failure(channel.unary('/t/Never', hi, { signal: giveUp.signal }))
    await until(() => served === 1)
    giveUp.abort()
    expect(await first).toMatchObject({ code: 'Cancelled', applied: 'unknown' })
    const second = failure(channel.unary('/t/Never', hi))
    await until(() => served === 2)
    channel.close()
    expect(await second).toMatchObject({ code: 'OutcomeUnknown', applied: 'unknown' })
  })

  test('UNAVAILABLE from a server other than base-kv proves nothing', async () => {
    const foreign = new grpc.Server()
    foreign.register(
      '/t/Echo',
      (_call: unknown, answer: grpc.sendUnaryData<Buffer>) =>
        answer({ code: grpc.status.UNAVAILABLE, details: 'busy' }),
      (bytes: Buffer) => bytes,
      (bytes: Buffer) => bytes,
      'unary',
    )
    const port = await new Promise<number>((resolve, reject) => {
      foreign.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, bound) =>
        error ? reject(error) : resolve(bound),
      )
    })
    cleanups.push(() => foreign.forceShutdown())
    const error = await failure(open(`127.0.0.1:${port}`).unary('/t/Echo', hi))
    expect(error).toMatchObject({ code: 'OutcomeUnknown', message: 'busy' })
  })
})

test.each([' in front', 'behind '])('a text with a space %s arrives', async (message) => {
  const server = await start()
  const error = await failure(open(server.address).unary('/t/Refuse', Buffer.from(message)))
  expect(error).toMatchObject({ code: 'BadRequest', message })
})

test.each([2 ** 31, Infinity])('a distant deadline of %d ms does not expire at once', async (deadlineMs) => {
  const server = await start()
  expect((await open(server.address).unary('/t/Echo', hi, { deadlineMs })).toString()).toBe('hi')
})

test('leaving a stream early releases the received pages', async () => {
  const server = await start()
  const streams: http2.ClientHttp2Stream[] = []
  const created = (message: unknown) => streams.push((message as { stream: http2.ClientHttp2Stream }).stream)
  subscribe('http2.client.stream.created', created)
  cleanups.push(() => unsubscribe('http2.client.stream.created', created))
  for await (const page of open(server.address).serverStream('/t/Pages', hi)) {
    expect(page).toHaveLength(64 * 1024)
    await until(() => streams[0]?.closed === true)
    break
  }
  await until(() => streams[0]?.destroyed === true)
})

const loopbackZone = Object.entries(networkInterfaces()).find(([, all]) =>
  all?.some(({ address }) => address === '::1'),
)?.[0]
if (loopbackZone === undefined) process.stderr.write('skipped, IPv6 spellings: this machine has no IPv6 loopback\n')

;(loopbackZone ? test : test.skip).each([
  ['[::1]', '[0:0:0:0:0:0:0:1]'],
  ['[::1]', `[::1%${loopbackZone}]`],
  ['127.0.0.1', '[::ffff:127.0.0.1]'],
])('a server on %s is reached as %s', async (bind, host) => {
  const { port } = parseAddress((await start(`${bind}:0`)).address)
  expect(await open(`${host}:${port}`).unary('/t/Echo', hi)).toEqual(hi)
})

test('a slow response does not count as silence', async () => {
  useSimulatedTime()
  const channel = open((await start()).address, 400)
  await channel.unary('/t/Echo', hi)
  const reply = channel.unary('/t/Slow', hi)
  expect(await advanceUntilSettled(reply)).toBeGreaterThanOrEqual(900)
  expect(await reply).toEqual(hi)
})

test('a request that takes long to arrive does not count as silence', async () => {
  useSimulatedTime()
  const { port } = parseAddress((await start()).address)
  // It forwards 8 KiB of the request every 20 ms, and the responses at once.
  const proxy = net.createServer({ noDelay: true }, (near) => {
    const far = net.connect({ port, host: '127.0.0.1', noDelay: true })
    let waiting = Buffer.alloc(0)
    const timer = setInterval(() => {
      far.write(waiting.subarray(0, 8 * 1024))
      waiting = waiting.subarray(8 * 1024)
    }, 20)
    near.on('data', (bytes: Buffer) => (waiting = Buffer.concat([waiting, bytes]))).on('error', () => {})
    far.on('error', () => {}).pipe(near)
    cleanups.push(() => [clearInterval(timer), near.destroy(), far.destroy()])
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  cleanups.push(() => proxy.close())
  const channel = open(`127.0.0.1:${(proxy.address() as net.AddressInfo).port}`, 800)
  await advanceUntilSettled(channel.unary('/t/Echo', hi))
  const reply = channel.unary('/t/Echo', Buffer.alloc(500 * 1024))
  expect(await advanceUntilSettled(reply)).toBeGreaterThan(1_200)
  expect((await reply).length).toBe(500 * 1024)
})

test('a peer that takes the backlog of a large request does not count as silent, until it stops', async () => {
  useSimulatedTime()
  const server = http2.createServer({ settings: { initialWindowSize: 2 ** 30 } })
  server.on('session', (session) => session.on('error', () => {}).setLocalWindowSize(2 ** 30))
  server.on('stream', (stream) => stream.on('error', () => {}).resume())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  cleanups.push(() => server.close())
  // It takes 256 KiB of the request every 20 ms, and leaves the rest in the sockets' buffers.
  let allowedBytes = Infinity
  let refill: NodeJS.Timeout | undefined
  const proxy = net.createServer((near) => {
    const far = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1')
    near.on('error', () => {})
    near.on('data', (bytes: Buffer) => {
      far.write(bytes)
      if ((allowedBytes -= bytes.length) <= 0) near.pause()
    })
    refill = setInterval(() => ((allowedBytes = 256 * 1024), near.resume()), 20)
    far.on('error', () => {}).pipe(near)
    cleanups.push(() => [clearInterval(refill), near.destroy(), far.destroy()])
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  cleanups.push(() => proxy.close())
  const channel = open(`127.0.0.1:${(proxy.address() as net.AddressInfo).port}`, 1_200)
  let hasEnded = false
  const call = channel.bidi('/t/Deaf', { onMessage() {}, onEnd: () => (hasEnded = true) })
  await advanceUntil(() => refill !== undefined)
  await advance(100)
  call.write(Buffer.alloc(96 * 1024 * 1024))
  await advance(3_000)
  expect(hasEnded).toBe(false)
  expect(call.sendProgress).toBeGreaterThan(0)
  clearInterval(refill)
  await advanceUntil(() => hasEnded)
})

test('thousands of calls at once on one connection', async () => {
  const server = await start()
  const channel = open(server.address)
  const replies = await Promise.all(
    Array.from({ length: 2000 }, (_, i) => channel.unary('/t/Echo', Buffer.from(`r${i}`))),
  )
  expect(replies.every((reply, i) => reply.toString() === `r${i}`)).toBe(true)
})

test.each([
  ['/t/EndsFirst', undefined],
  ['/t/FailsFirst', 'TryLater'],
])('a stream that the server ends first, %s, is closed even with requests unsent', async (path, code) => {
  const server = await start()
  const replies: string[] = []
  const error = await new Promise<KvError | undefined>((resolve) => {
    const stream = open(server.address).bidi(path, {
      onMessage: (reply) => replies.push(reply.toString()),
      onEnd: resolve,
    })
    stream.write(hi)
  })
  expect(replies).toEqual(['hi'])
  expect(error?.code).toBe(code)
})

test('a stream counts its queued bytes, so that its writer can stop', async () => {
  const server = await start()
  const stream = open(server.address).bidi('/t/Deaf', { onMessage() {}, onEnd() {} })
  let room = true
  let written = 0
  while (written < 64 * 1024 * 1024) {
    room = stream.write(Buffer.alloc(256 * 1024)) && room
    written += 256 * 1024
    await new Promise(setImmediate)
  }
  expect(room).toBe(false)
  expect(stream.queuedBytes).toBeGreaterThan(48 * 1024 * 1024)
  stream.cancel()
})

test.each([20, 40, 100])(
  'a stream that signalled backpressure before it connected drains later: %d KiB',
  async (kib) => {
    const server = await start()
    let stream: ReturnType<RpcChannel['bidi']> | undefined
    const drained = new Promise<void>((onDrain) => {
      stream = open(server.address).bidi('/t/EndsFirst', { onMessage() {}, onEnd() {}, onDrain })
    })
    expect(stream?.write(Buffer.alloc(kib * 1024))).toBe(false)
    await drained
  },
)

test('a channel that is closed in a reply handler keeps its session until the HTTP/2 parser has returned', async () => {
  const server = await start()
  const sessions: http2.Http2Session[] = []
  const created = (message: unknown) => sessions.push((message as { stream: http2.ClientHttp2Stream }).stream.session!)
  subscribe('http2.client.stream.created', created)
  cleanups.push(() => unsubscribe('http2.client.stream.created', created))
  const channel = open(server.address)
  const pending = failure(channel.unary('/t/Never', hi))
  await channel.unary('/t/Echo', hi)
  channel.close()
  expect(await pending).toMatchObject({ code: 'OutcomeUnknown' })
  expect(sessions[0]!.destroyed).toBe(false)
  await until(() => sessions[0]!.destroyed)
})
