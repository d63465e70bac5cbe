/** Counts the pairs and bytes of a range by reading them. The engine's own figures are compressed and include garbage. */
import { keyText, type Pair, type RangeData, SizeSample } from '@base-kv/storage'

export interface SizeScan {
  /** False if the scan was stopped early; the counts then cover only the first pairs. */
  readonly isComplete: boolean
  readonly bytes: number
  readonly keys: number
  readonly largestPairBytes: number
  /** The key that halves the bytes; null with fewer than two pairs. */
  readonly middleKey: Uint8Array | null
}

const PAGE = { start: null, end: null, pageBytes: 64 * 1024, pagePairs: 500 }
/** Candidates for the middle key. When there are this many, every second one is dropped. */
const MARKS_MAX = 64

/**
 * Also rebuilds the range's sample if that can improve it.
 * @param shouldStop called before each page is counted, with the totals so far; it may delay the scan
 * @throws KvError Corrupt
 */
export async function scanSize(
  data: RangeData,
  shouldStop: (keys: number, bytes: number) => boolean | Promise<boolean>,
): Promise<SizeScan> {
  const sample = data.sample.isImprovable ? (data.sample = new SizeSample()) : null
  await using view = data.readView()
  await using iterator = view.scan('user', PAGE)
  let marks: { readonly key: Uint8Array; readonly offset: number }[] = []
  let markEveryBytes = 1
  let nextMark = 1
  let bytes = 0
  let keys = 0
  let largestPairBytes = 0
  let page = await iterator.next()
  for (; page.length > 0 && !(await shouldStop(keys, bytes)); page = await iterator.next()) {
    for (const [key, value] of page) {
      if (bytes >= nextMark) {
        if (marks.length === MARKS_MAX) {
          marks = marks.filter((_, i) => i % 2 === 1)
          markEveryBytes = bytes / marks.length
        }
        marks.push({ key: Uint8Array.from(key), offset: bytes })
        nextMark = bytes + markEveryBytes
      }
      bytes += key.length + value.length
      largestPairBytes = Math.max(largestPairBytes, key.length + value.length)
    }
    keys += page.length
    // A split, merge or snapshot replaces the sample.
    if (sample === data.sample) samplePage(data, page)
  }
  if (sample) sample.isComplete = page.length === 0
  const [middle] = marks.sort((a, b) => Math.abs(2 * a.offset - bytes) - Math.abs(2 * b.offset - bytes))
  return { isComplete: page.length === 0, bytes, keys, largestPairBytes, middleKey: middle?.key ?? null }
}

/** A chosen pair is read again, because it may have changed since the scan began. */
function samplePage(data: RangeData, page: readonly Pair[]): void {
  for (const [key, value] of page) {
    const name = keyText(key)
    if (!data.sample.wants(name, key.length + value.length)) continue
    const current = data.get('user', key)
    data.sample.set(name, current ? key.length + current.length : 0)
  }
}
