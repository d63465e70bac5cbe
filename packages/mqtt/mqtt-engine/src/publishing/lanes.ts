/**
 * Gives each publisher one batch in flight; the messages that arrive meanwhile form its next. Concurrent writes could be
 * reordered by a leader change.
 */
import { KvError, limits } from '@base-kv/base'
import { PACKET_BYTES, takeBatch } from '../packets/message-limits.ts'
import type { Client, Done } from '../packets/packet.ts'

export interface Waiting {
  readonly bytes: number
  /** Null is the broker itself. */
  readonly client: Client | null
  readonly done: Done
}

interface Lane<Item> {
  readonly waiting: Item[]
  bytes: number
}

export class Lanes<Item extends Waiting> {
  readonly #lanes = new Map<Client | null, Lane<Item>>()
  readonly #run: (batch: readonly Item[]) => Promise<Error | undefined>

  /** @param run never rejects. It may return an error for the publisher's waiting messages. */
  constructor(run: (batch: readonly Item[]) => Promise<Error | undefined>) {
    this.#run = run
  }

  add(item: Item): void {
    const { client } = item
    let lane = this.#lanes.get(client)
    if (!lane) {
      const fresh = (lane = { waiting: [], bytes: 0 })
      this.#lanes.set(client, fresh)
      queueMicrotask(() => void this.#drain(client, fresh))
    }
    if (lane.bytes > limits.pendingBytesMax) return item.done(laneFull())
    lane.bytes += PACKET_BYTES + item.bytes
    lane.waiting.push(item)
  }

  async #drain(client: Client | null, lane: Lane<Item>): Promise<void> {
    while (lane.waiting.length > 0) {
      const batch = takeBatch(lane.waiting)
      for (const { bytes } of batch) lane.bytes -= PACKET_BYTES + bytes
      const error = await this.#run(batch)
      if (!error) continue
      lane.bytes = 0
      for (const { done } of lane.waiting.splice(0)) done(error)
    }
    this.#lanes.delete(client)
  }
}

const laneFull = (): KvError =>
  new KvError('TryLater', `over ${limits.pendingBytesMax} bytes of messages are waiting to be published`, {
    hint: 'wait for the callbacks of earlier calls to publish',
  })
