/** The reference model of one of a session's two queues. */

export interface Queued {
  readonly counter: number
  /** Expired: no longer delivered, but it occupies its slot until that is needed. */
  isOver: boolean
  /** Its packet identifier. */
  id: number | null
}

export interface Room {
  readonly queueMax: number
  readonly dropOldest: boolean
}

export class QueueModel {
  messages: Queued[] = []

  /** The messages that a fetch returns. */
  get counters(): number[] {
    return this.messages.flatMap(({ counter, isOver }) => (isOver ? [] : counter))
  }

  /** @returns false if the queue was full */
  add(counter: number, { queueMax, dropOldest }: Room): boolean {
    if (this.messages.length >= queueMax) {
      const over = this.messages.findIndex(({ isOver }) => isOver)
      if (over < 0 && !dropOldest) return false
      this.messages.splice(Math.max(over, 0), 1)
    }
    this.messages.push({ counter, isOver: false, id: null })
    return true
  }

  /** Marks the message as expired, if it is queued. */
  end(counter: number): void {
    const message = this.messages.find((each) => each.counter === counter)
    if (message) message.isOver = true
  }

  removeUpTo(counter: number): void {
    this.messages.splice(0, this.messages.findIndex((each) => each.counter === counter) + 1)
  }
}
