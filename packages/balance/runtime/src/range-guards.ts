/**
 * Tracks the ranges that must not get a command: one is in flight, failed recently, or succeeded but is not yet
 * visible in the landscape. A change of members or boundary is visible once the range's version has risen; a leader
 * transfer, once its term has.
 */
import type { RangeId, StoreId, Term } from '@base-kv/base'
import {
  type Command,
  isNewerVersion,
  type Landscape,
  type RangeVersion,
  type RouteEntry,
  rangesOf,
  storeOf,
} from '@base-kv/landscape'
import { FailedReplicas } from './failed-replicas.ts'
import { countText } from './quantities.ts'

export interface Obstacle {
  readonly verdict: 'busy' | 'stale' | 'backingOff'
  readonly why: string
  /** Time until the obstacle expires; null if it takes an event. */
  readonly leftMs: number | null
}

/** The read-only side, for evaluations. */
export interface GuardedRanges {
  /** @param entry the command's range */
  obstacle(balancer: string, command: Command, entry: RouteEntry, nowMs: number): Obstacle | null
  /** Whether the balancer's last command on the range failed. */
  hasFailed(balancer: string, range: RangeId): boolean
  /** The ranges on which the balancer is backing off. */
  backingOff(balancer: string, nowMs: number): ReadonlySet<RangeId>
  readonly newcomers: Pick<FailedReplicas, 'at'>
  /** Time until the next back-off ends; null if there is none. */
  waitMs(nowMs: number): number | null
}

interface Accepted {
  readonly term: Term
  readonly reached: RangeVersion | undefined
  readonly nowMs: number
}

/** Consecutive failures of one balancer on one range. */
export interface Failure {
  readonly balancer: string
  readonly why: string
  readonly range: RangeId
  readonly count: number
  readonly untilMs: number
}

const BACK_OFF_MAX_MS = 60_000
/** A new leader that is not visible by then was never elected. */
const TRANSFER_SHOWS_WITHIN_MS = 30_000

export class RangeGuards implements GuardedRanges {
  readonly newcomers = new FailedReplicas()
  readonly #busy = new Set<RangeId>()
  /** The version after the last command. Like the maps below, it covers only ranges that this store hosts. */
  readonly #reached = new Map<RangeId, RangeVersion>()
  /** The term in which leadership was transferred. */
  readonly #transfers = new Map<RangeId, { readonly term: Term; readonly untilMs: number }>()
  readonly #failures = new Map<string, Failure>()
  readonly #retryMs: number
  #inFlight = 0
  #copying = 0

  /** @param retryMs back-off after the first failure; each further failure doubles it */
  constructor(retryMs: number) {
    this.#retryMs = retryMs
  }

  /** The number of commands in flight. */
  get underWay(): number {
    return this.#inFlight
  }

  /** Those of them that may be copying data. */
  get copying(): number {
    return this.#copying
  }

