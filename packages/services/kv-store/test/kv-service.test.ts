import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { KvError, limits, silentLog } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { clientIdFromHex } from '@base-kv/range'
import { type ClientBidi, memoryNetwork, openChannel, type RpcChannel, startRpcServer } from '@base-kv/rpc'
import type { Gateway, GatewayReply, GatewayRequest } from '@base-kv/server'
import { until, VirtualTime } from '@base-kv/test-kit'
import { KvCommand, KvQuery, kvService } from '../src/index.ts'

interface Taken {
  readonly request: GatewayRequest
  readonly reply: GatewayReply
}

const time = new VirtualTime()
let closing: (() => void)[] = []
afterEach(() => {
  for (const close of closing) close()
  closing = []
})

/** The service over a gateway that hands every operation to `onTake`, else to the test. */
function serve(onTake?: (one: Taken) => void) {
  const taken: Taken[] = []
  const gateway = {
    execute: (request: GatewayRequest, reply: GatewayReply) => {
      const one = { request, reply }
      taken.push(one)
      onTake?.(one)
    },
  } as unknown as Gateway
  const network = memoryNetwork()
  const served = network.serve('node', [kvService(gateway, { clock: time, timers: time })])
  const channel = network.openChannel('client', 'node')
  closing.push(
    () => channel.close(),
    () => served.close(),
  )
  return { taken, channel }
}

const bytes = (text: string) => Buffer.from(text)
const put = (key: string, value = 'v') => ({ put: { key: bytes(key), value: bytes(value) } })

class Pipeline {
  readonly results: v1.PipelineResult.$Properties[] = []
  readonly frames: number[] = []
  ended: KvError | 'ok' | null = null
  readonly bidi: ClientBidi

  constructor(channel: RpcChannel, clientId?: string, store = 'kv.store') {
    const events = {
      onMessage: (frame: Buffer) => {
        this.frames.push(frame.length)
        this.results.push(...(v1.PipelineReply.decode(frame).results ?? []))
      },
      onEnd: (error: KvError | undefined) => void (this.ended = error ?? 'ok'),
    }
    this.bidi = channel.bidi('/basekv.v1.KV/Pipeline', events, {
      metadata: { store_name: store, ...(clientId ? { client_id: clientId } : {}) },
    })
  }

  send(...ops: v1.PipelineOp.$Properties[]): void {
    this.bidi.write(v1.PipelineRequest.encode({ ops }).finish())
  }

  answered(count: number): Promise<unknown> {
    return until(`${count} answers`, () => this.results.length >= count)
  }

  codeOf(id: number): v1.ReplyCode | undefined {
    const result = this.results.find((one) => one.id === id)
    return result && (result.code ?? v1.ReplyCode.OK)
  }
}

test.each(['dist.worker', 'inbox.store', 'retain.store'])(
  '%s takes its own calls, but no key-value operations',
  async (store) => {
    const { taken, channel } = serve(({ reply }) => reply(null, new Uint8Array(0)))
    const options = { metadata: { store_name: store } }
    const key = bytes('k')
    const body = v1.GetRequest.encode({ key }).finish()
    const message = `${store} does not support key-value operations`
    for (const method of ['Put', 'Get', 'Delete', 'CompareAndSet', 'Batch']) {
      await expect(channel.unary(`/basekv.v1.KV/${method}`, body, options)).rejects.toMatchObject({
        message: expect.stringContaining(message),
        hint: expect.stringContaining('`base-kv mqtt '),
      })
    }
    await expect(
      channel.serverStream('/basekv.v1.KV/Scan', body, options)[Symbol.asyncIterator]().next(),
    ).rejects.toThrow(message)
    const pipeline = new Pipeline(channel, undefined, store)
    pipeline.send(
      { id: 1, ...put('k') },
      { id: 2, get: { key } },
      { id: 3, scan: {} },
      { id: 4, call: { key, kind: 9 } },
    )
    await pipeline.answered(4)
    for (const id of [1, 2, 3]) expect(pipeline.codeOf(id)).toBe(v1.ReplyCode.BAD_REQUEST)
    expect(taken.map(({ request }) => request.kind)).toEqual([9])
  },
)

