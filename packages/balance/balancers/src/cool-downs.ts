/**
 * Tracks when each range last changed, so that it is left alone until all nodes have seen the change. The range's leader
 * executes its moves, so the leader's gossiped time is the one that every node uses.
 */
import type { RangeId, StoreId } from '@base-kv/base'
import type { RouteEntry } from '@base-kv/landscape'
import type { Timestamps, View } from '@base-kv/runtime/internal'

interface Seen {
  readonly mark: string
  readonly changedMs: number
  /** The boundary version, and when it last rose. */
  readonly high: number
  readonly reshapedMs: number
  /** The voters as of the last change of the mark, and when this node saw them change. */
  readonly voters: readonly StoreId[]
  readonly movedMs: number
}

export type CoolDownState = ReadonlyMap<RangeId, Seen>

export interface CoolDownOptions {
  /** Whether a range that is seen for the first time is free to move, or starts a cool-down. */
  readonly firstSeen: 'isOver' | 'begins'
  /** A cool-down starts whenever this value changes. */
  readonly markOf: (entry: RouteEntry) => string
  /** Whether an operator's change ends the cool-downs that began before it. */
  readonly endsOnOperatorChange?: boolean
  /** The longest cool-down that will be queried. */
  readonly longestMs: number
}

const NEVER = Number.NEGATIVE_INFINITY
/** A local observation counts for this long, until the leader's report of it has arrived. */
const GOSSIP_MS = 5_000

/** The time of an event according to the leader, given when this node saw it. */
export function leadersTime(view: View, leader: StoreId, key: string, seenMs: number): number {
  const reported = view.timestamps?.get(leader)
  if (reported === undefined) return seenMs
  return view.nowMs - seenMs < GOSSIP_MS ? seenMs : (reported.get(key) ?? NEVER)
}

export class CoolDowns {
  static readonly none: CoolDownState = new Map()

  readonly state: CoolDownState
  /** The recent changes of the ranges led here. */
  readonly timestamps: Timestamps
  readonly #nowMs: number
  readonly #changedMs = new Map<RangeId, number>()
  readonly #reshaped = new Set<RangeId>()

  constructor(before: CoolDownState, view: View, options: CoolDownOptions) {
    const { firstSeen, markOf, endsOnOperatorChange, longestMs } = options
    const { route, landscape, nowMs, local } = view
    const state = new Map<RangeId, Seen>()
    const timestamps = new Map<string, number>()
    const agreed = (leader: StoreId, key: string, seenMs: number): number => {
      if (leader === local && nowMs - seenMs < longestMs) timestamps.set(key, seenMs)
      return leadersTime(view, leader, key, seenMs)
    }
    for (const [at, entry] of route.entries()) {
      const {
        id,
        ver: { high },
        config,
      } = entry.range
      const mark = markOf(entry)
      let seen = before.get(id) ?? {
        mark,
        changedMs: firstSeen === 'isOver' ? NEVER : nowMs,
        high,
        reshapedMs: NEVER,
        voters: config.voters,
        movedMs: NEVER,
      }
      if (seen.mark !== mark) {
        const { voters, movedMs } = seen
        const hasMoved = config.voters.some((store) => !voters.includes(store))
        seen = { ...seen, mark, changedMs: nowMs, voters: config.voters, movedMs: hasMoved ? nowMs : movedMs }
      }
      if (seen.high !== high) seen = { ...seen, high, reshapedMs: nowMs }
      state.set(id, seen)
      const changedMs = agreed(entry.store.id, id, seen.changedMs)
      const isWaived = endsOnOperatorChange && changedMs <= (view.waivedUntilMs?.get(id) ?? NEVER)
      if (nowMs - changedMs < longestMs && !isWaived) this.#changedMs.set(id, changedMs)
      const reshapedMs = agreed(entry.store.id, `${id}/b`, seen.reshapedMs)
      if (nowMs - reshapedMs >= longestMs) continue
      this.#reshaped.add(id)
      // The right half of a split is a new range, so only its boundary version shows the split.
      const right = route[at + 1]?.range
      if (right?.ver.high === high) this.#reshaped.add(right.id)
    }
    // During an election a range is missing from the route. Remember it as long as any store has a replica.
    const hidden = new Map<RangeId, Seen>()
    for (const [id, seen] of before) if (!state.has(id)) hidden.set(id, seen)
    for (const { ranges } of hidden.size > 0 ? landscape.stores : []) {
      for (const { id } of ranges) {
        const seen = hidden.get(id)
        if (seen !== undefined) state.set(id, seen)
      }
    }
    this.state = state
    this.timestamps = timestamps
    this.#nowMs = nowMs
  }

  /** Time until the range has been unchanged for `coolDownMs`; 0 if it has. */
  leftMs(range: RangeId, coolDownMs: number): number {
    return Math.max(0, (this.#changedMs.get(range) ?? NEVER) + coolDownMs - this.#nowMs)
  }

  /** Whether this node saw any range get a new voter within that time. */
  hasMovedWithin(ms: number): boolean {
    for (const { movedMs } of this.state.values()) if (this.#nowMs - movedMs < ms) return true
    return false
  }

  /** The ranges that were split or merged within the longest cool-down. */
  get reshaped(): ReadonlySet<RangeId> {
    return this.#reshaped
  }

  /** Time until the next cool-down ends; null if none is running. */
  waitMs(coolDownMs: number): number | null {
    let waitMs: number | null = null
    for (const range of this.#changedMs.keys()) {
      const leftMs = this.leftMs(range, coolDownMs)
      if (leftMs > 0) waitMs = Math.min(waitMs ?? leftMs, leftMs)
    }
    return waitMs
  }
}
