/**
 * Expiry on one node. A key ends when its range's leader deletes it through the log, so it can never return. The sweeper
 * normally does that at once. While the sweeper is behind, each request first deletes the overdue keys that it reads.
 */
import { type Clock, KvError, type Log, type Timers } from '@base-kv/base'
import { type ExpiryEntry, type ExpiryIndex, Lane, leaseLane } from '@base-kv/storage'
import type { Caller } from '../caller.ts'
import type { ExpiringReplica, LedRange } from '../led-range.ts'
import type { Span } from '../spans.ts'
import type { KeyAt } from '../state/entry.ts'
import { type Deadlines, RECHECK_MS } from './deadlines.ts'
import { ExpireCommands } from './expire-commands.ts'
import { IndexUpkeep } from './index-upkeep.ts'
import { LateDeadlines } from './late-deadlines.ts'
import { LeasePolls } from './lease-polls.ts'
import { endedLeases, pollLeases } from './leases.ts'
import { MONOTONIC_TTL_MAX_MS } from './quorum-clock.ts'
import { Sweeper } from './sweeper.ts'

const BEHIND_AFTER_MS = 500
/** A node that leads no range polls only to forget the leases that have ended. */
const FOLLOWER_POLL_MS = 60_000

export interface ExpirerDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
  readonly index: ExpiryIndex
  readonly caller: Caller
  readonly deadlines: Deadlines
  /** null unless this node leads the key's range. */
  rangeOf(key: string): LedRange | null
}

/** Finds the keys that a snapshot must leave out. It takes the expiring keys of a page, with their revisions. */
export type FindEnded = (keys: readonly (ExpiryEntry & KeyAt)[]) => Promise<ReadonlySet<string>>

export class Expirer {
  readonly #deps: ExpirerDeps
  readonly #commands: ExpireCommands
  readonly #sweeper: Sweeper
  readonly #leases: LeasePolls
  readonly #upkeep: IndexUpkeep
  readonly #lateDeadlines: LateDeadlines
  /** The replicas that this node led at the last check, each with its `WriteAges.updates` of that time. */
  #led = new Map<ExpiringReplica, number>()
  /** The lanes of the leases that requests have found alive since the last check. That is as exact as the regular polls. */
  readonly #alive = new Set<string>()
  #polledMs = Number.NEGATIVE_INFINITY
  #behindFromMs = Number.NEGATIVE_INFINITY
  #isStopped = false

