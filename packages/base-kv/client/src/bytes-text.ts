/** Text form of keys and values: UTF-8, or binary data with a `hex:` or `base64:` prefix. */
import { isUtf8 } from 'node:buffer'
import { KvError } from '@base-kv/base'

/** @throws KvError BadRequest */
export function parseBytes(text: string): Uint8Array {
  if (text.startsWith('hex:')) {
    const hex = text.slice(4)
    if (hex.length % 2 === 1 || /[^0-9a-fA-F]/.test(hex)) {
      throw new KvError('BadRequest', `"${text}" is not hexadecimal`, {
        hint: 'write two digits 0-9 a-f for each byte',
      })
    }
    return Buffer.from(hex, 'hex')
  }
  if (text.startsWith('base64:')) {
    const base64 = text.slice(7)
    const bytes = Buffer.from(base64, 'base64')
    if (bytes.toString('base64').replace(/=+$/, '') !== base64.replace(/=+$/, '')) {
      throw new KvError('BadRequest', `"${text}" is not base64`, { hint: 'use standard base64 after `base64:`' })
    }
    return bytes
  }
  return Buffer.from(text, 'utf8')
}

/** Any control character except a tab, line feed or carriage return, or a prefix that `parseBytes` would decode. */
const NOT_TEXT = /[^\P{Cc}\t\n\r]|[\u2028\u2029]|^(?:hex|base64):/u

/**
 * Formats a key or value so that `parseBytes` returns the same bytes. Unlike `showBytes`, text may span lines, so the
 * output format must escape it.
 */
export function showText(bytes: Uint8Array): string {
  const text = isUtf8(bytes) ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString() : null
  return text === null || NOT_TEXT.test(text) ? `hex:${bytes.toHex()}` : text
}
