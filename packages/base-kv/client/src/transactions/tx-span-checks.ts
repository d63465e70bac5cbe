/** Turns the scans of an attempt into span checks that list each key once. */
import { compareKeys, contains } from '@base-kv/base'
import { idOf, joinSpans, type ReadSpan } from './tx-spans.ts'

export interface SeenKey {
  readonly key: Uint8Array
  readonly revision: number
}

/** A span, and all stored keys that were found in it. */
export interface Seen extends ReadSpan {
  readonly keys: readonly SeenKey[]
}

/** No key has this revision, so a check that lists it fails. */
const CHANGED = Number.MAX_SAFE_INTEGER

/** Joins the scans that overlap or touch. If two of them disagree about a key, the joined check fails. */
export function joinScans(scans: readonly Seen[]): Seen[] {
  const byId = new Map<string, SeenKey>()
  for (const { key, revision } of scans.flatMap(({ keys }) => keys)) {
    const id = idOf(key)
    byId.set(id, { key, revision: (byId.get(id)?.revision ?? revision) === revision ? revision : CHANGED })
  }
  const all = [...byId.values()].sort((a, b) => compareKeys(a.key, b.key))
  for (const scan of scans) {
    const at = countBefore(all, scan.start) + scan.keys.length
    // The span has more keys than this scan has found, so another scan has seen one that this one has not.
    const surplus = all[at]
    if (surplus && contains(scan, surplus.key)) all[at] = { key: surplus.key, revision: CHANGED }
  }
  return joinSpans(scans).map(({ start, end }) => ({
    start,
    end,
    keys: all.slice(countBefore(all, start), end ? countBefore(all, end) : all.length),
  }))
}

function countBefore(sorted: readonly SeenKey[], key: Uint8Array): number {
  let low = 0
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1
    if (compareKeys((sorted[middle] as SeenKey).key, key) < 0) low = middle + 1
    else high = middle
  }
  return low
}
