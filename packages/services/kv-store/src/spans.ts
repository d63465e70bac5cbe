/** Key intervals. Keys are strings with one character per byte, so that `<` compares them and maps can index them. */
import { ownBytes } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { keyBytes, keyText } from '@base-kv/storage'

/** Half-open. The open bounds are '' and `END`. */
export interface Span {
  readonly start: string
  readonly end: string
}

/** A span with a value of the range counter. Lists of marks are sorted and do not overlap. */
export interface Mark extends Span {
  readonly counter: number
}

/** Sorts after every key. */
export const END = '\u0100'

export const toKey = (bytes: Uint8Array | null | undefined): string => (bytes ? keyText(bytes) : '')

export const successor = (key: string): string => `${key}\0`

/** A position that sorts before `end`, and not before any smaller key. It serves only for comparisons. */
export function justBefore(end: string): string {
  const last = end.charCodeAt(end.length - 1)
  return end.slice(0, -1) + (last > 0 ? String.fromCharCode(last - 1) + END : '')
}

export const byKey = (a: { readonly key: string }, b: { readonly key: string }): number => compareText(a.key, b.key)

export const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

export const holds = ({ start, end }: Span, key: string): boolean => start <= key && key < end

export const overlaps = (a: Span, b: Span): boolean => a.start < b.end && b.start < a.end

export const spanId = ({ start, end }: Span): string => `${start.length}:${start}${end}`

/** The non-empty parts of `spans` that lie inside `within`. */
export function clip<T extends Span>(spans: readonly T[], within: Span): T[] {
  return spans.flatMap((span) => {
    const start = span.start > within.start ? span.start : within.start
    const end = span.end < within.end ? span.end : within.end
    return start < end ? { ...span, start, end } : []
  })
}

/** Sorts spans, and joins those that overlap. */
export function joinOverlapping(spans: readonly Span[]): Span[] {
  const joined: { start: string; end: string }[] = []
  for (const { start, end } of spans.toSorted((a, b) => compareText(a.start, b.start))) {
    const last = joined.at(-1)
    if (!last || last.end <= start) joined.push({ start, end })
    else if (last.end < end) last.end = end
  }
  return joined
}

/** Overwrites the span of `mark`, and joins equal neighbours. */
export function setMark(marks: readonly Mark[], mark: Mark): Mark[] {
  const joined: Mark[] = []
  // Only the marks that touch the span are rebuilt: a client's cursor can have thousands.
  const from = firstIndex(marks, ({ end }) => end >= mark.start)
  const to = firstIndex(marks, ({ start }) => start > mark.end)
  const touched = marks.slice(from, to)
  const before = clip(touched, { start: '', end: mark.start })
  for (const next of [...before, mark, ...clip(touched, { start: mark.end, end: END })]) {
    const last = joined.at(-1)
    if (last?.end === next.start && last.counter === next.counter)
      joined[joined.length - 1] = { ...last, end: next.end }
    else joined.push(next)
  }
  return marks.toSpliced(from, to - from, ...joined)
}

/** Whether `spans` cover exactly `whole`, in order and without gaps. */
export const tiles = (spans: readonly Span[], whole: Span): boolean =>
  spans.at(-1)?.end === whole.end &&
  spans.every(({ start, end }, i) => start < end && start === (spans[i - 1]?.end ?? whole.start))

/** Binary search: the index of the first item for which `isAfter` holds, or the length. */
export function firstIndex<T>(sorted: readonly T[], isAfter: (item: T) => boolean): number {
  let low = 0
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1
    if (isAfter(sorted[middle] as T)) high = middle
    else low = middle + 1
  }
  return low
}

export const toSpan = (wire: v1.KeySpan.$Properties | null | undefined): Span => ({
  start: toKey(wire?.start),
  end: wire?.end ? keyText(wire.end) : END,
})

/** For a key that a watch or long poll keeps. */
export const ownKeyBytes = (key: string): Uint8Array => ownBytes(keyBytes(key))

export const toBoundary = ({ start, end }: Span) => ({
  start: start === '' ? null : ownKeyBytes(start),
  end: end === END ? null : ownKeyBytes(end),
})

export const toMark = (wire: v1.SpanCounter.$Properties | null | undefined): Mark => ({
  ...toSpan(wire?.span),
  counter: wire?.counter ?? 0,
})

export const markToWire = (mark: Mark): v1.SpanCounter.$Properties => ({
  span: toBoundary(mark),
  counter: mark.counter,
})
