/** A text area turns every line end into a line feed. This keeps the real ones beside its text. */

export interface Lines {
  /** With line feeds only. */
  readonly text: string
  /** The line end that each line feed stands for. */
  readonly ends: readonly string[]
}

const LINE_END = /\r\n?|\n/g
const NAMES: Record<string, string> = { '\n': 'LF', '\r\n': 'CRLF', '\r': 'CR' }

export const splitLines = (text: string): Lines => ({
  text: text.replace(LINE_END, '\n'),
  ends: text.match(LINE_END) ?? [],
})

export function joinLines({ text, ends }: Lines): string {
  let index = 0
  return text.replace(/\n/g, (_, at: number) => {
    const [previous, end = '\n'] = [ends[index - 1], ends[index++]]
    // A CR directly before an LF would read as one line end.
    return end === '\n' && previous === '\r' && text[at - 1] === '\n' ? '\r\n' : end
  })
}

/** Such as `CRLF` or `mixed`; undefined if there are only line feeds. */
export function lineEndsName({ ends }: Lines): string | undefined {
  const [first = '\n', other] = new Set(ends)
  return other ? 'mixed' : first === '\n' ? undefined : NAMES[first]
}

/**
 * Applies one edit. Lines outside it keep their ends, and so do its own if their number is unchanged.
 * Other lines get the most frequent end of the original.
 */
export function editLines(before: Lines, text: string, original: Lines): Lines {
  if (text === original.text) return original
  const shorter = Math.min(before.text.length, text.length)
  let head = 0
  let tail = 0
  while (head < shorter && before.text[head] === text[head]) head++
  while (head + tail < shorter && before.text.at(-1 - tail) === text.at(-1 - tail)) tail++
  const first = countLines(text.slice(0, head))
  const added = countLines(text.slice(head, text.length - tail))
  const last = countLines(text.slice(text.length - tail))
  const { ends } = before
  if (first + added + last === ends.length) return { text, ends }
  const fresh = Array<string>(added).fill(usualEnd(original))
  return { text, ends: [...ends.slice(0, first), ...fresh, ...ends.slice(ends.length - last)] }
}

const countLines = (text: string): number => text.split('\n').length - 1

function usualEnd({ ends }: Lines): string {
  const count = (end: string) => ends.filter((one) => one === end).length
  return Object.keys(NAMES).reduce((usual, end) => (count(end) > count(usual) ? end : usual))
}
