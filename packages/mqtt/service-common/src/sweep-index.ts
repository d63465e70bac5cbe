/**
 * An in-memory index of a range's keys, built as a side effect of garbage collection (sweeper.ts). Invariant: a published
 * index covers every key of the range, and may also cover deleted ones. New keys are added to both the published index and the
 * one being built. Only a complete, gapless pass replaces the index, which discards deleted keys. There is no index until the
 * first pass ends. Not replicated: each swept replica has its own.
 */
import { type Boundary, compareKeys, sameBytes } from '@base-kv/base'
import type { PathText } from '@base-kv/topics'

export interface SeenKey {
  readonly tenant: string
  readonly path: PathText
}

/**
 * Adds the keys that a step read.
 * @param next the start of the next step, or null at the end of the pass
 */
export type EndStep = (keys: Iterable<SeenKey>, next: Uint8Array | null) => void

export interface KeyIndex {
  add(key: SeenKey): void
}

interface Pass<T> {
  readonly index: T
  next: Uint8Array
}

const FIRST_KEY = new Uint8Array(0)

export const isFirstStep = (from: Uint8Array, { start }: Boundary): boolean =>
  compareKeys(from, start ?? FIRST_KEY) <= 0

export class SweepIndex<T extends KeyIndex> {
  readonly #make: () => T
  #known: T | null = null
  #pass: Pass<T> | null = null

  constructor(make: () => T) {
    this.#make = make
  }

  /** The published index, or null before the first complete pass. */
  get known(): T | null {
    return this.#known
  }

  /** Call when the range's keys were replaced or its boundary changed. */
  clear(): void {
    this.#known = this.#pass = null
  }

  /** Call for every new key. */
  add(key: SeenKey): void {
    this.#known?.add(key)
    this.#pass?.index.add(key)
  }

  /** Call before reading the keys that start at `from`. */
  step(from: Uint8Array, boundary: Boundary): EndStep {
    if (isFirstStep(from, boundary)) this.#pass = { index: this.#make(), next: from }
    const pass = this.#pass
    return (keys, next) => {
      // Ignore a step that belongs to another pass, predates `clear`, or would leave a gap.
      if (pass === null || pass !== this.#pass || !sameBytes(pass.next, from)) return
      for (const key of keys) pass.index.add(key)
      if (next !== null) {
        pass.next = next
        return
      }
      this.#known = pass.index
      this.#pass = null
    }
  }
}
