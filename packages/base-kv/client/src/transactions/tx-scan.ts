/** A scan inside `transact`. It overlays the attempt's writes on the stored keys, and records the part that was read. */
import { type Boundary, compareKeys, contains, keyAfter, ownBytes } from '@base-kv/base'
import { revisionOf } from '../keys/entry.ts'
import { isEmptySpan, type KeyValue, type Scan, type ScanRange, SHORT_SCAN_KEYS } from '../keys/scan.ts'
import type { Seen, SeenKey } from './tx-span-checks.ts'
import { toKeySpan, toReadSpan } from './tx-spans.ts'
import type { BufferedWrite, TxWrites } from './tx-writes.ts'

export interface TxScanDeps {
  pages(range: ScanRange): AsyncIterable<KeyValue[]>
  /** Throws if the attempt has ended. */
  checkOpen(): void
  /** Throws if the attempt has scanned too much. */
  count(item: KeyValue): void
}

export class TxScan {
  readonly #scan: Scan
  /** The attempt's writes that the scan has not reached. The next one is last. */
  readonly #writes: BufferedWrite[]
  readonly #deps: TxScanDeps
  /** The part of the scan's span whose stored keys it has to read. */
  readonly #storedSpan: Boundary
  /** The part of `#storedSpan` that the function has seen, and the stored keys in it. */
  #seenSpan: Boundary | null = null
  readonly #seenKeys: SeenKey[] = []

  /** @param earlier the attempt's previous scan of the same span, in the same direction */
  constructor(scan: Scan, writes: TxWrites, earlier: TxScan | undefined, deps: TxScanDeps) {
    this.#scan = scan
    this.#storedSpan = earlier ? earlier.#unreplaced(writes) : scan.span
    this.#writes = writes
      .within(scan.span)
      .filter(({ key, op }) => !('delete' in op) || contains(this.#storedSpan, key))
    if (!scan.flags.reverse) this.#writes.reverse()
    this.#deps = deps
  }

  /** Null if the function has seen nothing. */
  seen(): Seen | null {
    const span = this.#seenSpan && toReadSpan(this.#seenSpan)
    return span && !isEmptySpan(span) ? { ...span, keys: this.#seenKeys } : null
  }

  async *items(): AsyncGenerator<KeyValue, void, undefined> {
    const { limit, flags } = this.#scan
    const span = this.#storedSpan
    let left = limit
    for await (const [key, stored, write] of this.#merged()) {
      this.#deps.checkOpen()
      if (stored) {
        this.#deps.count(stored)
        this.#seenKeys.push({ key, revision: revisionOf(stored) })
      }
      this.#seenSpan = flags.reverse ? { start: key, end: span.end } : { start: span.start, end: keyAfter(key) }
      const item = this.#item(key, stored, write)
      if (!item) continue
      yield item
      if (--left === 0) return
    }
    this.#deps.checkOpen()
    this.#seenSpan = span
  }

  /**
   * The span without its leading stored keys that the attempt has seen and then overwritten or deleted. A later scan skips
   * those, so that a loop that deletes the first key reads each key once.
   */
  #unreplaced(writes: TxWrites): Boundary {
    let span = this.#storedSpan
    for (const { key } of this.#seenKeys) {
      if (writes.find(key)?.needsStored !== false) break
      span = this.#scan.flags.reverse ? { ...span, end: key } : { ...span, start: keyAfter(key) }
    }
    return span
  }

  /** A key that the attempt has written has no metadata yet. */
  #item(key: Uint8Array, stored: KeyValue | undefined, write: BufferedWrite | undefined): KeyValue | undefined {
    const { keysOnly, metadata } = this.#scan.flags
    const value = write ? write.valueAfter(keysOnly ? undefined : stored?.value) : stored?.value
    if (!value) return undefined
    return { ...(metadata && !write && stored), key: ownBytes(key), value: keysOnly ? new Uint8Array() : value }
  }

  /** Each key that is stored or written, in the order of the scan. */
  async *#merged(): AsyncGenerator<[Uint8Array, KeyValue | undefined, BufferedWrite | undefined], void, undefined> {
    const writes = this.#writes
    const direction = this.#scan.flags.reverse ? -1 : 1
    for await (const stored of this.#stored()) {
      const order = (): number =>
        writes.length > 0 ? direction * compareKeys(writes.at(-1)?.key ?? stored.key, stored.key) : 1
      while (order() < 0) {
        const write = writes.pop() as BufferedWrite
        yield [write.key, undefined, write]
      }
      yield [stored.key, stored, order() === 0 ? writes.pop() : undefined]
    }
    for (const write of writes.reverse()) yield [write.key, undefined, write]
  }

  /** Reads short scans, which share the client's pipeline. */
  async *#stored(): AsyncGenerator<KeyValue, void, undefined> {
    const { limit: total, flags } = this.#scan
    // The attempt's deletes may hide as many stored keys.
    const limit = Math.min(SHORT_SCAN_KEYS, total + this.#writes.length)
    for (let rest = this.#storedSpan, count = limit; count === limit;) {
      count = 0
      for await (const page of this.#deps.pages({ ...toKeySpan(rest), ...flags, limit, metadata: true })) {
        const { key } = page.at(-1) as KeyValue
        rest = flags.reverse ? { ...rest, end: key } : { ...rest, start: keyAfter(key) }
        count += page.length
        yield* page
      }
    }
  }
}
