/** Divides an MQTT stream into packets and keeps only their beginnings, so that thousands of devices can share one process. */

/** Enough for a short topic and a packet identifier. */
const KEPT_BYTES = 64

export interface SkimmedPacket {
  /** The type and the flags. */
  readonly firstByte: number
  /** The size after the fixed header. */
  readonly bodyBytes: number
  readonly bodyStart: Buffer
}

/** @returns a function that takes the stream's chunks. It calls `onPacket` after the last byte of each packet. */
export function skimPackets(onPacket: (packet: SkimmedPacket) => void): (chunk: Buffer) => void {
  const bodyStart = Buffer.alloc(KEPT_BYTES)
  let header: number[] = []
  /** Null until the fixed header is complete. */
  let bodyBytes: number | null = null
  let readBytes = 0
  return (chunk) => {
    for (let at = 0; at < chunk.length;) {
      if (bodyBytes === null) {
        const byte = chunk.readUInt8(at++)
        if (header.push(byte) === 1 || byte >= 0x80) continue
        bodyBytes = header.slice(1).reduceRight((sum, digit) => sum * 0x80 + (digit & 0x7f), 0)
      }
      const taken = Math.min(bodyBytes - readBytes, chunk.length - at)
      if (readBytes < KEPT_BYTES) chunk.copy(bodyStart, readBytes, at, at + taken)
      at += taken
      readBytes += taken
      if (readBytes < bodyBytes) return
      onPacket({ firstByte: header[0] ?? 0, bodyBytes, bodyStart: Buffer.from(bodyStart.subarray(0, bodyBytes)) })
      header = []
      bodyBytes = null
      readBytes = 0
    }
  }
}
