/** Reads a range's split hints: its sustained load, and the keys that divide it. */
import { compareKeys } from '@base-kv/base'
import type { RangeDescriptor, SplitHint } from '@base-kv/landscape'
import { type Evidence, type Finding, percentText, sustainedWorkOf } from '@base-kv/runtime/internal'

/** A load split must leave at least this share of the load on each side. */
const SPLIT_SHARE_MIN = 0.2

export interface Split extends Evidence {
  readonly key: Uint8Array
}

export const hintOf = ({ hints }: RangeDescriptor, type: SplitHint['type']): SplitHint | undefined =>
  hints.find((hint) => hint.type === type)

export const sustainedKeys = (hints: readonly SplitHint[]): number =>
  hints.reduce((sum, { load }) => sum + (load.sustainedRate ?? 0), 0)

export const sustainedCost = (hints: readonly SplitHint[]): number =>
  Math.round(hints.reduce((sum, { load }) => sum + sustainedWorkOf(load), 0))

export const divides = (range: RangeDescriptor, { load, splitKey }: SplitHint): boolean =>
  (load.splitShare ?? 0) >= SPLIT_SHARE_MIN && inside(range, splitKey) !== null

/** The reason follows a description of the load and "but". */
export function indivisible(range: RangeDescriptor, hint: SplitHint | undefined): Finding {
  const measured = hint?.load.splitShare ?? 0
  const reason =
    hint?.load.keys === 1
      ? 'the load is on one key, which no split can divide'
      : inside(range, hint?.splitKey)
        ? `over ${percentText(1 - SPLIT_SHARE_MIN)} of the load would stay on one side of a split, because one key is hot or the busy keys keep changing`
        : 'no split key was found, because the busy keys must stay in one range'
  return { status: 'blocked', rule: 'splitShare', measured, limit: SPLIT_SHARE_MIN, reason }
}

/** `key`, if a split there leaves part of the range on both sides. */
export function inside(
  { boundary: { start, end } }: RangeDescriptor,
  key: Uint8Array | null | undefined,
): Uint8Array | null {
  if (!key?.length) return null
  return (start === null || compareKeys(start, key) < 0) && (end === null || compareKeys(key, end) < 0) ? key : null
}