describe('unary calls', () => {
  test('the request is the command, and is routed by its key', async () => {
    const { taken, channel } = serve(({ reply }) => reply(null, new Uint8Array(0)))
    const long = 'k'.repeat(300)
    const body = v1.PutRequest.encode({ key: bytes(long), value: bytes('v') }).finish()
    await channel.unary('/basekv.v1.KV/Put', body, { metadata: { store_name: 'other.store' } })
    const [one] = taken
    expect(one!.request).toMatchObject({ store: 'other.store', write: true, kind: KvCommand.put })
    expect(Buffer.from(one!.request.key).toString()).toBe(long)
    expect(Buffer.compare(Buffer.from(one!.request.body), Buffer.from(body))).toBe(0)
  })

  test.each([0, 1, 2])('a get carries its consistency (%s)', async (consistency) => {
    const { taken, channel } = serve(({ reply }) => reply(null, new Uint8Array(0)))
    for (const key of ['k', 'k'.repeat(200)]) {
      await channel.unary('/basekv.v1.KV/Get', v1.GetRequest.encode({ key: bytes(key), consistency }).finish())
      expect(taken.pop()!.request).toMatchObject({ write: false, kind: KvQuery.get, consistency })
    }
  })

  test('an undecodable request and an empty batch are rejected with a hint', async () => {
    const { taken, channel } = serve()
    const refused = (path: string, body: Uint8Array) =>
      expect(channel.unary(`/basekv.v1.KV/${path}`, body)).rejects.toMatchObject({ code: 'BadRequest' })
    await refused('Put', Buffer.from([0x0a, 0x7f, 0x01]))
    await refused('Get', Buffer.from([0xff]))
    await refused('Batch', v1.BatchRequest.encode({ ops: [] }).finish())
    await refused('Batch', Buffer.from([0x0a, 0x7f]))
    expect(taken).toEqual([])
  })

  test('an error reaches the caller with its code and hint', async () => {
    const { channel } = serve(({ reply }) => reply(new KvError('NoSpace', 'full', { hint: 'delete something' })))
    const body = v1.PutRequest.encode({ key: bytes('k'), value: bytes('v') }).finish()
    await expect(channel.unary('/basekv.v1.KV/Put', body)).rejects.toMatchObject({
      code: 'NoSpace',
      hint: 'delete something',
    })
  })
})

