/** A watch cursor: for each part of the watched span, the range counter up to which its changes were delivered. */
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { tryDecode } from '../kv-commands.ts'
import {
  clip,
  holds,
  type Mark,
  markToWire,
  setMark,
  type Span,
  successor,
  tiles,
  toBoundary,
  toKey,
  toMark,
  toSpan,
} from '../spans.ts'

/** In place of a counter: the watch has not begun here, and starts with the existing keys. */
export const UNSCANNED = 0

const MARKS_MAX = 16_384
/** Applications store cursors, and releases up to 0.8.0 appended this to the epoch of some. */
const INTERLEAVED = /\/interleaved$/

export interface Cursor {
  readonly epoch: string
  readonly marks: readonly Mark[]
  /** Spans whose initial keys are outstanding, each with the counter at which the watch began there. */
  readonly unscanned?: readonly Mark[]
}

/** The span that the events of a page came from. */
export interface PageSpan extends Span {
  /** For a page of initial keys, the counter at which the watch began there. */
  readonly since?: number
}

export function encodeCursor({ epoch, marks, unscanned = [] }: Cursor, span: PageSpan | null): Uint8Array {
  return v1.WatchCursor.encode({
    epoch,
    marks: marks.map(markToWire),
    page: span && toBoundary(span),
    unscanned: unscanned.map(markToWire),
    pageSince: span?.since || null,
  }).finish()
}

/** @throws KvError BadRequest */
export function decodeCursor(bytes: Uint8Array, watched: Span): Cursor {
  const wire = tryDecode(() => v1.WatchCursor.decode(bytes))
  if (wire instanceof KvError) throw badCursor('is malformed')
  const epoch = wire.epoch.replace(INTERLEAVED, '')
  const listed = wire.followed.length > 0 ? wire.followed : wire.marks
  if (!epoch || Math.max(listed.length, wire.unscanned.length) > MARKS_MAX) throw badCursor('is malformed')
  let marks = listed.map(toMark)
  if (!tiles(marks, watched)) throw badCursor('belongs to a watch of other keys')
  let unscanned = clip(wire.unscanned.map(toMark), watched)
  if (unscanned.some(({ start }, i) => start < (unscanned[i - 1]?.end ?? ''))) throw badCursor('is malformed')
  if (wire.consumed) {
    const [page] = clip([toSpan(wire.page)], watched)
    const key = toKey(wire.consumed.key)
    if (!page || !holds(page, key)) throw badCursor('is malformed')
    if (wire.pageSince > 0) {
      const rest = clip([{ start: successor(key), end: page.end, counter: wire.pageSince }], page)
      unscanned = rest.reduce(setMark, unscanned)
    } else marks = rewind(marks, page, key, wire.consumed.position ?? UNSCANNED)
  }
  if (![...marks, ...unscanned].every(({ counter }) => Number.isSafeInteger(counter))) throw badCursor('is malformed')
  return { epoch, marks, unscanned }
}

/** Takes back the events after the given one. The events of a page are ordered by position and then by key. */
function rewind(marks: Mark[], page: Span, key: string, position: number): Mark[] {
  const rest = { start: successor(key), end: page.end }
  const rewound =
    position === UNSCANNED
      ? [{ ...rest, counter: UNSCANNED }]
      : [
          { ...page, counter: position },
          { ...rest, counter: position - 1 },
        ]
  return clip(rewound, page).reduce(setMark, marks)
}

const badCursor = (why: string) =>
  new KvError('BadRequest', `the watch cursor ${why}`, {
    hint: 'pass a cursor unchanged, with the key, prefix or span that it came from',
  })
