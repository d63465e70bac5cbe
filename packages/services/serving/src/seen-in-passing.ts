/**
 * What is known of all keys of a range because somebody goes through them anyway, to clear away (sweeper.ts). It is kept as keys
 * come, and replaced by each whole pass, which forgets what has gone. Until the first one has come to its end nobody knows it.
 * Beside the state: each replica that is swept has its own.
 */
import { type Boundary, compareKeys, sameBytes } from '@base-kv/base'
import type { PathText } from '@base-kv/topics'

export interface SeenKey {
  readonly tenant: string
  readonly path: PathText
}

/** Takes in what a step has read. @param next where the pass goes on; null: it has come to its end */
export type EndStep = (keys: Iterable<SeenKey>, next: Uint8Array | null) => void

interface Picture {
  add(key: SeenKey): void
}

interface Pass<T> {
  readonly picture: T
  next: Uint8Array
}

const FIRST_KEY = new Uint8Array(0)

export const isFirstStep = (from: Uint8Array, { start }: Boundary): boolean =>
  compareKeys(from, start ?? FIRST_KEY) <= 0

export class SeenInPassing<T extends Picture> {
  readonly #make: () => T
  #known: T | null = null
  #pass: Pass<T> | null = null

  constructor(make: () => T) {
    this.#make = make
  }

  /** Of all keys, and perhaps of some that have gone. */
  get known(): T | null {
    return this.#known
  }

  /** Other keys are here than before. */
  clear(): void {
    this.#known = this.#pass = null
  }

  /** A key that comes. */
  add(key: SeenKey): void {
    this.#known?.add(key)
    this.#pass?.picture.add(key)
  }

  /** Before the keys from `from` on are read. */
  step(from: Uint8Array, boundary: Boundary): EndStep {
    if (isFirstStep(from, boundary)) this.#pass = { picture: this.#make(), next: from }
    const pass = this.#pass
    return (keys, next) => {
      // What another pass has read, or read of other keys, is worth nothing.
      if (pass === null || pass !== this.#pass || !sameBytes(pass.next, from)) return
      for (const key of keys) pass.picture.add(key)
      if (next !== null) {
        pass.next = next
        return
      }
      this.#known = pass.picture
      this.#pass = null
    }
  }
}
