/**
 * The recent moves of one store's balancers. They are gossiped, because a move is often undone by another store: the
 * range's next leader. conflicts.ts draws the conclusions.
 */
import type { RangeId } from '@base-kv/base'
import type { Effect } from './move-effect.ts'

export interface MoveRecord extends Effect {
  /** Class name. */
  readonly balancer: string
  readonly range: RangeId
  /** When the command was issued. */
  readonly atMs: number
  /** Present if the move undid one of a balancer that must give way. */
  readonly reversal?: Reversal
}

export interface Reversal {
  /** Class name. */
  readonly loser: string
  /** 1 at first; one more each time the conflict resumes after a suppression. */
  readonly round: number
  /** When the loser may try again. */
  readonly untilMs: number
}

/** How long a move is remembered, and a reversal after its suppression. Longer than range-merge waits by default. */
export const MOVE_MEMORY_MS = 1_800_000
/** A gossiped record arrives within this time, so the times of two stores' records are this uncertain. */
export const RECORD_DELAY_MS = 5_000
/** For each balancer, separately for its reversals and its other moves. Bounds the size of the gossiped report. */
const RECORDS_MAX = 24

export class MoveLog {
  /** Oldest first. */
  #records: readonly MoveRecord[] = []

  /** The records that are still remembered, oldest first. */
  at(nowMs: number): MoveRecord[] {
    return this.#records.filter(({ atMs, reversal }) => nowMs < (reversal?.untilMs ?? atMs) + MOVE_MEMORY_MS)
  }

  add(records: readonly MoveRecord[], nowMs: number): void {
    const counts = new Map<string, number>()
    const fits = ({ balancer, reversal }: MoveRecord): boolean => {
      const key = `${reversal !== undefined} ${balancer}`
      const count = (counts.get(key) ?? 0) + 1
      counts.set(key, count)
      return count <= RECORDS_MAX
    }
    const all = [...this.at(nowMs), ...records].sort((a, b) => a.atMs - b.atMs)
    this.#records = all.reverse().filter(fits).reverse()
  }

  /** Takes over another store's records, some of which may have come from this log. */
  inherit(records: readonly MoveRecord[], nowMs: number): void {
    const keyOf = ({ balancer, range, changes, reversal }: MoveRecord): string =>
      `${balancer} ${range} ${changes.join()} ${reversal?.round}`
    const isKnown = (record: MoveRecord): boolean =>
      this.#records.some((own) => keyOf(own) === keyOf(record) && Math.abs(own.atMs - record.atMs) < RECORD_DELAY_MS)
    this.add(
      records.filter((record) => !isKnown(record)),
      nowMs,
    )
  }

  remove(record: MoveRecord): void {
    this.#records = this.#records.filter((other) => other !== record)
  }

  clear(): void {
    this.#records = []
  }
}
