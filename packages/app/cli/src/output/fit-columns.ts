/** Narrows table columns and their cells. Widths are in terminal columns. */
import stringWidth from 'string-width'

/** Narrows the widest columns first. The result exceeds `room` only if the narrowest widths do. */
export function fitWidths(natural: readonly number[], narrowest: readonly number[], room: number): number[] {
  for (let cap = Math.max(room, 0); ; cap--) {
    const widths = natural.map((width, column) => Math.max(narrowest[column] ?? 0, Math.min(width, cap)))
    if (cap === 0 || widths.reduce((total, width) => total + width, 0) <= room) return widths
  }
}

/** Breaks text into lines at spaces, and inside a command in backticks only if no line can hold it. A longer word overflows. */
export function wrap(text: string, width: number): string[] {
  const words = text.match(/(?<=^| )(?:`[^`]*`)?[^ ]*/g) ?? []
  return fillLines(
    words.flatMap((word) => (word.length > width ? word.split(' ') : word)),
    width,
  )
}

/** As `wrap`, but a command in backticks or a key in double quotes always stays on one line, so that it can be copied. */
export const wrapSentence = (text: string, width: number): string[] =>
  fillLines(text.match(/(?<=^| )(?:`[^`]*`|"[^"]*"|[^ ])*/g) ?? [], width)

function fillLines(words: readonly string[], width: number): string[] {
  const lines: string[] = []
  for (const word of words) {
    const joined = `${lines.at(-1)} ${word}`
    if (lines.length > 0 && joined.length <= CODE_UNITS_PER_COLUMN * width && stringWidth(joined) <= width)
      lines[lines.length - 1] = joined
    else lines.push(word)
  }
  return lines
}

const graphemes = new Intl.Segmenter()
/** More than the longest emoji sequence. Bounds the work for a long value. */
const CODE_UNITS_PER_COLUMN = 16

/** Ends text that is too wide with an ellipsis, between two graphemes. */
export function truncate(text: string, width: number): string {
  const head = text.slice(0, CODE_UNITS_PER_COLUMN * width)
  if (head === text && stringWidth(text) <= width) return text
  if (/^[ -~]*$/.test(head)) return `${head.slice(0, width - 1)}…`
  let kept = ''
  let used = 0
  for (const { segment } of graphemes.segment(head)) {
    used += stringWidth(segment)
    if (used >= width) break
    kept += segment
  }
  return `${kept}…`
}
