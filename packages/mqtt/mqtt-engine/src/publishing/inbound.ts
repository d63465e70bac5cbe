/**
 * Processes a client's requests in the order it sent them. Consecutive PUBLISH and PUBREL packets form a batch; any other
 * request runs alone. A message is acknowledged only after it is stored for all its persistent subscribers.
 */
import type { Host, Link } from '../host.ts'
import type { BatchGate } from './batch-gate.ts'
import { checkMessage, sizeOf, takeBatch } from '../packets/message-limits.ts'
import { type Done, type LinkPacket, type Packet, publishIds } from '../packets/packet.ts'
import { isRefusal, Reason, reasonError } from '../packets/reasons.ts'
import { incomingOf, type Receipts } from './receipts.ts'

/** Above either, the socket is not read. */
const WAITING_PACKETS = 1_024
const WAITING_BYTES = 4 * 1024 * 1024

export interface InboundSession {
  readonly receipts: Receipts
  /**
   * @param isRequired false: give up silently if the cluster does not answer soon
   * @throws SessionLost
   */
  verify(isRequired: boolean): Promise<void>
  changeSubscriptions(packet: Packet): Promise<void>
  disconnect(): Promise<void>
}

export interface InboundDeps {
  readonly broker: Host
  readonly publishGate: BatchGate
}

interface Request {
  readonly packet: LinkPacket
  readonly bytes: number
  /** Fixed on arrival, because hooks may change the packet. */
  readonly reply: 'puback' | 'pubrec' | 'pubcomp' | undefined
  readonly messageId: number
  /** Closes the connection. */
  error?: Error | null | undefined
  /** The message is acknowledged and discarded. */
  refusal?: Error
}

const REPLY_BY_QOS = [undefined, 'puback', 'pubrec'] as const
const isPublish = ({ packet }: Request): boolean => packet.cmd === 'publish'
const isBatched = (one: Request): boolean => isPublish(one) || one.reply === 'pubcomp'

export class Inbound {
  readonly #broker: Host
  readonly #link: Link
  readonly #gate: BatchGate
  readonly #waiting: Request[] = []
  #waitingBytes = 0
  readonly #unreleased = new Set<number>()
  #session: InboundSession | null = null
  #running: Promise<void> | null = null

  constructor(link: Link, { broker, publishGate }: InboundDeps) {
    this.#gate = publishGate
    this.#broker = broker
    this.#link = link
  }

  /** Starts processing requests, which wait until the session is known. */
  start(session: InboundSession): void {
    this.#session = session
    this.#schedule()
  }

  add(packet: LinkPacket & { readonly length?: number }): void {
    const { cmd, qos = 0, messageId = 0, length: bytes = sizeOf(packet) } = packet
    const reply = cmd === 'pubrel' ? 'pubcomp' : cmd === 'publish' ? REPLY_BY_QOS[qos] : undefined
    this.#waiting.push({ packet, bytes, reply, messageId })
    this.#waitingBytes += bytes
    if (this.#isFull) this.#link.pause()
    this.#schedule()
  }

  /** Requests that arrived before the connection closed still take effect. */
  async idle(): Promise<void> {
    await this.#running
  }

  get #isFull(): boolean {
    return this.#waiting.length > WAITING_PACKETS || this.#waitingBytes > WAITING_BYTES
  }

