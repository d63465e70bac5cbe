/**
 * A persistent session's open exchanges whose messages are not in its queue: retained messages, and in a record that
 * a broker up to 0.6.0 wrote, live ones. Each step is stored before it is sent, so that any broker can complete the exchange [MQTT-4.4.0-1].
 *
 * They share one record, kept like an incoming packet under an identifier that no client can use. It takes no room in the
 * queue. It also holds the cursor of the queue's sender.
 */
import { KvError } from '@base-kv/base'
import type { Inboxes } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { withReservation } from '../call-limits.ts'
import { Coalescer } from '../coalescer.ts'
import type { Link } from '../host.ts'
import type { MessageMemory } from './message-memory.ts'
import { bufferedBytes } from '../packets/message-limits.ts'
import { checkOwned, type OwnedSession } from '../sessions/owned-session.ts'
import { fromBytes, toBytes } from '../packets/packet-bytes.ts'
import type { LinkPacket } from '../packets/packet.ts'
import { withSharedPayload } from '../packets/shared-payloads.ts'
import { isPermanent, retryWhileOpen } from '../retry.ts'

const RECORD_ID = 65_536
/** A larger message has the record to itself. */
const RECORD_BYTES = 1024 * 1024

export interface ExchangeRecordDeps {
  readonly inboxes: Inboxes
  readonly link: Link
  readonly memory: MessageMemory
}

export interface Recorded {
  /** The last PUBLISH or PUBREL of each open exchange, in the order sent. */
  readonly exchanges: readonly LinkPacket[]
  /** Queued messages with a lower sequence number may have been sent, although the queue does not mark them. */
  readonly unmarkedEnd: number
}

/** The entry that holds `unmarkedEnd` is the last, and has no command. */
type Entry = LinkPacket & { readonly unmarkedEnd?: number }

/** @throws SessionLost */
export async function readRecord(owned: OwnedSession, inboxes: Inboxes): Promise<Recorded> {
  const { packet } = checkOwned(owned, await inboxes.getIncoming({ ...owned, messageId: RECORD_ID }))
  const entries = packet?.length ? fromBytes<Entry[]>(packet) : []
  return {
    exchanges: entries.filter(({ cmd }) => cmd).map(withSharedPayload),
    unmarkedEnd: entries.at(-1)?.unmarkedEnd ?? 0,
  }
}

export class ExchangeRecord {
  readonly #owned: OwnedSession
  readonly #deps: ExchangeRecordDeps
  readonly #open = new Map<number, LinkPacket>()
  #bytes = 0
  #unmarkedEnd: number
  #hasChanged = false
  readonly #writer = new Coalescer()
  #saved: Promise<void> = Promise.resolve()

  constructor(owned: OwnedSession, { exchanges, unmarkedEnd }: Recorded, deps: ExchangeRecordDeps) {
    this.#owned = owned
    this.#unmarkedEnd = unmarkedEnd
    this.#deps = deps
    for (const one of exchanges) this.set(one, one.isUnsent)
    this.#hasChanged = false
  }

  /** See `Recorded`. */
  get unmarkedEnd(): number {
    return this.#unmarkedEnd
  }

  saveUnmarkedEnd(sequence: number): Promise<void> {
    this.#hasChanged ||= sequence !== this.#unmarkedEnd
    this.#unmarkedEnd = sequence
    return this.save()
  }

  /** Whether a write would carry enough new messages to be worth rewriting the others. */
  get hasRoom(): boolean {
    return 2 * this.#bytes <= RECORD_BYTES
  }

  fits(packet: LinkPacket): boolean {
    return this.#open.size === 0 || this.#bytes + bufferedBytes(packet) <= RECORD_BYTES
  }

  /** Begins an exchange, or replaces its PUBLISH by PUBREL. */
  set(packet: LinkPacket, isUnsent = false): void {
    const { cmd, messageId = 0, topic, payload, qos, retain, properties, messageExpiry, subscriptionIds } = packet
    const kept = {
      cmd,
      messageId,
      topic,
      payload,
      qos,
      retain,
      properties,
      messageExpiry,
      subscriptionIds,
      ...(isUnsent && { isUnsent }),
    } as LinkPacket
    const before = this.#open.get(messageId)
    this.#bytes += bufferedBytes(kept) - (before ? bufferedBytes(before) : 0)
    this.#open.set(messageId, kept)
    this.#hasChanged = true
  }

  /** The end of an exchange is saved with the next change, because repeating its last packet is harmless. */
  delete(messageId: number): void {
    const before = this.#open.get(messageId)
    if (!before) return
    this.#bytes -= bufferedBytes(before)
    this.#open.delete(messageId)
    this.#hasChanged = true
    if (this.#open.size === 0) void this.save()
  }

  /** Resolves when the changes so far are stored, or the connection has failed. */
  save(): Promise<void> {
    const { link, memory } = this.#deps
    if (this.#hasChanged) {
      const write = (): Promise<void> =>
        retryWhileOpen(link.client, () => withReservation(memory.calls, this.#bytes, () => this.#write()))
      this.#saved = this.#writer.run('', write).catch((thrown: unknown) => link.fail(thrown))
    }
    this.#hasChanged = false
    return this.#saved
  }

  async #write(): Promise<void> {
    const record = { ...this.#owned, messageId: RECORD_ID }
    const entries: Entry[] = [...this.#open.values()]
    if (this.#unmarkedEnd > 0) entries.push({ unmarkedEnd: this.#unmarkedEnd })
    try {
      if (entries.length > 0) {
        const reply = await this.#deps.inboxes.putIncoming({ ...record, packet: toBytes(entries) })
        if (checkOwned(record, reply).result === v1.InboxResult.INBOX_DONE) return
      }
    } catch (thrown) {
      if (!isPermanent(thrown) && !(thrown instanceof KvError && thrown.code === 'NoSpace')) throw thrown
    }
    // If there is no room for the record, delivery goes on without it. An outdated one would repeat a released message.
    checkOwned(record, await this.#deps.inboxes.deleteIncoming(record))
  }
}
