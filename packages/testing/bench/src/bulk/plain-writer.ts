/** Plain gRPC puts of any size, for both systems. The load generator's `Connection` cannot send more than one flow-control window. */
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2'
import { KvError } from '@base-kv/base'
import type { Writer } from '../fill-load.ts'
import type { Target } from '../load/generator.ts'
import { putPair, type Request } from '../load/requests.ts'

const CALL_TIMEOUT_MS = 60_000
/** In megabytes. Node.js resets new streams while a session buffers more, and its default is 10. */
const SESSION_MEMORY_MAX = 256

/** Sends the puts to each node in turn. */
export function openPlainWriter({ side, endpoints }: Target): Writer {
  const sessions: ClientHttp2Session[] = []
  let calls = 0
  return {
    put(key, value) {
      const at = calls++ % endpoints.length
      let session = sessions[at]
      if (!session || session.closed || session.destroyed) {
        session = sessions[at] = connect(`http://${endpoints[at]}`, { maxSessionMemory: SESSION_MEMORY_MAX })
        // Each of its calls gets the error too.
        session.on('error', () => {})
      }
      return call(session, putPair(side, key, value))
    },
    [Symbol.dispose]: () => sessions.forEach((session) => session.destroy()),
  }
}

function call(session: ClientHttp2Session, { path, message }: Request): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const stream = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
  })
  // A call that fails at once has its status in the headers.
  let last: IncomingHttpHeaders = {}
  stream.on('response', (headers) => (last = headers))
  stream.on('trailers', (trailers) => (last = trailers))
  stream.on('error', reject)
  stream.on('close', () => {
    if (last['grpc-status'] === '0') resolve()
    else reject(new KvError('TryLater', `a put failed: ${String(last['grpc-message'] ?? 'no response')}`))
  })
  stream.setTimeout(CALL_TIMEOUT_MS, () => stream.destroy())
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(message.length, 1)
  stream.write(prefix)
  stream.end(message).resume()
  return promise
}
