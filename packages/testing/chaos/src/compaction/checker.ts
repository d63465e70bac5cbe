/** Checks what reads, scans, backups and replicas returned against the model, and collects the violations. */
import type { Period } from '../silence.ts'
import type { KeyState, Model } from './model.ts'

const VIOLATIONS_MAX = 100

export class Checker {
  /** The first violation for each key and source. */
  readonly #violations = new Map<string, string>()
  readonly #model: Model
  readonly #onViolation: (text: string) => void

  constructor(model: Model, onViolation: (text: string) => void) {
    this.#model = model
    this.#onViolation = onViolation
  }

  get violations(): readonly string[] {
    return [...this.#violations.values()]
  }

  /** `source` names the read in messages. The read took effect at some instant of `period`. */
  checkKey(source: string, key: string, found: KeyState, period: Period): void {
    const violation = this.#model.check(key, found, period)
    if (violation) this.report(`${source} ${key}`, `${violation.kind} ${key} in ${source}: ${violation.detail}`)
  }

  /** Checks a complete listing of a span: a key that it omits must be absent in the model. */
  checkListing(
    source: string,
    items: ReadonlyMap<string, KeyState>,
    period: Period,
    keysInSpan: readonly string[] = this.#model.keys,
  ): void {
    for (const key of new Set([...keysInSpan, ...items.keys()])) {
      this.checkKey(source, key, items.get(key) ?? null, period)
    }
  }

  /** Records a violation, unless one with this `id` is already recorded. */
  report(id: string, text: string): void {
    if (this.#violations.has(id) || this.#violations.size >= VIOLATIONS_MAX) return
    this.#violations.set(id, text)
    this.#onViolation(text)
  }
}
