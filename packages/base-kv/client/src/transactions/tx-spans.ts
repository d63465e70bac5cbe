/** Arithmetic on the spans that an attempt of `transact` has read. */
import { type Boundary, compareEnds, compareKeys, keyAfter, prefixEnd, sameBytes, showBytesShort } from '@base-kv/base'
import type { KeySpan } from '../keys/scan.ts'

/** A span that is not empty. Like a node, it takes the smallest valid key for an open start. */
export interface ReadSpan extends Boundary {
  readonly start: Uint8Array
}

export const toReadSpan = ({ start, end }: Boundary): ReadSpan => ({
  start: start?.length ? start : Uint8Array.of(0),
  end,
})

export const toKeySpan = ({ start, end }: Boundary): KeySpan => ({ ...(start && { start }), ...(end && { end }) })

export const spanOfKey = (key: Uint8Array): ReadSpan => ({ start: key, end: keyAfter(key) })

export const isOneKey = ({ start, end }: ReadSpan): boolean => end !== null && sameBytes(end, keyAfter(start))

/** A key as a string, for use in maps. */
export const idOf = (key: Uint8Array): string => Buffer.from(key).toString('latin1')

export function describeSpan(span: ReadSpan): string {
  const start = showBytesShort(span.start)
  if (isOneKey(span)) return `the key ${start}`
  if (span.end && compareEnds(span.end, prefixEnd(span.start)) === 0) return `the prefix ${start}`
  return `the keys from ${start} ${span.end ? `up to ${showBytesShort(span.end)}` : 'on'}`
}

/** Sorts spans, and joins those that overlap or touch. */
export function joinSpans(spans: readonly ReadSpan[]): ReadSpan[] {
  const joined: { start: Uint8Array; end: Uint8Array | null }[] = []
  for (const { start, end } of spans.toSorted((a, b) => compareKeys(a.start, b.start))) {
    const last = joined.at(-1)
    if (!last || compareEnds(last.end, start) < 0) joined.push({ start, end })
    else if (compareEnds(last.end, end) < 0) last.end = end
  }
  return joined
}

/** The smallest span that covers all of `spans`, of which there must be at least one. */
export function extentOf(spans: readonly ReadSpan[]): ReadSpan {
  const joined = joinSpans(spans)
  return { start: (joined[0] as ReadSpan).start, end: (joined.at(-1) as ReadSpan).end }
}

/** The span of the longest prefix that all keys of `span` have. */
export function enclosingPrefix({ start, end }: ReadSpan): ReadSpan {
  for (let length = commonLength({ start, end }) + 1; ; length--) {
    const prefix = start.subarray(0, length)
    if (compareEnds(end, prefixEnd(prefix)) <= 0) return toReadSpan({ start: prefix, end: prefixEnd(prefix) })
  }
}

function commonLength({ start, end }: ReadSpan): number {
  const differsAt = start.findIndex((byte, at) => byte !== end?.[at])
  return differsAt < 0 ? start.length : differsAt
}
