/** The server with third-party clients: grpc-js, and sockets that send garbage. */
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import { once } from 'node:events'
import * as http2 from 'node:http2'
import * as net from 'node:net'
import { until } from '@base-kv/test-kit'
import {
  memoryNetwork,
  openChannel,
  parseAddress,
  type RpcServer,
  type ServiceTable,
  startRpcServer,
} from '../src/index.ts'
import { advanceUntil, advanceUntilSettled, useSimulatedTime } from './simulated-time.ts'
import { failure, log } from './support.ts'

const pass = (bytes: Buffer): Buffer => bytes
const LARGE_BYTES = 1024 * 1024
const PING_TIMEOUT_MS = 60_000
let server: RpcServer
let started = 0
let cancelled = 0
let stopEndless = false
let endlessWritten = 0

const service: ServiceTable = {
  unary: {
    '/t.S/Echo': (request, call, reply) => {
      const metadata = [call.storeName(), call.get('x-extra') ?? '', Math.round(call.remainingMs() / 60_000)]
      reply(null, Buffer.concat([request, Buffer.from(metadata.join('|'))]))
    },
    '/t.S/Fail': (_request, _call, reply) =>
      reply(new KvError('BadVersion', 'täglich 5 % mehr', { hint: 'käse → look' })),
    '/t.S/Throw': () => {
      throw new Error('surprise')
    },
    '/t.S/Large': (_request, call, reply) => {
      const isRoom = call.hasRoomFor(LARGE_BYTES)
      reply(isRoom ? null : new KvError('TryLater', 'read first'), Buffer.alloc(LARGE_BYTES))
    },
    '/t.S/Never': (_request, call) => {
      started++
      call.onCancel(() => void cancelled++)
    },
  },
  serverStream: {
    '/t.S/Count': async (request, _call, stream) => {
      for (let i = 0; i < Number(request.toString()); i++) {
        if (!stream.write(Buffer.from(String(i)))) await stream.drained()
      }
      stream.end()
    },
    '/t.S/Endless': async (_request, call, stream) => {
      endlessWritten = 0
      while (!call.cancelled && !stopEndless) {
        endlessWritten++
        if (!stream.write(Buffer.alloc(64 * 1024))) await stream.drained()
      }
      cancelled++
    },
  },
  bidi: {
    '/t.S/Chat': (_call, stream) => {
      stream.onMessage = (request) => void stream.write(request)
      stream.onEnd = () => stream.end()
    },
    '/t.S/Picky': (call, stream) => {
      call.onCancel(() => void cancelled++)
      stream.onMessage = (request) => {
        if (request.length > 0) throw new KvError('BadRequest', 'too long')
        stream.fail(new KvError('TryLater', 'not now'))
      }
    },
    '/t.S/EndsPaused': (_call, stream) => {
      stream.onMessage = () => {
        stream.pause()
        stream.write(Buffer.from('paused'))
      }
      stream.onShutdown = () => stream.end()
    },
  },
}

beforeEach(async () => {
  started = 0
  cancelled = 0
  stopEndless = false
  server = await startRpcServer({
    bind: '127.0.0.1:0',
    log,
    services: [service],
    limits: { pingTimeoutMs: PING_TIMEOUT_MS, unreadBytesMax: 4 * LARGE_BYTES },
  })
})
const cleanups: (() => void)[] = []
afterEach(async () => {
  for (const clean of cleanups.splice(0)) clean()
  await server.close(0)
})

function grpcClient(options: object = {}): grpc.Client {
  const client = new grpc.Client(server.address, grpc.credentials.createInsecure(), options)
  cleanups.push(() => client.close())
  return client
}

function grpcUnary(path: string, request: Buffer, options: object = {}): Promise<Buffer> {
  const metadata = new grpc.Metadata()
  metadata.set('store_name', 'dist.worker')
  metadata.set('x-extra', 'more')
  return new Promise((resolve, reject) => {
    grpcClient().makeUnaryRequest(path, pass, pass, request, metadata, options, (error, reply) =>
      error ? reject(error) : resolve(reply as Buffer),
    )
  })
}

async function stillServes(): Promise<void> {
  const channel = openChannel(server.address)
  cleanups.push(() => channel.close())
  expect((await channel.unary('/t.S/Echo', Buffer.from('x'))).toString()).toBe('xkv.store||Infinity')
}

