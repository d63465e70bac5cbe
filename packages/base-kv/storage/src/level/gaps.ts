/**
 * Lets scans jump over tombstones. LevelDB steps over each one until a compaction has carried it to the deepest level, so
 * every look at the head of a queue would pass all consumed jobs again.
 *
 * A *gap* is a span in which a scan has found many tombstones and no key. A long series of tombstones becomes a chain of
 * gaps, so a write in its midst ends only one of them, and the keys that are appended to a queue end none.
 *
 * Invariant: no gap holds a key of the database, or of the write in flight.
 */
import { keyBytes, keyText } from '../data/key-text.ts'
import type { EngineSlice } from '../engine.ts'
import { firstFrom } from '../first-from.ts'
import type { BatchKeys } from './batch-keys.ts'
import type { LevelDatabase, Run, RunRequest } from './level-database.ts'

const GAPS_MAX = 2048
/** A jump in the midst of a scan takes one more read, which a shorter chain is not worth. */
const JUMP_STRIDES_MIN = 16

/** Half-open. Keys are text with one character per byte. */
interface TextSpan {
  readonly start: string
  readonly end: string
}

interface Gap extends TextSpan {
  /** Its tombstones when it was found, in units of TOMBSTONE_STRIDE, rounded up. */
  readonly strides: number
  /** The number of the last read that found or used it. */
  usedAt: number
}

export class Gaps {
  readonly #database: Pick<LevelDatabase, 'readRun'>
  /** Sorted, and disjoint. */
  #gaps: Gap[] = []
  #readCount = 0
  #writing: BatchKeys | null = null
  /** For each read in progress, the writes that it may not see. */
  readonly #reads = new Set<BatchKeys[]>()

  constructor(database: Pick<LevelDatabase, 'readRun'>) {
    this.#database = database
  }

