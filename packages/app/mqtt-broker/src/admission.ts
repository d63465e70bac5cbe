/** Bounds a broker's sockets, and the time and memory that one may take before it has sent CONNECT. */
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'

/** The largest CONNECT has five fields of 64 KiB. The rest is for HTTP and WebSocket headers. */
const CONNECT_BYTES_MAX = 384 * 1024

export interface AdmissionOptions {
  readonly connectionsMax: number
  readonly pendingConnectionsMax: number
  readonly connectTimeoutMs: number
}

export const DROP_REASONS = ['connections_max', 'pending_max', 'connect_timeout', 'connect_size'] as const
export type DropReason = (typeof DROP_REASONS)[number]

interface Pending {
  readonly socket: Socket
  readonly timer: NodeJS.Timeout
}

/** The same for a TCP socket and the TLS socket on top of it, between which Node.js has no public link. */
const keyOf = (socket: Socket): string =>
  `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress} ${socket.localPort}`

export class Admission {
  readonly #options: AdmissionOptions
  readonly #onDropped: (reason: DropReason) => void
  /** Oldest first. */
  readonly #pending = new Map<string, Pending>()
  readonly #onConnect = new WeakMap<Duplex, () => void>()
  #count = 0

  constructor(options: AdmissionOptions, onDropped: (reason: DropReason) => void) {
    this.#options = options
    this.#onDropped = onDropped
  }

  get connections(): number {
    return this.#count
  }

  /** Call it for each new TCP socket. It may destroy this one or an older one. */
  accept(socket: Socket): void {
    const { connectionsMax, pendingConnectionsMax, connectTimeoutMs } = this.#options
    const isFull = this.#count >= connectionsMax
    // Dropping the oldest keeps idle sockets from locking clients out.
    const [oldest] = this.#pending.keys()
    if (oldest !== undefined && (isFull || this.#pending.size >= pendingConnectionsMax)) {
      this.#drop(oldest, isFull ? 'connections_max' : 'pending_max')
    } else if (isFull) {
      socket.destroy()
      return this.#onDropped('connections_max')
    }
    // The peer has already reset it.
    if (socket.remotePort === undefined) return void socket.destroy()
    const key = keyOf(socket)
    this.#release(key)?.destroy()
    this.#count++
    this.#pending.set(key, { socket, timer: setTimeout(() => this.#drop(key, 'connect_timeout'), connectTimeoutMs) })
    socket.once('close', () => {
      this.#count--
      if (this.#pending.get(key)?.socket === socket) this.#release(key)
    })
  }

  /** @param stream carries the MQTT packets of `transport`, and already has its reader */
  awaitConnect(stream: Duplex, transport: Socket): void {
    const key = keyOf(transport)
    let bytes = 0
    const count = (chunk: Buffer): void => {
      // Only earlier chunks count, because this one may hold CONNECT and further packets.
      if (bytes > CONNECT_BYTES_MAX) this.#drop(key, 'connect_size')
      bytes += chunk.length
    }
    transport.on('data', count)
    this.#onConnect.set(stream, () => {
      transport.off('data', count)
      this.#release(key)
    })
  }

  connectArrived(stream: Duplex): void {
    this.#onConnect.get(stream)?.()
    this.#onConnect.delete(stream)
  }

  closePending(): void {
    for (const key of this.#pending.keys()) this.#release(key)?.destroy()
  }

  #drop(key: string, reason: DropReason): void {
    const socket = this.#release(key)
    socket?.destroy()
    if (socket) this.#onDropped(reason)
  }

  #release(key: string): Socket | undefined {
    const pending = this.#pending.get(key)
    clearTimeout(pending?.timer)
    this.#pending.delete(key)
    return pending?.socket
  }
}