  obstacle(balancer: string, command: Command, { range }: RouteEntry, nowMs: number): Obstacle | null {
    const busy = rangesOf(command).find((id) => this.#busy.has(id))
    if (busy !== undefined)
      return { verdict: 'busy', why: `a change of range ${busy} is still in progress`, leftMs: null }
    for (const { id, ver } of versionsOf(command)) {
      const reached = this.#reached.get(id)
      if (reached === undefined || !isNewerVersion(reached, ver)) continue
      const why = `range ${id} has just changed, and has not reported its new state yet`
      return { verdict: 'stale', why, leftMs: null }
    }
    const transfer = this.#transfers.get(command.range)
    if (transfer !== undefined && range.term <= transfer.term && nowMs < transfer.untilMs) {
      const why = 'the new leader has not reported yet'
      return { verdict: 'stale', why, leftMs: transfer.untilMs - nowMs }
    }
    const failures = this.#failures.get(keyOf(balancer, command.range))
    if (failures !== undefined && nowMs < failures.untilMs) {
      return {
        verdict: 'backingOff',
        why: `it will be retried after a pause, because ${countText(failures.count, 'attempt')} did not complete`,
        leftMs: failures.untilMs - nowMs,
      }
    }
    return null
  }

  hasFailed(balancer: string, range: RangeId): boolean {
    return this.#failures.has(keyOf(balancer, range))
  }

  backingOff(balancer: string, nowMs: number): ReadonlySet<RangeId> {
    const all = [...this.#failures].filter(
      ([key, { range, untilMs }]) => key === keyOf(balancer, range) && nowMs < untilMs,
    )
    return new Set(all.map(([, { range }]) => range))
  }

  waitMs(nowMs: number): number | null {
    const pausesMs = [...this.#failures.values()].map(({ untilMs }) => untilMs - nowMs).filter((ms) => ms > 0)
    const waits = [...pausesMs, this.newcomers.waitMs(nowMs)].filter((ms) => ms !== null)
    return waits.length > 0 ? Math.min(...waits) : null
  }

  /** The back-offs in effect. */
  failures(nowMs: number): Failure[] {
    return [...this.#failures.values()].filter(({ untilMs }) => nowMs < untilMs)
  }

  begin(command: Command): void {
    for (const id of rangesOf(command)) this.#busy.add(id)
    this.#inFlight++
    if (mayCopy(command)) this.#copying++
  }

  /** `term` is the range's term when the command was issued; `reached` is its version now, if known. */
  accepted(balancer: string, command: Command, { term, reached, nowMs }: Accepted): void {
    this.#end(command)
    this.#failures.delete(keyOf(balancer, command.range))
    if (command.kind === 'transferLeader') {
      this.#transfers.set(command.range, { term, untilMs: nowMs + TRANSFER_SHOWS_WITHIN_MS })
    } else {
      if (command.kind === 'changeReplicas') this.newcomers.arrived(command.range, command.voters)
      // Each of these commands raises the version by at least one.
      for (const { id, ver } of versionsOf(command)) this.#reached.set(id, { high: ver.high, low: ver.low + 1 })
      if (reached !== undefined) this.#reached.set(command.range, reached)
    }
  }

  /** @returns the back-off in milliseconds */
  failed(balancer: string, command: Command, nowMs: number, why = ''): number {
    this.#end(command)
    const key = keyOf(balancer, command.range)
    const count = (this.#failures.get(key)?.count ?? 0) + 1
    const pauseMs = Math.min(BACK_OFF_MAX_MS, this.#retryMs * 2 ** (count - 1))
    this.#failures.set(key, { balancer, why: why.slice(0, 200), range: command.range, count, untilMs: nowMs + pauseMs })
    return pauseMs
  }

  /** Ends all back-offs. Commands in flight, and results that are not visible yet, still guard their ranges. */
  endBackOffs(): void {
    this.#failures.clear()
  }

  /** Forgets expired entries, and those of ranges that this store no longer hosts. */
  prune(landscape: Landscape, local: StoreId, nowMs: number): void {
    const store = storeOf(landscape, local)
    // A landscape that lacks this store cannot show which ranges it hosts.
    if (store === undefined) return
    const here = new Set(store.ranges.map(({ id }) => id))
    this.newcomers.prune(here, nowMs)
    for (const id of this.#reached.keys()) if (!here.has(id)) this.#reached.delete(id)
    for (const [id, { untilMs }] of this.#transfers) if (!here.has(id) || untilMs <= nowMs) this.#transfers.delete(id)
    for (const [key, { range, untilMs }] of this.#failures) {
      if (!here.has(range) || untilMs + BACK_OFF_MAX_MS <= nowMs) this.#failures.delete(key)
    }
  }

  #end(command: Command): void {
    for (const id of rangesOf(command)) this.#busy.delete(id)
    this.#inFlight--
    if (mayCopy(command)) this.#copying--
  }
}

export const mayCopy = ({ kind }: Command): boolean => kind === 'changeReplicas' || kind === 'merge'

const keyOf = (balancer: string, range: RangeId): string => `${balancer} ${range}`

const versionsOf = (command: Command): readonly { readonly id: RangeId; readonly ver: RangeVersion }[] => {
  const own = { id: command.range, ver: command.ver }
  return command.kind === 'merge' ? [own, { id: command.right.range, ver: command.right.ver }] : [own]
}
