/**
 * A big-endian codec for untrusted packets. Every length is checked before anything is allocated. The on-disk codec,
 * which has checksums, is in base-kv/storage.
 */
import { assert } from './assert.ts'

/** Many packets share one slab, because allocating a buffer costs more than encoding a packet. */
const SLAB_BYTES = 16 * 1024
/** A slab is reused only while it has this much room, which is more than one datagram. */
const ROOM_BYTES = 2_048

/** Thrown only by `WireReader`, and caught by `readWire`. */
class MalformedWire extends Error {}

/** @returns the result of `read`, or undefined if the bytes are truncated, have trailing data or exceed a limit */
export function readWire<T>(bytes: Uint8Array, read: (reader: WireReader) => T): T | undefined {
  const reader = new WireReader(bytes)
  try {
    const value = read(reader)
    return reader.left === 0 ? value : undefined
  } catch (thrown) {
    if (thrown instanceof MalformedWire) return undefined
    throw thrown
  }
}

export class WireReader {
  readonly #bytes: Uint8Array
  #at = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  /** Bytes not read yet. */
  get left(): number {
    return this.#bytes.length - this.#at
  }

  u8(): number {
    return this.#number(1)
  }

  u16(): number {
    return this.#number(2)
  }

  u32(): number {
    return this.#number(4)
  }

  u64(): bigint {
    const high = this.#number(4)
    const low = BigInt(this.#number(4))
    return high === 0 ? low : (BigInt(high) << 32n) | low
  }

  /** A view of the packet, not a copy. */
  raw(length: number): Uint8Array {
    const from = this.#advance(length)
    return this.#bytes.subarray(from, from + length)
  }

  /** Up to 255 printable ASCII characters. */
  text(): string {
    const length = this.u8()
    const from = this.#advance(length)
    const codes: number[] = []
    for (let i = from; i < from + length; i++) {
      const code = this.#bytes[i] as number
      this.refuseUnless(code >= 0x20 && code < 0x7f)
      codes.push(code)
    }
    // One call yields a flat string. A concatenated one would have to be flattened at its first use as a map key.
    return String.fromCharCode(...codes)
  }

  /** A length of 32 bits, then that many bytes, at most `lengthMax`. */
  bytes(lengthMax: number): Uint8Array {
    const length = this.u32()
    this.refuseUnless(length <= lengthMax)
    return this.raw(length)
  }

  /** Rejects the packet if a format-specific check fails. */
  refuseUnless(isValid: boolean): void {
    if (!isValid) throw new MalformedWire('malformed')
  }

  #number(length: number): number {
    const from = this.#advance(length)
    let value = 0
    for (let i = from; i < from + length; i++) value = value * 0x100 + (this.#bytes[i] as number)
    return value
  }

  #advance(length: number): number {
    const from = this.#at
    if (from + length > this.#bytes.length) throw new MalformedWire('too short')
    this.#at = from + length
    return from
  }
}

interface Slab {
  readonly bytes: Uint8Array
  readonly view: DataView
}

const newSlab = (length: number): Slab => {
  const bytes = new Uint8Array(length)
  return { bytes, view: new DataView(bytes.buffer) }
}

const noSlab = newSlab(0)

/** The unused tail of the previous writer's slab. */
let rest: { readonly slab: Slab; readonly from: number } | undefined

/** Call `take` once, after the last write. */
export class WireWriter {
  #slab: Slab
  #from: number
  #length = 0

  constructor() {
    const { slab, from } = rest ?? { slab: newSlab(SLAB_BYTES), from: 0 }
    rest = undefined
    this.#slab = slab
    this.#from = from
  }

  get length(): number {
    return this.#length
  }

  u8(value: number): this {
    const at = this.#reserve(1)
    this.#slab.view.setUint8(at, value)
    return this
  }

  u16(value: number): this {
    const at = this.#reserve(2)
    this.#slab.view.setUint16(at, value)
    return this
  }

  u32(value: number): this {
    const at = this.#reserve(4)
    this.#slab.view.setUint32(at, value)
    return this
  }

  u64(value: bigint): this {
    const at = this.#reserve(8)
    this.#slab.view.setBigUint64(at, value)
    return this
  }

  raw(bytes: Uint8Array): this {
    const at = this.#reserve(bytes.length)
    this.#slab.bytes.set(bytes, at)
    return this
  }

  text(text: string): this {
    assert(text.length <= 0xff, () => `too long for a packet: ${text}`)
    this.u8(text.length)
    const from = this.#reserve(text.length)
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i)
      assert(code >= 0x20 && code < 0x7f, () => `not printable ASCII: ${text}`)
      this.#slab.bytes[from + i] = code
    }
    return this
  }

  bytes(bytes: Uint8Array): this {
    return this.u32(bytes.length).raw(bytes)
  }

  /** The encoded bytes. Packets share a slab, which is freed only when none of them is referenced. */
  take(): Uint8Array {
    const slab = this.#slab
    const from = this.#from
    const end = from + this.#length
    if (slab.bytes.length - end >= ROOM_BYTES) rest = { slab, from: end }
    this.#slab = noSlab
    return slab.bytes.subarray(from, end)
  }

  /** @returns the offset in the slab at which to write */
  #reserve(more: number): number {
    const at = this.#from + this.#length
    this.#length += more
    if (at + more <= this.#slab.bytes.length) return at
    const before = this.#slab.bytes.subarray(this.#from, at)
    this.#slab = newSlab(Math.max(SLAB_BYTES, 2 * this.#length))
    this.#slab.bytes.set(before)
    this.#from = 0
    return before.length
  }
}

/** The encoded size of `WireWriter.text(text)`. */
export const wireTextBytes = (text: string): number => 1 + text.length
