/**
 * Messages of one turn on their way out, by receiver: each gets one frame.
 *
 * The mere notices that something is committed waits: it rides with the next message to that store, or goes at the next
 * tick. Nobody is kept waiting by it but readers of stale data, and a lone write costs two frames less.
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
  // The newest notices of each range, by receiver.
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
      // It carries the newer commit index itself.
      if (message.type === MessageType.append) this.#notices.get(to)?.delete(range)
      this.addWire(to, toWire(range, message))
    }
  }

  addWire(to: StoreId, message: WireMessage): void {
    const queue = this.#queues.get(to)
    if (queue) queue.push(message)
    else this.#queues.set(to, [message])
  }

  /** Sends what waits, and the notices that waits for a ride there. */
  flush(): void {
    if (this.#queues.size === 0) return
    const queues = this.#queues
    this.#queues = new Map()
    for (const [to, messages] of queues) {
      const notices = this.#notices.get(to)
      this.#notices.delete(to)
      try {
        // In front: a split that is committed comes before what its right half has to say.
        this.#transport.send(to, notices ? [...notices.values(), ...messages] : messages)
      } catch (thrown) {
        // Lost, as a network may lose it; Raft sends again.
        if (!(thrown instanceof KvError)) throw thrown
        this.#log.error('messages could not be sent', { to, error: thrown.message })
      }
    }
  }

  /** The tick: notices waits no longer. */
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
