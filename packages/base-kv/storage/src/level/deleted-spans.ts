/** Estimates where a database holds deleted data, and how much. LevelDB keeps no such statistic. */
import { keyBytes, keyText } from '../data/key-text.ts'
import type { EngineSlice } from '../engine.ts'
import { PointReads, type PointSource } from '../point-reads.ts'
import { isReference } from '../values/reference.ts'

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
  readonly #stored: PointSource<Uint8Array> | null
  readonly #reads = new PointReads(() => performance.now())
  /** The keys to measure, each with the number of deletes that it stands for. */
  #samples = new Map<Uint8Array, { readonly weight: number; readonly isDelete: boolean }>()
  readonly byPrefix = new Map<string, DeletedSpan>()

  /**
   * Keys with the same first `prefixBytes` share a span.
   * @param stored null if the writer knows the size of what it deletes, and calls `add`
   */
  constructor(prefixBytes: number, stored: PointSource<Uint8Array> | null) {
    this.#prefixBytes = prefixBytes
    this.#stored = stored
  }

  /** Counts the delete with this ordinal in its batch. */
  count(key: Uint8Array, ordinal: number): void {
    const text = keyText(key)
    this.add(text, text, key.length)
    this.sample(key, ordinal, true)
  }

  /** Like `count`, for a key whose value is replaced by a reference. An earlier reference is an ordinary overwrite. */
  sample(key: Uint8Array, ordinal: number, isDelete = false): void {
    if (!this.#stored) return
    if (ordinal < SAMPLE_FIRST) this.#samples.set(Uint8Array.from(key), { weight: 1, isDelete })
    else if ((ordinal - SAMPLE_FIRST) % SAMPLE_STRIDE === 0)
      this.#samples.set(Uint8Array.from(key), { weight: SAMPLE_STRIDE, isDelete })
  }

  /**
   * Adds the values of the counted deletes. Their batch must be written after that.
   * @returns null if it has finished. It never fails: the engine alerts the scrubber, and the deletes need no estimate.
   */
  measure(): Promise<void> | null {
    const samples = this.#samples
    if (samples.size === 0 || !this.#stored) return null
    this.#samples = new Map()
    const add = (value: Uint8Array | undefined, key: Uint8Array): void => {
      const { weight = 0, isDelete } = samples.get(key) ?? {}
      if (value && (isDelete || !isReference(value))) this.add(keyText(key), keyText(key), weight * value.length)
    }
    try {
      return this.#reads.each(this.#stored, [...samples.keys()], add)?.catch(() => {}) ?? null
    } catch {
      return null
    }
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
