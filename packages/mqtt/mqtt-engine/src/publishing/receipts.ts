/**
 * A publisher's QoS 2 messages between PUBLISH and PUBREL. Each gets a token before it is published, and subscribers'
 * sessions refuse a token they have seen. A receipt that was stored at feature level 1 has no token, but only a mark that
 * is set after publishing, so a broker crash between the two steps duplicates its message.
 */
import { createHash } from 'node:crypto'
import type { Inboxes, PublishId } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { Packet } from '../packets/packet.ts'
import { checkOwned, type OwnedSession } from '../sessions/owned-session.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'

export interface Incoming {
  readonly messageId: number
  readonly topic: string
  readonly fingerprint: number
}

export interface Receipt extends Incoming {
  readonly published: boolean
  readonly id?: PublishId
}

export interface Receipts {
  /** Forgets `release`, then records `accept`. A message over the in-flight limit gets no receipt. */
  begin(release: number[], accept: Incoming[]): Promise<Receipt[]>
  markPublished(receipts: readonly Receipt[]): Promise<void>
}

export function incomingOf({ messageId = 0, topic = '', payload = '' }: Packet): Incoming {
  const digest = createHash('sha256').update(`${topic}\0`).update(payload).digest()
  return { messageId, topic, fingerprint: digest.readUIntBE(0, 6) }
}

/** For a clean session, whose state ends with its connection. */
export class LocalReceipts implements Receipts {
  readonly #published = new Set<number>()

  async begin(release: number[], accept: Incoming[]): Promise<Receipt[]> {
    for (const messageId of release) this.#published.delete(messageId)
    return accept.map((one) => ({ ...one, published: this.#published.has(one.messageId) }))
  }

  async markPublished(receipts: readonly Receipt[]): Promise<void> {
    for (const { messageId } of receipts) this.#published.add(messageId)
  }
}

export class StoredReceipts implements Receipts {
  readonly #owned: OwnedSession
  readonly #inboxes: Inboxes
  readonly #publisher: string

  constructor(owned: OwnedSession, inboxes: Inboxes) {
    this.#owned = owned
    this.#inboxes = inboxes
    this.#publisher = publisherName(`${owned.version?.incarnation} ${owned.client}`)
  }

  async begin(release: number[], accept: Incoming[]): Promise<Receipt[]> {
    const owned = this.#owned
    const reply = checkOwned(owned, await this.#inboxes.receive({ ...owned, release, accept }))
    const receipts = (reply.receipts ?? []).map(async ({ token, published }, at): Promise<Receipt | null> => {
      const one = accept[at] as Incoming
      if (!token) return this.#beginAtLevel1(one)
      return {
        ...one,
        published: Boolean(published),
        id: { publisher: this.#publisher, token, floor: reply.floor ?? 0 },
      }
    })
    return (await Promise.all(receipts)).filter((one) => one !== null)
  }

  async markPublished(receipts: readonly Receipt[]): Promise<void> {
    const owned = this.#owned
    const published = receipts.filter(({ id }) => id).map(({ messageId }) => messageId)
    if (published.length > 0) checkOwned(owned, await this.#inboxes.receive({ ...owned, published }))
    await Promise.all(receipts.filter(({ id }) => !id).map((one) => this.#put(one, false)))
  }

  /** Continues a receipt that was stored at feature level 1. */
  async #beginAtLevel1(one: Incoming): Promise<Receipt | null> {
    const { packet } = checkOwned(
      this.#owned,
      await this.#inboxes.getIncoming({ ...this.#owned, messageId: one.messageId }),
    )
    const found = packet?.length ? fromBytes<Packet & { fingerprint?: number; isToPublish?: boolean }>(packet) : null
    // Release 0.1.0 stored the whole packet instead of a fingerprint.
    if (found && (found.fingerprint ?? incomingOf(found).fingerprint) === one.fingerprint) {
      return { ...one, published: !found.isToPublish }
    }
    return (await this.#put(one, true)) ? { ...one, published: false } : null
  }

  async #put({ messageId, topic, fingerprint }: Incoming, isToPublish: boolean): Promise<boolean> {
    const packet = toBytes({ messageId, topic, fingerprint, isToPublish })
    const { result } = checkOwned(this.#owned, await this.#inboxes.putIncoming({ ...this.#owned, messageId, packet }))
    return result === v1.InboxResult.INBOX_DONE
  }
}

/** A short, collision-resistant name for `PublishId.publisher`. */
export const publisherName = (text: string): string =>
  createHash('sha256').update(text).digest('base64url').slice(0, 20)
