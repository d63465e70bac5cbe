/** The calls with which a broker reads a session's queue and stores its progress. */
import { type Inboxes, isUnsupported, usualIdOf } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { bufferedBytes, LARGE_MESSAGE_BYTES } from '../packets/message-limits.ts'
import { checkOwned, type OwnedSession } from '../sessions/owned-session.ts'
import type { LivePacket } from '../packets/packet.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import { withSharedPayload } from '../packets/shared-payloads.ts'
import type { Throttle } from '../throttle.ts'

export interface QueueEntry {
  readonly sequence: number
  readonly messageId: number
  /** Identifies the message without its packet identifier, which the store may not know. A PUBREL has none. */
  readonly origin: { readonly broker: string; readonly brokerCounter: number } | null
}

export interface Fetched extends QueueEntry {
  readonly bytes: number
  /** The store had marked it as sent. */
  readonly isResent: boolean
  readonly stored: LivePacket
}

/** @param messageId null if the store has not marked the message as sent */
export const fetchedOf = (sequence: number, stored: LivePacket, messageId?: number | null): Fetched => ({
  sequence,
  messageId: messageId ?? usualIdOf(sequence),
  origin: stored.brokerId ? { broker: stored.brokerId, brokerCounter: stored.brokerCounter ?? 0 } : null,
  bytes: bufferedBytes(stored),
  isResent: messageId != null,
  stored,
})

/** Copies the bytes, because the payload would otherwise keep the whole reply in memory. */
const storedOf = (packet: Uint8Array | null | undefined): LivePacket =>
  withSharedPayload(fromBytes<LivePacket>(new Uint8Array(packet ?? [])))

export interface Round {
  readonly remove: readonly QueueEntry[]
  /** Replaced by PUBREL. */
  readonly release: readonly QueueEntry[]
  /** Up to `limit` messages are marked as sent. `known` holds the first of them, unless they have left the queue. */
  readonly mark?: { readonly known: readonly Fetched[]; readonly limit: number } | undefined
}

const afterOf = (from: number): number | null => (from > 0 ? from - 1 : null)

const PUBREL = toBytes({ cmd: 'pubrel' })
/** How long to stay at level 1 before trying level 2 again. Both store the same records. */
const LEVEL_1_MS = 10_000

/** One write marks QoS 2 messages of about this size together, and all of them then go to the socket. */
const ROUND_BYTES = 256 * 1024
/** A page also takes the messages that are a little larger than its first. */
const GROWTH_MAX = 1.25

export interface Page {
  readonly messages: Fetched[]
  /** The sequence number of the next new message. Null if the node does not report it. */
  readonly end: number | null
  /** The page has ended before a large message, and can be empty although the queue is not. */
  readonly isCut: boolean
}

export class StoredQueue {
  /** The memory to reserve for the next page, which may hold a message of this size. It is 0 unless one is large. */
  largeBytes = 0
  readonly #owned: OwnedSession
  readonly #inboxes: Inboxes
  readonly #throttle: Throttle
  #level1UntilMs = 0

  constructor(owned: OwnedSession, { inboxes, throttle }: { readonly inboxes: Inboxes; readonly throttle: Throttle }) {
    this.#owned = owned
    this.#inboxes = inboxes
    this.#throttle = throttle
  }

  /** @throws SessionLost */
  async read(from: number, limit: number): Promise<Page> {
    const { messages, queueEnd, nextMessageBytes } = this.#check(await this.fetch({ limit, after: afterOf(from) }))
    return {
      messages: (messages ?? []).map((one) => fetchedOf(one.sequence ?? 0, storedOf(one.packet), one.messageId)),
      end: queueEnd ?? null,
      isCut: Boolean(nextMessageBytes),
    }
  }

