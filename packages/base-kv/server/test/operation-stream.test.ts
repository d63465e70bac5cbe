import { afterEach, describe, expect, test } from '@jest/globals'
import { KvError, limits, silentLog } from '@base-kv/base'
import { clientIdFromHex, type RequestId } from '@base-kv/range'
import { type MemoryNetwork, memoryNetwork, openChannel, startRpcServer } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import type { Gateway, GatewayReply, GatewayRequest } from '../src/index.ts'
import { forwardService } from '../src/index.ts'
import { FORWARD_PATH, OperationStream } from '../src/operation-stream.ts'

const request = (fields: Partial<GatewayRequest> = {}): GatewayRequest => ({
  store: 'kv.store',
  key: Buffer.from('k'),
  write: true,
  kind: 1,
  consistency: 0,
  body: Buffer.from('body'),
  ...fields,
})

interface Taken {
  readonly request: GatewayRequest
  readonly hops: number
  readonly reply: GatewayReply
}

let network: MemoryNetwork
let served: { close(): void } | null = null
const streams: OperationStream[] = []
afterEach(() => {
  for (const stream of streams.splice(0)) stream.close()
  served?.close()
  served = null
})

/** A node that accepts forwarded operations, and a stream to it. */
function connect(answering = true) {
  network = memoryNetwork()
  const taken: Taken[] = []
  const gateway = {
    executeForwarded: (one: GatewayRequest, hops: number, reply: GatewayReply) =>
      taken.push({ request: one, hops, reply }),
  } as unknown as Gateway
  if (answering) served = network.serve('b', [forwardService(gateway)])
  let ends = 0
  const stream = new OperationStream(network.openChannel('a', 'b'), () => ends++)
  streams.push(stream)
  return { taken, stream, ended: () => ends }
}

const answers = () => {
  const got: (string | null)[] = []
  const reply: GatewayReply = (error, response) => got.push(error ? error.code : Buffer.from(response!).toString())
  return { got, reply }
}

