/** A TCP proxy that can stop forwarding without closing its connections, like a network that drops all packets. */
import { once } from 'node:events'
import * as net from 'node:net'

export async function stallProxy(target: () => number) {
  const sockets = new Set<net.Socket>()
  let stalled = false
  const server = net.createServer({ allowHalfOpen: true, noDelay: true }, (near) => {
    const far = net.connect({ port: target(), host: '127.0.0.1', allowHalfOpen: true, noDelay: true })
    const relay = (from: net.Socket, to: net.Socket): void => {
      sockets.add(from)
      if (stalled) from.pause()
      from.on('data', (bytes) => {
        if (!to.write(bytes)) from.pause()
      })
      to.on('drain', () => stalled || from.resume())
      from.on('end', () => to.end())
      from.on('error', () => to.destroy())
      from.on('close', () => {
        sockets.delete(from)
        to.destroy()
      })
    }
    relay(near, far)
    relay(far, near)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    port: (server.address() as net.AddressInfo).port,
    stall() {
      stalled = true
      for (const socket of sockets) socket.pause()
    },
    /** Existing connections stay dead, as after a long partition; new ones work. */
    flow() {
      stalled = false
      for (const socket of sockets) socket.destroy()
    },
    async close() {
      const closed = once(server, 'close')
      server.close()
      for (const socket of sockets) socket.destroy()
      await closed
    },
  }
}
