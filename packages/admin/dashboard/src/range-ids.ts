/** Range IDs as people read and type them. */
import { bytesOf } from './browser/value-text.ts'

export const looksLikeRangeId = (text: string): boolean => /^(?:r|\d+_)\d+$/.test(text)

/** The search text that finds the range of a key, even if the key is empty or looks like a range ID. */
export const searchForKey = (key: string): string =>
  key === '' || looksLikeRangeId(key) ? `hex:${bytesOf(key).toHex()}` : key
