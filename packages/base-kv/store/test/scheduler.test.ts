import { describe, expect, test } from '@jest/globals'
import type { Range } from '@base-kv/range'
import { Scheduler } from '../src/scheduler/scheduler.ts'

/** The part of a range that the scheduler uses: one entry at a time, applied when it is due. */
class Writer {
  collected = 0
  inFlight = 0
  areUrgent = false
  /** It has lost its quorum. */
  isStuck = false
  readonly writes = this
  readonly driver = this
  /** How many commands each entry carried. */
  readonly entries: number[] = []

  get hasCommands(): boolean {
    return this.collected > 0 && this.inFlight === 0
  }

  get hasWork(): boolean {
    return this.hasCommands
  }

  get ready(): number {
    return this.hasCommands ? this.collected : 0
  }

  get waiting(): number {
    return this.collected + this.inFlight
  }

  handleReady(mayPropose: boolean): void {
    if (!mayPropose || !this.hasCommands) return
    this.inFlight = this.collected
    this.collected = 0
    this.entries.push(this.inFlight)
  }

  apply(): void {}
}

/** A disk, and an event loop with a given utilisation. */
class Bench {
  nowMs = 0
  busyShare = 0
  isDiskFree = true
  /** Between a command's entry and its answer. */
  answersAfterMs = 0
  #due: { readonly atMs: number; readonly run: () => void }[] = []
  readonly turns = new Scheduler(
    { soon: (run) => this.#after(0, run), isDiskFree: () => this.isDiskFree, afterCycle() {}, flushMessages() {} },
    {
      clock: { monotonicMs: () => this.nowMs, wallMs: () => this.nowMs },
      timers: {
        after: (delayMs, run) => {
          const due = this.#after(delayMs, run)
          return () => void (this.#due = this.#due.filter((other) => other !== due))
        },
      },
      loopBusyMs: () => this.busyShare * this.nowMs,
    },
  )

  /** A command for each of them every millisecond, whether or not the one before is answered. */
  write(count: number, forMs: number, stuck = 0): Writer[] {
    const writers = Array.from({ length: count }, () => new Writer())
    for (const writer of writers.slice(0, stuck)) writer.isStuck = true
    this.#run(writers, forMs, () => {
      for (const writer of writers) this.#give(writer, 1)
    })
    return writers
  }

  /** Closed-loop clients, which send their next command one to four milliseconds after a response. */
  callAndWait(count: number, callers: number, forMs: number): Writer[] {
    const writers = Array.from({ length: count }, () => new Writer())
    for (const writer of writers) this.#give(writer, callers)
    this.#run(
      writers,
      forMs,
      () => {},
      (writer, answered) => {
        for (let i = 0; i < answered; i++) this.#after(1 + (i % 4), () => this.#give(writer, 1))
      },
    )
    return writers
  }

  #run(
    writers: readonly Writer[],
    forMs: number,
    each: () => void,
    answered: (writer: Writer, commands: number) => void = () => {},
  ): void {
    const proposed = new Map<Writer, number>()
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs; this.nowMs++) {
      each()
      const due = this.#due.filter(({ atMs }) => atMs <= this.nowMs)
      this.#due = this.#due.filter(({ atMs }) => atMs > this.nowMs)
      for (const { run } of due) run()
      for (const writer of writers) {
        if (writer.entries.length === (proposed.get(writer) ?? 0)) continue
        proposed.set(writer, writer.entries.length)
        if (writer.isStuck) continue
        this.#after(this.answersAfterMs, () => {
          const { inFlight } = writer
          writer.inFlight = 0
          answered(writer, inFlight)
          this.turns.schedule(writer as unknown as Range)
        })
      }
    }
  }

  #give(writer: Writer, commands: number): void {
    writer.collected += commands
    this.turns.schedule(writer as unknown as Range)
  }

  #after(delayMs: number, run: () => void) {
    const due = { atMs: this.nowMs + delayMs, run }
    this.#due.push(due)
    return due
  }
}

const benchWith = (settings: Partial<Bench>): Bench => Object.assign(new Bench(), settings)
const average = (entries: readonly number[]): number => entries.reduce((sum, each) => sum + each, 0) / entries.length