  #schedule(): void {
    const session = this.#session
    // Deferred so that all packets of one socket read join the batch.
    if (session) this.#running ??= Promise.resolve().then(() => this.#run(session))
  }

  async #run(session: InboundSession): Promise<void> {
    try {
      for (let first; (first = this.#waiting[0]);) {
        let batch = isBatched(first) ? [] : this.#waiting.splice(0, 1)
        if (isBatched(first)) await this.#gate.run(() => this.#publish((batch = this.#nextBatch()), session))
        else if (first.packet.cmd === 'disconnect') await session.disconnect()
        else await session.changeSubscriptions(first.packet)
        // Pings cannot arrive while the socket is paused.
        if (this.#isFull) this.#link.refreshKeepAlive()
        for (const { bytes } of batch) this.#waitingBytes -= bytes
        if (!this.#isFull) this.#link.resume()
      }
    } catch (thrown) {
      // No later request may overtake the one that failed.
      this.#session = null
      this.#waiting.length = 0
      this.#link.fail(thrown)
    }
    this.#running = null
  }

  /** Has at most one step of each QoS 2 handshake. */
  #nextBatch(): Request[] {
    const ids = new Set<number>()
    return takeBatch(this.#waiting, (one) => {
      if (!isBatched(one) || ids.has(one.messageId)) return false
      if (one.reply === 'pubrec' || one.reply === 'pubcomp') ids.add(one.messageId)
      return true
    })
  }

  /** Completes the requests before the first that fails, then throws its error. */
  async #publish(batch: readonly Request[], session: InboundSession): Promise<void> {
    const broker = this.#broker
    const { client } = this.#link
    const valid = (): readonly Request[] => {
      const failed = batch.findIndex(({ error }) => error)
      return failed < 0 ? batch : batch.slice(0, failed)
    }
    const accepted = (): readonly Request[] => valid().filter(({ refusal }) => !refusal)
    for (const one of batch) this.#record(one, this.#admit(one))
    const incoming = new Map(
      accepted()
        .filter(({ reply }) => reply === 'pubrec')
        .map((one) => [one, incomingOf(one.packet)]),
    )
    await this.#forAll(accepted().filter(isPublish), ({ packet }, done) => {
      broker.authorizePublish(client, packet, (error) => done(error ?? checkMessage(packet, broker.topicLevelsMax)))
    })

    const release = valid()
      .filter(({ reply }) => reply === 'pubcomp')
      .map(({ messageId }) => messageId)
    const accept = accepted().flatMap((one) => incoming.get(one) ?? [])
    const hasQos2 = release.length + accept.length > 0
    // Storing receipts checks ownership too.
    if (client.clean || !hasQos2) await session.verify(valid().some(({ reply }) => reply))
    const receipts = new Map(
      (hasQos2 ? await session.receipts.begin(release, accept) : []).map((one) => [one.messageId, one]),
    )
    const receiptOf = (one: Request) => (incoming.has(one) ? receipts.get(one.messageId) : undefined)
    for (const one of incoming.keys()) {
      if (one.refusal) continue
      const receipt = receiptOf(one)
      if (!receipt) one.error ??= tooManyInFlight('inboxStoreConfig.incomingMax')
      else if (receipt.id) publishIds.set(one.packet, receipt.id)
    }

    const fresh = accepted().filter((one) => isPublish(one) && !receiptOf(one)?.published)
    await this.#forAll(fresh, ({ packet }, done) => broker.publish(packet, client, done))
    const published = fresh.filter(({ error, refusal }) => !error && !refusal)
    if (hasQos2) await session.receipts.markPublished(published.flatMap((one) => receiptOf(one) ?? []))
    // In MQTT 5, no PUBREL follows a refusal.
    const refused = valid().flatMap(({ refusal, reply, messageId }) => (refusal && reply === 'pubrec' ? messageId : []))
    for (const messageId of refused) this.#unreleased.delete(messageId)
    if (refused.length > 0) await session.receipts.begin(refused, [])
    await this.#forAll(valid(), ({ packet, reply: cmd, messageId, refusal }, done) => {
      if (refusal) broker.discarded?.(packet, client, refusal)
      if (cmd) this.#link.write({ cmd, messageId, refusal }, done)
      else done()
    })
    const error = batch.find((one) => one.error)?.error
    if (error) throw error
  }

  #admit({ packet, reply, messageId }: Request): Error | null {
    const { incomingMax, topicLevelsMax } = this.#broker
    if (reply === 'pubcomp') {
      this.#unreleased.delete(messageId)
      return null
    }
    if (reply === 'pubrec' && this.#unreleased.add(messageId).size > (incomingMax || Infinity)) {
      return tooManyInFlight('maxInflightInbound')
    }
    return packet.refusal ?? checkMessage(packet, topicLevelsMax)
  }

  #record(one: Request, error: Error | null | undefined): void {
    if (isRefusal(error) && this.#broker.discardsRefused(this.#link.client, one.packet, error)) one.refusal = error
    else one.error = error
  }

  /** Starts a step for each request in order, and records its error. */
  #forAll(requests: readonly Request[], step: (one: Request, done: Done) => void): Promise<void> {
    return new Promise((resolve) => {
      const pending = new Set(requests)
      if (pending.size === 0) resolve()
      for (const one of requests) {
        step(one, (error) => {
          if (pending.delete(one)) this.#record(one, error)
          if (pending.size === 0) resolve()
        })
      }
    })
  }
}

const tooManyInFlight = (limit: string): Error =>
  reasonError(Reason.receiveMaximumExceeded, `${limit} exceeded: too many QoS 2 messages await PUBREL`)
