/** A scheduled event. */
export interface Event {
  readonly at: number
  readonly order: number
  /** null if cancelled. */
  run: (() => void) | null
}

/** Pending events, ordered by time and then by order of scheduling, so that simultaneous events run deterministically. */
export class EventHeap {
  /** Simulated milliseconds. Only an event with a negative delay sets it back. */
  now = 0
  /** How many events have run. */
  count = 0
  private readonly heap: Event[] = []
  private order = 0

  /** Runs `run` once, `delayMs` from now, unless it is cancelled. */
  after(delayMs: number, run: () => void): Event {
    const event: Event = { at: this.now + delayMs, order: this.order++, run }
    const heap = this.heap
    let i = heap.length
    heap.push(event)
    while (i > 0) {
      const up = (i - 1) >> 1
      const parent = heap[up] as Event
      if (before(parent, event)) break
      heap[i] = parent
      i = up
    }
    heap[i] = event
    return event
  }

  /** A cancelled event does not advance the clock. */
  cancel(event: Event): void {
    event.run = null
  }

  /**
   * Runs the next event.
   * @returns false when there is none, or none up to `untilMs`.
   */
  runNext(untilMs: number): boolean {
    for (;;) {
      const first = this.heap[0]
      if (!first || first.at > untilMs) {
        this.now = Math.max(this.now, untilMs)
        return false
      }
      this.removeFirst()
      if (first.run === null) continue
      this.now = first.at
      this.count++
      first.run()
      return true
    }
  }

  private removeFirst(): void {
    const heap = this.heap
    const last = heap.pop() as Event
    const size = heap.length
    if (size === 0) return
    let i = 0
    for (;;) {
      let child = 2 * i + 1
      if (child >= size) break
      if (child + 1 < size && before(heap[child + 1] as Event, heap[child] as Event)) child++
      const lower = heap[child] as Event
      if (before(last, lower)) break
      heap[i] = lower
      i = child
    }
    heap[i] = last
  }
}

function before(a: Event, b: Event): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order)
}
