/** Estimates where a database holds deleted data, and how much. LevelDB keeps no such statistic. */
import { keyBytes, keyText } from '../data/key-text.ts'
import type { EngineSlice } from '../engine.ts'

/** The first deletes of a batch are all measured. After that, one in SAMPLE_STRIDE stands for the others. */
const SAMPLE_FIRST = 8
const SAMPLE_STRIDE = 31
const SPANS_MAX = 4096

/** Keys are text with one character per byte. */
export interface DeletedSpan {
  first: string
  last: string
  /** Uncompressed size of the deleted keys and values. */
  bytes: number
  /** The reclaimer's checks since the first delete, and since the latest one. */
  age: number
  idle: number
}

export class DeletedSpans {
  readonly #prefixBytes: number
  readonly #valueBytes: (key: Uint8Array) => number
  readonly byPrefix = new Map<string, DeletedSpan>()

  /** Keys with the same first `prefixBytes` share a span. `valueBytes` gives the size of a key's stored value. */
  constructor(prefixBytes: number, valueBytes: (key: Uint8Array) => number) {
    this.#prefixBytes = prefixBytes
    this.#valueBytes = valueBytes
  }

  /** Counts the delete with this ordinal in its batch, before the batch is written. */
  count(key: Uint8Array, ordinal: number): void {
    let bytes = key.length
    if (ordinal < SAMPLE_FIRST) bytes += this.#valueBytes(key)
    else if ((ordinal - SAMPLE_FIRST) % SAMPLE_STRIDE === 0) bytes += SAMPLE_STRIDE * this.#valueBytes(key)
    const text = keyText(key)
    this.add(text, text, bytes)
  }

  add(first: string, last: string, bytes: number): void {
    const prefix = first.slice(0, this.#prefixBytes)
    const span = this.byPrefix.get(prefix)
    if (span === undefined) {
      if (this.byPrefix.size >= SPANS_MAX) this.#dropSmallerHalf()
      this.byPrefix.set(prefix, { first, last, bytes, age: 0, idle: 0 })
      return
    }
    if (first < span.first) span.first = first
    if (last > span.last) span.last = last
    span.bytes += bytes
    span.idle = 0
  }

  /** The spans of at least `bytesMin`, as JSON. */
  serialize(bytesMin: number): string {
    const spans = [...this.byPrefix.values()].filter(({ bytes }) => bytes >= bytesMin)
    return JSON.stringify(spans.map(({ first, last, bytes }) => [first, last, bytes]))
  }

  /**
   * Adds what `serialize` wrote.
   * @throws SyntaxError or TypeError for other text
   */
  restore(text: string): void {
    for (const [first, last, bytes] of JSON.parse(text) as unknown[][]) {
      const isSpan = typeof first === 'string' && typeof last === 'string' && first <= last
      if (isSpan && typeof bytes === 'number') this.add(first, last, bytes)
    }
  }

  #dropSmallerHalf(): void {
    const bySize = [...this.byPrefix].sort(([, a], [, b]) => a.bytes - b.bytes)
    for (const [prefix] of bySize.slice(0, SPANS_MAX / 2)) this.byPrefix.delete(prefix)
  }
}

export const sliceOf = ({ first, last }: DeletedSpan): EngineSlice => ({
  start: keyBytes(first),
  end: keyBytes(`${last}\0`),
})
