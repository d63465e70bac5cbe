/** Keys in messages and tables: UTF-8, or binary data with a `hex:` prefix. */

// Every runtime has it, but the standard library's types omit it.
declare const TextDecoder: new (
  encoding: 'utf-8',
  options: { fatal: boolean; ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string }

const SHORT = 24

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

const NEEDS_HEX = /[\p{Cc}\u2028\u2029]|^(?:hex|base64):/u

/** Formats bytes as one line that the client library's `parseBytes` can parse. */
export function showBytes(bytes: Uint8Array): string {
  try {
    const text = decoder.decode(bytes)
    if (!NEEDS_HEX.test(text)) return text
  } catch {
    // The bytes are not UTF-8.
  }
  return `hex:${bytes.toHex()}`
}

/** Like `showBytes`, truncated for a table column. */
export function showBytesShort(bytes: Uint8Array): string {
  const letters = Array.from(showBytes(bytes))
  return letters.length <= SHORT ? letters.join('') : `${letters.slice(0, SHORT - 1).join('')}…`
}