describe('for a grpc-js client', () => {
  test('unary: request, metadata and deadline arrive', async () => {
    const reply = await grpcUnary('/t.S/Echo', Buffer.from('hello '), { deadline: Date.now() + 20.4 * 60_000 })
    expect(reply.toString()).toBe('hello dist.worker|more|20')
  })

  test('large messages, both ways', async () => {
    const large = Buffer.alloc(3 * 1024 * 1024, 'z')
    const reply = await grpcUnary('/t.S/Echo', large)
    expect(reply.subarray(0, large.length).equals(large)).toBe(true)
  })

  test('an error has status, message and the trailers of base-kv', async () => {
    const error = (await failure(grpcUnary('/t.S/Fail', Buffer.alloc(0)))) as unknown as grpc.ServiceError
    expect(error.code).toBe(grpc.status.FAILED_PRECONDITION)
    expect(error.details).toBe('täglich 5 % mehr')
    expect(error.metadata.get('base-kv-code')).toEqual(['BadVersion'])
  })

  test('unknown methods, handlers that throw and messages over the limit get a status', async () => {
    const statusOf = async (path: string, request = Buffer.alloc(0)) =>
      ((await failure(grpcUnary(path, request))) as unknown as grpc.ServiceError).code
    expect(await statusOf('/t.S/Absent')).toBe(grpc.status.UNIMPLEMENTED)
    expect(await statusOf('/t.S/Throw')).toBe(grpc.status.INTERNAL)
    expect(await statusOf('/t.S/Echo', Buffer.alloc(5 * 1024 * 1024))).toBe(grpc.status.INVALID_ARGUMENT)
    await stillServes()
  })

  test('server stream and bidirectional stream', async () => {
    const numbers: string[] = []
    const stream = grpcClient().makeServerStreamRequest('/t.S/Count', pass, pass, Buffer.from('2000'))
    for await (const message of stream) numbers.push(String(message))
    expect(numbers).toHaveLength(2000)
    expect(numbers[1999]).toBe('1999')

    const chat = grpcClient().makeBidiStreamRequest('/t.S/Chat', pass, pass)
    const replies: string[] = []
    chat.on('data', (message: Buffer) => replies.push(message.toString()))
    for (let i = 0; i < 100; i++) chat.write(Buffer.from(`m${i}`))
    chat.end()
    await once(chat, 'end')
    expect(replies).toEqual(Array.from({ length: 100 }, (_, i) => `m${i}`))
  })

  test('cancellation and an expired deadline are reported to the handler', async () => {
    useSimulatedTime()
    const call = grpcClient().makeUnaryRequest('/t.S/Never', pass, pass, Buffer.alloc(0), () => {})
    const late = failure(grpcUnary('/t.S/Never', Buffer.alloc(0), { deadline: Date.now() + 100 }))
    await until(() => started === 2)
    await advanceUntilSettled(late)
    await until(() => cancelled >= 1)
    call.cancel()
    await until(() => cancelled === 2)
  })

  test('a reader that stops reading stops the writer', async () => {
    const stream = grpcClient().makeServerStreamRequest('/t.S/Endless', pass, pass, Buffer.alloc(0))
    stream.once('data', () => stream.pause())
    let before = -1
    await until(() => {
      const still = endlessWritten > 0 && endlessWritten === before
      before = endlessWritten
      return still
    })
    expect(endlessWritten).toBeLessThan(200)
    stream.on('error', () => {})
    stream.cancel()
    await until(() => cancelled === 1)
  })

  test('health and reflection', async () => {
    const check = (name: string) => {
      const request = Buffer.concat([Buffer.from([0x0a, name.length]), Buffer.from(name)])
      return grpcUnary('/grpc.health.v1.Health/Check', request)
    }
    expect(await failure(check('kv'))).toMatchObject({ code: grpc.status.NOT_FOUND })
    server.setHealth('kv', true)
    expect([...(await check('kv'))]).toEqual([8, 1])
    const watch = grpcClient().makeServerStreamRequest(
      '/grpc.health.v1.Health/Watch',
      pass,
      pass,
      Buffer.from([10, 2, 107, 118]),
    )
    watch.on('error', () => {})
    const seen: number[] = []
    watch.on('data', (message: Buffer) => seen.push(message[1] as number))
    await until(() => seen.length === 1)
    server.setHealth('kv', false)
    await until(() => seen.length === 2)
    expect(seen).toEqual([1, 2])
    watch.cancel()

    for (const version of ['v1', 'v1alpha']) {
      const path = `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`
      const info = grpcClient().makeBidiStreamRequest(path, pass, pass)
      info.write(Buffer.from([0x3a, 1, 42])) // list_services
      info.write(
        Buffer.concat(
          [Buffer.from([0x22, 13]), Buffer.from('basekv.v1.KV.')].map((b, i) =>
            i ? b.subarray(0, 12) : Buffer.from([0x22, 12]),
          ),
        ),
      ) // file_containing_symbol
      info.end()
      const answers: string[] = []
      for await (const answer of info) answers.push((answer as Buffer).toString('latin1'))
      expect(answers).toHaveLength(2)
      for (const name of ['basekv.v1.KV', 'basekv.v1.Peer', 'basekv.v1.BaseKVStore', 'grpc.health.v1.Health']) {
        expect(answers[0]).toContain(name)
      }
      expect(answers[1]).toContain('CompareAndSetRequest')
    }
  })
})

