/** Parses one client's bytes. A PUBLISH over the size limit is parsed up to the limit, and the rest is skipped. */
import {
  makeStrict,
  MESSAGE_BYTES_MAX,
  type Packet,
  type PrivateParser,
  PUBLISH_HEADER_BYTES,
  Reason,
  reasonOf,
  tooLarge,
  withReason,
} from '@base-kv/mqtt-engine'
import * as mqtt from 'mqtt-packet'
import { writeVarint } from './packet-encoder.ts'

const PUBLISH = 3
const LENGTH_MAX = MESSAGE_BYTES_MAX + PUBLISH_HEADER_BYTES
const LENGTH_BYTES_MAX = 4

export type PublishFlags = Pick<Packet, 'dup' | 'qos'>

const flagsOf = (firstByte: number): PublishFlags => ({
  dup: Boolean(firstByte & 0x08),
  qos: (firstByte >> 1) & 0x03,
})

export interface PacketReaderDeps {
  /** An oversized PUBLISH has a `refusal`, and no payload. */
  packet(packet: mqtt.Packet): void
  /**
   * Called once. Nothing is parsed afterwards.
   * @param version that of a CONNECT, if it could be read
   */
  malformed(error: Error, version: number | undefined): void
  /** Whether to skip an oversized PUBLISH instead of treating it as malformed. */
  skipsOversized(flags: PublishFlags): boolean
}

/** A parser keeps a buffer of 8 bytes. If that came from Node's pool, each connection could hold on to 64 KiB of the pool. */
function newParser(): PrivateParser {
  const { poolSize } = Buffer
  Buffer.poolSize = 0
  const parser = mqtt.parser()
  Buffer.poolSize = poolSize
  return parser as unknown as PrivateParser
}

export class PacketReader {
  readonly #deps: PacketReaderDeps
  readonly #parser = newParser()
  /** The fixed header of the current packet, as far as it has arrived. */
  #header: number[] = []
  #length = 0
  /** Bytes of the current packet that are yet to come; null within its fixed header. */
  #left: number | null = null
  /** The parsed part of an oversized PUBLISH. */
  #head: mqtt.Packet | null = null
  #hasFailed = false

  constructor(deps: PacketReaderDeps) {
    this.#deps = deps
    makeStrict(this.#parser, 5)
    this.#parser.on('packet', (packet: mqtt.Packet) => {
      if (this.#length > LENGTH_MAX) this.#head = packet
      else if (!this.#hasFailed) deps.packet(packet)
    })
    // The errors of mqtt-packet itself have no reason code.
    this.#parser.on('error', (error: Error) =>
      this.fail(reasonOf(error) === Reason.unspecified ? withReason(Reason.malformedPacket, error) : error),
    )
  }

  get isWithinPublish(): boolean {
    return this.#left !== null && (this.#header[0] ?? 0) >> 4 === PUBLISH
  }

  /** Gives the parser one packet at a time, because it would read a missing field from the next. */
  read(chunk: Buffer): void {
    for (let at = 0; at < chunk.length && !this.#hasFailed;) {
      if (this.#left === null) {
        this.#readHeader(chunk[at++] as number)
        continue
      }
      const part = chunk.subarray(at, at + this.#left)
      at += part.length
      const room = LENGTH_MAX - (this.#length - this.#left)
      if (room > 0) this.#parser.parse(part.length > room ? part.subarray(0, room) : part)
      this.#left -= part.length
      if (this.#left === 0) this.#endPacket()
    }
  }

  fail(error: Error): void {
    if (this.#hasFailed) return
    this.#hasFailed = true
    this.#deps.malformed(error, (this.#parser.packet as Partial<mqtt.IConnectPacket>).protocolVersion)
  }

  #readHeader(byte: number): void {
    const count = this.#header.push(byte) - 1
    if (count === 0) return
    this.#length += (byte & 0x7f) * 0x80 ** (count - 1)
    if (byte >= 0x80 && count < LENGTH_BYTES_MAX) return
    const [first = 0] = this.#header
    this.#left = this.#length
    if (this.#length <= LENGTH_MAX || byte >= 0x80) this.#parser.parse(Buffer.from(this.#header))
    else if (first >> 4 === PUBLISH && this.#deps.skipsOversized(flagsOf(first))) {
      const header = Buffer.alloc(1 + LENGTH_BYTES_MAX, first)
      this.#parser.parse(header.subarray(0, writeVarint(header, LENGTH_MAX, 1)))
    } else {
      // The parser may have a more specific objection.
      this.#parser.parse(Buffer.from(this.#header))
      this.fail(tooLarge(this.#length))
    }
    if (this.#left === 0) this.#endPacket()
  }

  #endPacket(): void {
    const head = this.#head
    const length = this.#length
    this.#header = []
    this.#length = 0
    this.#left = this.#head = null
    if (head) this.#deps.packet(Object.assign(head, { payload: '', refusal: tooLarge(length) }))
  }
}
