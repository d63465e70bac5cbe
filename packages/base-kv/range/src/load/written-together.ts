/**
 * Tracks keys that are written atomically, so that load splits avoid separating them: across ranges, such a command is
 * slower, or refused at level 1. It remembers the spans of the last few minutes' commands, with overlapping ones joined.
 */
import { compareKeys } from '@base-kv/base'

interface KeySpan {
  readonly first: Uint8Array
  readonly last: Uint8Array
}

/** A span is kept for one to two periods of this length. */
const AGE_MS = 600_000
/** Beyond this many spans, neighbours are joined, which also rules out splits between them. */
const SPANS_MAX = 32

export class WrittenTogether {
  /** Invariant: sorted, without overlap. */
  #young: KeySpan[] = []
  #old: readonly KeySpan[] = []
  #age = 0
  // The lowest and highest key of the command being applied. Its other keys are not kept.
  #first: Uint8Array | null = null
  #last: Uint8Array | null = null

  begin(): void {
    this.#first = null
    this.#last = null
  }

  writes(key: Uint8Array): void {
    if (this.#first === null || this.#last === null) {
      this.#first = key
      this.#last = key
    } else if (compareKeys(key, this.#first) < 0) this.#first = key
    else if (compareKeys(key, this.#last) > 0) this.#last = key
  }

  end(nowMs: number): void {
    if (this.#first === this.#last || this.#first === null || this.#last === null) return
    this.#advanceTo(nowMs)
    this.#add({ first: this.#first, last: this.#last })
  }

  /** Whether a split at `key` would separate keys that are written together. */
  isCutBy(key: Uint8Array, nowMs: number): boolean {
    this.#advanceTo(nowMs)
    return [this.#young, this.#old].some((spans) =>
      spans.some(({ first, last }) => compareKeys(first, key) < 0 && compareKeys(key, last) <= 0),
    )
  }

  #advanceTo(nowMs: number): void {
    const age = Math.floor(nowMs / AGE_MS)
    if (age === this.#age) return
    this.#old = age === this.#age + 1 ? this.#young : []
    this.#young = []
    this.#age = age
  }

  #add({ first, last }: KeySpan): void {
    const from = this.#young.findIndex((one) => compareKeys(one.last, first) >= 0)
    const at = from === -1 ? this.#young.length : from
    const known = this.#young[at]
    // Fast path: a known span nearly always covers this one.
    if (known && compareKeys(known.first, first) <= 0 && compareKeys(last, known.last) <= 0) return
    let after = at
    while (after < this.#young.length && compareKeys((this.#young[after] as KeySpan).first, last) <= 0) after++
    const joined = this.#young.slice(at, after)
    this.#young.splice(at, joined.length, {
      first: Uint8Array.from(joined[0] && compareKeys(joined[0].first, first) < 0 ? joined[0].first : first),
      last: Uint8Array.from(lastOf(joined, last)),
    })
    if (this.#young.length <= SPANS_MAX) return
    const [one, next] = this.#young.splice(0, 2) as [KeySpan, KeySpan]
    this.#young.unshift({ first: one.first, last: next.last })
  }
}

function lastOf(joined: readonly KeySpan[], last: Uint8Array): Uint8Array {
  const other = joined.at(-1)?.last
  return other && compareKeys(other, last) > 0 ? other : last
}
