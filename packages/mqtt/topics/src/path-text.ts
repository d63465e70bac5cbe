/**
 * Encodes topics and filters as paths: levels joined by 0x01 and terminated by 0x00, which both sort before every valid
 * character. Keys therefore sort by level (`a`, `a/b`, `ab`), no path is a prefix of another, and everything below `a/` is
 * contiguous.
 *
 * In memory a path is a Latin-1 string of its UTF-8 bytes, so that strings compare as keys do. UTF-16 strings would not, for
 * characters beyond U+FFFF.
 */
export type PathText = string

export const LEVEL_SEPARATOR = '\x01'
export const PATH_END = '\x00'
/** Appended to an unterminated path, gives the first key after that path and its descendants. */
const AFTER_LEVELS = '\x02'

export const pathOf = (topic: string): PathText => byteText(topic).replaceAll('/', LEVEL_SEPARATOR) + PATH_END

export const topicOf = (path: PathText): string => textOf(path.slice(0, -1).replaceAll(LEVEL_SEPARATOR, '/'))

export const levelsOf = (path: PathText): string[] => path.slice(0, -1).split(LEVEL_SEPARATOR)

export const pathOfLevels = (levels: readonly string[]): PathText => levels.join(LEVEL_SEPARATOR) + PATH_END

/** A lower bound of the descendants of `levels` whose next level begins with `next`. */
export const belowLevels = (levels: readonly string[], next: string): string => [...levels, next].join(LEVEL_SEPARATOR)

/** The exclusive upper bound of `levels` and their descendants. */
export const afterLevels = (levels: readonly string[]): string => levels.join(LEVEL_SEPARATOR) + AFTER_LEVELS

/** The path at the start of `text`. */
export const pathIn = (text: string): PathText => text.slice(0, text.indexOf(PATH_END) + 1)

/** ASCII text needs no conversion. */
const ASCII = /^[\x00-\x7f]*$/

/** The UTF-8 bytes of `text` as a Latin-1 string. */
export const byteText = (text: string): string =>
  ASCII.test(text) ? text : Buffer.from(text, 'utf8').toString('latin1')

/** The inverse of `byteText`. */
export const textOf = (bytes: string): string =>
  ASCII.test(bytes) ? bytes : Buffer.from(bytes, 'latin1').toString('utf8')

// Node's native method. `toString('latin1')` needs a Buffer, which costs more to create than the string.
const { latin1Slice } = Buffer.prototype as unknown as {
  latin1Slice(this: Uint8Array, from: number, to: number): string
}

/** The bytes from offset `from`, as Latin-1. */
export const textOfBytes = (bytes: Uint8Array, from = 0): string => latin1Slice.call(bytes, from, bytes.length)
