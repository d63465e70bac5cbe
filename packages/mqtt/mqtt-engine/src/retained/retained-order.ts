/**
 * Delivers the retained messages of a topic in the order in which retain.store wrote them, so that connected and new
 * subscribers end with the same value.
 *
 * Each write carries a ticket, and the store returns the ticket of the topic's previous write. A broker delivers its
 * message only after the holder of that ticket has enqueued and emitted its own. It asks the holder over the emitter,
 * so only contended topics cost a round trip. The wait is bounded because the holder may be dead; a message that is
 * overtaken after all is recognised by its version (retained-versions.ts).
 */
import { randomBytes } from 'node:crypto'
import type { BrokerState } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import type { Host } from '../host.ts'
import type { Packet } from '../packets/packet.ts'
import { retainedMessage } from './retained-messages.ts'
import { within } from '../within.ts'

const PREVIOUS_WAIT_MS = 2_000

export interface RetainedOrderDeps {
  readonly tenant: string
  readonly state: BrokerState
  retainOverride?(): ((packet: Packet) => Promise<void>) | null
}

export interface RetainedWrite {
  /** 0 if the application has stored the message itself. */
  readonly version: number
  /** Resolves when the message may be delivered; null if it may be at once. */
  readonly previous: Promise<void> | null
  /** Call it when the message has been emitted or has failed. */
  release(): void
}

/** A question about `ticket` if it has `replyTo`, otherwise the answer that the ticket is released. */
interface Notice extends Packet {
  readonly ticket?: number
  readonly replyTo?: string
  /** The asker's own ticket. */
  readonly successor?: number
}

const noticeTopic = (writer: string): string => `$SYS/${writer}/retained/order`

export class RetainedOrder {
  readonly #broker: Host
  readonly #deps: RetainedOrderDeps
  /** Unlike the broker ID, it is short and never reused. */
  readonly #writer = randomBytes(9).toString('base64url')
  #lastTicket = 0
  /** This broker's tickets that are not released. */
  readonly #openTickets = new Map<number, Promise<void>>()
  /** By own ticket: ends the wait for another broker. */
  readonly #waiting = new Map<number, () => void>()

  constructor(broker: Host, deps: RetainedOrderDeps) {
    this.#broker = broker
    this.#deps = deps
    broker.mq.on(noticeTopic(this.#writer), ({ ticket = 0, replyTo, successor = 0 }: Notice, done) => {
      if (replyTo) void this.#released(ticket).then(() => this.#notify(replyTo, { successor }))
      else this.#waiting.get(successor)?.()
      done()
    })
  }

  /** Stores or removes a retained message. */
  async write(packet: Packet): Promise<RetainedWrite> {
    const override = this.#deps.retainOverride?.()
    if (!override) return this.#replace(packet)
    await override(packet)
    return { version: 0, previous: null, release() {} }
  }

  async #replace(packet: Packet): Promise<RetainedWrite> {
    const { tenant, state } = this.#deps
    const number = ++this.#lastTicket
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#openTickets.set(number, promise)
    const release = (): void => {
      this.#openTickets.delete(number)
      resolve()
    }
    try {
      const ticket = { writer: this.#writer, number }
      const reply = await state.retained.replace({ tenant, message: retainedMessage(packet), ticket })
      const previous = reply.previous ? this.#waitFor(reply.previous, number) : null
      // A message that fails early must not let its successor overtake its predecessor.
      return { version: reply.version, previous, release: previous ? () => void previous.then(release) : release }
    } catch (thrown) {
      release()
      throw thrown
    }
  }

  #waitFor({ writer, number }: v1.RetainTicket.$Properties, successor: number): Promise<void> | null {
    const ticket = number ?? 0
    if (writer === this.#writer)
      return this.#openTickets.has(ticket) ? within(PREVIOUS_WAIT_MS, this.#released(ticket)) : null
    const answered = new Promise<void>((resolve) => this.#waiting.set(successor, resolve))
    this.#notify(writer ?? '', { ticket, successor, replyTo: this.#writer })
    return within(PREVIOUS_WAIT_MS, answered).then(() => void this.#waiting.delete(successor))
  }

  async #released(ticket: number): Promise<void> {
    await this.#openTickets.get(ticket)
  }

  /** A lost notice only prolongs the wait. */
  #notify(writer: string, notice: Notice): void {
    const broker = this.#broker
    const origin = { brokerId: noticeTopic(this.#writer), brokerCounter: broker.nextNumber() }
    broker.mq.emit({ ...notice, ...origin, topic: noticeTopic(writer), payload: Buffer.alloc(0) }, () => {})
  }
}
