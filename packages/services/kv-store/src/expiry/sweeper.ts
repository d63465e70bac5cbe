/** Reads the expiry index as its keys end, and deletes those of the ranges that this node leads. */
import type { Clock } from '@base-kv/base'
import { type ExpiryEntry, type ExpiryIndex, Lane, laneEnd, positionAt } from '@base-kv/storage'
import { retryLater } from '../caller.ts'
import type { LedRange } from '../led-range.ts'
import { holds, successor } from '../spans.ts'
import { Agenda, nameOf, type Pass, type Stretch } from './agenda.ts'
import { type Deadlines, RECHECK_MS, type Verdict } from './deadlines.ts'
import type { ExpireCommands } from './expire-commands.ts'
import { MONOTONIC_TTL_MAX_MS } from './quorum-clock.ts'

/** The commands for one page share a log entry, which delays the range's other writes. */
const PAGE_ENTRIES = 1024
/** The lanes that are read at once share this many entries. */
const ENTRIES_AT_ONCE = 4 * PAGE_ENTRIES
const LEASES_AT_ONCE = 512
/** A follower's entries are normally gone by then. The time is rounded, so that few reads find the rest. */
const TIDY_AFTER_MS = 50_000
const TIDY_ROUNDING_MS = 10_000

export interface SweeperDeps {
  readonly clock: Clock
  readonly index: ExpiryIndex
  readonly deadlines: Deadlines
  readonly commands: ExpireCommands
  /** null unless this node leads the key's range. */
  rangeOf(key: string): LedRange | null
  readFailed(thrown: unknown): void
}

export class Sweeper {
  /** Whether the node leads a range with expiring keys. If not, all work is left to `tidy` passes. */
  leads = false
  readonly #deps: SweeperDeps
  readonly #agenda: Agenda
  readonly #running = new Map<string, Stretch>()
  /** Invariant: the agenda has every entry with a long TTL and an earlier deadline than this wall-clock time. */
  #longFromMs = 0
  #isStopped = false
  /** The largest lag in each of the last two periods. An overdue key that stays is examined in every period. */
  #lags: { readonly untilMs: number; lagMs: number }[] = []

  constructor(deps: SweeperDeps) {
    this.#deps = deps
    this.#agenda = new Agenda(deps.clock.monotonicMs())
  }

