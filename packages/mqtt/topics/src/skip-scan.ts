/**
 * A merge join of the sorted keys on disk with the paths that a `Walk` accepts. The scan seeks over keys that cannot match, so
 * its cost depends on the number of matches and gaps, not on the amount of data.
 */
import { compareKeys, prefixEnd } from '@base-kv/base'
import { type PathText, pathIn, textOfBytes } from './path-text.ts'

export interface Walk {
  /** A lower bound of all matches, or null if nothing can match. */
  readonly start: string | null
  /** An exclusive upper bound of all matches, or null if unknown. */
  readonly end: string | null
  /** Nearly every path between `start` and `end` matches. */
  readonly isDense: boolean
  /** Returns `from` if it matches, otherwise a greater lower bound of the next match, or null if there is none. */
  next(from: PathText): string | null
}

type Pair = readonly [key: Uint8Array, value: Uint8Array, meta?: unknown]

/** Pages of pairs in key order. An empty page ends the scan. */
export interface PairPages extends AsyncDisposable {
  /** Returns at most `pairs` pairs. `from`, if given, is a key to seek to, after all keys returned so far. */
  next(step: { readonly pairs: number; readonly from: Uint8Array | undefined }): Promise<readonly Pair[]>
}

export interface SkipScanOptions {
  /** A key consists of this prefix, a path and an optional suffix. */
  readonly prefix: Uint8Array
  readonly walk: Walk
  /** Inclusive start; defaults to the start of the walk. To resume after a key, pass its `text` with a zero byte appended. */
  readonly from?: string
  /** The preferred number of results per batch. */
  readonly most?: number
  /** Pairs to read after a seek. Use few if another seek is likely to follow. */
  readonly first?: number
  /** While it returns true, each read yields a batch. Its last entry shows how far the scan has come, and has an empty value unless it matches. */
  readonly isLate?: () => boolean
}

export interface Found {
  /** The key without the prefix, as Latin-1. */
  readonly text: string
  readonly path: PathText
  readonly value: Uint8Array
}

const FIRST_PAIRS = 8
/** The page size grows to this while everything matches. */
const MOST_PAIRS = 512
const MORE_TIMES = 8
/** A batch is yielded once it has this many bytes. */
const HANDED_BYTES = 256 * 1024

/** Results in key order. They are batched because yielding one costs more than finding it. */
export type Search = AsyncGenerator<readonly Found[], void, undefined>

/** @param open scans from `start` (inclusive) to `end` (exclusive) */
export async function* skipScan(
  open: (start: Uint8Array, end: Uint8Array | null) => PairPages,
  { prefix, walk, from, most = MOST_PAIRS, first = FIRST_PAIRS, isLate }: SkipScanOptions,
): Search {
  let target = from ?? walk.start
  if (target === null) return
  const keyOf = (text: string): Uint8Array => Buffer.concat([prefix, Buffer.from(text, 'latin1')])
  await using pages = open(keyOf(target), walk.end === null ? prefixEnd(prefix) : keyOf(walk.end))
  // The last path checked. Many keys may share it.
  let path = ''
  let next: string | null = null
  let pairs = walk.isDense ? Math.min(most, MOST_PAIRS) : first
  let found: Found[] = []
  let bytes = 0
  search: for (let jump: Uint8Array | undefined; ;) {
    const page = await pages.next({ pairs, from: jump })
    if (page.length === 0) break
    let text = ''
    let matching = 0
    for (const [key, value] of page) {
      text = textOfBytes(key, prefix.length)
      if (text < target) continue
      if (!text.startsWith(path) || path === '') {
        path = pathIn(text)
        next = walk.next(path)
        if (next === null) break search
      }
      if (next === path) {
        matching++
        found.push({ text, path, value })
        bytes += value.length
      } else target = next ?? target
    }
    const isDue = isLate?.() === true
    if (isDue && found.at(-1)?.text !== text) found.push({ text, path: pathIn(text), value: new Uint8Array(0) })
    if (isDue || found.length >= most || bytes >= HANDED_BYTES) {
      yield found
      found = []
      bytes = 0
    }
    jump = text < target ? keyOf(target) : undefined
    if (jump !== undefined) pairs = first
    else if (matching === page.length) pairs = Math.min(pairs * MORE_TIMES, MOST_PAIRS)
  }
  if (found.length > 0) yield found
}

/** The key at which a search continues after a range that ends at `end`, or null if no later key can match. */
export function beyondRange(end: Uint8Array | null, { prefix, walk }: SkipScanOptions): Uint8Array | null {
  const tenantEnd = prefixEnd(prefix)
  if (end === null || (tenantEnd !== null && compareKeys(end, tenantEnd) >= 0)) return null
  const path = pathIn(textOfBytes(end, prefix.length))
  // A manual split at a key that is not a path: nothing can be skipped.
  if (path === '') return end
  const next = walk.next(path)
  if (next === null) return null
  const key = Buffer.concat([prefix, Buffer.from(next, 'latin1')])
  return compareKeys(key, end) > 0 ? key : end
}
