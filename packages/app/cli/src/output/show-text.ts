const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Any control character except a tab, line feed or carriage return, or a prefix that `parseBytes` would decode. */
const NOT_TEXT = /[^\P{Cc}\t\n\r]|[\u2028\u2029]|^(?:hex|base64):/u

/**
 * Formats a key or value so that `parseBytes` returns the same bytes. Unlike `showBytes`, text may span lines, so the
 * output format must escape it.
 */
export function showText(bytes: Uint8Array): string {
  try {
    const text = decoder.decode(bytes)
    if (!NOT_TEXT.test(text)) return text
  } catch {
    // Not UTF-8.
  }
  return `hex:${Buffer.from(bytes).toString('hex')}`
}
