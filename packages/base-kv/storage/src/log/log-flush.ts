/**
 * Group commit for all logs. Appends queue while a sync is in flight. When it completes, its callbacks run,
 * `beforeFlush` may append more, and everything queued goes into the next batch. That batch also deletes obsolete
 * entries.
 */
import { type Clock, killPoint, LatencyHistogram } from '@base-kv/base'
import type { BatchNumber } from '../batch-number.ts'
import type { LogBatch, LogEngine } from '../engine.ts'
import type { Poison } from '../poison.ts'
import type { LogStats } from './log-port.ts'
import type { RangeLog } from './range-log.ts'

/** Obsolete entries [from, to] of a log. */
export interface LogGarbage {
  readonly logId: number
  readonly from: number
  readonly to: number
  /** Their approximate size; 0 if it is unknown. */
  readonly bytes: number
}

export interface LogFlushDeps {
  readonly engine: LogEngine
  readonly poison: Poison
  readonly clock: Clock
  readonly number: BatchNumber
  readonly dataNumber: BatchNumber
}

/** One queued write. */
export interface Step {
  readonly encode: ((batch: LogBatch) => void) | null
  readonly onDurable: () => void
  /** The log whose replica waits for `onDurable`. */
  readonly owner: RangeLog | null
  /** The log that got entries, if any, and its `rewrites` count at that time. */
  readonly log: RangeLog | null
  readonly rewrites: number
  readonly last: number
}

export class LogFlush {
  readonly #deps: LogFlushDeps
  readonly #encodeRecords: (batch: LogBatch) => void
  readonly #garbage: LogGarbage[]
  #steps: Step[] = []
  #writing: Promise<void> | null = null
  /** An unused batch, kept for the next flush. */
  #empty: LogBatch | null = null
  #scheduled = false
  #stopped = false
  busySinceMs: number | null = null
  readonly recentSyncsMs: [last: number, previous: number] = [0, 0]
  beforeFlush: (() => void) | null = null
  readonly #stats = { flushes: 0, bytes: 0, syncMs: 0, syncMsMax: 0, syncLatency: new LatencyHistogram() }

  /** @param encodeRecords puts the records of replicas that changed since the last batch into this one */
  constructor(deps: LogFlushDeps, garbage: readonly LogGarbage[], encodeRecords: (batch: LogBatch) => void) {
    this.#deps = deps
    this.#garbage = [...garbage]
    this.#encodeRecords = encodeRecords
  }

  get stats(): Omit<LogStats, 'entries'> {
    return this.#stats
  }

  /** Durable when resolved, with all earlier writes. */
  write(encode: Step['encode']): Promise<void> {
    return this.#deps.poison.promise((onDurable) => this.step(encode, onDurable))
  }

  /** Queues a write that belongs to no replica's append. */
  step(encode: Step['encode'], onDurable: () => void): void {
    this.enqueue({ encode, onDurable, owner: null, log: null, rewrites: 0, last: 0 })
  }

  enqueue(step: Step): void {
    this.#steps.push(step)
    if (this.#writing !== null || this.#scheduled) return
    // Defer to a microtask, so that all writes queued synchronously share the batch.
    this.#scheduled = true
    queueMicrotask(() => {
      this.#scheduled = false
      if (this.#writing === null) this.#startBatch()
    })
  }

  /** Deletes the entries in a later batch. */
  discard(garbage: LogGarbage): void {
    if (garbage.from <= garbage.to) this.#garbage.push(garbage)
  }

  /** Waits for the write in flight and prevents further writes. */
  async stop(): Promise<void> {
    this.#stopped = true
    while (this.#writing !== null && this.#deps.poison.error === null) await this.#writing
    await this.#writing
  }

  #startBatch(): void {
    if (this.#stopped || this.#deps.poison.error !== null) return
    this.beforeFlush?.()
    if (this.#steps.length === 0) return
    const steps = this.#steps
    this.#steps = []
    const batch = this.#empty ?? this.#deps.engine.batch()
    for (const step of steps) step.encode?.(batch)
    this.#encodeRecords(batch)
    this.#deleteGarbage(batch)
    this.#empty = batch.bytes === 0 ? batch : null
    this.#writing = this.#write(batch, steps)
  }

  #deleteGarbage(batch: LogBatch): void {
    for (let room = this.#deps.engine.discardEntriesMax ?? Infinity; room > 0;) {
      const garbage = this.#garbage.shift()
      if (garbage === undefined) return
      const to = Math.min(garbage.to, garbage.from + room - 1)
      batch.delEntries(garbage.logId, garbage.from, to, garbage.bytes)
      room -= to - garbage.from + 1
      if (to < garbage.to) this.#garbage.unshift({ ...garbage, from: to + 1, bytes: 0 })
    }
    // The rest goes into the next batch, even if the store is otherwise idle.
    if (this.#garbage.length > 0) this.step(null, () => {})
  }

  async #write(batch: LogBatch, steps: readonly Step[]): Promise<void> {
    const { clock, poison, number, dataNumber } = this.#deps
    if (batch.bytes > 0) {
      const startMs = clock.monotonicMs()
      this.busySinceMs = startMs
      const assigned = number.assign(batch, dataNumber)
      killPoint('log.flush')
      try {
        await batch.write({ sync: true })
        killPoint('log.flushed')
      } catch (thrown) {
        poison.trip('log', thrown)
      }
      this.busySinceMs = null
      if (poison.error === null) {
        number.markDurable(assigned)
        this.#count(batch, clock.monotonicMs() - startMs)
      }
    } else {
      await Promise.resolve()
    }
    if (poison.error === null) this.#onDurable(steps)
    this.#writing = null
    if (poison.error !== null || this.#stopped) return
    this.#startNextBatch()
  }

  /** With an empty queue, `beforeFlush` may still have work that was waiting for the disk. */
  #startNextBatch(): void {
    if (this.#steps.length === 0) this.beforeFlush?.()
    if (this.#steps.length > 0) this.#startBatch()
  }

  #onDurable(steps: readonly Step[]): void {
    for (const { log, rewrites, last } of steps) if (log?.rewrites === rewrites) log.markDurable(last)
    for (const { owner, log, onDurable } of steps) {
      const held = owner?.held
      // In a split's right half, votes are released immediately. Entries, and callbacks queued after them, are held.
      if (held && (log !== null || held.length > 0)) held.push(onDurable)
      else onDurable()
    }
  }

  #count(batch: LogBatch, tookMs: number): void {
    const stats = this.#stats
    stats.flushes++
    stats.bytes += batch.bytes
    this.recentSyncsMs[1] = stats.syncMs
    this.recentSyncsMs[0] = stats.syncMs = tookMs
    stats.syncLatency.record(tookMs)
    stats.syncMsMax = Math.max(stats.syncMsMax, tookMs)
  }
}
