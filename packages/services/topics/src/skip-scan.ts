/**
 * The join of two sorted sequences, one of them on disk: keys that may be many, and paths of which a `Walk` can tell the
 * next one that is of interest. Where keys and walk are far apart the keys between are never read. The cost is that of
 * what matches and of the gaps, not of what is stored.
 */
import { compareKeys, prefixEnd } from '@base-kv/base'
import { type PathText, pathIn, textOfBytes } from './path-text.ts'

export interface Walk {
  /** Before everything of interest; null when nothing is. */
  readonly start: string | null
  /** Behind everything of interest; null when only the search tells. */
  readonly end: string | null
  /** Nearly all between start and end is of interest. */
  readonly isDense: boolean
  /** `from` itself if it is of interest; else a text behind it and before the next path that is; null when there is none. */
  next(from: PathText): string | null
}

type Pair = readonly [key: Uint8Array, value: Uint8Array, meta?: unknown]

/** Pairs in key order, in pages; an empty one is the end. */
export interface PairPages extends AsyncDisposable {
  /** The next `pairs` at most, from key `from` on if one is given: it lies behind all that came. */
  next(step: { readonly pairs: number; readonly from: Uint8Array | undefined }): Promise<readonly Pair[]>
}

export interface SkipScanOptions {
  /** Keys are this, a path, and perhaps more. */
  readonly prefix: Uint8Array
  readonly walk: Walk
  /** Where to begin; absent: at the start of the walk. `text` of a key and a zero behind it: behind that key. */
  readonly from?: string
  /** How much is wanted at once. */
  readonly most?: number
  /** Pairs read at once behind a jump: few when the next jump is near. */
  readonly first?: number
}

export interface Found {
  /** The key behind the prefix, one character a byte. */
  readonly text: string
  readonly path: PathText
  readonly value: Uint8Array
}

const FIRST_PAIRS = 8
/** Read at once as long as everything that is read matches. */
const MOST_PAIRS = 512
const MORE_TIMES = 8
/** What is found is handed out when it is so much. */
const HANDED_BYTES = 256 * 1024

/** What a search finds, in order, some of it at a time: one by one would cost more than to find it. */
export type Search = AsyncGenerator<readonly Found[], void, undefined>

/** @param open pairs from `start` (inclusive) to `end` */
export async function* skipScan(
  open: (start: Uint8Array, end: Uint8Array | null) => PairPages,
  { prefix, walk, from, most = MOST_PAIRS, first = FIRST_PAIRS }: SkipScanOptions,
): Search {
  let target = from ?? walk.start
  if (target === null) return
  const keyOf = (text: string): Uint8Array => Buffer.concat([prefix, Buffer.from(text, 'latin1')])
  await using pages = open(keyOf(target), walk.end === null ? prefixEnd(prefix) : keyOf(walk.end))
  // Of the path that was looked at last: many keys may share one.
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
    if (found.length >= most || bytes >= HANDED_BYTES) {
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

/**
 * Where the search goes on when it has come to the end of a range, which is `end`: null when nothing of interest can lie
 * behind it.
 */
export function beyondRange(end: Uint8Array | null, { prefix, walk }: SkipScanOptions): Uint8Array | null {
  const tenantEnd = prefixEnd(prefix)
  if (end === null || (tenantEnd !== null && compareKeys(end, tenantEnd) >= 0)) return null
  const path = pathIn(textOfBytes(end, prefix.length))
  // Cut by hand, at what is no path: nothing can be skipped.
  if (path === '') return end
  const next = walk.next(path)
  if (next === null) return null
  const key = Buffer.concat([prefix, Buffer.from(next, 'latin1')])
  return compareKeys(key, end) > 0 ? key : end
}
