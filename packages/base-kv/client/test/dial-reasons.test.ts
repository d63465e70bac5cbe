/** These reasons depend on the wording of grpc-js and Node.js, so they need real sockets. */
import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { expect, test } from '@jest/globals'
import { toKvError } from '@base-kv/base'
import { freePorts } from '@base-kv/test-kit'
import { openClient } from '../src/internal.ts'

async function reasonAt(port: number) {
  const client = openClient({ endpoints: [`127.0.0.1:${port}`], unreachablePatienceMs: 0 })
  return client
    .describe()
    .then(undefined, (thrown: unknown) => toKvError(thrown).reason)
    .finally(() => client.close())
}

async function reasonFrom(server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return reasonAt((server.address() as AddressInfo).port).finally(() => server.close())
}

test('a port without a listener is connectionRefused', async () => {
  const [port] = await freePorts(1)
  expect(await reasonAt(port!)).toBe('connectionRefused')
})

test('an HTTP/1 server is notGrpc', async () => {
  expect(await reasonFrom(createHttpServer())).toBe('notGrpc')
})

test('a server that closes the connection, as one that requires TLS does, is connectionClosed', async () => {
  expect(await reasonFrom(createServer((socket) => socket.once('data', () => socket.end())))).toBe('connectionClosed')
})