describe('for misbehaving clients', () => {
  const { connect } = net
  const dial = async (): Promise<net.Socket> => {
    const { host, port } = parseAddress(server.address)
    const socket = connect(port, host)
    cleanups.push(() => socket.destroy())
    socket.on('error', () => {})
    await once(socket, 'connect')
    return socket
  }

  const advanceUntilClosed = (socket: net.Socket) =>
    advanceUntil(() => {
      jest.advanceTimersByTime(PING_TIMEOUT_MS)
      return socket.closed
    })

  test('garbage closes the connection', async () => {
    useSimulatedTime()
    for (const garbage of [
      'GET / HTTP/1.1\r\n\r\n',
      '\0\0\0\0\0\0\0\0'.repeat(50),
      'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\xff\xff\xff',
    ]) {
      const socket = await dial()
      socket.resume()
      socket.write(Buffer.from(garbage, 'latin1'))
      await advanceUntilClosed(socket)
    }
    await stillServes()
  })

  test.each([
    ['too large', [0, 255, 255, 255, 255, 1]],
    ['compressed', [1, 0, 0, 0, 1, 1]],
    ['cut off', [0, 0, 0, 0, 9, 1]],
  ])('the handler of a stream is notified once when a message is %s', async (_, bytes) => {
    const session = http2.connect(`http://${server.address}`)
    cleanups.push(() => session.destroy())
    const path = { ':method': 'POST', ':path': '/t.S/Picky', 'content-type': 'application/grpc' }
    const stream = session.request(path)
    stream.on('error', () => {})
    stream.resume()
    stream.end(Buffer.from(bytes))
    await once(stream, 'close')
    await stillServes()
    expect(cancelled).toBe(1)
  })

  test('a silent connection is closed', async () => {
    useSimulatedTime()
    const socket = await dial()
    socket.resume()
    await advanceUntilClosed(socket)
    await stillServes()
  })

  test('connections dropped in the middle of a request', async () => {
    const session = http2.connect(`http://${server.address}`)
    session.on('error', () => {})
    const stream = session.request({ ':method': 'POST', ':path': '/t.S/Never', 'content-type': 'application/grpc' })
    stream.on('error', () => {})
    stream.end(Buffer.from([0, 0, 0, 0, 0]))
    await once(session, 'remoteSettings')
    const half = session.request({ ':method': 'POST', ':path': '/t.S/Echo', 'content-type': 'application/grpc' })
    half.on('error', () => {})
    half.write(Buffer.from([0, 0, 0, 1, 0, 1, 2]))
    await new Promise((resolve) => session.ping(resolve))
    session.destroy()
    await until(() => cancelled === 1)
    await stillServes()
  })

  test('a client with many unread replies is refused until it reads them', async () => {
    const session = http2.connect(`http://${server.address}`)
    cleanups.push(() => session.destroy())
    const ask = async (): Promise<{
      readonly status: string | undefined
      readonly stream: http2.ClientHttp2Stream
    }> => {
      const path = { ':method': 'POST', ':path': '/t.S/Large', 'content-type': 'application/grpc' }
      const stream = session.request(path)
      stream.end(Buffer.alloc(5))
      const [headers] = (await once(stream, 'response')) as [http2.IncomingHttpHeaders]
      return { status: headers['grpc-status'] as string | undefined, stream }
    }
    const asked = await Promise.all(Array.from({ length: 10 }, ask))
    expect(asked.filter(({ status }) => status === '14')).toHaveLength(6)
    for (const { stream } of asked) stream.resume()
    await until(() => asked.every(({ stream }) => stream.closed))
    expect((await ask()).status).toBeUndefined()
  })

  test('a non-gRPC request gets an HTTP status, and an invalid gRPC call a gRPC status', async () => {
    const session = http2.connect(`http://${server.address}`)
    cleanups.push(() => session.destroy())
    const ask = async (headers: http2.OutgoingHttpHeaders, body: Buffer) => {
      const stream = session.request({ ':method': 'POST', ':path': '/t.S/Echo', ...headers })
      stream.on('error', () => {})
      const trailers: Record<string, unknown> = {}
      stream.on('trailers', (more) => Object.assign(trailers, more))
      stream.end(body)
      const [response] = (await once(stream, 'response')) as [http2.IncomingHttpHeaders]
      stream.resume()
      if (!stream.closed) await once(stream, 'close')
      return { ...response, ...trailers }
    }
    const type = { 'content-type': 'application/grpc' }
    expect(await ask({ 'content-type': 'text/plain' }, Buffer.alloc(5))).toMatchObject({ ':status': 415 })
    expect(await ask(type, Buffer.alloc(0))).toMatchObject({ 'grpc-status': '3' })
    expect(await ask(type, Buffer.alloc(10))).toMatchObject({ 'grpc-status': '3' })
    expect(await ask(type, Buffer.from([0, 0, 0, 0, 9, 1]))).toMatchObject({ 'grpc-status': '3' })
    expect(await ask({ ...type, 'grpc-encoding': 'snappy' }, Buffer.from([1, 0, 0, 0, 1, 1]))).toMatchObject({
      'grpc-status': '12',
    })
    expect(await ask(type, Buffer.from([0, 255, 255, 255, 255, 1]))).toMatchObject({ 'grpc-status': '3' })
    expect(await ask({ ...type, 'grpc-timeout': 'soon' }, Buffer.alloc(5))).toMatchObject({ 'grpc-status': '0' })
    await stillServes()
  })
})

