/**
 * When to read which part of the expiry index. It covers the next two minutes, and keeps only the first and last position for
 * each tenth of a second, so its size does not depend on the number of keys.
 */
import { Lane } from '@base-kv/storage'

export const SLOT_MS = 100

/**
 * Why a part is read. Parts are joined only within one pass, so that an old entry does not widen each later part.
 * - `due`: its keys end now.
 * - `again`: its keys could not be deleted yet, or their ends are not known.
 * - `tidy`: other nodes delete its keys, so only outdated entries should be left.
 */
export type Pass = 'due' | 'again' | 'tidy'

/** The entries of one lane from position `first` to `last`, both included. */
export interface Stretch {
  readonly lane: string
  readonly pass: Pass
  first: string
  last: string
  /** Monotonic time. */
  dueMs: number
}

export const nameOf = ({ lane, pass }: Stretch): string => pass + lane

export class Agenda {
  /** The stretches whose time has come, by name and oldest first. The caller removes those that it begins to read. */
  readonly due = { ttls: new Map<string, Stretch>(), leases: new Map<string, Stretch>() }
  readonly #slots = new Map<number, Map<string, Stretch>>()
  /** All earlier slots are empty. */
  #nextSlot: number

  constructor(nowMs: number) {
    this.#nextSlot = Math.floor(nowMs / SLOT_MS)
  }

  /** Takes `stretch` over. */
  add(stretch: Stretch, isDue: boolean): void {
    const slot = Math.max(Math.ceil(stretch.dueMs / SLOT_MS), this.#nextSlot)
    join(isDue ? this.#dueFor(stretch) : this.#slots.getOrInsertComputed(slot, () => new Map()), stretch)
  }

  /** Moves the stretches whose time has come to `due`. */
  advance(nowMs: number): void {
    for (; this.#nextSlot * SLOT_MS <= nowMs; this.#nextSlot++) {
      for (const stretch of this.#slots.get(this.#nextSlot)?.values() ?? []) join(this.#dueFor(stretch), stretch)
      this.#slots.delete(this.#nextSlot)
    }
  }

  hasWorkBefore(timeMs: number): boolean {
    for (let slot = this.#nextSlot; slot * SLOT_MS <= timeMs; slot++) if (this.#slots.has(slot)) return true
    return this.due.ttls.size + this.due.leases.size > 0
  }

  #dueFor({ lane }: Stretch): Map<string, Stretch> {
    return lane.startsWith(Lane.leases) ? this.due.leases : this.due.ttls
  }
}

function join(stretches: Map<string, Stretch>, stretch: Stretch): void {
  const joined = stretches.getOrInsert(nameOf(stretch), stretch)
  if (stretch.first < joined.first) joined.first = stretch.first
  if (stretch.last > joined.last) joined.last = stretch.last
  joined.dueMs = Math.min(joined.dueMs, stretch.dueMs)
}
