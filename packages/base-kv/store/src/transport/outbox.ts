/**
 * Batches outgoing messages into one frame per destination store, and one more for its control stream.
 *
 * Appends for a spare voter, which the quorum does not need, wait at most `spareDelayMs`, and only if the destination has just
 * been sent a frame. Under load that voter handles many entries with one wake-up, one sync and one response.
 */
import { type Clock, KvError, type Log, type RangeId, type StoreId, type Timers } from '@base-kv/base'
import type { Message } from '@base-kv/raft'
import { splitByStream } from './control-messages.ts'
import { packFrames } from './packed-frame.ts'
import { type Outgoing, type WireMessage } from './raft-wire.ts'
import type { StoreTransport } from '../store-deps.ts'

/** A frame with this much in it gains little from waiting. */
const DELAYED_MESSAGES_MAX = 16
const DELAYED_BYTES_MAX = 256 * 1024

interface OutboxOptions {
  /** The local store. */
  readonly store: StoreId
  readonly spareDelayMs: number
}

interface OutboxDeps {
  readonly transport: Pick<StoreTransport, 'send'>
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
}

interface Destination {
  readonly store: StoreId
  /** In order. Invariant: if there are any, the destination is due or its timer is set. */
  messages: Outgoing[]
  delayedBytes: number
  sentMs: number
  isDue: boolean
  cancelTimer: (() => void) | null
}

export class Outbox {
  readonly #store: StoreId
  readonly #spareDelayMs: number
  readonly #deps: OutboxDeps
  readonly #destinations = new Map<StoreId, Destination>()
  #due: Destination[] = []

  constructor({ store, spareDelayMs }: OutboxOptions, deps: OutboxDeps) {
    this.#store = store
    this.#spareDelayMs = spareDelayMs
    this.#deps = deps
  }

  add(range: RangeId, message: Message, mayDelay: boolean): void {
    const to = this.#destination(message.to.store)
    to.messages.push({ range, message })
    if (mayDelay) this.#delay(to, message)
    else this.#markDue(to)
  }

  addWire(store: StoreId, message: WireMessage): void {
    const to = this.#destination(store)
    to.messages.push(message)
    this.#markDue(to)
  }

  /** Sends the messages that cannot wait, with everything else for the same destinations. */
  flush(): void {
    if (this.#due.length === 0) return
    const due = this.#due
    this.#due = []
    for (const to of due) this.#send(to)
  }

  /** Sends everything. Called on each tick. */
  flushAll(): void {
    for (const to of this.#destinations.values()) {
      if (to.messages.length > 0) this.#markDue(to)
      else this.#destinations.delete(to.store)
    }
    this.flush()
  }

  /** Delayed messages are lost. */
  stop(): void {
    for (const to of this.#destinations.values()) to.cancelTimer?.()
  }

  #destination(store: StoreId): Destination {
    let to = this.#destinations.get(store)
    if (to === undefined) {
      to = { store, messages: [], delayedBytes: 0, sentMs: -Infinity, isDue: false, cancelTimer: null }
      this.#destinations.set(store, to)
    }
    return to
  }

  #markDue(to: Destination): void {
    if (!to.isDue) this.#due.push(to)
    to.isDue = true
  }

  #delay(to: Destination, { entries }: Message): void {
    const { clock, timers } = this.#deps
    for (const { data } of entries) to.delayedBytes += data.length
    const isFull = to.messages.length >= DELAYED_MESSAGES_MAX || to.delayedBytes >= DELAYED_BYTES_MAX
    if (to.isDue || isFull || clock.monotonicMs() - to.sentMs >= this.#spareDelayMs) return this.#markDue(to)
    to.cancelTimer ??= timers.after(this.#spareDelayMs, () => {
      this.#markDue(to)
      this.flush()
    })
  }

  #send(to: Destination): void {
    const { transport, clock, log } = this.#deps
    const { store, messages } = to
    to.messages = []
    to.delayedBytes = 0
    to.sentMs = clock.monotonicMs()
    to.isDue = false
    to.cancelTimer?.()
    to.cancelTimer = null
    try {
      for (const { isControl, batch } of splitByStream(messages)) {
        for (const frame of packFrames(this.#store, store, batch)) if (!transport.send(store, frame, isControl)) break
      }
    } catch (thrown) {
      // Treat the failure as message loss; Raft retransmits.
      if (!(thrown instanceof KvError)) throw thrown
      log.error('messages could not be sent', { to: store, error: thrown.message })
    }
  }
}
