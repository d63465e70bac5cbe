/**
 * Finds the keys that a command will read, by running it on a writer that discards its writes. A key that is not loaded yet
 * appears absent, so a command whose reads depend on each other needs several runs.
 */
import { type Key, keyText, type StoredValue, storedBytes } from '@base-kv/storage'
import type { Coprocessor, RangeReader, RangeWriter } from './coprocessor.ts'

/**
 * A later run may add this many keys for each that the command has read before. A loop that skips absent keys, such as the
 * search for a queue's next message, would otherwise have thousands of keys loaded that the command never reads.
 */
const GROWTH = 3
const ENOUGH_KEYS = new Error('the rehearsal has found enough keys')

export interface RehearsalDeps {
  readonly coprocessor: Coprocessor
  readonly range: Pick<RangeReader, 'boundary' | 'level' | 'floor'>
}

/** A key's value, or null if it is not loaded. */
export type Peek = (key: string, mayOmitValue?: boolean) => StoredValue | undefined | null

export class Rehearsal {
  readonly #kind: number
  readonly #body: Uint8Array
  readonly #deps: RehearsalDeps
  /** The keys that the runs so far have read, loaded or not. */
  readonly #seen = new Set<string>()

  constructor(kind: number, body: Uint8Array, deps: RehearsalDeps) {
    this.#kind = kind
    this.#body = body
    this.#deps = deps
  }

  /**
   * @param readsMax ends the run early
   * @returns the keys to load before the next run; none if there is no need for one
   */
  run(peek: Peek, readsMax = Infinity): string[] {
    const deps = this.#deps
    const seen = this.#seen
    const missing: string[] = []
    const written = new Map<string, StoredValue | undefined>()
    let reads = 0
    // Until a value has been read, the keys are those that the command names itself, and are certain to be needed.
    let hasReadValue = false
    const missingMax = Math.max(1, seen.size) * GROWTH
    const getStored = (key: Key, mayOmitValue?: boolean): StoredValue | undefined => {
      const name = keyText(key)
      if (written.has(name)) return written.get(name)
      if (++reads > readsMax) throw ENOUGH_KEYS
      const value = peek(name, mayOmitValue)
      hasReadValue ||= Boolean(value)
      if (value === null && !seen.has(name)) missing.push(name)
      seen.add(name)
      if (hasReadValue && missing.length >= Math.max(missingMax, seen.size - missing.length)) throw ENOUGH_KEYS
      return value ?? undefined
    }
    const writer: RangeWriter = {
      ...deps.range,
      getStored,
      get(key) {
        const stored = getStored(key)
        return stored && storedBytes(stored)
      },
      put: (key, value) => void written.set(keyText(key), value),
      delete: (key) => void written.set(keyText(key), undefined),
      unindex: (key) => void getStored(key, true),
      putLate() {},
      expireIdempotencyRecord() {},
      late: () => undefined,
      afterCommit() {},
    }
    try {
      deps.coprocessor.rehearse?.(this.#kind, this.#body, writer)
    } catch {
      // Keys that only appear absent can break any invariant. A real error occurs again when the command is applied.
    }
    return missing
  }
}
