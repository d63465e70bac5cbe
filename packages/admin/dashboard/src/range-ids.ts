/** Range IDs as people read and type them. */
import { bytesOf, hexOf } from './browser/value-text.ts'

export const looksLikeRangeId = (text: string): boolean => /^(?:r|\d+_)\d+$/.test(text)

/** The same as the CLI's short form. The page imports no code from other workspaces, so a test compares the two. */
export const shortRangeId = (id: string): string => id.replace(/^\d+_\d*?(\d{1,8})$/, 'r$1')

/** The search text that finds the range of a key, even if the key is empty or looks like a range ID. */
export const searchForKey = (key: string): string =>
  key === '' || looksLikeRangeId(key) ? `hex:${hexOf(bytesOf(key))}` : key