describe('forwarded operations', () => {
  test('arrive intact, and are matched to responses in any order', async () => {
    const { taken, stream } = connect()
    const [a, b] = [answers(), answers()]
    stream.send(request({ key: Buffer.from('a'), consistency: 1, write: false, kind: 2 }), 1, a.reply)
    stream.send(request({ key: Buffer.from('b') }), 2, b.reply)
    await until('both arrive', () => taken.length === 2)
    expect(taken[0]).toMatchObject({ hops: 1, request: { store: 'kv.store', write: false, kind: 2, consistency: 1 } })
    expect(Buffer.from(taken[1]!.request.key).toString()).toBe('b')
    expect(taken[1]!.hops).toBe(2)
    taken[1]!.reply(null, Buffer.from('second'))
    taken[0]!.reply(new KvError('NoSpace', 'full', { hint: 'delete something' }))
    await until('both answers', () => a.got.length + b.got.length === 2)
    expect([a.got, b.got]).toEqual([['NoSpace'], ['second']])
  })

  test('the wait limit of a request reaches the leader', async () => {
    const { taken, stream } = connect()
    stream.send(request({ maxWaitMs: 20 }), 1, () => {})
    stream.send(request(), 1, () => {})
    await until('both arrive', () => taken.length === 2)
    expect(taken.map((one) => one.request.maxWaitMs)).toEqual([20, 0])
  })

  test("the request ID arrives unchanged, and the range's position returns with results and rejections", async () => {
    const { taken, stream } = connect()
    const requestId: RequestId = {
      client: clientIdFromHex('00ff'.repeat(8))!,
      sequence: 2 ** 40,
      seen: 2 ** 33,
      isRetry: true,
    }
    const got: (number | undefined)[] = []
    const reply: GatewayReply = (_error, _response, position) => got.push(position)
    stream.send(request({ requestId }), 1, reply)
    stream.send(request(), 1, reply)
    stream.send(request({ requestId }), 1, reply)
    await until('all arrive', () => taken.length === 3)
    expect(taken.map((one) => one.request.requestId)).toEqual([requestId, null, requestId])
    taken[0]!.reply(null, Buffer.from('done'), 2 ** 34)
    taken[1]!.reply(null, Buffer.from('done'))
    taken[2]!.reply(new KvError('TryLater', 'too old'), undefined, 0)
    await until('all answers', () => got.length === 3)
    expect(got).toEqual([2 ** 34, undefined, 0])
  })

  test('a broken stream leaves sent writes unknown; reads and unsent writes may be retried', async () => {
    const { taken, stream, ended } = connect()
    const [write, read, unsent] = [answers(), answers(), answers()]
    stream.send(request(), 1, write.reply)
    stream.send(request({ write: false }), 1, read.reply)
    await until('both arrive', () => taken.length === 2)
    stream.send(request(), 1, unsent.reply)
    stream.close()
    expect(ended()).toBe(1)
    expect([write.got, read.got, unsent.got]).toEqual([['OutcomeUnknown'], ['TryLater'], ['TryLater']])
    expect(stream.send(request(), 1, write.reply)).toBe(false)
    expect(write.got).toHaveLength(1)
  })

  test('a node that is killed leaves its writes unknown', async () => {
    const { taken, stream, ended } = connect()
    const write = answers()
    stream.send(request(), 1, write.reply)
    await until('it arrives', () => taken.length === 1)
    served!.close()
    await until('it breaks', () => ended() === 1)
    expect(write.got).toEqual(['OutcomeUnknown'])
    // This response comes too late, and is ignored.
    taken[0]!.reply(null, Buffer.from('done'))
  })

  test('an unreachable node has certainly applied nothing', async () => {
    const { stream, ended } = connect(false)
    const write = answers()
    stream.send(request(), 1, write.reply)
    await until('it ends', () => ended() === 1)
    expect(write.got).toEqual(['TryLater'])
  })

  test('maximum-size responses are not batched into an oversized frame', async () => {
    const { taken, stream } = connect()
    const all = answers()
    for (let i = 0; i < 30; i++)
      stream.send(request({ write: false }), 1, (error, reply) => all.got.push(error?.code ?? String(reply?.length)))
    await until('all arrive', () => taken.length === 30)
    for (const one of taken) one.reply(null, Buffer.alloc(limits.valueBytesMax))
    await until('all answers', () => all.got.length === 30)
    expect(new Set(all.got)).toEqual(new Set([String(limits.valueBytesMax)]))
  })

  test('large operations of one tick are sent in several frames', async () => {
    const { taken, stream } = connect()
    const all = answers()
    for (let i = 0; i < 12; i++) stream.send(request({ body: Buffer.alloc(3 * 1024 * 1024) }), 1, all.reply)
    await until('all arrive', () => taken.length === 12)
    for (const one of taken) one.reply(null, Buffer.from('done'))
    await until('all answers', () => all.got.length === 12)
  })

  test('an operation over the limit is refused at once', () => {
    const { stream } = connect()
    const all = answers()
    for (let i = 0; i < limits.pipelineInFlightMax; i++) expect(stream.send(request(), 1, all.reply)).toBe(true)
    expect(stream.send(request(), 1, all.reply)).toBe(false)
    expect(all.got).toEqual([])
  })

  test('an unknown error code from a newer node has an unknown outcome', async () => {
    const { taken, stream } = connect()
    const write = answers()
    stream.send(request(), 1, write.reply)
    await until('it arrives', () => taken.length === 1)
    taken[0]!.reply({ code: 'Melted', message: 'what is that', hint: '' } as unknown as KvError)
    await until('an answer', () => write.got.length === 1)
    expect(write.got).toEqual(['InternalError'])
  })

  test('a maximum-size request passes a real connection, with its key and batched with others', async () => {
    const gateway = {
      executeForwarded: ({ body }: GatewayRequest, _hops: number, reply: GatewayReply) =>
        reply(null, Buffer.from(`${body.length}`)),
    } as unknown as Gateway
    const server = await startRpcServer({ bind: '127.0.0.1:0', services: [forwardService(gateway)], log: silentLog })
    const channel = openChannel(server.address)
    const stream = new OperationStream(channel, () => {})
    try {
      const { got, reply } = answers()
      const most = { key: Buffer.alloc(limits.keyBytesMax), body: Buffer.alloc(limits.requestBytesMax) }
      stream.send(request(), 1, reply)
      stream.send(request(most), 1, reply)
      await until('both answers', () => got.length === 2)
      expect(got).toEqual(['4', `${limits.requestBytesMax}`])
    } finally {
      channel.close()
      await server.close(0)
    }
  })

  test('garbage on the stream ends that stream and nothing else', async () => {
    const { taken, stream } = connect()
    let error: KvError | undefined
    const bad = network
      .openChannel('c', 'b')
      .bidi(FORWARD_PATH, { onMessage() {}, onEnd: (thrown) => (error = thrown) })
    bad.write(Buffer.from([0x0a, 0xff, 0x01]))
    await until('it is refused', () => error !== undefined)
    const good = answers()
    stream.send(request(), 1, good.reply)
    await until('the other one works', () => taken.length === 1)
    taken[0]!.reply(null, Buffer.from('done'))
    await until('an answer', () => good.got.length === 1)
  })
})
