/**
 * What this package assumes about grpc-js beyond its documented API, one test for each row of the tables in
 * docs/adr/0004-grpc-on-grpc-js.md. The other side of each connection is plain `node:http2`.
 */
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import grpc from '@grpc/grpc-js'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import * as http2 from 'node:http2'
import * as net from 'node:net'
import { asBuffer } from '../src/as-buffer.ts'
import { dial, dialError, type DialOptions } from '../src/dial.ts'
import { createInjector, sessionOf } from '../src/grpc-internals.ts'
import { toGrpcMetadata } from '../src/metadata.ts'

const PATH = '/t/Call'
const GRPC_HEADERS = { ':status': 200, 'content-type': 'application/grpc' }
const ignore = (): void => {}
const framed = (text: string): Buffer => Buffer.concat([Buffer.of(0, 0, 0, 0, text.length), Buffer.from(text)])

const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean()
})

async function listen(server: net.Server): Promise<string> {
  server.on('connection', (socket) => cleanups.push(() => socket.destroy()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  cleanups.push(() => server.close())
  return `127.0.0.1:${(server.address() as net.AddressInfo).port}`
}

describe('client', () => {
  type OnStream = (stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders) => void

  const serve = (onStream: OnStream = ignore): Promise<string> =>
    listen(http2.createServer().on('stream', (stream, headers) => onStream(stream.on('error', ignore), headers)))

  function connect(address: string, options: Partial<DialOptions> = {}): grpc.Channel {
    const abort = new AbortController()
    const defaults = { tls: undefined, windowBytes: 65_535, replyBytesMax: 1024, onSocketError: ignore }
    const channel = dial(address, { ...defaults, signal: abort.signal, ...options })
    cleanups.push(() => {
      abort.abort()
      channel.close()
    })
    return channel
  }

  interface CallSetup {
    readonly metadata?: grpc.Metadata
    readonly deadline?: number
    readonly generator?: Parameters<typeof grpc.CallCredentials.createFromMetadataGenerator>[0]
  }

  function startCall(
    channel: grpc.Channel,
    { metadata = new grpc.Metadata(), deadline = Infinity, generator }: CallSetup = {},
  ) {
    const call = channel.createCall(PATH, deadline, null, null, null)
    if (generator) call.setCredentials(grpc.CallCredentials.createFromMetadataGenerator(generator))
    const headers: grpc.Metadata[] = []
    const messages: string[] = []
    const status = new Promise<grpc.StatusObject>((onReceiveStatus) =>
      call.start(metadata, {
        onReceiveMetadata: (received) => headers.push(received),
        onReceiveMessage: (message) => messages.push(String(message)),
        onReceiveStatus,
      }),
    )
    const send = (text: string): Promise<unknown> =>
      new Promise((callback) => call.sendMessageWithContext({ callback }, Buffer.from(text)))
    return { call, headers, messages, status, send }
  }

  /** An address on which a connection is accepted and closed at once. */
  const closingAddress = (): Promise<string> => listen(net.createServer((socket) => socket.destroy()))

  test('the session of a channel is available one microtask after READY', async () => {
    const channel = connect(await serve())
    const session = await new Promise<http2.ClientHttp2Session | undefined>((resolve) => {
      const follow = (): void => {
        const state = channel.getConnectivityState(true)
        if (state === grpc.connectivityState.READY) queueMicrotask(() => resolve(sessionOf(channel)))
        else channel.watchConnectivityState(state, Infinity, follow)
      }
      follow()
    })
    expect(session?.socket.bytesRead).toBeGreaterThan(0)
  })

  test('without the retry layer, a write does not wait for the previous one', async () => {
    const channel = connect(await serve((stream) => stream.resume()))
    const { send } = startCall(channel)
    await send('first')
    const socket = sessionOf(channel)!.socket
    const before = socket.bytesWritten
    const [, second] = Array.from({ length: 100 }, () => send('x'))
    await second
    expect(socket.bytesWritten - before).toBeGreaterThanOrEqual(100 * framed('x').length)
  })

  test('a custom resolver passes its address, with the abort signal, to net.connect', async () => {
    const server = net.createServer((socket) => socket.resume())
    const abort = new AbortController()
    const channel = connect(await listen(server), { signal: abort.signal })
    channel.getConnectivityState(true)
    const [socket] = (await once(server, 'connection')) as [net.Socket]
    socket.on('error', ignore)
    abort.abort()
    await until('the socket is closed', () => socket.destroyed)
  })

  test('custom credentials get the connected socket', async () => {
    const server = net.createServer((socket) => socket.once('data', () => socket.resetAndDestroy()))
    const errors: NodeJS.ErrnoException[] = []
    await startCall(connect(await listen(server), { onSocketError: (error) => errors.push(error) })).status
    expect(errors[0]?.code).toMatch(/ECONNRESET|EPIPE/)
  })

  test('a call delivers one message for each startRead, and the status after the last', async () => {
    const address = await serve((stream) => {
      stream.respond(GRPC_HEADERS, { waitForTrailers: true })
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }))
      stream.end(Buffer.concat([framed('a'), framed('b')]))
    })
    const { call, messages, status } = startCall(connect(address))
    const atStatus = status.then(({ code }) => [code, ...messages])
    call.halfClose()
    call.startRead()
    await until('a message arrives', () => messages.length > 0)
    expect(messages).toEqual(['a'])
    call.startRead()
    await until('the second message arrives', () => messages.length > 1)
    call.startRead()
    expect(await atStatus).toEqual([grpc.status.OK, 'a', 'b'])
  })

  test.each([
    ['before the stream exists, one message', [], ['a']],
    ['after the first write, any number of messages', ['a'], ['b', 'c', 'd']],
  ])('%s can be pending, and the half-close follows the last', async (_name, written, pending) => {
    const chunks: Buffer[] = []
    let hasEnded = false
    const address = await serve((stream) =>
      stream.on('data', (chunk: Buffer) => chunks.push(chunk)).on('end', () => (hasEnded = true)),
    )
    const { call, send } = startCall(connect(address))
    for (const text of written) await send(text)
    const writes = pending.map(send)
    await Promise.all(writes.slice(0, -1))
    call.halfClose()
    await until('the request ends', () => hasEnded)
    expect(Buffer.concat(chunks)).toEqual(Buffer.concat([...written, ...pending].map(framed)))
  })

  test('the metadata generator does not run without a connection', async () => {
    const generator = jest.fn<NonNullable<CallSetup['generator']>>((_options, proceed) =>
      proceed(null, new grpc.Metadata()),
    )
    const { code } = await startCall(connect(await closingAddress()), { generator }).status
    expect([code, generator.mock.calls.length]).toEqual([grpc.status.UNAVAILABLE, 0])
  })

  test('nothing is sent until the metadata generator succeeds, even without TLS', async () => {
    const seen: unknown[] = []
    const channel = connect(await serve((_stream, headers) => seen.push(headers.name)))
    const start = (name: string, generator: NonNullable<CallSetup['generator']>) =>
      startCall(channel, { metadata: toGrpcMetadata({ name }), generator })
    start('waiting', ignore)
    start('refused', (_options, proceed) => proceed(new Error('refused')))
    start('allowed', (_options, proceed) => proceed(null, new grpc.Metadata()))
    await until('a call arrives', () => seen.includes('allowed'))
    expect(seen).toEqual(['allowed'])
  })

  test('Metadata.get returns the stored array, and its values are sent unchecked', async () => {
    let seen: unknown
    const channel = connect(await serve((_stream, headers) => (seen = headers.tenant)))
    startCall(channel, { metadata: toGrpcMetadata({ tenant: 'é' }) })
    expect(await until('the call arrives', () => seen)).toBe('é')
  })

  test('response metadata includes content-type', async () => {
    const { headers } = startCall(connect(await serve((stream) => stream.respond(GRPC_HEADERS))))
    expect((await until('the headers arrive', () => headers[0])).get('content-type')).toEqual(['application/grpc'])
  })

  test.each<[string, OnStream, number]>([
    ['a reset stream', (stream) => stream.close(http2.constants.NGHTTP2_INTERNAL_ERROR), Infinity],
    ['a lost connection', (stream) => stream.session?.destroy(), Infinity],
    ['a deadline', ignore, 50],
  ])('a status made by the client has no metadata: %s', async (_name, onStream, timeoutMs) => {
    const { call, status } = startCall(connect(await serve(onStream)), { deadline: Date.now() + timeoutMs })
    call.startRead()
    expect((await status).metadata.getMap()).toEqual({})
  })

  test.each<[RegExp, OnStream]>([
    [/^Stream refused by server$/, (stream) => stream.close(http2.constants.NGHTTP2_REFUSED_STREAM)],
    [/^Received HTTP status code 502/, (stream) => stream.respond({ ':status': 502 }, { endStream: true })],
  ])('the status text is %s', async (text, onStream) => {
    const { call, status } = startCall(connect(await serve(onStream)))
    call.startRead()
    expect((await status).details).toMatch(text)
  })

  test('the status text of a failed connection quotes the socket error', async () => {
    const server = net.createServer()
    const address = await listen(server)
    await once(server.close(), 'close')
    const { details } = await startCall(connect(address)).status
    expect(dialError(address, undefined, details)).toMatchObject({
      message: `cannot reach ${address}: connect ECONNREFUSED ${address}`,
      hint: 'is the node running?',
    })
  })
})

