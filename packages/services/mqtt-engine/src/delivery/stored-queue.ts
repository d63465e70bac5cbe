/** One round of acknowledgements and deliveries: a single write at level 2, one write per message at level 1. */
import { type Inboxes, isUnsupported, QUEUED_ID_MAX } from '@base-kv/broker-state/internal'
import { v1 } from '@base-kv/protocol/internal'
import { stateLimits } from '@base-kv/topics/internal'
import { checkOwned, type OwnedSession } from '../sessions/owned-session.ts'
import type { LivePacket, Packet } from '../packets/packet.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import type { Throttle } from '../throttle.ts'

export interface QueueEntry {
  readonly sequence: number
  readonly messageId: number
  /** Identifies a message that was read before the store had a packet identifier for it. */
  readonly origin?: { readonly broker: string; readonly brokerCounter: number } | undefined
}

export interface Fetched extends QueueEntry {
  readonly bytes: number
  readonly isResent: boolean
  readonly stored: LivePacket
}

export const fetchedOf = (
  { sequence, messageId, packet, dup }: v1.Delivery.$Properties,
  origin?: QueueEntry['origin'],
): Fetched => ({
  sequence: sequence ?? 0,
  messageId: messageId ?? 0,
  origin,
  bytes: packet?.length ?? 0,
  isResent: Boolean(dup),
  stored: fromBytes(packet ?? new Uint8Array(0)),
})

/** The packet identifier that the store gives a message, unless an earlier message still has it. */
const usualId = (sequence: number): number => (sequence % QUEUED_ID_MAX) + 1

export interface Round {
  readonly remove: readonly QueueEntry[]
  /** Replaced by PUBREL. */
  readonly release: readonly QueueEntry[]
  readonly from: number
  readonly limit: number
}

const PUBREL = toBytes({ cmd: 'pubrel' })
/** How long to stay at level 1 before trying level 2 again. Both store the same records. */
const LEVEL_1_MS = 10_000

export class StoredQueue {
  readonly #owned: OwnedSession
  readonly #inboxes: Inboxes
  readonly #throttle: Throttle
  #level1UntilMs = 0

  constructor(owned: OwnedSession, { inboxes, throttle }: { readonly inboxes: Inboxes; readonly throttle: Throttle }) {
    this.#owned = owned
    this.#inboxes = inboxes
    this.#throttle = throttle
  }

  /**
   * Safe to repeat after a failure.
   * @throws SessionLost
   */
  advance(round: Round): Promise<v1.DeliverReply.$Properties> {
    return this.#throttle.run(() => this.#advance(round))
  }

  async #advance(round: Round): Promise<v1.DeliverReply.$Properties> {
    if (performance.now() >= this.#level1UntilMs) {
      const remove = round.remove.map((one) => one.sequence)
      const release = round.release.map((one) => one.sequence)
      try {
        const request = { ...this.#owned, ...round, remove, release, releasePacket: release.length > 0 ? PUBREL : null }
        return this.#check(await this.#inboxes.deliver(request))
      } catch (thrown) {
        if (!isUnsupported(thrown)) throw thrown
        this.#level1UntilMs = performance.now() + LEVEL_1_MS
      }
    }
    return this.#advanceAtLevel1(round)
  }

  /**
   * Reads a page without changing the queue.
   * @throws SessionLost
   */
  async peek(from: number): Promise<Fetched[]> {
    const request = { ...this.#owned, limit: stateLimits.itemsMax, after: from > 0 ? from - 1 : null }
    const { messages } = this.#check(await this.#throttle.run(() => this.#inboxes.fetch(request)))
    return (messages ?? []).map(({ sequence = 0, packet = null, messageId, broker, brokerCounter }) => {
      const dup = messageId != null
      const origin = broker && !dup ? { broker, brokerCounter: brokerCounter ?? 0 } : undefined
      return fetchedOf({ sequence, packet, dup, messageId: messageId ?? usualId(sequence ?? 0) }, origin)
    })
  }

  /**
   * Stores the packet identifiers with which messages from `peek` were sent. Safe to repeat.
   * @throws SessionLost
   */
  async markSent(entries: readonly QueueEntry[]): Promise<void> {
    const mark = ({ messageId, origin }: QueueEntry): Promise<v1.MessageReply.$Properties> =>
      this.#throttle.run(() => this.#inboxes.update({ ...this.#owned, ...origin, messageId, ownId: true }))
    for (const reply of await Promise.all(entries.map(mark))) this.#check(reply)
  }

  /**
   * Replaces the packet of a message that has its identifier.
   * @throws SessionLost
   */
  async replace(messageId: number, packet: Packet): Promise<void> {
    this.#check(await this.#inboxes.update({ ...this.#owned, messageId, packet: toBytes(packet) }))
  }

  async #advanceAtLevel1({ remove, release, from, limit }: Round): Promise<v1.DeliverReply.$Properties> {
    const owned = this.#owned
    const inboxes = this.#inboxes
    const replies = await Promise.all([
      ...remove.map(({ messageId, origin }) => inboxes.acknowledge({ ...owned, ...(origin ?? { messageId }) })),
      ...release.map(({ messageId }) => inboxes.update({ ...owned, messageId, packet: PUBREL })),
    ])
    for (const reply of replies) this.#check(reply)
    if (limit === 0) return { next: from }
    const { messages, isEnd } = this.#check(await inboxes.fetch({ ...owned, limit, after: from > 0 ? from - 1 : null }))
    const identify = async (message: v1.QueuedMessage.$Properties) => {
      const sequence = message.sequence ?? 0
      const packet = message.packet ?? null
      if (message.messageId != null) return { sequence, packet, messageId: message.messageId, dup: true }
      const origin = { broker: message.broker ?? '', brokerCounter: message.brokerCounter ?? 0 }
      const reply = await inboxes.update({
        ...owned,
        ...origin,
        messageId: usualId(sequence),
        ownId: true,
      })
      return { sequence, packet, messageId: this.#check(reply).message?.messageId ?? 0 }
    }
    const deliveries = await Promise.all((messages ?? []).map(identify))
    return { deliveries, next: (deliveries.at(-1)?.sequence ?? from - 1) + 1, isEnd: Boolean(isEnd) }
  }

  #check<Reply extends { readonly result?: v1.InboxResult | null }>(reply: Reply): Reply {
    if (reply.result === v1.InboxResult.LIMIT_REACHED)
      throw new Error(`client ${this.#owned.client} has no free packet identifier`)
    return checkOwned(this.#owned, reply)
  }
}
