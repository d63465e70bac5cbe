/**
 * Notices that a socket's backlog is draining. Node.js reads nothing from an HTTP/2 connection while a write waits for room in the
 * kernel's buffer, so on a slow link the sender of a large message hears nothing for seconds. But the kernel makes room only as the
 * peer acknowledges data, which is a sign of life too.
 */
import type { Http2Session } from 'node:http2'

/** Private fields of Node.js. No public property changes while a write is partly done. */
interface SocketHandle {
  /** Includes the queued bytes. */
  readonly bytesWritten?: number
  readonly writeQueueSize?: number
  /** Of a TLS socket: the TCP socket's handle. */
  readonly _parent?: SocketHandle
}

export class WriteBacklog {
  /** The number of calls of `hasDrained` that returned true. */
  progress = 0
  /** The bytes that the kernel had taken at the last call. Infinity if there was no backlog. */
  #takenBytes = Infinity

  /** Whether the kernel has taken bytes that were waiting at the last call. */
  hasDrained(session: Http2Session): boolean {
    const handle = (session.socket as { readonly _handle?: SocketHandle | null } | undefined)?._handle
    const { bytesWritten = 0, writeQueueSize = 0 } = handle?._parent ?? handle ?? {}
    const takenBytes = bytesWritten - writeQueueSize
    const hasDrained = takenBytes > this.#takenBytes
    this.#takenBytes = writeQueueSize > 0 ? takenBytes : Infinity
    if (hasDrained) this.progress++
    return hasDrained
  }
}
