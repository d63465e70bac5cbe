/**
 * Batches outgoing messages into one frame per destination store.
 *
 * A commit notice (a heartbeat that only advances the commit index) is deferred until the next frame to that store or
 * the next tick. That delays only stale reads, and saves two frames per non-concurrent write.
 */
import { KvError, type Log, type RangeId, type StoreId } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { type Message, MessageType } from '@base-kv/raft'
import { toWire } from './raft-wire.ts'
import type { StoreTransport } from '../store-deps.ts'

export type WireMessage = v1.RaftMessage.$Properties

export class Outbox {
  readonly #transport: StoreTransport
  readonly #log: Log
  #queues = new Map<StoreId, WireMessage[]>()
  // The latest deferred commit notice of each range, by destination.
  readonly #notices = new Map<StoreId, Map<RangeId, WireMessage>>()

  constructor(transport: StoreTransport, log: Log) {
    this.#transport = transport
    this.#log = log
  }

  add(range: RangeId, messages: readonly Message[]): void {
    for (const message of messages) {
      const to = message.to.store
      if (message.type === MessageType.heartbeat && message.round === 0) {
        this.#deferNotice(to, range, toWire(range, message))
        continue
      }
      // An append carries the commit index, which supersedes the deferred notice.
      if (message.type === MessageType.append) this.#notices.get(to)?.delete(range)
      this.addWire(to, toWire(range, message))
    }
  }

  addWire(to: StoreId, message: WireMessage): void {
    const queue = this.#queues.get(to)
    if (queue) queue.push(message)
    else this.#queues.set(to, [message])
  }

  /** Sends the queued messages, with the deferred notices for the same destinations. */
  flush(): void {
    if (this.#queues.size === 0) return
    const queues = this.#queues
    this.#queues = new Map()
    for (const [to, messages] of queues) {
      const notices = this.#notices.get(to)
      this.#notices.delete(to)
      try {
        // Notices go first, so that a split commits before messages for its right half arrive.
        this.#transport.send(to, notices ? [...notices.values(), ...messages] : messages)
      } catch (thrown) {
        // Treat the failure as message loss; Raft retransmits.
        if (!(thrown instanceof KvError)) throw thrown
        this.#log.error('messages could not be sent', { to, error: thrown.message })
      }
    }
  }

  /** Sends all deferred notices. Called on each tick. */
  flushCommitNotices(): void {
    for (const [to, notices] of this.#notices) if (notices.size > 0 && !this.#queues.has(to)) this.#queues.set(to, [])
    this.flush()
  }

  #deferNotice(to: StoreId, range: RangeId, message: WireMessage): void {
    let notices = this.#notices.get(to)
    if (!notices) this.#notices.set(to, (notices = new Map()))
    notices.set(range, message)
  }
}
