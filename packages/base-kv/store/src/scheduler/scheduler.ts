/**
 * Who gets a turn when. A range is `dirty` while it wants one. Turns run soon after the event that asked (one batch for
 * all events of one poll of the event loop), at once for peers' messages and for a command that nobody will ride with, and
 * around each log sync: what became durable is told on, and everything that arrived while the disk was busy rides in the
 * next batch. When much is written to many ranges these propose in rounds (proposal-rounds.ts).
 *
 * A turn has two halves. In the first all ranges hand over what is to be sent and written; the second, in which they apply
 * what is committed, comes behind the sending and, as a microtask, behind the one in which the log cuts its batch.
 */
import type { Clock } from '@base-kv/base'
import { type Range, throwAside, type TurnTime } from '@base-kv/range'
import { ProposalRounds, type ProposalRoundsDeps } from './proposal-rounds.ts'

/** Then others are heard, and ranges that have not applied yet go on behind them: behind a start each has much to apply. */
const APPLY_MS = 50

export interface SchedulerHost {
  /** Runs after the events of this poll of the event loop. */
  soon(run: () => void): void
  /** No log sync is in flight. */
  isDiskFree(): boolean
  /** A range had its turn. */
  afterCycle(range: Range): void
  /** All had the first half of theirs: what they want to say may go out. */
  flushMessages(): void
}

export class Scheduler {
  readonly #host: SchedulerHost
  readonly #rounds: ProposalRounds
  readonly #clock: Clock
  #dirty = new Set<Range>()
  // Those with commands or reads that wait for the disk to be free, or for the next round.
  readonly #withWork = new Set<Range>()
  // Those with commands that wait for their answer.
  readonly #writing = new Set<Range>()
  // Those that had the first half of their turn.
  #toApply = new Set<Range>()
  #isQueued = false
  #isApplyQueued = false
  #isRunning = false
  #isStopped = false

  constructor(host: SchedulerHost, deps: ProposalRoundsDeps) {
    this.#host = host
    this.#clock = deps.clock
    this.#rounds = new ProposalRounds(this.#writing, deps)
  }

  get isRunning(): boolean {
    return this.#isRunning
  }

  get proposalRounds(): number {
    return this.#rounds.count
  }

  /** With the next batch; the caller runs it. */
  add(range: Range): void {
    this.#dirty.add(range)
  }

  /** With the next batch. */
  schedule(range: Range, when: TurnTime = 'soon'): void {
    this.#dirty.add(range)
    if (when === 'atOnce') this.run()
    else if (when === 'soon') this.#runSoon()
  }

  forget(range: Range): void {
    this.#dirty.delete(range)
    this.#withWork.delete(range)
    this.#writing.delete(range)
    this.#toApply.delete(range)
  }

  /** No range gets a turn any more. */
  stop(): void {
    this.#isStopped = true
  }

  run(): void {
    if (this.#isStopped || this.#isRunning) return
    const ranges = this.#dirty
    this.#dirty = new Set()
    this.#handleReady(ranges, this.#host.isDiskFree())
  }

  /** As `run`, and both halves are over when it returns. */
  runWhole(): void {
    this.run()
    this.#apply(Infinity)
  }

  /** The disk is free, and the next batch is about to be cut if there is anything to write. */
  beforeFlush(): void {
    if (this.#isStopped || this.#isRunning) return
    if (this.#dirty.size === 0 && this.#withWork.size === 0) return
    const ranges = this.#dirty
    this.#dirty = new Set()
    this.#handleReady(ranges, true)
  }

  #handleReady(ranges: Set<Range>, diskFree: boolean): void {
    for (const range of ranges) if (range.driver.writes.waiting > 0) this.#writing.add(range)
    const mayPropose = diskFree && this.#rounds.isOpen()
    // Who has waited for a free disk, or for this round, has his turn too.
    if (mayPropose) for (const range of this.#withWork) ranges.add(range)
    const proposed = { ranges: 0, commands: 0 }
    this.#forEach(ranges, (range) => {
      if (mayPropose && range.driver.hasCommands) {
        proposed.ranges++
        proposed.commands += range.driver.writes.ready
      }
      range.driver.handleReady(mayPropose || (diskFree && range.driver.writes.areUrgent))
      if (range.driver.hasWork) this.#withWork.add(range)
      else this.#withWork.delete(range)
      this.#toApply.add(range)
    })
    if (this.#isStopped) return
    this.#rounds.had(proposed, () => {
      // Else they have their turn before the next batch.
      if (this.#host.isDiskFree()) this.beforeFlush()
    })
    this.#host.flushMessages()
    if (this.#toApply.size > 0 && !this.#isApplyQueued) {
      this.#isApplyQueued = true
      queueMicrotask(() => {
        this.#isApplyQueued = false
        this.#apply()
      })
    }
    // What became dirty during the turns runs after the events that wait meanwhile.
    if (this.#dirty.size > 0) this.#runSoon()
  }

  #apply(forMs = APPLY_MS): void {
    if (this.#isStopped || this.#isRunning || this.#toApply.size === 0) return
    const ranges = this.#toApply
    this.#toApply = new Set()
    const untilMs = this.#clock.monotonicMs() + forMs
    this.#forEach(ranges, (range) => {
      if (this.#clock.monotonicMs() >= untilMs) {
        this.#toApply.add(range)
        return
      }
      range.driver.apply()
      if (range.driver.writes.waiting === 0) this.#writing.delete(range)
      this.#host.afterCycle(range)
    })
    if (this.#isStopped) return
    this.#host.flushMessages()
    if (this.#dirty.size > 0 || this.#toApply.size > 0) this.#runSoon()
  }

  /**
   * What a range throws ends the process: nobody can go on with half a turn. Turns run within handlers of calls and frames,
   * which would make an answer of it.
   */
  #forEach(ranges: ReadonlySet<Range>, phase: (range: Range) => void): void {
    this.#isRunning = true
    try {
      for (const range of ranges) phase(range)
    } catch (thrown) {
      this.stop()
      throwAside(thrown)
    }
    this.#isRunning = false
  }

  #runSoon(): void {
    if (this.#isQueued || this.#isRunning) return
    this.#isQueued = true
    this.#host.soon(() => {
      this.#isQueued = false
      this.run()
    })
  }
}
