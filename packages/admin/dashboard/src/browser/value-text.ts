/** Converts a value between its bytes and the text in the editor, without changing a byte. */
import { keyBytes } from '../keys.ts'
import { editLines, joinLines, type Lines, splitLines } from './line-ends.ts'

export type Encoding = 'text' | 'hex'

/** @param notation as the API writes it: text or `hex:…` */
export const bytesOf = (notation: string): Uint8Array<ArrayBuffer> =>
  notation.startsWith('hex:')
    ? Uint8Array.from(keyBytes(notation) ?? '', (char) => char.charCodeAt(0))
    : new TextEncoder().encode(notation)

export const hexOf = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')

/** Undefined for binary data. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    const text = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes)
    return /[^\P{Cc}\t\n\r]/u.test(text) ? undefined : text
  } catch {
    return undefined
  }
}

export interface Draft extends Lines {
  readonly encoding: Encoding
  /** The text before the first edit. */
  readonly original: Lines
}

/** Falls back to hex for binary data. */
export function draftOf(bytes: Uint8Array, preferred: Encoding = 'text'): Draft {
  const text = preferred === 'text' ? textOf(bytes) : undefined
  const original = splitLines(text ?? hexOf(bytes))
  return { encoding: text === undefined ? 'hex' : 'text', ...original, original }
}

/** @param text the new contents of the text area */
export const editDraft = (draft: Draft, text: string): Draft => ({
  ...draft,
  ...editLines(draft, text, draft.original),
})

/** Undefined if the hex is invalid. */
export function draftBytes({ encoding, text, ends }: Draft): Uint8Array<ArrayBuffer> | undefined {
  if (encoding === 'text') return new TextEncoder().encode(joinLines({ text, ends }))
  const digits = text.replace(/\s/g, '')
  return digits.length % 2 === 0 && !/[^\da-f]/i.test(digits) ? bytesOf(`hex:${digits}`) : undefined
}
