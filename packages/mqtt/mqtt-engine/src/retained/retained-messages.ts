/** Reads retained messages, and writes them without ordering their delivery. */
import { allPages, type BrokerState } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import type { Packet } from '../packets/packet.ts'
import { FilterList } from './filter-list.ts'
import { Coalescer } from '../coalescer.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import { retryUnlessRejected } from '../retry.ts'

const RETRY_MS = 60_000

/** An empty payload removes the topic's message. */
export const retainedMessage = (packet: Packet): v1.RetainedMessage.$Properties => ({
  topic: packet.topic ?? '',
  packet: packet.payload?.length ? toBytes({ ...packet }) : null,
  expiresMs: packet.messageExpiry ?? 0,
})

export class RetainedMessages {
  readonly #tenant: string
  readonly #state: BrokerState
  readonly #writes = new Coalescer()
  readonly #reads = new Coalescer<v1.MatchRetainedReply.$Properties>()

  constructor(tenant: string, state: BrokerState) {
    this.#tenant = tenant
    this.#state = state
  }

  /** Of concurrent calls for one topic, the last wins. */
  async store(packet: Packet): Promise<void> {
    const message = retainedMessage(packet)
    await this.#writes.run(packet.topic ?? '', async () => {
      await this.#state.retained.retain({ tenant: this.#tenant, messages: [message] })
    })
  }

  /** Clients that subscribe to one filter together share the reply, so do not change it. */
  page(filter: string, from: Uint8Array | null): Promise<v1.MatchRetainedReply.$Properties> {
    const key = `${Buffer.from(from ?? []).toString('hex')} ${filter}`
    return this.#reads.run(key, () => this.#state.retained.match({ tenant: this.#tenant, filter, from }))
  }

  /**
   * Yields a message once, however many of the filters match it.
   * @param onError if given, receives the errors, and a page is retried for a minute before its filter is skipped
   */
  async *matching(
    filters: readonly string[],
    onError?: (thrown: unknown) => void,
  ): AsyncGenerator<Packet, void, undefined> {
    const page = (filter: string, from: Uint8Array): Promise<v1.MatchRetainedReply.$Properties> => {
      if (!onError) return this.page(filter, from)
      const untilMs = performance.now() + RETRY_MS
      const shouldRetry = (thrown: unknown): boolean => {
        onError(thrown)
        return performance.now() <= untilMs
      }
      return retryUnlessRejected(() => this.page(filter, from), shouldRetry).catch(() => ({}))
    }
    const list = new FilterList(filters)
    for (const filter of list.filters) {
      for await (const { messages } of allPages((from) => page(filter, from))) {
        for (const { topic, packet } of messages ?? []) {
          if (packet && list.firstMatch(topic ?? '') === filter) yield fromBytes(packet)
        }
      }
    }
  }
}
