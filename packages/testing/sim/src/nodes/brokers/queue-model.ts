/** The reference model of one of a session's two queues. */
import { describeLife } from './user.ts'

export interface Queued {
  readonly counter: number
  readonly expires: boolean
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
  get fetched(): string[] {
    return this.messages.flatMap(({ counter, expires, isOver }) => (isOver ? [] : describeLife(counter, expires)))
  }

  /** @returns false if the queue was full */
  add(counter: number, expires: boolean, { queueMax, dropOldest }: Room): boolean {
    if (this.messages.length >= queueMax) {
      const over = this.messages.findIndex(({ isOver }) => isOver)
      if (over < 0 && !dropOldest) return false
      this.messages.splice(Math.max(over, 0), 1)
    }
    this.messages.push({ counter, expires, isOver: false, id: null })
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
