/** Bytes and varints, for the packed frame. A varint is as in protobuf, but holds at most 2^53 - 1. */
import { KvError } from '@base-kv/base'

const SMALL_MAX = 0x7fff_ffff

export const malformedFrame = (reason: string, cause?: unknown): KvError =>
  new KvError('BadRequest', `cannot decode a packed frame: ${reason}`, { cause })

/** Infinity if no varint holds the value. */
export function varintBytes(value: number): number {
  if (value >= 0 && value <= SMALL_MAX) return ((38 - Math.clz32(value | 1)) / 7) | 0
  return value > 0 && value <= Number.MAX_SAFE_INTEGER ? 4 + varintBytes(Math.floor(value / 2 ** 28)) : Infinity
}

/** @returns the position after the varint */
export function writeVarint(bytes: Uint8Array, at: number, value: number): number {
  for (; value > SMALL_MAX; value = Math.floor(value / 0x80)) bytes[at++] = value | 0x80
  let rest = value | 0
  for (; rest >= 0x80; rest >>= 7) bytes[at++] = rest | 0x80
  bytes[at] = rest
  return at + 1
}

/** Every method throws a `KvError` instead of reading past the end. */
export class FrameReader {
  readonly frame: Buffer
  #at = 0

  constructor(frame: Buffer) {
    this.frame = frame
  }

  get remaining(): number {
    return this.frame.length - this.#at
  }

  /** @returns the position of the skipped bytes */
  skip(length: number): number {
    const at = this.#at
    if (length > this.frame.length - at) throw malformedFrame('it is truncated')
    this.#at = at + length
    return at
  }

  byte(): number {
    return this.frame[this.skip(1)] as number
  }

  /** Integer arithmetic on the first four bytes keeps the usual values unboxed. */
  varint(): number {
    let value = 0
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte()
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    return this.#largeVarint(value)
  }

  /** A view of bytes that follow their length. */
  view(): Buffer {
    const at = this.skip(this.varint())
    return this.frame.subarray(at, this.#at)
  }

  #largeVarint(value: number): number {
    for (let scale = 2 ** 28; scale < 2 ** 56; scale *= 0x80) {
      const byte = this.byte()
      value += (byte & 0x7f) * scale
      if (value > Number.MAX_SAFE_INTEGER) break
      if (byte < 0x80) return value
    }
    throw malformedFrame('a number exceeds 2^53')
  }
}
