/** Converts a value between its bytes and the text in the editor, without changing a byte. */
import { parseNotation } from '../keys.ts'
import { editLines, joinLines, type Lines, splitLines } from './line-ends.ts'

export type Encoding = 'text' | 'hex'

/** Empty if the notation is invalid. */
export const bytesOf = (notation: string): Uint8Array<ArrayBuffer> => parseNotation(notation) ?? new Uint8Array()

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
  const original = splitLines(text ?? bytes.toHex())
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
  return parseNotation(`hex:${text.replace(/\s/g, '')}`)
}
