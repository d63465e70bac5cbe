/** The model of the key space: a history of writes per key, which decides what a read may return. */
import type { Period } from '../silence.ts'

/** What a read found: the version of a put, null if the key is absent, or bytes that no put wrote. */
export type KeyState = number | null | 'corrupt'

export interface Write {
  readonly key: string
  /** Unique across all keys; null for a delete. */
  readonly version: number | null
  readonly beginMs: number
  /** Infinite until acknowledged. A write with an unknown outcome may take effect at any later time. */
  ackMs: number
  /** The first acknowledgement of a write that began after this one was acknowledged. */
  supersededMs: number
}

export interface Violation {
  readonly kind: 'resurrected key' | 'stale value' | 'lost write' | 'unexpected value'
  readonly key: string
  readonly detail: string
}

/** Superseded writes are kept this long, which exceeds the lifetime of a read view. */
export const HISTORY_MS = 15 * 60_000

/** Every key starts as if it had been deleted. */
const initialWrite = (key: string): Write => ({
  key,
  version: null,
  beginMs: -Infinity,
  ackMs: -Infinity,
  supersededMs: Infinity,
})

export class Model {
  /** Each history is ordered by `beginMs`. */
  readonly #histories: Map<string, Write[]>
  #lastVersion = 0
  /** The histories are complete from this time on. */
  #horizonMs = -Infinity

  constructor(keys: Iterable<string>) {
    this.#histories = new Map(Array.from(keys, (key) => [key, [initialWrite(key)]]))
  }

  get keys(): readonly string[] {
    return [...this.#histories.keys()]
  }

  /** The number of writes in memory. */
  get size(): number {
    return [...this.#histories.values()].reduce((sum, history) => sum + history.length, 0)
  }

  /** Call before sending the write. Its outcome is unknown until `acknowledge` or `reject`. */
  begin(key: string, kind: 'put' | 'delete', nowMs: number): Write {
    const version = kind === 'put' ? ++this.#lastVersion : null
    const write: Write = { key, version, beginMs: nowMs, ackMs: Infinity, supersededMs: Infinity }
    this.#historyOf(key).push(write)
    return write
  }

  acknowledge(write: Write, nowMs: number): void {
    write.ackMs = nowMs
    const history = this.#historyOf(write.key)
    for (const earlier of history) {
      if (earlier.ackMs < write.beginMs) earlier.supersededMs = Math.min(earlier.supersededMs, nowMs)
    }
    this.#horizonMs = Math.max(this.#horizonMs, nowMs - HISTORY_MS)
    this.#histories.set(
      write.key,
      history.filter(({ supersededMs }) => supersededMs >= this.#horizonMs),
    )
  }

  /** The write was certainly not applied. */
  reject(write: Write): void {
    this.#histories.set(
      write.key,
      this.#historyOf(write.key).filter((other) => other !== write),
    )
  }

  /** The acknowledged write of this key that began last. */
  lastAcknowledged(key: string): Write {
    return this.#historyOf(key).findLast(({ ackMs }) => ackMs < Infinity) ?? initialWrite(key)
  }

  /** When the put that wrote `state` began; null if the history has no such put. */
  writtenAtMs(key: string, state: KeyState): number | null {
    if (state === null) return null
    return this.#historyOf(key).find(({ version }) => version === state)?.beginMs ?? null
  }

  /** Whether the history reaches back far enough to check a read of this period. */
  covers({ fromMs }: Period): boolean {
    return fromMs >= this.#horizonMs
  }

  /** @returns null if the key may have had this state at some instant of the period, or the model does not cover it */
  check(key: string, found: KeyState, period: Period): Violation | null {
    if (!this.covers(period)) return null
    const possible = this.#historyOf(key).filter(
      ({ beginMs, supersededMs }) => beginMs <= period.toMs && supersededMs >= period.fromMs,
    )
    if (possible.some(({ version }) => version === found)) return null
    const expected = [...new Set(possible.map(({ version }) => showState(version)))].join(' or ')
    const detail = `found ${showState(found)}, expected ${expected}`
    if (found === null) return { kind: 'lost write', key, detail }
    const current = possible.findLast(({ ackMs }) => ackMs < period.fromMs)
    const isOlder = found !== 'corrupt' && current !== undefined && this.#mayPrecede(key, found, current)
    if (!isOlder) return { kind: 'unexpected value', key, detail }
    return { kind: current.version === null ? 'resurrected key' : 'stale value', key, detail }
  }

  /** Whether `version` is an earlier put of the key than `write`, or may be one that was pruned. */
  #mayPrecede(key: string, version: number, write: Write): boolean {
    const beginMs = this.writtenAtMs(key, version)
    if (beginMs !== null) return beginMs < write.beginMs
    return version <= this.#lastVersion && write.beginMs > -Infinity
  }

  #historyOf(key: string): Write[] {
    return this.#histories.get(key) ?? [initialWrite(key)]
  }
}

export const showState = (state: KeyState): string =>
  state === null ? 'no value' : state === 'corrupt' ? 'corrupt bytes' : `version ${state}`
