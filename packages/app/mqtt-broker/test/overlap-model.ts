/**
 * A reference model for clients whose steps overlap. The outcome of a race is open, so it does not predict deliveries. It
 * records when each request was sent and when it had certainly taken effect, and derives what must and what may arrive.
 */
import assert from 'node:assert/strict'

/** Times are those of `performance.now()`. */
export interface Request {
  readonly sentMs: number
  /** By this time it has taken effect. Infinite while that is open. */
  settledMs: number
}

export interface Change extends Request {
  /** 0 for UNSUBSCRIBE. */
  readonly qos: number
}

export interface Message extends Request {
  readonly from: string
  readonly topic: string
  /** Unique. */
  readonly payload: string
  readonly qos: number
  readonly expires: boolean
  /** It was retransmitted at QoS 1, so it may arrive twice. */
  mayRepeat: boolean
}

export interface Delivery {
  readonly topic: string
  readonly payload: string
  readonly qos: number
  readonly messageId: number
  readonly retain: boolean
}

interface Received extends Delivery {
  /** The client has sent PUBACK, or got PUBREL. */
  isFinished: boolean
}

/** What one persistent session has asked for and received. */
export class SessionModel {
  readonly #name: string
  readonly #messages: ReadonlyMap<string, Message>
  /** By filter, in the order sent. No two filters overlap. */
  readonly #changes = new Map<string, Change[]>()
  /** By payload. */
  readonly #received = new Map<string, Received>()
  /** Packet identifiers with their payloads. */
  readonly #finished = new Set<string>()
  /** By publisher, topic and QoS: the position of the newest message that has arrived. */
  readonly #newest = new Map<string, number>()

  constructor(name: string, messages: ReadonlyMap<string, Message>) {
    this.#name = name
    this.#messages = messages
  }

  get deliveries(): number {
    return this.#received.size
  }

  change(filter: string, qos: number): Change {
    const change = { qos, sentMs: performance.now(), settledMs: Infinity }
    this.#changes.set(filter, [...(this.#changes.get(filter) ?? []), change])
    return change
  }

  /** @param stored the QoS of each subscription in the cluster */
  checkSubscriptions(stored: ReadonlyMap<string, number>): void {
    for (const filter of this.#changes.keys()) {
      const [qos, possible] = [stored.get(filter) ?? 0, this.#grants(filter, performance.now(), performance.now())]
      assert.ok(
        possible.includes(qos),
        `${this.#name} asked for QoS ${possible} on ${filter}, but its session has ${qos}`,
      )
    }
  }

  /** @param keepsAcks no acknowledgement can have been lost */
  receive(delivery: Delivery, keepsAcks: boolean): void {
    const { topic, payload, qos, messageId, retain } = delivery
    const about = `${this.#name} got ${payload} as ${messageId} at QoS ${qos}`
    const message = retain ? undefined : this.#messages.get(payload)
    const granted = Math.max(...this.#grants(retain ? 'r/#' : topic, message?.sentMs ?? 0, performance.now()))
    assert.ok(qos <= granted, `${about}, above the granted ${granted}`)
    if (!message) return
    const before = this.#received.get(payload)
    if (before && !message.mayRepeat) {
      const isSame = before.messageId === messageId && before.qos === qos
      assert.ok(isSame, `${about}, but first as ${before.messageId} at QoS ${before.qos}`)
      assert.ok(!before.isFinished || (qos === 1 && !keepsAcks), `${about} again, after it had finished the exchange`)
    }
    if (before) return
    this.#received.set(payload, { ...delivery, isFinished: false })
    // A message that was first missed or has expired can follow a later one, when its publisher retransmits both.
    if (message.expires || this.#grants(topic, message.sentMs, performance.now()).includes(0)) return
    const [stream, position] = [`${message.from} ${topic} ${message.qos}`, Number(payload.slice(1))]
    assert.ok(position > (this.#newest.get(stream) ?? 0), `${about} after m${this.#newest.get(stream)}`)
    this.#newest.set(stream, position)
  }

  finished({ payload, messageId }: Delivery): void {
    this.#finished.add(`${messageId} ${payload}`)
    const received = this.#received.get(payload)
    if (received?.messageId === messageId) received.isFinished = true
  }

  /** A delayed write can store the first PUBACK after the message was resent, and so end the second exchange too. */
  hasAcknowledged({ payload, messageId, qos }: Delivery): boolean {
    return qos === 1 && this.#finished.has(`${messageId} ${payload}`)
  }

  /** The messages that were published during a subscription and have not arrived. */
  missing(): string[] {
    const isOwed = ({ topic, sentMs, settledMs, expires }: Message): boolean =>
      settledMs < Infinity && !expires && !this.#grants(topic, sentMs, settledMs).includes(0)
    return [...this.#messages.values()]
      .filter((one) => isOwed(one) && !this.#received.has(one.payload))
      .map(({ payload }) => payload)
  }

  /** Each QoS that the filter may have had between the two times. */
  #grants(filter: string, fromMs: number, toMs: number): number[] {
    const changes = [{ qos: 0, sentMs: 0, settledMs: 0 }, ...(this.#changes.get(filter) ?? [])]
    const first = changes.findLastIndex(({ settledMs }) => settledMs <= fromMs)
    return changes.slice(first).flatMap(({ qos, sentMs }) => (sentMs <= toMs ? qos : []))
  }
}
