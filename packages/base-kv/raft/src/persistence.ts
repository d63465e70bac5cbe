/**
 * Tracks the durable log prefix and hard state while several writes are in flight.
 *
 * A truncation can replace entries whose write is still in flight, and that write's completion must not mark the
 * replacements durable. A truncation therefore lowers `last` of every write in flight, and a completion raises `stable`
 * only that far. This avoids the ABA problem without comparing terms.
 */
import { assert } from '@base-kv/base'
import type { Member } from './types.ts'

interface Write {
  readonly id: number
  /** The log is durable up to this index once the write completes. Lowered by later truncations. */
  last: number
  readonly term: number
  readonly vote: Member | null
}

export class Persistence {
  /** Writes in flight, in ID order. */
  private writes: Write[] = []
  private newestId = 0
  /** Invariant: the durable log equals the log in memory up to here. */
  stable: number
  /** The hard state on disk. */
  term: number
  vote: Member | null

  constructor(stable: number, term: number, vote: Member | null) {
    this.stable = stable
    this.term = term
    this.vote = vote
  }

  get idle(): boolean {
    return this.writes.length === 0
  }

  begin(last: number, term: number, vote: Member | null): number {
    this.newestId++
    this.writes.push({ id: this.newestId, last, term, vote })
    return this.newestId
  }

  /**
   * Completes write `id` and all earlier ones.
   * @returns false if they had already completed
   */
  done(id: number): boolean {
    assert(id <= this.newestId, () => `write ${id} was never started`)
    let hasCompleted = false
    while (this.writes.length > 0 && (this.writes[0] as Write).id <= id) {
      const write = this.writes.shift() as Write
      this.stable = Math.max(this.stable, write.last)
      this.term = write.term
      this.vote = write.vote
      hasCompleted = true
    }
    return hasCompleted
  }

  truncated(from: number): void {
    this.stable = Math.min(this.stable, from - 1)
    for (const write of this.writes) write.last = Math.min(write.last, from - 1)
  }

  /** Records that a durable snapshot replaced the log. */
  reset(index: number): void {
    this.stable = index
    for (const write of this.writes) write.last = index
  }
}
