/** Keys in the API's notation: UTF-8 text, `hex:…` or `base64:…`. */
import type { PlacedRange } from '@base-kv/history'

/** Undefined if the notation is invalid. */
export function parseNotation(notation: string): Uint8Array<ArrayBuffer> | undefined {
  try {
    if (notation.startsWith('hex:')) return Uint8Array.fromHex(notation.slice(4))
    return notation.startsWith('base64:')
      ? Uint8Array.fromBase64(notation.slice(7))
      : new TextEncoder().encode(notation)
  } catch {
    return undefined
  }
}

/** One character for each byte, so that strings compare in key order. Undefined if the notation is invalid. */
export function keyBytes(key: string): string | undefined {
  const bytes = parseNotation(key)
  return bytes && Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')
}

/** @param ranges in key order */
export function rangeOfKey<T extends Pick<PlacedRange, 'startKey' | 'endKey'>>(
  ranges: readonly T[],
  key: string,
): T | undefined {
  const bytes = keyBytes(key)
  if (bytes === undefined) return undefined
  const isBefore = (bound: string) => bytes < (keyBytes(bound) ?? '')
  let low = 0
  let high = ranges.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isBefore(ranges[middle]?.startKey ?? '')) high = middle
    else low = middle + 1
  }
  const range = ranges[low - 1]
  return range && (range.endKey === null || isBefore(range.endKey)) ? range : undefined
}

/** Escapes control and invisible characters, so that a key can neither reorder nor hide the text around it. */
export const revealControls = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (char) => `\\u{${char.codePointAt(0)?.toString(16)}}`)

/** Keeps both ends, because neighboring keys often share a long prefix. Invisible characters are escaped. */
export function keyLabel(key: string, charsMax: number): string {
  const chars = Array.from(revealControls(key))
  const half = Math.floor(charsMax / 2)
  return (chars.length <= charsMax ? chars : [...chars.slice(0, half - 1), '…', ...chars.slice(-half)]).join('')
}
