/** The generations of one store, oldest first, and how many bytes they hold. generation.ts says why there are several. */
import { assert } from '@base-kv/base'
import { Generation, newestChange } from './generation.ts'
import type { StoredValue } from './pair-meta.ts'

/** What a change costs in memory beside its key and value. */
export const CHANGE_OVERHEAD = 64
/** Of what is on disk so much is kept, in so many generations: a read looks into each. */
const KEPT_BYTES = 4 * 1024 * 1024
const KEPT_MAX = 6

export class WriteBuffer {
  #current = new Generation(1)
  #sealed: Generation[] = []
  /** Of the newest flushes, until `forget`: what was written just now is often read soon, and costs less from here. */
  #flushed: readonly Generation[] = []
  #pendingBytes = 0
  /** Ranges that have put something since their last `setApplied`. Nothing is sealed then: a flush would tear an entry apart. */
  openSteps = 0

  get current(): Generation {
    return this.#current
  }

  get pendingBytes(): number {
    return this.#pendingBytes
  }

  /** Whether the oldest generation must wait for database `log`. */
  get isBlocked(): boolean {
    return (this.#sealed[0] ?? this.#current).blockers > 0
  }

  get sealedCount(): number {
    return this.#sealed.length
  }

  /** Sequence of the newest generation that holds something; 0 when nothing waits. */
  get newestSequence(): number {
    return this.#current.isEmpty ? (this.#sealed.at(-1)?.sequence ?? 0) : this.#current.sequence
  }

  /** Everything not yet known to be on disk, oldest first, the current one last. */
  get alive(): readonly Generation[] {
    return this.#current.isEmpty ? this.#sealed : [...this.#sealed, this.#current]
  }

  get isEmpty(): boolean {
    return this.#sealed.length === 0 && this.#current.isEmpty
  }

  /** Only the engine knows anything. */
  get isBlank(): boolean {
    return this.isEmpty && this.#flushed.length === 0
  }

  /** What is on disk is not kept here any longer. */
  forget(): void {
    this.#flushed = []
  }

  /** Undefined: only the engine knows. */
  newestChange(slot: number, key: string): StoredValue | null | undefined {
    const change = this.#current.slots.get(slot)?.newest(key)
    if (change !== undefined) return change
    const waiting = newestChange(this.#sealed, slot, key)
    return waiting === undefined ? newestChange(this.#flushed, slot, key) : waiting
  }

  count(bytes: number): void {
    this.#current.bytes += bytes
    this.#pendingBytes += bytes
  }

  seal(): void {
    if (this.#current.isEmpty) return
    assert(this.openSteps === 0, 'an entry is applied and its position set in one turn')
    for (const slot of this.#current.slots.values()) slot.settle()
    this.#sealed.push(this.#current)
    this.#current = new Generation(this.#current.sequence + 1)
  }

  /** The oldest sealed generations, none of them blocked, up to about `bytesMax`. They stay until `drop`. */
  oldest(bytesMax: number): readonly Generation[] {
    let bytes = 0
    const end = this.#sealed.findIndex((generation, at) => {
      bytes += generation.bytes
      return generation.blockers > 0 || (bytes > bytesMax && at > 0)
    })
    return end < 0 ? [...this.#sealed] : this.#sealed.slice(0, end)
  }

  /** Their flush returned: the engine has them. */
  drop(flushed: readonly Generation[]): void {
    assert(
      flushed.every((generation, at) => this.#sealed[at] === generation),
      'generations are flushed in order',
    )
    this.#sealed = this.#sealed.slice(flushed.length)
    this.#flushed = newest([...this.#flushed, ...flushed])
    for (const generation of flushed) this.#pendingBytes -= generation.bytes
  }
}

/** As many of them as may be kept, one at least. */
function newest(flushed: readonly Generation[]): readonly Generation[] {
  let bytes = 0
  let from = flushed.length
  while (from > 0 && flushed.length - from < KEPT_MAX) {
    bytes += (flushed[from - 1] as Generation).bytes
    if (bytes > KEPT_BYTES && from < flushed.length) break
    from--
  }
  return flushed.slice(from)
}