test.each(['over a socket', 'in memory'])('%s a handler is notified if its call ends without it', async (way) => {
  const network = memoryNetwork()
  network.serve('b', [service])
  const channel = way === 'in memory' ? network.openChannel('a', 'b') : openChannel(server.address)
  cleanups.push(() => channel.close())
  const endAfter = (message: string): Promise<KvError | undefined> =>
    new Promise((onEnd) => channel.bidi('/t.S/Picky', { onMessage: () => {}, onEnd }).write(Buffer.from(message)))
  expect(await endAfter('')).toMatchObject({ code: 'TryLater' })
  expect(cancelled).toBe(0)
  expect(await endAfter('long')).toMatchObject({ code: 'BadRequest' })
  expect(cancelled).toBe(1)
})

describe('starting and stopping', () => {
  test('a taken port is a configuration error that names the port and --base-port', async () => {
    const { port } = parseAddress(server.address)
    const error = await failure(startRpcServer({ bind: server.address, log, services: [] }))
    expect(error.code).toBe('BadConfig')
    expect(error.message).toContain(String(port))
    expect(error.hint).toContain('--base-port')
    expect((await failure(startRpcServer({ bind: 'nonsense', log, services: [] }))).code).toBe('BadConfig')
  })

  test('unread requests of an ended stream do not delay shutdown', async () => {
    const channel = openChannel(server.address)
    cleanups.push(() => channel.close())
    let isPaused = false
    const ended = new Promise<KvError | undefined>((onEnd) => {
      const stream = channel.bidi('/t.S/EndsPaused', { onMessage: () => (isPaused = true), onEnd })
      stream.write(Buffer.from('read'))
      stream.write(Buffer.alloc(100_000))
    })
    await until(() => isPaused)
    // The test times out if the server waits for the grace period.
    await server.close(3_600_000)
    expect(await ended).toBeUndefined()
  })

  test('close lets calls in flight finish, and resets those that do not', async () => {
    let reply: (() => void) | undefined
    const other = await startRpcServer({
      bind: '127.0.0.1:0',
      log,
      services: [
        { unary: { '/t/Slow': (_request, _call, answer) => void (reply = () => answer(null, Buffer.from('ok'))) } },
      ],
    })
    const channel = openChannel(other.address)
    cleanups.push(() => channel.close())
    const slow = channel.unary('/t/Slow', Buffer.alloc(0))
    await until(() => reply !== undefined)
    const closing = other.close(3_600_000)
    reply?.()
    expect((await slow).toString()).toBe('ok')
    await closing
    expect((await failure(channel.unary('/t/Slow', Buffer.alloc(0)))).code).toBe('Unreachable')

    const hard = openChannel(server.address)
    cleanups.push(() => hard.close())
    const never = failure(hard.unary('/t.S/Never', Buffer.alloc(0)))
    await hard.unary('/t.S/Echo', Buffer.alloc(0))
    await server.close(50)
    expect((await never).code).toBe('OutcomeUnknown')
  })
})
