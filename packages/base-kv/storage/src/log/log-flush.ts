/**
 * The flush loop of all logs. While a synced write is in flight everything handed over waits; when it returns, its callbacks
 * run, `beforeFlush` may add what came of them, and all of it goes into the next batch: one sync serves every range.
 * Entries that are no longer needed (compacted, or of a log that began anew) are deleted with the next batch.
 */
import { type Clock, killPoint, LatencyHistogram } from '@base-kv/base'
import type { BatchNumber } from '../batch-number.ts'
import type { LogBatch, LogEngine } from '../engine.ts'
import type { Poison } from '../poison.ts'
import type { LogCache } from './log-cache.ts'
import type { LogStats } from './log-port.ts'
import type { RangeLog } from './range-log.ts'

/** Entries [from, to] under a log id that nobody needs. */
export interface LogGarbage {
  readonly logId: number
  readonly from: number
  readonly to: number
}

export interface LogFlushDeps {
  readonly engine: LogEngine
  readonly poison: Poison
  readonly clock: Clock
  readonly number: BatchNumber
  readonly dataNumber: BatchNumber
}

/** One thing that the next batch carries. */
export interface Step {
  readonly encode: ((batch: LogBatch) => void) | null
  readonly onDurable: () => void
  /** The log whose layer above waits for `onDurable`. */
  readonly owner: RangeLog | null
  /** The log that entries went to, with its rewrites then. */
  readonly log: RangeLog | null
  readonly rewrites: number
  readonly last: number
}

export class LogFlush {
  readonly #deps: LogFlushDeps
  readonly #cache: LogCache
  readonly #encodeRecords: (batch: LogBatch) => void
  readonly #garbage: LogGarbage[]
  #steps: Step[] = []
  #writing: Promise<void> | null = null
  /** A batch that nothing was put into. */
  #empty: LogBatch | null = null
  #scheduled = false
  #stopped = false
  busySinceMs: number | null = null
  beforeFlush: (() => void) | null = null
  readonly #stats = { flushes: 0, bytes: 0, syncMs: 0, syncMsMax: 0, syncLatency: new LatencyHistogram() }

  /** @param encodeRecords puts the records of replicas that changed since the last batch into this one */
  constructor(
    deps: LogFlushDeps,
    {
      cache,
      garbage,
      encodeRecords,
    }: {
      readonly cache: LogCache
      readonly garbage: readonly LogGarbage[]
      readonly encodeRecords: (batch: LogBatch) => void
    },
  ) {
    this.#deps = deps
    this.#cache = cache
    this.#garbage = [...garbage]
    this.#encodeRecords = encodeRecords
  }

  get stats(): Omit<LogStats, 'entries'> {
    return this.#stats
  }

  /** Durable when resolved, with everything handed over before. */
  write(encode: Step['encode']): Promise<void> {
    return this.#deps.poison.promise((onDurable) => this.step(encode, onDurable))
  }

  /** What no range waits for. */
  step(encode: Step['encode'], onDurable: () => void): void {
    this.enqueue({ encode, onDurable, owner: null, log: null, rewrites: 0, last: 0 })
  }

  enqueue(step: Step): void {
    this.#steps.push(step)
    if (this.#writing !== null || this.#scheduled) return
    // Everything handed over in this turn rides together.
    this.#scheduled = true
    queueMicrotask(() => {
      this.#scheduled = false
      if (this.#writing === null) this.#cut()
    })
  }

  /** With a later batch. */
  discard(garbage: LogGarbage): void {
    if (garbage.from <= garbage.to) this.#garbage.push(garbage)
  }

  /** Waits for the write in flight; nothing is written behind it. */
  async stop(): Promise<void> {
    this.#stopped = true
    while (this.#writing !== null && this.#deps.poison.error === null) await this.#writing
    await this.#writing
  }

  #cut(): void {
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
    this.#writing = this.#land(batch, steps)
  }

  #deleteGarbage(batch: LogBatch): void {
    for (let room = this.#deps.engine.discardEntriesMax ?? Infinity; room > 0;) {
      const garbage = this.#garbage.shift()
      if (garbage === undefined) return
      const to = Math.min(garbage.to, garbage.from + room - 1)
      batch.delEntries(garbage.logId, garbage.from, to)
      room -= to - garbage.from + 1
      if (to < garbage.to) this.#garbage.unshift({ ...garbage, from: to + 1 })
    }
    // The rest goes into the next batch, even if the store is otherwise idle.
    if (this.#garbage.length > 0) this.step(null, () => {})
  }

  async #land(batch: LogBatch, steps: readonly Step[]): Promise<void> {
    const { clock, poison, number, dataNumber } = this.#deps
    if (batch.bytes > 0) {
      const startMs = clock.monotonicMs()
      this.busySinceMs = startMs
      const stamped = number.stamp(batch, dataNumber)
      killPoint('log.flush')
      try {
        await batch.write({ sync: true })
        killPoint('log.flushed')
      } catch (thrown) {
        poison.trip('log', thrown)
      }
      this.busySinceMs = null
      if (poison.error === null) {
        number.landed(stamped)
        this.#count(batch, clock.monotonicMs() - startMs)
      }
    } else {
      await Promise.resolve()
    }
    if (poison.error === null) this.#landed(steps)
    this.#writing = null
    if (poison.error !== null || this.#stopped) return
    this.#cutIfWaiting()
  }

  /** Nothing waits: the layer above may still have something that it held back for a free disk. */
  #cutIfWaiting(): void {
    if (this.#steps.length === 0) this.beforeFlush?.()
    if (this.#steps.length > 0) this.#cut()
  }

  #landed(steps: readonly Step[]): void {
    for (const { log, rewrites, last } of steps) {
      if (log === null || log.rewrites !== rewrites) continue
      log.durable = Math.max(log.durable, last)
      this.#cache.landed(log, last)
    }
    for (const { owner, log, onDurable } of steps) {
      const held = owner?.held
      // Votes count at once, entries and what was asked for behind them do not.
      if (held && (log !== null || held.length > 0)) held.push(onDurable)
      else onDurable()
    }
  }

  #count(batch: LogBatch, tookMs: number): void {
    const stats = this.#stats
    stats.flushes++
    stats.bytes += batch.bytes
    stats.syncMs = tookMs
    stats.syncLatency.record(tookMs)
    stats.syncMsMax = Math.max(stats.syncMsMax, tookMs)
  }
}
