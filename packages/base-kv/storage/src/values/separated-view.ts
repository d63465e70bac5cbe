/** A read view that resolves references, and keeps their files on the disk until it is closed. */
import type { EngineIterator, EngineView, IterateOptions, Pair, Step } from '../engine.ts'
import type { PointReads, PointSource } from '../point-reads.ts'
import { decodeReference, isReference, type Reference } from './reference.ts'
import type { Pin, ValueFiles } from './value-files.ts'

const PAGE_BYTES = 64 * 1024
const PAGE_PAIRS = 1000
/** A wrong estimate then costs little, whichever way it is wrong. */
const REQUESTED_PAIRS_MIN = 32

export interface SeparatedViewDeps {
  readonly files: ValueFiles
  readonly reads: PointReads
  /** The mean size of the pairs in the database's latest page, if that had references; otherwise 0. */
  readonly estimate: { pairBytes: number }
}

export class SeparatedView implements EngineView {
  readonly load?: (key: Uint8Array) => Promise<Uint8Array | undefined>
  readonly #inner: EngineView
  readonly #deps: SeparatedViewDeps
  readonly #pin: Pin

  constructor(inner: EngineView, deps: SeparatedViewDeps) {
    this.#inner = inner
    this.#deps = deps
    this.#pin = deps.files.pin()
    if (inner.load) this.load = (key) => this.#load(key)
  }

  get undoLog(): EngineView['undoLog'] {
    return this.#inner.undoLog
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const stored = this.#inner.get(key)
    return stored && isReference(stored) ? this.#deps.files.read(decodeReference(key, stored), this.#pin) : stored
  }

  iterate(options: IterateOptions): EngineIterator {
    const inner = this.#inner.iterate(options)
    if (options.keysOnly || options.keepsReferences) return inner
    return new ResolvingIterator(inner, options, this.#pin, this.#deps)
  }

  close(): Promise<void> {
    return this.#inner.close().finally(() => this.#deps.files.unpin(this.#pin))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #load(key: Uint8Array): Promise<Uint8Array | undefined> {
    const stored = await this.#inner.load?.(key)
    if (!stored || !isReference(stored)) return stored
    return this.#deps.files.load(decodeReference(key, stored), 'scan', this.#pin)
  }
}

/** Divides the engine's pages further, because it has counted only the bytes of the references. */
class ResolvingIterator implements EngineIterator {
  readonly #inner: EngineIterator
  readonly #options: IterateOptions
  readonly #pin: Pin
  readonly #deps: SeparatedViewDeps
  #rest: readonly Pair[] = []

  constructor(inner: EngineIterator, options: IterateOptions, pin: Pin, deps: SeparatedViewDeps) {
    this.#inner = inner
    this.#options = options
    this.#pin = pin
    this.#deps = deps
  }

  async next({ from, pairs = this.#options.pagePairs ?? PAGE_PAIRS }: Step = {}): Promise<readonly Pair[]> {
    const { pageBytes = PAGE_BYTES } = this.#options
    const { estimate } = this.#deps
    const fitting = Math.max(REQUESTED_PAIRS_MIN, Math.ceil(pageBytes / estimate.pairBytes) + 1)
    const isRead = from !== undefined || this.#rest.length === 0
    const stored = isRead ? await this.#inner.next({ from, pairs: Math.min(pairs, fitting) }) : this.#rest
    this.#rest = []
    if (isRead && !stored.some(([, value]) => isReference(value))) {
      if (stored.length > 0) estimate.pairBytes = 0
      return stored
    }
    const page: Pair[] = []
    const references = new Map<Reference, number>()
    let bytes = 0
    for (const pair of stored) {
      if (page.length > 0 && (bytes >= pageBytes || page.length >= pairs)) break
      const reference = isReference(pair[1]) ? decodeReference(pair[0], pair[1]) : null
      if (reference) references.set(reference, page.length)
      bytes += reference?.size ?? pair[1].length
      page.push(pair)
    }
    this.#rest = stored.slice(page.length)
    estimate.pairBytes = bytes / page.length
    await this.#resolve(page, references)
    return page
  }

  close(): Promise<void> {
    return this.#inner.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #resolve(page: Pair[], positions: ReadonlyMap<Reference, number>): Promise<void> | null {
    const { files, reads } = this.#deps
    return reads.each(recordsIn(files, this.#pin), [...positions.keys()], (record, reference) => {
      const at = positions.get(reference) as number
      page[at] = [(page[at] as Pair)[0], record as Uint8Array]
    })
  }
}

export const recordsIn = (files: ValueFiles, pin?: Pin): PointSource<Reference> => ({
  get: (reference) => files.read(reference, pin),
  load: (reference) => files.load(reference, 'scan', pin),
})
