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

/** In place of a counter: the existing keys have not been delivered yet. */
export const UNSCANNED = 0

const MARKS_MAX = 16_384

export interface Cursor {
  readonly epoch: string
  readonly marks: readonly Mark[]
}

/** `page` is the span that the events of the cursor's page came from. */
export const encodeCursor = ({ epoch, marks }: Cursor, page: Span | null): Uint8Array =>
  v1.WatchCursor.encode({ epoch, marks: marks.map(markToWire), page: page && toBoundary(page) }).finish()

/** @throws KvError BadRequest */
export function decodeCursor(bytes: Uint8Array, watched: Span): Cursor {
  const wire = tryDecode(() => v1.WatchCursor.decode(bytes))
  if (wire instanceof KvError || !wire.epoch || wire.marks.length > MARKS_MAX) throw badCursor('is malformed')
  let marks = wire.marks.map(toMark)
  if (!tiles(marks, watched)) throw badCursor('belongs to a watch of other keys')
  if (wire.consumed) {
    const [page] = clip([toSpan(wire.page)], watched)
    const key = toKey(wire.consumed.key)
    if (!page || !holds(page, key)) throw badCursor('is malformed')
    marks = rewind(marks, page, key, wire.consumed.position ?? UNSCANNED)
  }
  if (!marks.every(({ counter }) => Number.isSafeInteger(counter))) throw badCursor('is malformed')
  return { epoch: wire.epoch, marks }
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
