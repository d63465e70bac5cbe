/** Text and JSON in keys and values. The store holds only bytes, so a value does not record its format. */
import { KvError, showBytes } from '@base-kv/base'
import { wrongType } from './arguments/check-arguments.ts'
import type { Bytes } from './options.ts'

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/**
 * Decodes a key or value as UTF-8. A missing one, such as the value of a delete event, gives undefined.
 * @throws KvError BadRequest if the bytes are not valid UTF-8
 */
export function decodeText(bytes: Uint8Array): string
export function decodeText(bytes: Uint8Array | null | undefined): string | undefined
export function decodeText(bytes: Uint8Array | null | undefined): string | undefined {
  return bytes == null ? undefined : textOf(bytes)
}

/**
 * Parses a value as JSON. A missing one gives undefined. The result is not checked against `T`.
 * @throws KvError BadRequest if the bytes are not valid UTF-8 or not valid JSON
 */
export function decodeJson<T = unknown>(bytes: Uint8Array): T
export function decodeJson<T = unknown>(bytes: Uint8Array | null | undefined): T | undefined
export function decodeJson(bytes: Uint8Array | null | undefined): unknown {
  return bytes == null ? undefined : jsonOf(bytes)
}

/**
 * Serializes a value with `JSON.stringify`, for any call that writes.
 * @throws KvError BadRequest if it has no JSON form, such as undefined, a bigint or a circular structure
 */
export function encodeJson(value: unknown): string {
  const hint = 'pass an object, array, string, number, boolean or null'
  let text: string | undefined
  try {
    text = JSON.stringify(value)
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause)
    throw new KvError('BadRequest', `the value cannot be serialized as JSON: ${reason}`, { hint, cause })
  }
  if (text === undefined) throw wrongType('the value', 'serializable as JSON', value, hint)
  return text
}

/** @param key named in the error */
export function textOf(bytes: Uint8Array, key?: Bytes): string {
  if (!ArrayBuffer.isView(bytes)) {
    throw wrongType('the data', 'a Uint8Array', bytes, 'await the read, and pass the key or value of an item')
  }
  try {
    return utf8.decode(bytes)
  } catch (cause) {
    throw new KvError('BadRequest', `${subject(key)} is not valid UTF-8`, { hint: 'read it as bytes', cause })
  }
}

/** @param key named in the error */
export function jsonOf(bytes: Uint8Array, key?: Bytes): unknown {
  // Files saved on Windows often start with a byte order mark, which RFC 8259 lets a parser ignore.
  const text = textOf(bytes, key).replace(/^\uFEFF/, '')
  try {
    return JSON.parse(text)
  } catch (cause) {
    // The parser's message quotes the value, which may be a secret, so it stays in `cause`.
    throw new KvError('BadRequest', `${subject(key)} is not valid JSON${text === '' ? ': it is empty' : ''}`, {
      hint: 'read it as text, or write it with putJson',
      cause,
    })
  }
}

const subject = (key: Bytes | undefined): string =>
  key === undefined ? 'the data' : `the value of "${showBytes(Buffer.from(key))}"`
