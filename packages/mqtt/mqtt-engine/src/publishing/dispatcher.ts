/** The last two steps of publishing: adding messages to queues, and emitting them to all brokers. */
import { EmitOrder } from './emit-order.ts'
import { type Enqueued, Enqueuer, type EnqueuerDeps, type Route } from './enqueue.ts'
import type { PublishingHost } from '../host.ts'
import { MESSAGE_BYTES_MAX } from '../packets/message-limits.ts'
import type { Done, LivePacket } from '../packets/packet.ts'
import { COPY_BYTES, listOf } from '../packets/queued-copies.ts'

/** The lists of copies in the emitter's send buffer. They only save reads, and so must not fill it. */
const LISTS_BYTES_MAX = 8 * 1024 * 1024

export interface Dispatched extends Enqueued {
  readonly packet: LivePacket
  readonly bytes: number
  routes: readonly Route[]
  /** The clients whose routes were denied. */
  withheld?: readonly string[]
  error?: Error
}

export class Dispatcher {
  readonly #broker: PublishingHost
  readonly #queues: Enqueuer
  readonly #order = new EmitOrder()
  #listsBytes = 0

  constructor(broker: PublishingHost, deps: EnqueuerDeps) {
    this.#broker = broker
    this.#queues = new Enqueuer(deps)
  }

  /** Numbers and enqueues the messages, and sets `error` on those that fail. Emit the others as soon as it resolves. */
  store(batch: readonly Dispatched[]): Promise<void> {
    for (const { packet } of batch) packet.brokerCounter = this.#broker.nextNumber()
    return this.#order.after(this.#enqueue(batch))
  }

  async #enqueue(batch: readonly Dispatched[]): Promise<void> {
    try {
      await this.#queues.enqueue(batch)
    } catch (thrown) {
      for (const one of batch) if (one.packet.qos) one.error = thrown as Error
    }
  }

  emit({ packet, id, bytes, overflowed, queued, withheld = [] }: Dispatched, done: Done): void {
    for (const client of overflowed) this.#broker.overflowed?.(client, 'queue')
    let listBytes = 0
    if (id || overflowed.length + withheld.length + queued.length > 0) {
      let room = MESSAGE_BYTES_MAX - bytes
      const listed = [...overflowed, ...withheld].filter((name) => (room -= 2 * name.length + 4) >= 0)
      listBytes = queued.reduce((sum, { client }) => sum + 2 * client.length + COPY_BYTES, 0)
      if (listBytes > Math.min(room, LISTS_BYTES_MAX - this.#listsBytes)) listBytes = 0
      packet.properties = {
        ...packet.properties,
        publishId: id,
        overflowed: listed,
        queued: listBytes > 0 ? listOf(queued) : [],
      }
    }
    this.#listsBytes += listBytes
    this.#broker.mq.emit(packet, (error) => {
      this.#listsBytes -= listBytes
      done(error)
    })
  }
}
