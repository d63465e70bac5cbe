/**
 * A hashed timer wheel for deadlines, retries and watchdogs. A platform timer per operation would cost more than the
 * operation. Here, setting and cancelling take a few pointer writes, and one platform timer runs only while an alarm is
 * set.
 *
 * An alarm's slot is its tick modulo the number of slots; one that is more than a revolution away stays there until its
 * tick. Alarms fire up to two ticks late (one from rounding, one from the platform timer), never early.
 *
 * After a process stall (suspend, debugger, long computation), timers run before pending I/O is read. The wheel then
 * waits briefly, or it would time out calls whose responses have already arrived.
 */
import { type Clock, type Timers, assert } from '@base-kv/base'

/** An entry of a wheel. It can be set in only one wheel, and only once at a time. */
export abstract class Alarm {
  /** Neighbours in the slot's ring; both undefined while not set. */
  before: Alarm | undefined = undefined
  after: Alarm | undefined = undefined
  /** Invariant: meaningful only while set. */
  tick = 0

  abstract ring(): void
}

class SlotHead extends Alarm {
  override ring(): void {
    assert(false, 'the head of a slot never rings')
  }
}

const slotCount = 512
/** The timer wakes at least this often, so that the process can exit after its last alarm is cancelled. */
const sleepTicksMax = 20
/** A timer that is later than this indicates a process stall. */
const pauseTicks = 20
/** A stall of this length can make a connection attempt time out. */
const longStallMs = 500
/** Time to read pending I/O after a stall. */
const graceTicks = 4
/** Caps infinite delays, because an infinite tick has no slot. */
const delayMaxMs = 365 * 24 * 3_600_000

export interface WheelOptions {
  readonly tickMs: number
}

export interface WheelDeps {
  readonly clock: Clock
  readonly timers: Timers
}

export class Wheel {
  readonly #tickMs: number
  readonly #clock: Clock
  readonly #timers: Timers
  readonly #slots: Alarm[]
  /** Alarms that are set. */
  #count = 0
  /** Invariant: every alarm with a tick up to this one has rung, while a timer runs. */
  #doneTick = 0
  /** Invariant: no alarm is due before it; Infinity while no timer runs. */
  #nextTick = Infinity
  /** Pending I/O is being read after a stall. */
  #isInGrace = false
  #stopTimer: (() => void) | undefined
  #longStallEndMs = -Infinity

