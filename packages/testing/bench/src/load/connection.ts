/**
 * The least of HTTP/2 (RFC 9113) that can send gRPC requests and count response bytes. The load generator shares its cores with
 * the servers, where a full client would cost about as much as they do; h2load is cheap, but cannot vary its request body.
 */
import { connect, type Socket } from 'node:net'
import type { Request } from './requests.ts'

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const TYPE = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, windowUpdate: 8 }
const FLAG = { endStream: 1, ack: 1, endHeaders: 4 }
const FRAME_HEADER_BYTES = 9
const FRAME_BYTES_MAX = 16_384
const DEFAULT_WINDOW_BYTES = 65_535
const RECEIVE_WINDOW_BYTES = 2 ** 30
const SETTING_INITIAL_WINDOW_SIZE = 4
const SILENCE_MAX_MS = 30_000
const FIRST_DYNAMIC_INDEX = 62

interface Call {
  readonly request: Request
  readonly done: (succeeded: boolean) => void
  replyBytes: number
  /** Receives the response's bytes, if the caller needs them. */
  readonly chunks: Buffer[] | undefined
}

export class Connection {
  readonly #address: string
  readonly #socket: Socket
  readonly #calls = new Map<number, Call>()
  readonly #waitingForWindow: Call[] = []
  /** The header values in the server's HPACK table, newest first. They are too few to be evicted. */
  readonly #indexed: string[] = []
  #output: Uint8Array[] = []
  #input: Buffer = Buffer.alloc(0)
  #nextStream = 1
  /** Of the connection. A request is smaller than a stream's window, so only this one is tracked. */
  #sendWindowBytes = DEFAULT_WINDOW_BYTES
  #receivedBytes = 0

  constructor(address: string) {
    const { hostname, port } = new URL(`http://${address}`)
    this.#address = address
    this.#socket = connect({ host: hostname, port: Number(port), noDelay: true, timeout: SILENCE_MAX_MS })
    this.#socket.on('data', (bytes: Buffer) => this.#receive(bytes))
    for (const event of ['error', 'timeout', 'close']) this.#socket.on(event, () => this.close())
    this.#socket.write(PREFACE)
    this.#send(TYPE.settings, 0, 0, Buffer.from([0, SETTING_INITIAL_WINDOW_SIZE, ...uint32(RECEIVE_WINDOW_BYTES)]))
    this.#send(TYPE.windowUpdate, 0, 0, uint32(RECEIVE_WINDOW_BYTES))
  }

  /**
   * Resolves to whether the call succeeded.
   * @throws if the connection is closed
   */
  call(request: Request): Promise<boolean> {
    return this.#call(request, undefined)
  }

  /**
   * Resolves to the response's message, or to undefined if the call failed.
   * @throws if the connection is closed
   */
  async reply(request: Request): Promise<Buffer | undefined> {
    const chunks: Buffer[] = []
    return (await this.#call(request, chunks)) ? Buffer.concat(chunks).subarray(5) : undefined
  }

  #call(request: Request, chunks: Buffer[] | undefined): Promise<boolean> {
    if (this.#socket.destroyed) throw new Error(`the connection to ${this.#address} is closed`)
    return new Promise((done) => {
      this.#waitingForWindow.push({ request, done, replyBytes: 0, chunks })
      this.#startCalls()
    })
  }

  get isClosed(): boolean {
    return this.#socket.destroyed
  }

  close(): void {
    this.#socket.destroy()
    for (const { done } of [...this.#calls.values(), ...this.#waitingForWindow]) done(false)
  }

  #startCalls(): void {
    for (let call = this.#waitingForWindow[0]; call; call = this.#waitingForWindow[0]) {
      const { path, message } = call.request
      if (5 + message.length > this.#sendWindowBytes) return
      const body = Buffer.allocUnsafe(5 + message.length)
      body.writeUIntBE(message.length, 0, 5)
      body.set(message, 5)
      this.#sendWindowBytes -= body.length
      this.#waitingForWindow.shift()
      const stream = (this.#nextStream += 2)
      this.#calls.set(stream, call)
      this.#send(TYPE.headers, FLAG.endHeaders, stream, this.#headers(path))
      for (let at = 0; at < body.length; at += FRAME_BYTES_MAX) {
        const end = at + FRAME_BYTES_MAX
        this.#send(TYPE.data, end >= body.length ? FLAG.endStream : 0, stream, body.subarray(at, end))
      }
    }
  }

  #headers(path: string): Buffer {
    // `:method: POST` and `:scheme: http`, from HPACK's static table.
    const block = [0x83, 0x86]
    const add = (name: string, value: string): void => {
      const at = this.#indexed.indexOf(value)
      if (at >= 0) return void block.push(0x80 | (FIRST_DYNAMIC_INDEX + at))
      block.push(0x40, name.length, ...Buffer.from(name), value.length, ...Buffer.from(value))
      this.#indexed.unshift(value)
    }
    add(':path', path)
    add(':authority', this.#address)
    add('content-type', 'application/grpc')
    add('te', 'trailers')
    return Buffer.from(block)
  }

  #send(type: number, flags: number, stream: number, payload: Uint8Array): void {
    const header = Buffer.allocUnsafe(FRAME_HEADER_BYTES)
    header.writeUIntBE(payload.length, 0, 3)
    header[3] = type
    header[4] = flags
    header.writeUInt32BE(stream, 5)
    if (this.#output.length === 0) {
      process.nextTick(() => {
        this.#socket.write(Buffer.concat(this.#output))
        this.#output = []
      })
    }
    this.#output.push(header, payload)
  }

  #receive(bytes: Buffer): void {
    const input = this.#input.length > 0 ? Buffer.concat([this.#input, bytes]) : bytes
    let at = 0
    while (at + FRAME_HEADER_BYTES <= input.length) {
      const end = at + FRAME_HEADER_BYTES + input.readUIntBE(at, 3)
      if (end > input.length) break
      const payload = input.subarray(at + FRAME_HEADER_BYTES, end)
      this.#handle(input.readUInt8(at + 3), input.readUInt8(at + 4), input.readUInt32BE(at + 5), payload)
      at = end
    }
    this.#input = input.subarray(at)
    if (this.#receivedBytes < RECEIVE_WINDOW_BYTES / 2) return
    this.#send(TYPE.windowUpdate, 0, 0, uint32(this.#receivedBytes))
    this.#receivedBytes = 0
  }

  #handle(type: number, flags: number, stream: number, payload: Buffer): void {
    if (type === TYPE.settings && flags !== FLAG.ack) this.#send(type, FLAG.ack, 0, Buffer.alloc(0))
    if (type === TYPE.ping && flags !== FLAG.ack) this.#send(type, FLAG.ack, 0, payload)
    if (type === TYPE.windowUpdate && stream === 0) {
      this.#sendWindowBytes += payload.readUInt32BE()
      this.#startCalls()
    }
    const call = this.#calls.get(stream)
    if (!call) return
    if (type === TYPE.data) {
      call.replyBytes += payload.length
      call.chunks?.push(payload)
      this.#receivedBytes += payload.length
    }
    if (type === TYPE.reset || (flags & FLAG.endStream) !== 0) {
      this.#calls.delete(stream)
      call.done(type !== TYPE.reset && call.replyBytes >= call.request.replyBytesMin)
    }
  }
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32BE(value)
  return bytes
}