  /** Call it before a write of these keys starts, and `endWrite` after it. */
  beginWrite(keys: BatchKeys): void {
    this.#writing = keys
    for (const unseen of this.#reads) unseen.push(keys)
    this.#dropAt(keys)
  }

  endWrite(): void {
    this.#writing = null
  }

  /** `LevelDatabase.readRun`, which begins after any gaps and may end at one. The run may be empty and have a rest. */
  async readRun(request: RunRequest): Promise<Run> {
    const { reverse } = request
    const asked = { start: keyText(request.start), end: keyText(request.end) }
    this.#readCount++
    const part = this.#nextPart(asked, reverse)
    if (part.start >= part.end) return { pairs: [], rest: null }
    const isWhole = part.start === asked.start && part.end === asked.end
    const endsAtGap = reverse ? part.start > asked.start : part.end < asked.end
    const unseen = this.#writing ? [this.#writing] : []
    this.#reads.add(unseen)
    try {
      const run = await this.#database.readRun(isWhole ? request : { ...request, ...toSlice(part) })
      const borders = run.tombstones.map(keyText)
      // This joins the chain that follows, which otherwise would cost each scan a read of its own.
      if (endsAtGap && run.rest === null) borders.push(reverse ? part.start : part.end)
      if (borders.length > 0) this.#add(emptySpans(part, reverse, run, borders), unseen)
      if (!endsAtGap) return run
      const rest = reverse
        ? { start: request.start, end: run.rest?.end ?? keyBytes(part.start) }
        : { start: run.rest?.start ?? keyBytes(part.end), end: request.end }
      return { pairs: run.pairs, rest }
    } finally {
      this.#reads.delete(unseen)
    }
  }

  /** The part of a span to read next: from after the gaps at which it begins, up to the next chain that is worth a jump. */
  #nextPart(asked: TextSpan, reverse: boolean): TextSpan {
    const [near, far] = reverse ? (['end', 'start'] as const) : (['start', 'end'] as const)
    const isBefore = (a: string, b: string): boolean => (reverse ? a > b : a < b)
    const part = { ...asked }
    const chain = { start: '', end: '', strides: 0 }
    const first = this.#firstEndingAfter(asked[near])
    for (let at = reverse ? Math.min(first, this.#gaps.length - 1) : first; ; at += reverse ? -1 : 1) {
      const gap = this.#gaps[at]
      if (!gap || !isBefore(gap[near], asked[far])) return part
      if (!isBefore(part[near], gap[far])) continue
      if (!isBefore(part[near], gap[near])) {
        part[near] = gap[far]
        gap.usedAt = this.#readCount
        continue
      }
      if (gap[near] !== chain[far]) [chain[near], chain.strides] = [gap[near], 0]
      chain[far] = gap[far]
      chain.strides += gap.strides
      if (chain.strides >= JUMP_STRIDES_MIN) return { ...part, [far]: chain[near] }
    }
  }

  #firstEndingAfter(key: string): number {
    let low = 0
    for (let high = this.#gaps.length; low < high;) {
      const middle = (low + high) >> 1
      if ((this.#gaps[middle] as Gap).end <= key) low = middle + 1
      else high = middle
    }
    return low
  }

  #add(spans: readonly TextSpan[], unseen: readonly BatchKeys[]): void {
    if (spans.length === 0) return
    for (const { start, end } of spans) {
      const at = this.#firstEndingAfter(start)
      let overlapped = 0
      while ((this.#gaps[at + overlapped]?.start ?? AFTER_ALL) < end) overlapped++
      this.#gaps.splice(at, overlapped, { start, end, strides: 1, usedAt: this.#readCount })
    }
    for (const keys of unseen) this.#dropAt(keys)
    while (this.#gaps.length > GAPS_MAX) this.#shrink()
  }

  #dropAt(keys: BatchKeys): void {
    // The keys of a batch mostly lie between the same two gaps.
    let [from, to] = ['', '']
    for (let index = 0; index < keys.count && this.#gaps.length > 0; index++) {
      const key = keys.text(index)
      if (from <= key && key < to) continue
      const at = this.#firstEndingAfter(key)
      if ((this.#gaps[at]?.start ?? AFTER_ALL) <= key) this.#gaps.splice(at, 1)
      from = this.#gaps[at - 1]?.end ?? ''
      to = this.#gaps[at]?.start ?? AFTER_ALL
    }
  }

  /** Joins the gaps of chains in pairs. If that gains little, it also forgets the half that was used least recently. */
  #shrink(): void {
    const joined: Gap[] = []
    for (let at = 0; at < this.#gaps.length; at++) {
      const gap = this.#gaps[at] as Gap
      const next = this.#gaps[at + 1]
      const isChained = next?.start === gap.end
      joined.push(isChained ? join(gap, next) : gap)
      if (isChained) at++
    }
    const isEnough = joined.length <= (this.#gaps.length * 3) / 4
    const unused = new Set(isEnough ? [] : joined.toSorted((a, b) => a.usedAt - b.usedAt).slice(0, joined.length / 2))
    this.#gaps = joined.filter((gap) => !unused.has(gap))
  }
}

/** Sorts after every key. */
const AFTER_ALL = '\u0100'

const join = (a: Gap, b: Gap): Gap => ({
  start: a.start,
  end: b.end,
  strides: a.strides + b.strides,
  usedAt: Math.max(a.usedAt, b.usedAt),
})

const toSlice = ({ start, end }: TextSpan): EngineSlice => ({ start: keyBytes(start), end: keyBytes(end) })

/**
 * For each border that a run of `part` has passed, the span back to the pair or border before it.
 * @param borders in the order of the scan
 */
function emptySpans(part: TextSpan, reverse: boolean, { pairs, rest }: Run, borders: readonly string[]): TextSpan[] {
  const keys = pairs.map(([key]) => keyText(key))
  if (reverse) keys.reverse()
  const read = {
    start: rest && reverse ? keyText(rest.end) : part.start,
    end: rest && !reverse ? keyText(rest.start) : part.end,
  }
  const spans = borders.map((border, index): TextSpan => {
    const above = firstFrom(keys, border)
    if (reverse) return { start: border, end: lower(borders[index - 1] ?? part.end, keys[above] ?? AFTER_ALL) }
    return { start: higher(borders[index - 1] ?? part.start, above > 0 ? `${keys[above - 1]}\0` : ''), end: border }
  })
  return spans.filter(({ start, end }) => read.start <= start && start < end && end <= read.end)
}

const lower = (a: string, b: string): string => (a < b ? a : b)
const higher = (a: string, b: string): string => (a > b ? a : b)