describe('a pipeline', () => {
  test('answers by id, in any order, and ends when everything is answered', async () => {
    const { taken, channel } = serve()
    const pipeline = new Pipeline(channel)
    pipeline.send({ id: 7, ...put('a') }, { id: 3, get: { key: bytes('b') } })
    pipeline.send({ id: 9, delete: { key: bytes('c') } })
    await until('all are taken', () => taken.length === 3)
    taken[2]!.reply(null, new Uint8Array(0))
    await pipeline.answered(1)
    expect(pipeline.results[0]!.id).toBe(9)
    pipeline.bidi.end()
    taken[1]!.reply(null, v1.GetReply.encode({ value: bytes('x') }).finish())
    await pipeline.answered(2)
    expect(pipeline.ended).toBeNull()
    taken[0]!.reply(new KvError('OutcomeUnknown', 'who knows'))
    await until('it ends', () => pipeline.ended !== null)
    expect(pipeline.ended).toBe('ok')
    expect(pipeline.codeOf(7)).toBe(v1.ReplyCode.OUTCOME_UNKNOWN)
    expect(Buffer.from(v1.GetReply.decode(pipeline.results[1]!.reply!).value!).toString()).toBe('x')
  })

  test('every kind of operation reaches its command or query', async () => {
    const { taken, channel } = serve(({ reply }) => reply(null, new Uint8Array(0)))
    const pipeline = new Pipeline(channel)
    pipeline.send(
      { id: 1, ...put('k') },
      { id: 2, delete: { key: bytes('k') } },
      { id: 3, compareAndSet: { key: bytes('k'), value: bytes('v') } },
      { id: 4, batch: { ops: [put('k')] } },
      { id: 5, get: { key: bytes('k'), consistency: 1 } },
      { id: 6, scan: { start: bytes('k'), consistency: 2, limit: 3 } },
    )
    await pipeline.answered(6)
    expect(taken.map(({ request }) => [request.write, request.kind, request.consistency])).toEqual([
      [true, KvCommand.put, 0],
      [true, KvCommand.delete, 0],
      [true, KvCommand.compareAndSet, 0],
      [true, KvCommand.batch, 0],
      [false, KvQuery.get, 1],
      [false, KvQuery.scan, 2],
    ])
    expect(taken.every(({ request }) => Buffer.from(request.key).toString() === 'k')).toBe(true)
  })

  test('a bad operation fails without affecting the rest of its frame', async () => {
    const { taken, channel } = serve(({ reply }) => reply(null, new Uint8Array(0)))
    const pipeline = new Pipeline(channel)
    pipeline.send({ id: 1 }, { id: 2, batch: { ops: [] } }, { id: 3, ...put('k') })
    await pipeline.answered(3)
    expect([1, 2, 3].map((id) => pipeline.codeOf(id))).toEqual([
      v1.ReplyCode.BAD_REQUEST,
      v1.ReplyCode.BAD_REQUEST,
      v1.ReplyCode.OK,
    ])
    expect(taken).toHaveLength(1)
  })

  test('an undecodable frame ends the stream, and late responses are dropped', async () => {
    const { taken, channel } = serve()
    const pipeline = new Pipeline(channel)
    pipeline.send({ id: 1, ...put('k') })
    await until('it is taken', () => taken.length === 1)
    pipeline.bidi.write(Buffer.from([0x0a, 0x7f, 0x00]))
    await until('it ends', () => pipeline.ended !== null)
    expect(pipeline.ended).toMatchObject({ code: 'BadRequest' })
    taken[0]!.reply(null, new Uint8Array(0))
    const other = new Pipeline(channel)
    other.send({ id: 1, ...put('k') })
    await until('another stream works', () => taken.length === 2)
  })

  test('operations beyond the in-flight limit are rejected immediately', async () => {
    const { taken, channel } = serve()
    const pipeline = new Pipeline(channel)
    const op = put('k')
    pipeline.send(...Array.from({ length: limits.pipelineInFlightMax + 5 }, (_, id) => ({ id, ...op })))
    await pipeline.answered(5)
    expect(taken).toHaveLength(limits.pipelineInFlightMax)
    expect(pipeline.results.map((one) => one.code)).toEqual(Array.from({ length: 5 }, () => v1.ReplyCode.TRY_LATER))
  })

  test('a saturated node stops reading from all clients until operations complete', async () => {
    const { taken, channel } = serve()
    const pipelines = [new Pipeline(channel), new Pipeline(channel)]
    const op = put('k')
    for (let id = 0; id < 2 * limits.clientOperationsMax; id += 1024)
      for (const pipeline of pipelines)
        pipeline.send(...Array.from({ length: 1024 }, (_, i) => ({ id: id + i, ...op })))
    await until('it has enough', () => taken.length >= limits.clientOperationsMax)
    let answered = 0
    while (answered < 4 * limits.clientOperationsMax) {
      expect(taken.length - answered).toBeLessThan(limits.clientOperationsMax + 1024)
      for (const { reply } of taken.slice(answered, (answered = taken.length))) reply(null, new Uint8Array(0))
      if (answered < 4 * limits.clientOperationsMax) await until('it reads on', () => taken.length > answered)
    }
    await Promise.all(pipelines.map((pipeline) => pipeline.answered(2 * limits.clientOperationsMax)))
  })

  test('responses of one tick share a frame, and frames respect the client’s size limit', async () => {
    const { taken, channel } = serve()
    const pipeline = new Pipeline(channel)
    pipeline.send(...Array.from({ length: 50 }, (_, id) => ({ id, get: { key: bytes('k') } })))
    await until('all are taken', () => taken.length === 50)
    for (const { reply } of taken.slice(0, 40)) reply(null, new Uint8Array(0))
    await pipeline.answered(40)
    expect(pipeline.frames).toHaveLength(1)
    const largest = v1.GetReply.encode({ value: Buffer.alloc(limits.valueBytesCeiling) }).finish()
    for (const { reply } of taken.slice(40)) reply(null, largest)
    await pipeline.answered(50)
    // Everything fails in one tick, as when leadership is lost.
    pipeline.send(...Array.from({ length: 1024 }, (_, id) => ({ id: 100 + id, ...put('k') })))
    await until('all are taken', () => taken.length === 1074)
    const error = new KvError('TryLater', 'x'.repeat(8_000))
    for (const { reply } of taken.slice(50)) reply(error)
    await pipeline.answered(1074)
    expect(Math.max(...pipeline.frames)).toBeLessThanOrEqual(limits.requestBytesMax)
  })

  test('a slow reader gets backpressure', async () => {
    const { taken, channel } = serve(({ reply }) => reply(null, Buffer.alloc(64 * 1024)))
    const pipeline = new Pipeline(channel)
    pipeline.bidi.pause()
    const send = (id: number) => pipeline.send({ id, get: { key: bytes('k') } })
    send(0)
    send(1)
    await until('the first ones', () => taken.length === 2)
    for (let id = 2; id < 100; id++) send(id)
    await new Promise((resolve) => setImmediate(resolve))
    expect(taken.length).toBeLessThan(10)
    pipeline.bidi.resume()
    await pipeline.answered(100)
  })

  test('unread responses are bounded: reads are rejected until the client catches up', async () => {
    const reply = v1.GetReply.encode({ value: Buffer.alloc(limits.valueBytesMax) }).finish()
    const { taken, channel } = serve((one) => one.reply(null, reply))
    const fitting = limits.unreadBytesMax / limits.valueBytesMax
    const pipeline = new Pipeline(channel)
    pipeline.bidi.pause()
    const get = { get: { key: bytes('k') } }
    pipeline.send(...Array.from({ length: fitting + 20 }, (_, i) => ({ id: i + 1, ...get })))
    await until('all are looked at', () => taken.length === fitting + 20)
    pipeline.bidi.resume()
    await pipeline.answered(fitting + 20)
    const refused = pipeline.results.filter(({ code }) => code === v1.ReplyCode.TRY_LATER)
    expect(refused.length).toBeGreaterThanOrEqual(20)
    expect(refused.length).toBeLessThan(fitting)
    pipeline.send({ id: 1000, ...get })
    await pipeline.answered(fitting + 21)
    expect(pipeline.codeOf(1000)).toBe(v1.ReplyCode.OK)
  })
})