  /** @param leasesMax how many leases are polled each second */
  constructor(leasesMax: number, deps: ExpirerDeps) {
    const { index, caller } = deps
    this.#deps = deps
    this.#commands = new ExpireCommands(caller)
    this.#sweeper = new Sweeper({ ...deps, commands: this.#commands, readFailed: this.#readFailed })
    this.#leases = new LeasePolls(leasesMax, {
      index,
      caller,
      leads: (key) => deps.rangeOf(key) !== null,
      ended: (lane) => this.#sweeper.leaseEnded(lane),
    })
    const isStopped = (): boolean => this.#isStopped
    this.#upkeep = new IndexUpkeep({ ...deps, isStopped })
    this.#lateDeadlines = new LateDeadlines({ ...deps, isStopped, deleteOverdue: (all) => this.deleteOverdue(all) })
    index.onAdded = (entry, isNew) => {
      if (entry.lease) this.#leases.added(entry)
      else this.#sweeper.added(entry, isNew)
      if (entry.lane === Lane.longTtl) this.#lateDeadlines.added(entry)
    }
    this.#sweeper.examineAgain()
  }

  get lagMs(): number {
    return this.#sweeper.lagMs
  }

  /** Whether keys may be overdue that the sweeper is not about to delete. */
  get isBehind(): boolean {
    return this.#deps.clock.monotonicMs() >= this.#behindFromMs
  }

  /**
   * Call it about once a second.
   * @param led the replicas with expiring keys that this node leads
   */
  check(led: readonly ExpiringReplica[]): void {
    const nowMs = this.#deps.clock.monotonicMs()
    this.#alive.clear()
    this.#sweeper.leads = led.length > 0
    if (led.some((replica) => this.#led.get(replica) !== replica.ages.updates)) {
      this.#sweeper.examineAgain()
      this.#leases.readAgain()
    }
    this.#led = new Map(led.map((replica) => [replica, replica.ages.updates]))
    if (led.length > 0 || nowMs >= this.#polledMs + FOLLOWER_POLL_MS) {
      this.#polledMs = nowMs
      this.#leases.round().catch(this.#readFailed)
    }
    if (led.length > 0) this.#lateDeadlines.run().catch(this.#readFailed)
    this.#upkeep.run().catch(this.#readFailed)
  }

  /** The sweeper has left a range's keys to another leader until now, even if that was only for a moment. */
  becameLeader(): void {
    this.#led.clear()
  }

  /** @returns whether the next tick should come after one slot, instead of a second */
  tick(): boolean {
    const { clock, index } = this.#deps
    this.#sweeper.tick()
    const isBehind = !index.isComplete || !this.#leases.isComplete || this.#sweeper.lagMs > BEHIND_AFTER_MS
    // If the next tick is late, the process was paused.
    this.#behindFromMs = clock.monotonicMs() + (isBehind ? 0 : RECHECK_MS + BEHIND_AFTER_MS)
    return this.#sweeper.hasWorkWithin(RECHECK_MS)
  }

  /** See `IndexUpkeep.suspect`. */
  suspect(span: Span): void {
    this.#upkeep.suspect(span)
  }

  stop(): void {
    this.#isStopped = true
    this.#sweeper.stop()
  }

  /**
   * Deletes those of one range's keys that are overdue. A key that a transaction has locked lives until that has ended.
   * @returns null if there are none; otherwise a promise that can reject with TryLater
   */
  deleteOverdue(entries: readonly ExpiryEntry[]): Promise<void> | null {
    const { deadlines, rangeOf } = this.#deps
    const range = entries[0] && rangeOf(entries[0].key)
    if (!range) return null
    const suspects = entries.filter((one) =>
      one.lease ? !this.#alive.has(one.lane) : deadlines.likelyLeftMs(one, range.replica.ages.times) <= 0,
    )
    return suspects.length > 0 ? this.#deleteOverdue(suspects, range).catch(notDeleted) : null
  }

  /** For a snapshot of a range at this moment. null if it need not leave out any key. */
  endedNow(replica: ExpiringReplica): FindEnded | null {
    const { caller, deadlines, rangeOf } = this.#deps
    const range = this.isBehind && replica.state.mayExpire && rangeOf(replica.span.start)
    if (!range) return null
    const wasOverdue = deadlines.overdueNow(range)
    const endedLanes = this.#sweeper.busyLanes
    return async (keys) => {
      const overdue = keys.filter((one) => (one.lease ? endedLanes.has(one.lane) : wasOverdue(one)))
      await this.#commands.delete(overdue).catch(notDeleted)
      // A later leader may have let a holder renew. `endedLeases` tells for any key with a TTL whether it is gone.
      const gone = await endedLeases(caller, overdue)
      return new Set(gone.map(({ key }) => key))
    }
  }

  async #deleteOverdue(suspects: readonly ExpiryEntry[], { clock }: LedRange): Promise<void> {
    const { caller, deadlines, rangeOf } = this.#deps
    if (suspects.some(({ ttlMs }) => ttlMs > MONOTONIC_TTL_MAX_MS)) await clock.sampled()
    const ended = new Set<string>()
    const leases = suspects.flatMap(({ lease }) => lease ?? [])
    await pollLeases(caller, leases, (asked, found) => {
      for (const lease of found) ended.add(leaseLane(lease))
      for (const lane of asked.map(leaseLane)) if (!ended.has(lane)) this.#alive.add(lane)
    })
    const range = rangeOf(suspects[0]?.key ?? '')
    if (!range) return
    const overdue = suspects.filter((one) =>
      one.lease ? ended.has(one.lane) : deadlines.judge(one, range).keepMs === 0,
    )
    const { locked = [], free = [] } = Object.groupBy(overdue, ({ key }) =>
      range.replica.state.txns.blocksWrite(key) ? 'locked' : 'free',
    )
    for (const entry of locked) void this.#commands.deleteWhenUnlocked(entry)
    await this.#commands.delete(free)
  }

  readonly #readFailed = (thrown: unknown): void => {
    // Storage may close while a page is being read.
    if (!this.#isStopped) this.#deps.log.warn('could not read the expiry index', { error: String(thrown) })
  }
}

/** The request that needed the deletes has changed nothing itself. */
function notDeleted(thrown: unknown): never {
  if (!(thrown instanceof KvError)) throw thrown
  throw new KvError('TryLater', `expired keys could not be deleted first: ${thrown.message}`, { hint: 'retry' })
}
