import { once } from 'node:events'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterEach, expect, jest, test } from '@jest/globals'
import { startTestServer } from './test-server.ts'

afterEach(() => void jest.useRealTimers())

test('an idle connection stays open for longer than load balancers reuse one', async () => {
  const server = await startTestServer()
  const response = await fetch(`http://${server.address}/healthz`).finally(() => server.close())
  expect(response.headers.get('keep-alive')).toBe('timeout=72')
})

test('an EventSource whose request arrives while the server closes is told to retry', async () => {
  const server = await startTestServer()
  const socket = connect(Number(server.address.split(':')[1]), '127.0.0.1')
  // The response to the first request shows that the server has begun to read the second.
  socket.write('GET /healthz HTTP/1.1\r\nhost: localhost\r\n\r\nGET /watch?key=a HTTP/1.1\r\nhost: localhost\r\n')
  await once(socket, 'readable')
  // The server must not give up on the connection because this machine is slow.
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'queueMicrotask'] })
  const closed = server.close()
  await new Promise(setImmediate)
  socket.write('accept: text/event-stream\r\n\r\n')
  expect(await text(socket)).toMatch(/HTTP\/1.1 200 .*HTTP\/1.1 200 .*retry: 1000\n\nevent: status/s)
  await closed
})
