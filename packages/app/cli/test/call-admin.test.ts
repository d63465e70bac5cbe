import { setTimeout as sleep } from 'node:timers/promises'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { errorCodes, KvError, type Log } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type RpcServer, startRpcServer } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { callAdmin } from '../src/call-admin.ts'

const log: Log = { debug() {}, info() {}, warn() {}, error() {}, child: () => log }
const servers: RpcServer[] = []
const asked: string[] = []

/** A node that answers the admin API after so long. */
async function node(name: string, afterMs: number): Promise<string> {
  const server = await startRpcServer({
    bind: '127.0.0.1:0',
    log,
    services: [
      {
        unary: {
          '/basekv.v1.Admin/Call': (_body, _call, reply) => {
            asked.push(name)
            const answer = v1.AdminReply.encode({ status: 200, body: Buffer.from(`"${name}"`) }).finish()
            if (afterMs === 0) reply(null, answer)
            else setTimeout(() => reply(null, answer), afterMs)
          },
        },
      },
    ],
  })
  servers.push(server)
  return server.address
}

/** Once a node has the request, advances simulated time in steps that let the sockets answer pings in between. */
async function advance(ms: number): Promise<void> {
  await until(() => asked.length > 0)
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 10) {
    jest.advanceTimersByTime(10)
    await sleep(1)
  }
}

beforeEach(
  () => void jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate'] }),
)

afterEach(async () => {
  jest.useRealTimers()
  asked.length = 0
  await Promise.all(servers.splice(0).map((server) => server.close(0)))
})

const nobody = '127.0.0.1:1'
const change = { method: 'PUT', path: '/store/balancer/enable' } as const

test('a change gets its full timeout after an unreachable endpoint', async () => {
  const endpoints = [nobody, await node('slow', 2_200), await node('other', 0)].join()
  const [answer] = await Promise.all([callAdmin({ endpoints }, change), advance(2_200)])
  expect(answer).toBe('slow')
  expect(asked).toEqual(['slow'])
})

test('an unanswered change is not sent to another node, and exits with an unknown outcome', async () => {
  const endpoints = [await node('silent', 60_000), await node('other', 0)].join()
  const failing = callAdmin({ endpoints, timeout: '300ms' }, change).catch((error: unknown) => error)
  await advance(300)
  const thrown = await failing
  expect(thrown).toBeInstanceOf(KvError)
  expect(errorCodes[(thrown as KvError).code].exit).toBe(75)
  expect(asked).toEqual(['silent'])
})

test('a read fails over to the next endpoint', async () => {
  const endpoints = [await node('silent', 60_000), await node('other', 0)].join()
  const [answer] = await Promise.all([callAdmin({ endpoints, timeout: '600ms' }, { path: '/stores' }), advance(300)])
  expect(answer).toBe('other')
})
