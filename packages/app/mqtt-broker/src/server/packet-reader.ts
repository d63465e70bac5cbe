/** Parses one client's bytes. A PUBLISH over the size limit is not buffered: its head is kept, and the rest skipped. */
import {
  type LinkPacket,
  makeStrict,
  MESSAGE_BYTES_MAX,
  type PrivateParser,
  PUBLISH_HEADER_BYTES,
  Reason,
  tooLarge,
  violation,
} from '@base-kv/mqtt-engine/internal'
import mqtt from 'mqtt-packet'

const PUBLISH = 3
/** The longest topic, with its length and a packet identifier. */
const HEAD_BYTES = 65_535 + PUBLISH_HEADER_BYTES
const LENGTH_BYTES_MAX = 4

export interface PacketReaderDeps {
  packet(packet: mqtt.Packet): void
  /** Called once. Nothing is parsed afterwards. */
  malformed(error: Error): void
  /** Whether to skip an oversized PUBLISH instead of treating it as malformed. */
  skipsOversized(isDuplicate: boolean): boolean
  /** @param head has a `refusal`, and no payload */
  skipped(head: LinkPacket): void
}

export class PacketReader {
  readonly #deps: PacketReaderDeps
  readonly #parser = mqtt.parser() as unknown as PrivateParser
  /** The fixed header of the current packet, as far as it has arrived. */
  #header: number[] = []
  #length = 0
  /** Bytes of the current packet that are yet to come; null within its fixed header. */
  #left: number | null = null
  /** Set while a packet is skipped. */
  #head: Buffer[] | null = null
  #hasFailed = false

  constructor(deps: PacketReaderDeps) {
    this.#deps = deps
    makeStrict(this.#parser, 5)
    this.#parser.on('packet', (packet: mqtt.Packet) => this.#hasFailed || deps.packet(packet))
    this.#parser.on('error', (error: Error) => this.fail(error))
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
      if (!this.#head) this.#parser.parse(part)
      else if (this.#length - this.#left < HEAD_BYTES) this.#head.push(part)
      this.#left -= part.length
      if (this.#left === 0) this.#endPacket()
    }
  }

  fail(error: Error): void {
    if (this.#hasFailed) return
    this.#hasFailed = true
    this.#deps.malformed(error)
  }

  #readHeader(byte: number): void {
    const count = this.#header.push(byte) - 1
    if (count === 0) return
    this.#length += (byte & 0x7f) * 0x80 ** (count - 1)
    if (byte >= 0x80 && count < LENGTH_BYTES_MAX) return
    const [first = 0] = this.#header
    const isOversized = this.#length > MESSAGE_BYTES_MAX + PUBLISH_HEADER_BYTES && byte < 0x80
    this.#left = this.#length
    if (isOversized && first >> 4 === PUBLISH && this.#deps.skipsOversized(Boolean(first & 0x08))) this.#head = []
    else this.#parser.parse(Buffer.from(this.#header))
    if (isOversized && !this.#head) this.fail(tooLarge(this.#length))
    if (this.#left === 0) this.#endPacket()
  }

  #endPacket(): void {
    const [[first = 0], head, length] = [this.#header, this.#head, this.#length]
    this.#header = []
    this.#length = 0
    this.#left = this.#head = null
    if (!head) return
    const [bytes, qos] = [Buffer.concat(head), (first >> 1) & 3]
    const topicEnd = 2 + bytes.readUInt16BE()
    const messageId = qos > 0 ? bytes.readUInt16BE(topicEnd) : 0
    if (qos === 3 || (qos > 0 && messageId === 0))
      return this.fail(violation('publish is malformed', Reason.malformedPacket))
    const topic = bytes.toString('utf8', 2, topicEnd)
    this.#deps.skipped({ cmd: 'publish', topic, qos, messageId, refusal: tooLarge(length) })
  }
}
