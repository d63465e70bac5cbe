import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'

/**
 * At the limit, a new connection replaces the least recently used one that is not waiting for its answer. Refusing it
 * instead would let idle connections block liveness probes, and the supervisor would restart a healthy node.
 */
export function limitConnections(server: Server, max: number): void {
  // Keyed by address, because with TLS a request has another socket object than its connection.
  const open = new Map<string, { readonly socket: Socket; readonly response?: ServerResponse }>()
  const keyOf = (socket: Socket): string => `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`
  server.on('connection', (socket: Socket) => {
    const key = keyOf(socket)
    open.set(key, { socket })
    socket.on('close', () => open.get(key)?.socket === socket && open.delete(key))
    if (open.size <= max) return
    for (const [victim, { socket, response }] of open) {
      if (response?.req.complete && !response.writableEnded) continue
      open.delete(victim)
      socket.destroy()
      return
    }
  })
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    const key = keyOf(request.socket)
    const entry = open.get(key)
    if (entry && open.delete(key)) open.set(key, { socket: entry.socket, response })
  })
}