  /** Reads a page that has no larger message than `largeBytes` allows. */
  async fetch(
    page: Pick<v1.FetchRequest.$Properties, 'after' | 'limit' | 'withExpired'>,
  ): Promise<v1.FetchReply.$Properties> {
    const request = { ...this.#owned, ...page, messageBytesMax: this.largeBytes || LARGE_MESSAGE_BYTES }
    const reply = await this.#throttle.run(() => this.#inboxes.fetch(request))
    const last = reply.messages?.at(-1)
    // One large message is often followed by another, which then needs no read to learn its size.
    const mayRepeat =
      (last?.packet?.length ?? 0) > LARGE_MESSAGE_BYTES && (last?.sequence ?? 0) + 1 < (reply.queueEnd ?? 0)
    if (reply.nextMessageBytes) this.largeBytes = Math.max(ROUND_BYTES, Math.ceil(GROWTH_MAX * reply.nextMessageBytes))
    else if (!mayRepeat) this.largeBytes = 0
    return reply
  }

  /**
   * A single write, or one for each message at level 1. Safe to repeat after a failure.
   * @returns the marked messages, and the sequence number that follows them
   * @throws SessionLost
   */
  async advance({ remove, release, mark }: Round): Promise<{ readonly marked: Fetched[]; readonly next: number }> {
    const { known = [], limit = 0 } = mark ?? {}
    const span = { from: known[0]?.sequence ?? 0, knownEnd: (known.at(-1)?.sequence ?? -1) + 1, limit }
    const { deliveries, next } = await this.#throttle.run(() => this.#deliver({ remove, release }, span))
    const packets = new Map(known.map(({ sequence, stored }) => [sequence, stored]))
    const marked = (deliveries ?? []).flatMap(({ sequence, messageId, packet, dup }) => {
      const stored = packets.get(sequence ?? 0) ?? (packet?.length ? storedOf(packet) : null)
      return stored ? { ...fetchedOf(sequence ?? 0, stored, messageId), isResent: Boolean(dup) } : []
    })
    return { marked, next: next ?? 0 }
  }

  /**
   * Stores a message again, with another packet identifier or QoS.
   * @throws SessionLost
   */
  async replace({ origin, messageId, stored }: Fetched): Promise<void> {
    this.#check(await this.#inboxes.update({ ...this.#owned, ...origin, messageId, packet: toBytes(stored) }))
  }

  async #deliver(round: Round, span: Span): Promise<v1.DeliverReply.$Properties> {
    if (performance.now() >= this.#level1UntilMs) {
      const remove = round.remove.map((one) => one.sequence)
      const release = round.release.map((one) => one.sequence)
      try {
        const request = { ...this.#owned, ...span, remove, release, releasePacket: release.length > 0 ? PUBREL : null }
        return this.#check(await this.#inboxes.deliver(request))
      } catch (thrown) {
        if (!isUnsupported(thrown)) throw thrown
        this.#level1UntilMs = performance.now() + LEVEL_1_MS
      }
    }
    return this.#deliverAtLevel1(round, span)
  }

  async #deliverAtLevel1({ remove, release }: Round, span: Span): Promise<v1.DeliverReply.$Properties> {
    const owned = this.#owned
    const inboxes = this.#inboxes
    const replies = await Promise.all([
      ...remove.map(({ messageId, origin }) => inboxes.acknowledge({ ...owned, ...(origin ?? { messageId }) })),
      ...release.map(({ messageId }) => inboxes.update({ ...owned, messageId, packet: PUBREL })),
    ])
    for (const reply of replies) this.#check(reply)
    if (span.limit === 0) return {}
    const identify = async (message: v1.QueuedMessage.$Properties): Promise<v1.Delivery.$Properties> => {
      const { sequence = 0, packet = null, messageId, broker = '', brokerCounter = 0 } = message
      if (messageId != null) return { sequence, packet, messageId, dup: true }
      const request = { ...owned, broker, brokerCounter, messageId: usualIdOf(sequence ?? 0), ownId: true }
      return { sequence, packet, messageId: this.#check(await inboxes.update(request)).message?.messageId ?? 0 }
    }
    const page = this.#check(await inboxes.fetch({ ...owned, limit: span.limit, after: afterOf(span.from) }))
    const deliveries = await Promise.all((page.messages ?? []).map(identify))
    return { deliveries, next: (deliveries.at(-1)?.sequence ?? span.knownEnd - 1) + 1 }
  }

  #check<Reply extends { readonly result?: v1.InboxResult | null }>(reply: Reply): Reply {
    if (reply.result === v1.InboxResult.LIMIT_REACHED)
      throw new Error(`client ${this.#owned.client} has no free packet identifier`)
    return checkOwned(this.#owned, reply)
  }
}

/** See `DeliverRequest`. */
type Span = Record<'from' | 'knownEnd' | 'limit', number>