describe('ranges propose', () => {
  test('immediately while the event loop has spare time, however many they are', () => {
    const bench = benchWith({ busyShare: 0.2 })
    for (const { entries } of bench.write(10, 1_000)) expect(average(entries)).toBeLessThan(2)
  })

  test('in rounds when many keep the loop busy, so that entries are larger and no range starves', () => {
    const bench = benchWith({ busyShare: 0.8, answersAfterMs: 3 })
    for (const { entries } of bench.write(10, 1_000)) {
      expect(average(entries)).toBeGreaterThan(6)
      expect(average(entries)).toBeLessThan(20)
    }
  })

  test('once the answered clients have sent their next writes, so that entries are larger', () => {
    const bench = benchWith({ busyShare: 0.8, answersAfterMs: 3 })
    for (const { entries } of bench.callAndWait(10, 8, 1_000)) {
      // Three if every range proposed as early as possible.
      expect(average(entries)).toBeGreaterThan(4)
      // No range waits longer than the others take.
      expect(entries.length).toBeGreaterThan(100)
    }
  })

  test('at once when one or two are written to, however busy the loop is', () => {
    const bench = benchWith({ busyShare: 0.9 })
    for (const { entries } of bench.write(2, 1_000)) expect(average(entries)).toBeLessThan(2)
  })

  test('within 100 ms when half of the ranges have lost their quorum', () => {
    const bench = benchWith({ busyShare: 0.8, answersAfterMs: 3 })
    for (const { entries, isStuck } of bench.write(10, 1_000, 5)) {
      expect(entries.length).toBeGreaterThanOrEqual(isStuck ? 1 : 8)
    }
  })

  test('their own commands without waiting for a round', () => {
    const bench = benchWith({ busyShare: 0.9, answersAfterMs: 3 })
    bench.write(10, 1_000)
    const urgent = new Writer()
    urgent.areUrgent = true
    urgent.collected = 1
    bench.turns.schedule(urgent as unknown as Range)
    bench.write(0, 1)
    expect(urgent.entries).toEqual([1])
  })

  test('an urgent command that arrived during a sync as soon as that ends, also in a pause', () => {
    const bench = benchWith({ busyShare: 0.9 })
    bench.nowMs = 1_000
    bench.write(10, 1, 10)
    const urgent = Object.assign(new Writer(), { areUrgent: true, collected: 1 })
    bench.isDiskFree = false
    bench.turns.schedule(urgent as unknown as Range)
    bench.write(0, 1)
    expect([bench.turns.proposalRounds, urgent.entries]).toEqual([1, []])
    bench.isDiskFree = true
    bench.turns.beforeFlush()
    expect(urgent.entries).toEqual([1])
  })

  test('the commands collected during a pause at its end, even if nothing else happens', () => {
    const bench = benchWith({ busyShare: 0.9, answersAfterMs: 3 })
    bench.write(10, 1_000)
    const late = new Writer()
    late.collected = 1
    bench.turns.schedule(late as unknown as Range)
    bench.write(0, 60)
    expect(late.entries).toEqual([1])
  })
})

test('ranges with an apply backlog yield to the event loop, and all catch up', async () => {
  let nowMs = 0
  let soon: (() => void)[] = []
  const turns = new Scheduler(
    { soon: (run) => void soon.push(run), isDiskFree: () => true, afterCycle() {}, flushMessages() {} },
    {
      clock: { monotonicMs: () => nowMs, wallMs: () => nowMs },
      timers: { after: () => () => {} },
      loopBusyMs: () => 0,
    },
  )
  class Behind extends Writer {
    applied = 0
    override apply(): void {
      this.applied++
      nowMs += 20
    }
  }
  const ranges = Array.from({ length: 30 }, () => new Behind())
  const schedule = (): void => {
    for (const range of ranges) turns.schedule(range as unknown as Range)
  }
  schedule()
  let longestMs = 0
  while (soon.length > 0) {
    const events = soon
    soon = []
    const beganMs = nowMs
    for (const run of events) run()
    await Promise.resolve()
    longestMs = Math.max(longestMs, nowMs - beganMs)
  }
  expect(ranges.map(({ applied }) => applied)).toEqual(ranges.map(() => 1))
  expect(longestMs).toBeLessThanOrEqual(70)
  // Unless what follows needs all of it.
  schedule()
  turns.runWhole()
  expect(ranges.map(({ applied }) => applied)).toEqual(ranges.map(() => 2))
})

test('a failed Ready cycle ends the process, even if its caller would catch the error', () => {
  const { turns } = new Bench()
  const thrown: unknown[] = []
  const original = globalThis.queueMicrotask
  globalThis.queueMicrotask = (run) => {
    try {
      run()
    } catch (error) {
      thrown.push(error)
    }
  }
  try {
    const [first, second] = ['the disk cannot be read', 'a bug'].map((text) => new Error(text))
    const failing = new Writer()
    failing.handleReady = () => {
      throw first
    }
    expect(() => turns.schedule(failing as unknown as Range, 'atOnce')).not.toThrow()
    const applying = new Writer()
    applying.apply = () => {
      throw second
    }
    const others = new Bench().turns
    others.add(applying as unknown as Range)
    expect(() => others.runWhole()).not.toThrow()
    expect(thrown).toEqual([first, second])
  } finally {
    globalThis.queueMicrotask = original
  }
})
