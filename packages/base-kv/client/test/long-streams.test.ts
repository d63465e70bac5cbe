/** Long-lived streams against a real server, whose limit on the calls of a connection the simulator does not model. */
import { expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base'
import { openChannel, type RpcChannel, startRpcServer } from '@base-kv/rpc'
import { StreamChannels } from '../src/connections/long-streams.ts'
import { closing } from './opened.ts'

const EMPTY = new Uint8Array()

test('more streams than a connection allows all open, and other calls still work', async () => {
  const server = await startRpcServer({
    bind: '127.0.0.1:0',
    log: silentLog,
    services: [
      {
        unary: { '/test.Test/Get': (request, _call, reply) => reply(null, request) },
        serverStream: { '/test.Test/Wait': (request, _call, stream) => void stream.write(request) },
      },
    ],
  })
  closing.push(() => server.close(0))
  const open = (): RpcChannel => openChannel(server.address, { stuckMs: 60_000 })
  const shared = open()
  const channels = new StreamChannels(shared, open)
  closing.push(
    () => shared.close(),
    () => channels.close(),
  )
  const { signal } = new AbortController()
  const first = () => channels.take(signal).serverStream('/test.Test/Wait', EMPTY)[Symbol.asyncIterator]().next()
  await Promise.all(Array.from({ length: 4_200 }, first))
  expect(await shared.unary('/test.Test/Get', EMPTY)).toHaveLength(0)
}, 60_000)

test('an ended stream frees its place on the shared connection', () => {
  const [shared, dedicated] = [{} as RpcChannel, {} as RpcChannel]
  const channels = new StreamChannels(shared, () => dedicated)
  const stop = new AbortController()
  while (channels.take(stop.signal) === shared);
  stop.abort()
  expect(channels.take(new AbortController().signal)).toBe(shared)
})
