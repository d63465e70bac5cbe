/** How keys and folders are named on the page. Arguments are in the API's notation. */
import { keyBytes } from '../keys.ts'
import { textOf } from './value-text.ts'

export const DELIMITER = '/'

/** @param latin1 one character for each byte */
function notationOf(latin1: string): string {
  const bytes = Uint8Array.from(latin1, (char) => char.charCodeAt(0))
  const text = textOf(bytes)
  return text === undefined || /^(hex|base64):/.test(text) ? `hex:${bytes.toHex()}` : text
}

/** The folders that lead to a prefix, outermost first. */
export function foldersOf(prefix: string): { name: string; prefix: string }[] {
  const names = (keyBytes(prefix) ?? '').split(DELIMITER).slice(0, -1)
  let path = ''
  return names.map((name) => ({ name: notationOf(name + DELIMITER), prefix: notationOf((path += name + DELIMITER)) }))
}

/** The part of a key after the last folder of the prefix. It is empty for a key that is named like that folder. */
export const nameWithin = (prefix: string, key: string): string =>
  notationOf((keyBytes(key) ?? '').slice((keyBytes(prefix) ?? '').lastIndexOf(DELIMITER) + 1))

export interface NamePart {
  readonly text: string
  /** Whether the text stands for something else: a character that cannot be seen, or an omission. */
  readonly isMark: boolean
}

const INVISIBLE = /[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/u

/** Makes names that differ look different. Of a long name, it keeps both ends. */
export function nameParts(name: string, charsMax: number): NamePart[] {
  const chars = Array.from(name)
  // A letter and its accent look like the composed letter.
  const marksAccents = name !== name.normalize()
  const isGap = (char = ' ') => char === ' ' || char === DELIMITER
  const parts = chars.map((char, index): NamePart => {
    if (char === ' ') {
      const isMark = isGap(chars[index - 1]) || isGap(chars[index + 1])
      return { text: isMark ? '␣' : char, isMark }
    }
    const isMark = INVISIBLE.test(char) || (marksAccents && /\p{M}/u.test(char))
    return { text: isMark ? `\\u{${char.codePointAt(0)?.toString(16)}}` : char, isMark }
  })
  if (parts.length <= charsMax) return parts
  const half = Math.floor(charsMax / 2)
  return [...parts.slice(0, half - 1), { text: '…', isMark: true }, ...parts.slice(-half)]
}
