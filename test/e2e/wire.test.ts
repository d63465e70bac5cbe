/** A node refuses invalid, oversized and incomplete requests, and keeps serving other clients. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type KvError, limits, toKvError } from '@base-kv/base'
import { TestCluster } from '../harness/cluster.ts'
import { unaryCall, unaryPut } from '../harness/unary-call.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1 })
})
afterAll(() => cluster?.close())

const works = async () => {
  // A new connection, so that the node must accept it as well.
  using client = cluster.client({ timeoutMs: 60_000 })
  const value = randomBytes(8)
  await client.put('works', value)
  expect(Buffer.from((await client.get('works'))!)).toEqual(value)
}

const failure = async (answer: Promise<unknown>): Promise<KvError> => {
  try {
    await answer
  } catch (thrown) {
    return toKvError(thrown)
  }
  throw new Error('it did not fail')
}

const call = (path: string, body: Uint8Array) => unaryCall(cluster.endpoints[0]!, path, body)
const put = (key: Uint8Array, value: Uint8Array) => failure(unaryPut(cluster.endpoints[0]!, key, value))

describe('limits', () => {
  test('an empty key, or a key or value over the limit, exits 2 and names the limit', async () => {
    const cases: [string[], RegExp, Uint8Array?][] = [
      [['put', '', 'v'], /the key is empty/],
      [['get', ''], /the key is empty/],
      [['put', 'k'.repeat(limits.keyBytesMax + 1), 'v'], /key.*16385.*16384/],
      [['put', 'k', '--file', '-'], /value.*1048577.*1048576/, Buffer.alloc(limits.valueBytesMax + 1)],
    ]
    for (const [args, text, stdin] of cases) {
      const { code, stderr } = await cluster.run(args, { inProcess: true, stdin: stdin ?? '' })
      expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringMatching(/^error BAD_REQUEST: .*; .*\n$/) })
      expect(stderr).toMatch(text)
    }
    const key = 'k'.repeat(limits.keyBytesMax)
    await cluster.ok(['put', key, '--file', '-'], { stdin: Buffer.alloc(limits.valueBytesMax, 'v') })
    expect((await cluster.ok(['get', key])).length).toBe(limits.valueBytesMax + 1)
  })

  test('a store that no node hosts is wrong usage, not an absent key', async () => {
    const { code, stderr } = await cluster.run(['get', 'k', '--service', 'kv.sotre'], { inProcess: true })
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: expect.stringMatching(
        /^error BAD_REQUEST: this node hosts no store kv\.sotre .*; stores here: kv\.store\n$/,
      ),
    })
  })

  test('the server validates requests itself', async () => {
    expect(await put(Buffer.alloc(0), Buffer.from('v'))).toMatchObject({ code: 'BadRequest' })
    expect(await put(Buffer.alloc(limits.keyBytesMax + 1), Buffer.from('v'))).toMatchObject({ code: 'BadRequest' })
    expect(await put(Buffer.from('k'), Buffer.alloc(limits.valueBytesMax + 1))).toMatchObject({ code: 'BadRequest' })
    await works()
  })

  test('an oversized frame, a malformed message and an unknown method are rejected', async () => {
    const large = await put(Buffer.from('k'), Buffer.alloc(limits.requestBytesMax))
    expect(['BadRequest', 'OutcomeUnknown']).toContain(large.code)
    expect(large.message).toMatch(/\d{7}|limit|large/i)
    expect(await failure(call('/basekv.v1.KV/Put', randomBytes(64)))).toMatchObject({ code: 'BadRequest' })
    expect(await failure(call('/basekv.v1.KV/Nothing', Buffer.alloc(0)))).toMatchObject({ code: 'Unimplemented' })
    await works()
  })
})

describe('connections', () => {
  const dial = async (): Promise<Socket> => {
    const port = Number(cluster.endpoints[0]!.split(':')[1])
    const socket = connect(port, '127.0.0.1')
    socket.on('error', () => {})
    await once(socket, 'connect')
    return socket
  }

  test('a connection that sends garbage is closed, and other clients are served', async () => {
    for (const bytes of [randomBytes(4096), Buffer.from('GET / HTTP/1.1\r\nhost: x\r\n\r\n')]) {
      const socket = await dial()
      const closed = once(socket, 'close')
      socket.resume().write(bytes)
      await closed
    }
    await works()
  })

  test('a hundred silent or stalled connections block neither other clients nor a clean stop', async () => {
    const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
    const sockets = await Promise.all(Array.from({ length: 100 }, dial))
    for (const [index, socket] of sockets.entries())
      if (index % 2 === 0) socket.write(preface.subarray(0, 1 + (index % 24)))
    await works()
    await cluster.stop('n1')
    // A node that cannot finish stopping ends itself with another exit code.
    expect(await cluster.child('n1').ended).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('"msg":"stopped"'),
    })
    for (const socket of sockets) socket.destroy()
    cluster.startNode('n1')
    await cluster.ready()
  })
})