describe('retryable writes', () => {
  const clientId = '0123456789abcdef'.repeat(2)

  test('get a request ID from the stream’s client ID and their sequence number; others get none', async () => {
    const { channel, taken } = serve()
    const pipeline = new Pipeline(channel, clientId)
    pipeline.send(
      { id: 1, ...put('a'), sequence: 7, seen: 40, retry: true },
      { id: 2, delete: { key: bytes('a') }, sequence: 8 },
      { id: 3, ...put('a') },
      { id: 4, get: { key: bytes('a') }, sequence: 9 },
    )
    await until('they arrive', () => taken.length === 4)
    const client = clientIdFromHex(clientId)
    expect(taken.map(({ request }) => request.requestId ?? null)).toEqual([
      { client, sequence: 7, seen: 40, isRetry: true },
      { client, sequence: 8, seen: 0, isRetry: false },
      null,
      null,
    ])
    taken[0]!.reply(null, new Uint8Array(0), 41)
    taken[1]!.reply(new KvError('TryLater', 'too old'), undefined, 0)
    taken[2]!.reply(null, new Uint8Array(0))
    await pipeline.answered(3)
    const positions = [1, 2, 3].map((id) => pipeline.results.find((one) => one.id === id)?.position ?? null)
    expect(positions).toEqual([41, 0, null])
    expect(pipeline.codeOf(2)).toBe(v1.ReplyCode.TRY_LATER)
  })

  test('have no request ID without a client ID; an invalid client ID ends the stream', async () => {
    const { channel, taken } = serve()
    new Pipeline(channel).send({ id: 1, ...put('a'), sequence: 7 })
    await until('it arrives', () => taken.length === 1)
    expect(taken[0]!.request.requestId).toBe(null)
    const bad = new Pipeline(channel, 'nonsense')
    bad.send({ id: 1, ...put('a'), sequence: 7 })
    await until('the stream ends', () => bad.ended !== null)
    expect(bad.ended).toMatchObject({ code: 'BadRequest' })
    expect(taken).toHaveLength(1)
  })
})

