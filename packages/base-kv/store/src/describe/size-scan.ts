/**
 * Counts the pairs and bytes of a range by reading them. The engine's own sizes are compressed and include garbage.
 *
 * Each chunk has its own read view. A paced scan can last minutes, and while a view is open every write must first log the value
 * that it replaces. The counts may therefore include writes made during the scan.
 */
import { keyAfter } from '@base-kv/base'
import { keyText, type Pair, type RangeData, type RangeView, SizeSample } from '@base-kv/storage'

export interface SizeScan {
  /** False if the scan was stopped early; the counts then cover only the first pairs. */
  readonly isComplete: boolean
  readonly bytes: number
  readonly keys: number
  readonly largestPairBytes: number
  /** The key that halves the bytes; null with fewer than two pairs. */
  readonly middleKey: Uint8Array | null
}

interface Chunk {
  readonly pairs: readonly Pair[]
  /** Where the next chunk starts; null after the last one. */
  readonly next: Uint8Array | null
  /** The range's last key. Only a first chunk that is not the last has it. */
  readonly lastKey?: Uint8Array | undefined
}

const PAGE = { pageBytes: 64 * 1024, pagePairs: 500 }
const CHUNK_BYTES = 128 * 1024
const CHUNK_PAIRS = 1_000
/** Candidates for the middle key. When there are this many, every second one is dropped. */
const MARKS_MAX = 64

/**
 * Also rebuilds the range's sample if that can improve it.
 * @param shouldStop called between two chunks, with the totals so far; it may delay the scan
 * @throws KvError Corrupt
 */
export async function scanSize(
  data: RangeData,
  shouldStop: (keys: number, bytes: number) => boolean | Promise<boolean>,
): Promise<SizeScan> {
  const sample = data.sample.isImprovable ? (data.sample = new SizeSample()) : null
  let marks: { readonly key: Uint8Array; readonly offset: number }[] = []
  let markEveryBytes = 1
  let nextMark = 1
  let bytes = 0
  let keys = 0
  let largestPairBytes = 0
  let start: Uint8Array | null = null
  let end: Uint8Array | null = null
  do {
    const { pairs, next, lastKey }: Chunk = await readChunk(data, start, end)
    start = next
    // Stopping at the present last key keeps the scan from following ascending inserts. The sample already has those.
    if (lastKey) end = keyAfter(lastKey)
    for (const [key, value] of pairs) {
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
    keys += pairs.length
    // A split, merge or snapshot replaces the sample.
    if (sample === data.sample) samplePairs(data, pairs)
  } while (start !== null && !(await shouldStop(keys, bytes)))
  const isComplete = start === null
  if (isComplete && sample === data.sample) data.completeSample(sample)
  const [middle] = marks.sort((a, b) => Math.abs(2 * a.offset - bytes) - Math.abs(2 * b.offset - bytes))
  return { isComplete, bytes, keys, largestPairBytes, middleKey: middle?.key ?? null }
}

async function lastKeyOf(view: RangeView): Promise<Uint8Array | undefined> {
  await using iterator = view.scan('user', { start: null, end: null, reverse: true, pagePairs: 1 })
  return (await iterator.next())[0]?.[0]
}

async function readChunk(data: RangeData, start: Uint8Array | null, end: Uint8Array | null): Promise<Chunk> {
  await using view = data.readView()
  await using iterator = view.scan('user', { ...PAGE, start, end })
  const pairs: Pair[] = []
  let bytes = 0
  for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) {
    for (const pair of page) {
      if (bytes >= CHUNK_BYTES || pairs.length >= CHUNK_PAIRS)
        return { pairs, next: pair[0], lastKey: start === null ? await lastKeyOf(view) : undefined }
      pairs.push(pair)
      bytes += pair[0].length + pair[1].length
    }
  }
  return { pairs, next: null }
}

/** A chosen pair is read again, because it may have changed since its chunk was read. */
function samplePairs(data: RangeData, pairs: readonly Pair[]): void {
  for (const [key, value] of pairs) {
    const name = keyText(key)
    if (!data.sample.wants(name, key.length + value.length)) continue
    const current = data.get('user', key)
    data.sample.set(name, current ? key.length + current.length : 0)
  }
}
