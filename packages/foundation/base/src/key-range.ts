/** A half-open interval of keys, which are byte strings in lexicographic order. A null start or end is unbounded. */
import { limits } from './limits.ts'

export interface Boundary {
  readonly start: Uint8Array | null
  readonly end: Uint8Array | null
}

export const wholeKeySpace: Boundary = { start: null, end: null }

/** Compares unsigned bytes lexicographically. A prefix sorts before its extensions. */
export function compareKeys(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length)
  for (let i = 0; i < length; i++) {
    const difference = (a[i] as number) - (b[i] as number)
    if (difference !== 0) return difference
  }
  return a.length - b.length
}

export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && compareKeys(a, b) === 0
}

export function compareStarts(a: Uint8Array | null, b: Uint8Array | null): number {
  if (a === null) return b === null ? 0 : -1
  return b === null ? 1 : compareKeys(a, b)
}

export function compareEnds(a: Uint8Array | null, b: Uint8Array | null): number {
  if (a === null) return b === null ? 0 : 1
  return b === null ? -1 : compareKeys(a, b)
}

export function contains(boundary: Boundary, key: Uint8Array): boolean {
  return (
    (boundary.start === null || compareKeys(boundary.start, key) <= 0) &&
    (boundary.end === null || compareKeys(key, boundary.end) < 0)
  )
}

/** Whether every key of `inner` lies in `outer`. */
export function covers(outer: Boundary, inner: Boundary): boolean {
  return compareStarts(outer.start, inner.start) <= 0 && compareEnds(inner.end, outer.end) <= 0
}

/** Undefined if the boundaries do not overlap. */
export function intersect(a: Boundary, b: Boundary): Boundary | undefined {
  const start = compareStarts(a.start, b.start) >= 0 ? a.start : b.start
  const end = compareEnds(a.end, b.end) <= 0 ? a.end : b.end
  if (start !== null && end !== null && compareKeys(start, end) >= 0) return undefined
  return { start, end }
}

export function sameBoundary(a: Boundary, b: Boundary): boolean {
  return compareStarts(a.start, b.start) === 0 && compareEnds(a.end, b.end) === 0
}

/** The smallest key greater than `key`. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const after = new Uint8Array(key.length + 1)
  after.set(key)
  return after
}

/** The smallest key after all keys with this prefix. Null if the prefix is empty or consists of 0xff bytes. */
export function prefixEnd(prefix: Uint8Array): Uint8Array | null {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const byte = prefix[i] as number
    if (byte < 0xff) {
      // Always a copy: `Buffer.slice` would return a view.
      const end = Uint8Array.prototype.slice.call(prefix, 0, i + 1)
      end[i] = byte + 1
      return end
    }
  }
  return null
}

/**
 * The greatest valid user key before `end`, or of all keys if `end` is null. It routes to the range that holds the keys
 * just before `end`, even if `end` itself starts the next range.
 */
export function lastKeyBefore(end: Uint8Array | null): Uint8Array {
  const last = end?.at(-1)
  if (end === null || last === undefined) return new Uint8Array(end === null ? limits.keyBytesMax : 0).fill(0xff)
  if (last === 0) return end.slice(0, -1)
  const key = new Uint8Array(Math.max(limits.keyBytesMax, end.length)).fill(0xff)
  key.set(end)
  key[end.length - 1] = last - 1
  return key
}
