/** The calls with which a broker reads a session's queue and stores its progress. */
import type { Semaphore } from '@base-kv/base'
import { type Inboxes, usualIdOf } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { bufferedBytes, LARGE_MESSAGE_BYTES } from '../packets/message-limits.ts'
import { checkOwned, type OwnedSession } from '../sessions/owned-session.ts'
import type { LivePacket } from '../packets/packet.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import { withSharedPayload } from '../packets/shared-payloads.ts'

export interface QueueEntry {
  readonly sequence: number
  readonly messageId: number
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

/** One write marks QoS 2 messages of about this size together, and all of them then go to the socket. */
const ROUND_BYTES = 256 * 1024
/** A page also takes the messages that are a little larger than its first. */
const GROWTH_MAX = 1.25

export interface Page {
  readonly messages: Fetched[]
  /** The sequence number of the next new message. */
  readonly end: number
  /** The page has ended before a large message, and can be empty although the queue is not. */
  readonly isCut: boolean
}

export class StoredQueue {
  /** The memory to reserve for the next page, which may hold a message of this size. It is 0 unless one is large. */
  largeBytes = 0
  readonly #owned: OwnedSession
  readonly #inboxes: Inboxes
  readonly #throttle: Semaphore

  constructor(owned: OwnedSession, { inboxes, throttle }: { readonly inboxes: Inboxes; readonly throttle: Semaphore }) {
    this.#owned = owned
    this.#inboxes = inboxes
    this.#throttle = throttle
  }

  /** @throws SessionLost */
  async read(from: number, limit: number): Promise<Page> {
    const { messages, queueEnd, nextMessageBytes } = this.#check(await this.fetch({ limit, after: afterOf(from) }))
    return {
      messages: (messages ?? []).map((one) => fetchedOf(one.sequence ?? 0, storedOf(one.packet), one.messageId)),
      end: queueEnd ?? 0,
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
   * A single write, which is safe to repeat after a failure.
   * @returns the marked messages, and the sequence number that follows them
   * @throws SessionLost
   */
  async advance({ remove, release, mark }: Round): Promise<{ readonly marked: Fetched[]; readonly next: number }> {
    const { known = [], limit = 0 } = mark ?? {}
    const request = {
      ...this.#owned,
      from: known[0]?.sequence ?? 0,
      knownEnd: (known.at(-1)?.sequence ?? -1) + 1,
      limit,
      remove: remove.map((one) => one.sequence),
      release: release.map((one) => one.sequence),
      releasePacket: release.length > 0 ? PUBREL : null,
    }
    const { deliveries, next } = this.#check(await this.#throttle.run(() => this.#inboxes.deliver(request)))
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
  async replace({ messageId, stored }: Fetched): Promise<void> {
    // The store does not know the new packet identifier, so it finds the message by its origin.
    const origin = stored.brokerId ? { broker: stored.brokerId, brokerCounter: stored.brokerCounter ?? 0 } : null
    this.#check(await this.#inboxes.update({ ...this.#owned, ...origin, messageId, packet: toBytes(stored) }))
  }

  #check<Reply extends { readonly result?: v1.InboxResult | null }>(reply: Reply): Reply {
    if (reply.result === v1.InboxResult.LIMIT_REACHED)
      throw new Error(`client ${this.#owned.client} has no free packet identifier`)
    return checkOwned(this.#owned, reply)
  }
}
