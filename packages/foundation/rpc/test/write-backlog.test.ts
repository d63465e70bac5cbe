/** `WriteBacklog` reads private fields of Node.js, so it is tested on real sockets. channel.test.ts covers plain TCP. */
import { once } from 'node:events'
import type { Http2Session } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { connect, createServer } from 'node:tls'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { WriteBacklog } from '../src/write-backlog.ts'
import { authority } from './certificates.ts'

test('over TLS, it notices that the peer takes part of a large write', async () => {
  const tls = authority('ours').issue()
  const server = createServer(tls, (socket) => socket.on('error', () => {}))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = connect({ ...tls, host: '127.0.0.1', port: (server.address() as AddressInfo).port })
  const [[peer]] = await Promise.all([once(server, 'secureConnection'), once(socket, 'secureConnect')])
  try {
    const backlog = new WriteBacklog()
    const hasDrained = () => backlog.hasDrained({ socket } as unknown as Http2Session)
    // The write is far larger than the kernel's buffers, and the peer takes only a part in each poll.
    socket.write(Buffer.alloc(64 * 2 ** 20))
    expect(hasDrained()).toBe(false)
    let allowedBytes = 0
    peer.on('data', (bytes: Buffer) => (allowedBytes -= bytes.length) <= 0 && peer.pause())
    await until('the backlog drains', () => {
      allowedBytes = 2 ** 20
      peer.resume()
      return hasDrained()
    })
    expect(socket.writableLength).toBeGreaterThan(0)
  } finally {
    socket.destroy()
    peer.destroy()
    server.close()
  }
})
