/**
 * Schedules the Ready cycles of a store's replicas; one that needs a cycle is `dirty`. Cycles normally run in one batch
 * per event-loop poll. They run immediately for peers' messages and non-concurrent requests, and around each log sync,
 * so that commands that arrived during one sync share the next (group commit).
 *
 * In the first phase, all replicas queue their messages and log writes. The second phase applies committed entries in a
 * microtask, after the messages are sent and the log has started its write.
 */
import type { Clock } from '@base-kv/base'
import { type Range, throwUncaught, type CycleTime } from '@base-kv/range'
import { ProposalRounds, type ProposalRoundsDeps } from './proposal-rounds.ts'

/**
 * Time budget for one apply phase. The remaining replicas continue after an event-loop poll. This matters after a
 * restart, when every replica has a backlog.
 */
const APPLY_MS = 50
/** After this many consecutive proposals of a single command with no other in flight, writes are not concurrent. */
const LONE_PROPOSALS = 4

export interface SchedulerHost {
  /** Runs after the events of this poll of the event loop. */
  soon(run: () => void): void
  /** No log sync is in flight. */
  isDiskFree(): boolean
  /** Called when a replica has completed both phases. */
  afterCycle(range: Range): void
  /** Called after each phase to send the queued messages. */
  flushMessages(): void
}

export class Scheduler {
  /** Number of Ready cycles so far. */
  cycles = 0
  readonly #host: SchedulerHost
  readonly #rounds: ProposalRounds
  readonly #clock: Clock
  #dirty = new Set<Range>()
  // Replicas whose commands or reads wait for the log sync to finish, or for the next proposal round.
  readonly #withWork = new Set<Range>()
  // Replicas with unanswered commands.
  readonly #writing = new Set<Range>()
  // Replicas that have completed the first phase.
  #toApply = new Set<Range>()
  #loneProposals = LONE_PROPOSALS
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

  /** Marks a replica dirty. The caller must call `run`. */
  add(range: Range): void {
    this.#dirty.add(range)
  }

  /** Marks a replica dirty and arranges for its cycle to run. */
  schedule(range: Range, when: CycleTime = 'soon'): void {
    this.#dirty.add(range)
    // A replica sees only its own requests. Spread over many ranges, even a heavy load looks sequential to each.
    if (when === 'atOnce' && this.#loneProposals >= LONE_PROPOSALS) this.run()
    else if (when !== 'atFlush') this.#runSoon()
  }

  forget(range: Range): void {
    this.#dirty.delete(range)
    this.#withWork.delete(range)
    this.#writing.delete(range)
    this.#toApply.delete(range)
  }

  /** Permanently stops running cycles. */
  stop(): void {
    this.#isStopped = true
  }

  /**
   * Runs a phase of a cycle, or handles an event from a peer. An exception leaves that half done, so it must crash the
   * process. It is rethrown as uncaught because the callers are RPC handlers, which would turn it into an error response.
   */
  guard(work: () => void): void {
    try {
      work()
    } catch (thrown) {
      this.stop()
      throwUncaught(thrown)
    }
  }

  run(): void {
    if (this.#isStopped || this.#isRunning) return
    const ranges = this.#dirty
    this.#dirty = new Set()
    this.#handleReady(ranges, this.#host.isDiskFree())
  }

  /** Like `run`, but completes both phases before it returns. */
  runWhole(): void {
    this.run()
    this.#apply(Infinity)
  }

  /** Called by the log just before it seals a batch, so that waiting commands join that batch. */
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
    // Include the replicas that were waiting to propose. During a pause, only those with urgent commands may.
    if (diskFree) for (const range of this.#withWork) if (mayPropose || range.driver.writes.areUrgent) ranges.add(range)
    this.cycles += ranges.size
    const proposed = { ranges: 0, commands: 0 }
    let urgentCommands = 0
    this.#forEach(ranges, (range) => {
      // Urgent commands start no pause: their senders do not wait for one.
      if (diskFree && range.driver.writes.areUrgent) urgentCommands += range.driver.writes.ready
      else if (mayPropose && range.driver.hasCommands) {
        proposed.ranges++
        proposed.commands += range.driver.writes.ready
      }
      range.driver.handleReady(mayPropose || (diskFree && range.driver.writes.areUrgent))
      if (range.driver.hasWork) this.#withWork.add(range)
      else this.#withWork.delete(range)
      this.#toApply.add(range)
    })
    if (this.#isStopped) return
    const commands = proposed.commands + urgentCommands
    if (commands > 0) this.#loneProposals = commands === 1 && this.#writing.size <= 1 ? this.#loneProposals + 1 : 0
    this.#rounds.had(proposed, () => {
      // If a sync is in flight, the log calls `beforeFlush` when it completes.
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
    // Replicas that became dirty meanwhile run after pending I/O events.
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

  #forEach(ranges: ReadonlySet<Range>, phase: (range: Range) => void): void {
    this.#isRunning = true
    this.guard(() => {
      for (const range of ranges) phase(range)
    })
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