  /** How long the most overdue key of the ranges that this node leads has outlived its TTL or lease. */
  get lagMs(): number {
    const nowMs = this.#deps.clock.monotonicMs()
    let lagMs = Math.max(0, ...this.#lags.map((one) => (one.untilMs + RECHECK_MS > nowMs ? one.lagMs : 0)))
    for (const { pass, dueMs } of this.#unfinished) if (pass !== 'tidy') lagMs = Math.max(lagMs, nowMs - dueMs)
    return lagMs
  }

  /** Includes the lanes of the ended leases whose keys are being deleted. */
  get busyLanes(): ReadonlySet<string> {
    return new Set(this.#unfinished.map(({ lane }) => lane))
  }

  get #unfinished(): Stretch[] {
    const { ttls, leases } = this.#agenda.due
    return [...this.#running.values(), ...ttls.values(), ...leases.values()]
  }

  /** Whether there can be work within this time. */
  hasWorkWithin(periodMs: number): boolean {
    const { clock, deadlines } = this.#deps
    return (
      this.#running.size > 0 ||
      this.#agenda.hasWorkBefore(clock.monotonicMs() + periodMs) ||
      (this.leads && this.#longFromMs <= deadlines.likelyWallMs + periodMs)
    )
  }

  /** Takes a new entry with a TTL; see `ExpiryIndex.onAdded`. */
  added({ lane, position, ttlMs, deadlineMs }: ExpiryEntry, isNew: boolean): void {
    if (lane === Lane.longTtl) this.#longFromMs = Math.min(this.#longFromMs, deadlineMs)
    else this.#plan(lane, position, position, isNew ? 'due' : 'again', isNew ? ttlMs : 0)
  }

  leaseEnded(lane: string): void {
    this.#plan(lane, lane, laneEnd(lane), 'due', 0)
    this.#start()
  }

  /** Examines all entries with a short TTL and the overdue ones with a long TTL, because their ranges or ages have changed. */
  examineAgain(): void {
    this.#plan(Lane.shortTtl, Lane.shortTtl, laneEnd(Lane.shortTtl), 'again', 0)
    this.#longFromMs = 0
  }

  tick(): void {
    const { clock, deadlines } = this.#deps
    const wallMs = Math.floor(deadlines.likelyWallMs)
    if (this.#longFromMs <= wallMs) void this.#planLongTtls(wallMs + 1)
    this.#agenda.advance(clock.monotonicMs())
    this.#start()
  }

  stop(): void {
    this.#isStopped = true
  }

  async #planLongTtls(endMs: number): Promise<void> {
    const lane = Lane.longTtl
    const end = positionAt(lane, endMs)
    this.#plan(lane, positionAt(lane, this.#longFromMs), end, 'due', 0)
    this.#longFromMs = Number.POSITIVE_INFINITY
    const nextMs = await this.#deps.index.read(end, laneEnd(lane), 1).then(
      ([next]) => next?.deadlineMs ?? Number.POSITIVE_INFINITY,
      (thrown: unknown) => (this.#deps.readFailed(thrown), endMs),
    )
    this.#longFromMs = Math.min(this.#longFromMs, nextMs)
  }

  #plan(lane: string, first: string, last: string, pass: Pass, inMs: number): void {
    // A distant time is computed again every minute, because clocks change.
    const dueMs = this.#deps.clock.monotonicMs() + Math.min(inMs, MONOTONIC_TTL_MAX_MS)
    if (this.leads && pass !== 'tidy') return this.#agenda.add({ lane, first, last, pass, dueMs }, inMs === 0)
    const tidyMs = Math.ceil((dueMs + TIDY_AFTER_MS) / TIDY_ROUNDING_MS) * TIDY_ROUNDING_MS
    this.#agenda.add({ lane, first, last, pass: 'tidy', dueMs: tidyMs }, false)
  }

  #planEntry({ lane, position }: ExpiryEntry, pass: Pass, inMs = 0): void {
    this.#plan(lane, position, position, pass, inMs)
  }

  /** Each lane proceeds by itself, so that a backlog of long TTLs or of one lease delays no other. */
  #start(): void {
    const { ttls, leases } = this.#agenda.due
    for (const due of [ttls, leases]) {
      for (const [name, stretch] of due) {
        if (due === leases && this.#running.size >= LEASES_AT_ONCE) break
        if (this.#running.has(name)) continue
        due.delete(name)
        this.#running.set(name, stretch)
        void this.#sweep(stretch)
      }
    }
  }

  async #sweep(stretch: Stretch): Promise<void> {
    const { index, readFailed } = this.#deps
    const end = successor(stretch.last)
    try {
      while (stretch.first < end && !this.#isStopped) {
        const page = await index.read(
          stretch.first,
          end,
          Math.min(PAGE_ENTRIES, Math.ceil(ENTRIES_AT_ONCE / this.#running.size)),
        )
        const last = page.at(-1)
        if (!last) break
        await this.#examine(stretch.pass === 'tidy' ? await this.#dropOutdated(page) : page, stretch)
        stretch.first = successor(last.position)
      }
    } catch (thrown) {
      readFailed(thrown)
      this.#plan(stretch.lane, stretch.first, stretch.last, 'again', RECHECK_MS)
    }
    this.#running.delete(nameOf(stretch))
    this.#start()
  }

  async #examine(page: readonly ExpiryEntry[], stretch: Stretch): Promise<void> {
    const { clock, commands } = this.#deps
    const nowMs = clock.monotonicMs()
    const ranges: LedRange[] = []
    const [overdue, locked]: [ExpiryEntry[], ExpiryEntry[]] = [[], []]
    let lagMs = 0
    for (const entry of page) {
      const known = ranges.find(({ replica }) => holds(replica.span, entry.key))
      const range = known ?? this.#deps.rangeOf(entry.key)
      if (!range) {
        this.#planEntry(entry, 'tidy')
        continue
      }
      if (!known) ranges.push(range)
      const verdict = this.#judge(entry, range, nowMs - stretch.dueMs)
      lagMs = Math.max(lagMs, verdict.lagMs)
      if (verdict.keepMs > 0) this.#planEntry(entry, verdict.lagMs > 0 ? 'again' : 'due', verdict.keepMs)
      else if (range.replica.state.txns.blocksWrite(entry.key)) locked.push(entry)
      else overdue.push(entry)
    }
    this.#recordLag(lagMs, nowMs)
    stretch.dueMs = nowMs - lagMs
    const isSent = await commands.delete(overdue).then(
      () => true,
      (thrown: unknown) => (retryLater(thrown), false),
    )
    for (const entry of isSent ? [] : overdue) this.#planEntry(entry, 'again', RECHECK_MS)
    for (const entry of isSent ? [...locked, ...(await this.#dropOutdated(overdue))] : locked) {
      void commands.deleteWhenUnlocked(entry)
      this.#planEntry(entry, 'again', RECHECK_MS)
    }
  }

  /** The lane of a lease is read only after the lease has ended. */
  #judge(entry: ExpiryEntry, range: LedRange, sinceDueMs: number): Verdict {
    return entry.lease ? { keepMs: 0, lagMs: sinceDueMs } : this.#deps.deadlines.judge(entry, range)
  }

  /** @returns the entries whose keys still exist */
  async #dropOutdated(entries: readonly ExpiryEntry[]): Promise<readonly ExpiryEntry[]> {
    const { current, deferred } = await this.#deps.index.dropOutdated(entries)
    for (const entry of deferred) this.#planEntry(entry, 'tidy')
    return current
  }

  #recordLag(lagMs: number, nowMs: number): void {
    const last = this.#lags.at(-1)
    if (last && last.untilMs > nowMs) last.lagMs = Math.max(last.lagMs, lagMs)
    else this.#lags = [...this.#lags.slice(-1), { untilMs: nowMs + RECHECK_MS, lagMs }]
  }
}
