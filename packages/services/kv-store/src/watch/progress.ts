/**
 * What a watch has delivered. Changes and initial keys advance independently: the history delivers every change after
 * the counter at which the watch began, and the scan delivers the keys that have not changed since.
 */
import type { v1 } from '@base-kv/protocol'
import { clip, END, holds, type Mark, setMark, type Span, toMark } from '../spans.ts'
import { type Cursor, type PageSpan, UNSCANNED } from './cursor.ts'

export interface Delivery {
  readonly events: v1.WatchEvent.$Properties[]
  readonly span: PageSpan
}

/** The parts of `spans` that lie outside `removed`. */
export const without = <T extends Span>(spans: readonly T[], removed: Span): T[] => [
  ...clip(spans, { start: '', end: removed.start }),
  ...clip(spans, { start: removed.end, end: END }),
]

/** `span` with the lowest counter of `marks` in it; null if the watch has not begun there. */
export function lowestIn(marks: readonly Mark[], span: Span): Mark | null {
  const begun = clip(marks, span).filter(({ counter }) => counter !== UNSCANNED)
  if (begun.length === 0) return null
  return { ...span, counter: begun.reduce((min, { counter }) => Math.min(min, counter), Infinity) }
}

export class Progress implements Cursor {
  epoch: string
  marks: readonly Mark[]
  unscanned: readonly Mark[]

  constructor({ epoch, marks, unscanned = [] }: Cursor) {
    this.epoch = epoch
    this.marks = marks
    this.unscanned = unscanned
  }

  /** Whether every part of `span` has a counter after which all changes will be delivered. */
  hasBegunIn(span: Span): boolean {
    return clip(this.marks, span).every(({ counter }) => counter !== UNSCANNED)
  }

  /**
   * If `part` is the first page of a scan, begins the watch at its counter in the rest of the polled span. The leader
   * read it while no transaction held a key there, so exactly the later changes have higher revisions.
   * @returns whether it was such a page
   */
  begin(part: v1.WatchPolled.Part.$Properties, polled: Span): boolean {
    const { start, counter } = toMark(part.mark)
    const mark = clip(this.marks, polled).find((one) => holds(one, start))
    if (mark?.counter !== UNSCANNED) return false
    this.marks = setMark(this.marks, { ...mark, counter })
    this.unscanned = setMark(this.unscanned, { ...mark, counter })
    return true
  }

  /** Advances past a page of a scan. */
  scanned(part: v1.WatchPolled.Part.$Properties): Delivery {
    const { start, end } = toMark(part.mark)
    const since = this.unscanned.find((mark) => holds(mark, start))?.counter ?? UNSCANNED
    this.unscanned = without(this.unscanned, { start, end })
    return {
      events: (part.events ?? []).filter(({ revision }) => (revision ?? 0) <= since),
      span: { start, end, since },
    }
  }

  /** Advances past a part of the history. */
  followed(part: v1.WatchPolled.Part.$Properties): Delivery {
    const mark = toMark(part.mark)
    const events = part.events ?? []
    this.marks = setMark(this.marks, mark)
    return { events, span: mark }
  }
}