  constructor(options: WheelOptions, deps: WheelDeps) {
    this.#tickMs = options.tickMs
    this.#clock = deps.clock
    this.#timers = deps.timers
    this.#slots = Array.from({ length: slotCount }, () => {
      const head = new SlotHead()
      head.before = head
      head.after = head
      return head
    })
  }

  get size(): number {
    return this.#count
  }

  /** When this process last resumed from a long stall. Stalls are noticed only while an alarm is set. */
  get longStallEndMs(): number {
    // After a stall, another timer may run before the wheel's.
    this.#noteStall(this.#clock.monotonicMs())
    return this.#longStallEndMs
  }

  /**
   * Rings `alarm` once, `delayMs` from now or up to a tick later.
   * @param nowMs saves reading the clock, if the caller has just done so
   */
  set(alarm: Alarm, delayMs: number, nowMs = this.#clock.monotonicMs()): void {
    assert(alarm.after === undefined, 'an alarm is set once at a time')
    if (this.#stopTimer === undefined) this.#doneTick = Math.floor(nowMs / this.#tickMs)
    const dueMs = nowMs + (delayMs < delayMaxMs ? delayMs : delayMaxMs)
    const tick = Math.max(Math.ceil(dueMs / this.#tickMs), this.#doneTick + 1)
    const head = this.#slots[tick % slotCount] as Alarm
    const last = head.before as Alarm
    alarm.tick = tick
    alarm.before = last
    alarm.after = head
    last.after = alarm
    head.before = alarm
    this.#count++
    if (tick < this.#nextTick) this.#arm(tick, nowMs)
  }

  /** Does nothing when the alarm is not set. */
  cancel(alarm: Alarm): void {
    if (alarm.after === undefined) return
    const { before, after } = alarm
    ;(before as Alarm).after = after
    after.before = before
    alarm.before = undefined
    alarm.after = undefined
    this.#count--
  }

  /** Resolves `delayMs` from now, or when the wheel is stopped. */
  wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.set(new WaitAlarm(resolve), delayMs))
  }

  /**
   * Cancels all alarms and resolves pending `wait` calls.
   * @returns the other alarms that were set
   */
  stop(): Alarm[] {
    this.#disarm()
    const alarms: Alarm[] = []
    for (const head of this.#slots) {
      for (let alarm = head.after as Alarm; alarm !== head; alarm = head.after as Alarm) {
        this.cancel(alarm)
        if (alarm instanceof WaitAlarm) alarm.ring()
        else alarms.push(alarm)
      }
    }
    return alarms
  }

  #arm(tick: number, nowMs: number): void {
    this.#stopTimer?.()
    this.#nextTick = Math.min(tick, Math.floor(nowMs / this.#tickMs) + sleepTicksMax)
    this.#stopTimer = this.#timers.after(Math.max(0, this.#nextTick * this.#tickMs - nowMs), () => this.#advance())
  }

  #disarm(): void {
    this.#stopTimer?.()
    this.#stopTimer = undefined
    this.#nextTick = Infinity
  }

  /** The next tick is 0 while alarms ring. */
  #noteStall(nowMs: number): void {
    if (this.#nextTick > 0 && nowMs - this.#nextTick * this.#tickMs > longStallMs) this.#longStallEndMs = nowMs
  }

  #advance(): void {
    const nowMs = this.#clock.monotonicMs()
    const nowTick = Math.floor(nowMs / this.#tickMs)
    this.#noteStall(nowMs)
    this.#isInGrace = !this.#isInGrace && nowTick - this.#nextTick > pauseTicks
    if (this.#isInGrace) {
      this.#arm(nowTick + graceTicks, nowMs)
      return
    }
    // After a long stall, one revolution covers every alarm that is due.
    const first = Math.max(this.#doneTick + 1, nowTick - slotCount + 1)
    this.#doneTick = Math.max(nowTick, this.#doneTick)
    // Keeps alarms that are set by a callback from each arming a timer.
    this.#nextTick = 0
    for (let tick = first; tick <= nowTick; tick++) this.#ringSlot(this.#slots[tick % slotCount] as Alarm, nowTick)
    if (this.#count === 0) this.#disarm()
    else this.#arm(this.#nextBusyTick(), nowMs)
  }

  /** The tick of the next non-empty slot. Its alarms may be due in a later revolution. */
  #nextBusyTick(): number {
    let tick = this.#doneTick + 1
    for (const last = tick + sleepTicksMax; tick < last; tick++) {
      const head = this.#slots[tick % slotCount] as Alarm
      if (head.after !== head) break
    }
    return tick
  }

  #ringSlot(head: Alarm, nowTick: number): void {
    const due: Alarm[] = []
    for (let alarm = head.after as Alarm; alarm !== head; alarm = alarm.after as Alarm) {
      if (alarm.tick <= nowTick) due.push(alarm)
    }
    for (const alarm of due) {
      // An earlier callback may have cancelled or rescheduled it.
      if (alarm.after === undefined || alarm.tick > nowTick) continue
      this.cancel(alarm)
      alarm.ring()
    }
  }
}

/** An alarm that calls a function. */
export class CallAlarm extends Alarm {
  readonly #run: () => void

  constructor(run: () => void) {
    super()
    this.#run = run
  }

  override ring(): void {
    this.#run()
  }
}

/** Resolves a promise, so it must fire even when the wheel stops. */
class WaitAlarm extends CallAlarm {}
