/** Builds packets byte by byte, because mqtt-packet refuses to generate invalid ones. */

/** A number is a byte, an array is raw bytes, and a string is a field with its length. */
type Part = number | string | readonly number[] | Buffer

export const uint16 = (value: number) => [value >> 8, value & 0xff]
export const field = (bytes: Buffer) => Buffer.concat([Buffer.from(uint16(bytes.length)), bytes])

export function fixedHeader(first: number, length: number): Buffer {
  const bytes = [first]
  for (let left = length; bytes.length === 1 || left > 0; left >>= 7)
    bytes.push((left & 0x7f) | (left > 0x7f ? 0x80 : 0))
  return Buffer.from(bytes)
}

export function raw(first: number, ...parts: Part[]): Buffer {
  const body = Buffer.concat(
    parts.map((part) =>
      typeof part === 'string' ? field(Buffer.from(part)) : Buffer.from(typeof part === 'number' ? [part] : part),
    ),
  )
  return Buffer.concat([fixedHeader(first, body.length), body])
}

export const [CLEAN, WILL, WILL_QOS_1, WILL_QOS_2, WILL_RETAIN, PASSWORD, USER] = [2, 4, 8, 16, 32, 64, 128]

/** A CONNECT of MQTT 3.1.1 without keep-alive. */
export const connect = (flags: number, ...payload: Part[]) => raw(0x10, 'MQTT', 4, flags, uint16(0), ...payload)
export const connect31 = (flags: number, ...payload: Part[]) => raw(0x10, 'MQIsdp', 3, flags, uint16(0), ...payload)

/** The properties of an MQTT 5 packet, with their length. */
export const properties = (...parts: Part[]) => raw(0, ...parts).subarray(1)
export const connect5 = (flags: number, own: Buffer, ...payload: Part[]) =>
  raw(0x10, 'MQTT', 5, flags, uint16(0), own, ...payload)
