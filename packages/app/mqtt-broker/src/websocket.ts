/** MQTT over WebSocket, as section 6 of MQTT 3.1.1 defines it. */
import { type IncomingMessage, type Server, STATUS_CODES } from 'node:http'
import { isIP, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { isLoopback } from '@base-kv/rpc'
import { createWebSocketStream, type WebSocket, WebSocketServer } from 'ws'
import { ignoreWriteErrors } from './server/client-socket.ts'

/** A message is buffered whole. This leaves room to answer an MQTT packet that is well over the broker's limit. */
const MESSAGE_BYTES_MAX = 16 * 1024 * 1024
/** The second is what MQTT 3.1 clients offer. */
const SUBPROTOCOLS = ['mqtt', 'mqttv3.1']

export interface WebSocketDeps {
  allowsOrigin(origin: string, host: string | undefined): boolean
  serve(stream: Duplex, transport: Socket): void
}

export function serveWebSockets(server: Server, deps: WebSocketDeps): void {
  const sockets = new WebSocketServer({
    noServer: true,
    clientTracking: false,
    maxPayload: MESSAGE_BYTES_MAX,
    handleProtocols: (offered) => SUBPROTOCOLS.find((name) => offered.has(name)) ?? false,
  })
  server.on('request', (_request, response) => {
    response.writeHead(426, { upgrade: 'websocket', connection: 'close', 'content-type': 'text/plain' })
    response.end('This port serves MQTT over WebSocket.\n')
  })
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    const { origin, host, 'sec-websocket-protocol': offered = '' } = request.headers
    if (origin !== undefined && !deps.allowsOrigin(origin, host)) return refuse(socket, 403, 'See mqtt.origins.')
    if (!offered.split(',').some((name) => SUBPROTOCOLS.includes(name.trim()))) {
      return refuse(socket, 400, 'The subprotocol must be mqtt.')
    }
    ignoreWriteErrors(socket)
    sockets.handleUpgrade(request, socket, head, (webSocket) => deps.serve(streamOf(webSocket), request.socket))
  })
}

/**
 * Whether the origin is a page on this machine, or the broker's own IP address, which some libraries send. The broker's host
 * name does not count, because DNS rebinding gives any site that origin.
 */
export function isLocalOrigin(origin: string, host: string | undefined): boolean {
  if (!URL.canParse(origin)) return false
  const url = new URL(origin)
  const name = url.hostname.replaceAll(/^\[|\]$/g, '')
  return isLoopback(name) || (isIP(name) !== 0 && url.host === host)
}

function refuse(socket: Duplex, status: number, text: string): void {
  socket.on('error', () => {})
  const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nconnection: close\r\ncontent-length: ${text.length}`
  socket.end(`${head}\r\n\r\n${text}`, () => socket.destroy())
}

/** The stream pauses the socket while it is not read, and completes a write only when the socket has taken it. */
function streamOf(webSocket: WebSocket): Duplex {
  // Before the stream's own listener, so that the text is never parsed [MQTT-6.0.0-1].
  webSocket.on('message', (_data, isBinary) => {
    if (!isBinary) stream.destroy(new Error('a WebSocket message is not binary'))
  })
  const stream = createWebSocketStream(webSocket, {
    // The packets of one tick share a frame.
    writev: (chunks, done) => webSocket.send(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)), done),
  })
  // After a protocol error, ws would wait 30 seconds for the peer to close.
  webSocket.on('error', () => setImmediate(() => webSocket.terminate()))
  return stream
}