describe('server', () => {
  type ServerCall = grpc.ServerInterceptingCallInterface
  const listener = { onReceiveMetadata: ignore, onReceiveMessage: ignore, onReceiveHalfClose: ignore, onCancel: ignore }

  /** Wired as in src/server.ts. `events` records the order in which things happen. */
  async function start(
    onCall: (call: ServerCall, stream: http2.Http2Stream) => void = ignore,
    options: http2.ServerOptions = {},
  ) {
    const events: string[] = []
    let current: http2.Http2Stream
    const server = new grpc.Server({
      'grpc.enable_channelz': 0,
      interceptors: [
        (_method, call) =>
          new grpc.ServerInterceptingCall(call, {
            start: () => {
              events.push('interceptor')
              onCall(call, current)
            },
          }),
      ],
    })
    server.register(PATH, () => events.push('handler'), asBuffer, asBuffer, 'bidi')
    const { injector, http2Server } = createInjector(server, options)
    http2Server.on('session', () => events.push('session'))
    http2Server.prependListener('stream', (stream) => {
      current = stream
      events.push('stream begins')
    })
    http2Server.on('stream', () => events.push('stream ends'))
    const address = await listen(
      net.createServer((socket) => {
        injector.injectConnection(socket)
        events.push('injected')
      }),
    )
    const session = http2.connect(`http://${address}`).on('error', ignore)
    cleanups.push(() => {
      session.destroy()
      server.forceShutdown()
    })
    await once(session, 'remoteSettings')
    const request = (headers: http2.OutgoingHttpHeaders = {}): http2.ClientHttp2Stream =>
      session
        .request({ ':method': 'POST', ':path': PATH, 'content-type': 'application/grpc', ...headers })
        .on('error', ignore)
    return { server, http2Server, session, events, request }
  }

  test('commonServerOptions configures the HTTP/2 server of an injector', async () => {
    const { session } = await start(ignore, { settings: { initialWindowSize: 123_456 } })
    expect(session.remoteSettings.initialWindowSize).toBe(123_456)
  })

  test('http2Servers has that server, and injectConnection emits its session event synchronously', async () => {
    expect((await start()).events).toEqual(['session', 'injected'])
  })

  test('the interceptor starts within the stream event', async () => {
    const { events, request } = await start()
    request()
    await until('the stream arrives', () => events.includes('stream ends'))
    expect(events.slice(2)).toEqual(['stream begins', 'interceptor', 'stream ends'])
  })

  test('a header that an earlier stream listener deletes is not seen', async () => {
    let metadata: grpc.Metadata | undefined
    const { http2Server, request } = await start((call) =>
      call.start({ ...listener, onReceiveMetadata: (received) => (metadata = received) }),
    )
    http2Server.prependListener('stream', (_stream, headers) => delete headers.hidden)
    request({ hidden: 'a', kept: 'b' })
    expect((await until('the call starts', () => metadata)).getMap()).toEqual({ kept: 'b' })
  })

  test('an interceptor can serve a call alone, with several writes in flight', async () => {
    let written = 0
    const { events, request } = await start((call) => {
      call.start({
        ...listener,
        onReceiveMessage: (message: Buffer) => {
          for (let i = 0; i < 3; i++) call.sendMessage(message, () => written++)
          call.sendStatus({ code: grpc.status.OK, details: '' })
        },
      })
      call.startRead()
    })
    const stream = request().end(framed('a'))
    const [[trailers], chunks] = await Promise.all([once(stream, 'trailers'), stream.toArray()])
    expect(Buffer.concat(chunks)).toEqual(Buffer.concat(['a', 'a', 'a'].map(framed)))
    expect([trailers['grpc-status'], written, events.includes('handler')]).toEqual(['0', 3, false])
  })

  test('requests are read through data events, from a stream that is paused until startRead', async () => {
    const seen: unknown[] = []
    const { request } = await start((call, stream) => {
      stream.prependListener('data', (chunk: Buffer) => seen.push(chunk.length))
      call.start({ ...listener, onReceiveMessage: (message: Buffer) => seen.push(String(message), stream.isPaused()) })
      seen.push(stream.isPaused())
      call.startRead()
    })
    request().write(framed('a'))
    await until('the message arrives', () => seen.includes('a'))
    expect(seen).toEqual([true, framed('a').length, 'a', true])
  })

  test('a call is cleaned up even if a close listener removes all listeners of its stream', async () => {
    let isCancelled = false
    const { events, request } = await start((call, stream) => {
      call.start({ ...listener, onCancel: () => (isCancelled = true) })
      stream.on('close', () => stream.removeAllListeners().on('error', ignore))
    })
    const stream = request()
    await until('the call starts', () => events.includes('interceptor'))
    stream.close(http2.constants.NGHTTP2_CANCEL)
    await until('the call is cancelled', () => isCancelled)
  })

  test('tryShutdown sends GOAWAY on injected connections', async () => {
    const { server, session } = await start()
    let code: number | undefined
    session.once('goaway', (received) => (code = received))
    server.tryShutdown(ignore)
    expect(await until('GOAWAY arrives', () => code)).toBe(http2.constants.NGHTTP2_NO_ERROR)
  })

  test('defect: a timeout above 2^31 ms overflows', async () => {
    let deadline: grpc.Deadline | undefined
    const { request } = await start((call) => (deadline = call.getDeadline()))
    request({ 'grpc-timeout': '720H' })
    expect(Number(await until('the call starts', () => deadline))).toBeLessThan(Date.now())
  })

  test('defect: invalid metadata is logged as an error', () => {
    const error = jest.fn()
    grpc.setLogger({ error })
    cleanups.push(() => grpc.setLogger(console))
    grpc.Metadata.fromHttp2Headers({ tenant: 'é' })
    expect(error).toHaveBeenCalledTimes(1)
  })

  test('defect: a status text with a lone surrogate throws', async () => {
    let call: ServerCall | undefined
    const { request } = await start((started) => (call = started))
    request()
    const started = await until('the call starts', () => call)
    expect(() => started.sendStatus({ code: grpc.status.INTERNAL, details: '\ud800' })).toThrow('URI malformed')
  })
})

test('the ADR names the installed version of grpc-js, and every experimental name in use', () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8')
  const adr = read('../../../../docs/adr/0004-grpc-on-grpc-js.md')
  const sources = readdirSync(new URL('../src', import.meta.url), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => read(`../src/${name}`))
    .join('\n')
  const { dependencies } = JSON.parse(read('../package.json')) as { dependencies: Record<string, string> }
  const names = [...sources.matchAll(/grpc\.experimental\.(\w+)|(@grpc\/grpc-js\/[\w/.-]+)/g)].map(
    ([, name, path]) => name ?? path!,
  )
  expect([dependencies['@grpc/grpc-js']!, ...names].filter((name) => !adr.includes(name))).toEqual([])
})
