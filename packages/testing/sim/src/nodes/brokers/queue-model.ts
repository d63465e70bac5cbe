/** The reference model of one of a session's two queues. */
import { describeLife } from './user.ts'

export interface Queued {
  readonly counter: number
  /** A message that was sent no longer expires. */
  expires: boolean
  /** Expired: no longer delivered, but it occupies its slot until that is needed. */
  isOver: boolean
  /** Its packet identifier. */
  id: number | null
}

export interface Room {
  readonly queueMax: number
  readonly dropOldest: boolean
  /** The queue may exceed `queueMax`. No run fills a backlog. */
  readonly acceptsBacklog: boolean
}

export const describeQueued = (counter: unknown, id: unknown, expires: boolean): string =>
  describeLife(`${String(counter)} as ${String(id)}`, expires)

export class QueueModel {
  messages: Queued[] = []

  /** The messages that a fetch returns. */
  get fetched(): string[] {
    return this.messages.flatMap(({ counter, id, expires, isOver }) =>
      isOver ? [] : describeQueued(counter, id, expires),
    )
  }

  /** @returns false if the queue was full */
  add(counter: number, expires: boolean, { queueMax, dropOldest, acceptsBacklog }: Room): boolean {
    if (this.messages.length >= queueMax && !acceptsBacklog) {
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

  /** Moves the cursor over the first `count` unexpired messages, and removes the expired ones that it passes. @returns the former */
  send(count: number): Queued[] {
    const sent = this.messages.filter(({ isOver }) => !isOver).slice(0, count)
    const end = sent.length < count ? this.messages.length : this.messages.findIndex((each) => each === sent.at(-1))
    this.messages = this.messages.filter(({ isOver }, at) => !isOver || at >= end)
    for (const message of sent) message.expires = false
    return sent
  }

  removeUpTo(counter: number): void {
    this.messages.splice(0, this.messages.findIndex((each) => each.counter === counter) + 1)
  }
}