describe('a scan', () => {
  const keys = Array.from({ length: 25 }, (_, i) => `k${String(i).padStart(2, '0')}`)

  /** Pages of at most 10. */
  function pages() {
    return serve(({ request, reply }) => {
      const { start, limit } = v1.ScanRequest.decode(request.body)
      const from = keys.filter((key) => !start || Buffer.compare(bytes(key), Buffer.from(start)) >= 0)
      const items = from.slice(0, Math.min(10, limit)).map((key) => ({ key: bytes(key), value: bytes('v') }))
      setImmediate(() => reply(null, v1.ScanPage.encode({ items }).finish()))
    })
  }

  const scan = async (channel: RpcChannel, request: v1.ScanRequest.$Properties) => {
    const found: string[] = []
    for await (const page of channel.serverStream('/basekv.v1.KV/Scan', v1.ScanRequest.encode(request).finish())) {
      for (const item of v1.ScanPage.decode(page).items ?? []) found.push(Buffer.from(item.key!).toString())
    }
    return found
  }

  test('continues after the last key of each page, with the same consistency', async () => {
    const { taken, channel } = pages()
    expect(await scan(channel, { consistency: 2 })).toEqual(keys)
    expect(taken).toHaveLength(4)
    expect(taken.every(({ request }) => request.consistency === 2)).toBe(true)
    expect(await scan(channel, { limit: 12 })).toEqual(keys.slice(0, 12))
    expect(await scan(channel, { limit: 10 })).toEqual(keys.slice(0, 10))
    expect(await scan(channel, { start: bytes('k20') })).toEqual(keys.slice(20))
  })

  test('stops when the client disconnects', async () => {
    const { taken, channel } = serve(({ request, reply }) => {
      if (request.kind === KvQuery.get) reply(null, new Uint8Array(0))
    })
    const scans = () => taken.filter(({ request }) => request.kind === KvQuery.scan)
    // A channel delivers in order, so the server has then seen all that was sent before.
    const roundTrip = () => channel.unary('/basekv.v1.KV/Get', v1.GetRequest.encode({ key: bytes('k') }).finish())
    const page = v1.ScanPage.encode({ items: [{ key: bytes('k'), value: bytes('v') }] }).finish()
    const stream = channel.serverStream('/basekv.v1.KV/Scan', new Uint8Array(0))[Symbol.asyncIterator]()
    const first = stream.next()
    await until('the first page is requested', () => scans().length === 1)
    scans()[0]!.reply(null, page)
    expect(v1.ScanPage.decode((await first).value).items).toHaveLength(1)
    await stream.return?.()
    await roundTrip()
    scans()[1]!.reply(null, page)
    await roundTrip()
    expect(scans()).toHaveLength(2)
  })

  test('a deadline that passes in the middle fails the scan instead of ending it', async () => {
    let served = 0
    const realNow = performance.now.bind(performance)
    const now = jest.spyOn(performance, 'now').mockImplementation(() => realNow() + (served < 3 ? 0 : 3_600_000))
    closing.push(() => now.mockRestore())
    const gateway = {
      execute: (_request: GatewayRequest, reply: GatewayReply) => {
        const items = ++served > 10 ? [] : [{ key: bytes(`k${served}`) }]
        reply(null, v1.ScanPage.encode({ items }).finish())
      },
    } as unknown as Gateway
    const server = await startRpcServer({
      bind: '127.0.0.1:0',
      services: [kvService(gateway, { clock: time, timers: time })],
      log: silentLog,
    })
    const channel = openChannel(server.address)
    closing.push(
      () => channel.close(),
      () => void server.close(0),
    )
    // Only the server knows this deadline, so the error cannot come from the client's own timer.
    const metadata = { 'grpc-timeout': '1H' }
    const pagesOf = async () => {
      for await (const page of channel.serverStream('/basekv.v1.KV/Scan', new Uint8Array(0), { metadata })) {
        expect(v1.ScanPage.decode(page).items).toHaveLength(1)
      }
    }
    await expect(pagesOf()).rejects.toMatchObject({ code: 'DeadlineExceeded' })
    expect(served).toBe(3)
  })

  test('concurrent scans are limited, and a disconnect frees a slot', async () => {
    const { taken, channel } = serve()
    const stops = Array.from({ length: limits.scansMax }, () => new AbortController())
    const scans = stops.map(({ signal }) =>
      channel.serverStream('/basekv.v1.KV/Scan', new Uint8Array(0), { signal })[Symbol.asyncIterator]().next(),
    )
    for (const one of scans) one.catch(() => {})
    await until('all are in flight', () => taken.length === limits.scansMax)
    await expect(scan(channel, {})).rejects.toMatchObject({ code: 'TryLater' })
    stops[0]!.abort()
    // The service notices the disconnect when the page arrives.
    taken[0]!.reply(null, v1.ScanPage.encode({ items: [{ key: bytes('k'), value: bytes('v') }] }).finish())
    await until('there is room', () => {
      if (taken.length === limits.scansMax) scan(channel, {}).catch(() => {})
      return taken.length > limits.scansMax
    })
    for (const stop of stops) stop.abort()
  })

  test('an error ends the stream', async () => {
    let asked = 0
    const { channel } = serve(({ reply }) => {
      if (++asked > 1) reply(new KvError('TryLater', 'no leader'))
      else reply(null, v1.ScanPage.encode({ items: [{ key: bytes('k'), value: bytes('v') }] }).finish())
    })
    await expect(scan(channel, {})).rejects.toMatchObject({ code: 'TryLater' })
    await expect(scan(channel, { start: Buffer.alloc(0) })).rejects.toMatchObject({ code: 'TryLater' })
  })
})
