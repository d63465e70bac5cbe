/**
 * A reference model of a subscriber that acknowledges late, so that messages wait for it while they expire, fill its queue
 * and lose their permission. It has one subscription, and knows nothing of brokers or stores.
 */
import assert from 'node:assert/strict'

export interface Message {
  readonly topic: string
  /** Unique. */
  readonly payload: string
  readonly qos: number
  /** Infinity if it does not expire. */
  readonly expiresMs: number
}

export interface Arrival extends Omit<Message, 'expiresMs'> {
  readonly messageId: number
  readonly dup: boolean
}

interface Waiting extends Message {
  /** The lowest QoS that the subscription has had since the message was published. */
  qosMin: number
  /** It was denied when it was queued, so it has no guarantees. */
  readonly isUnassured: boolean
  /** The rules of the client's login kept it out of the queue, or it was denied while the client was connected, so the broker may have discarded it. */
  wasDenied: boolean
}

/** Times are those of `Date.now()`. */
export class SubscriberModel {
  /** By payload, in the order sent. */
  readonly inFlight = new Map<string, Arrival>()
  #waiting: Waiting[] = []
  /** The messages that were in flight when a connection ended. */
  readonly #toResend = new Map<string, Arrival & { wasDenied: boolean }>()
  #session: 'clean' | 'persistent' | null = null
  /** 0 while the client is offline. */
  #window = 0
  #qos: number | null = null
  #denied: readonly string[] = []
  /** The denials at the last CONNECT or SUBSCRIBE. */
  #deniedAtLogin: readonly string[] = []

  /** Whether a message on this topic may rightly be waiting for the client. */
  mayHold(topic: string): boolean {
    return this.#session !== null && this.#allows(topic) && this.inFlight.size >= this.#window
  }

  connect(isClean: boolean, window: number): void {
    if (isClean) this.#end()
    this.#session = isClean ? 'clean' : 'persistent'
    this.#window = window
    this.#deniedAtLogin = this.#denied
    this.deny(this.#denied)
  }

  disconnect(): void {
    for (const one of this.inFlight.values())
      this.#toResend.set(one.payload, { ...one, wasDenied: !this.#allows(one.topic) })
    this.inFlight.clear()
    this.#window = 0
    if (this.#session === 'clean') this.#end()
  }

  subscribe(qos: number): void {
    this.#qos = qos
    this.#deniedAtLogin = this.#denied
    for (const one of this.#waiting) one.qosMin = Math.min(one.qosMin, qos)
  }

  deny(topics: readonly string[]): void {
    this.#denied = topics
    if (this.#window === 0) return
    for (const one of [...this.#waiting, ...this.#toResend.values()]) one.wasDenied ||= !this.#allows(one.topic)
  }

  publish(message: Message): void {
    const qos = Math.min(message.qos, this.#qos ?? 0)
    const isDenied = !this.#allows(message.topic)
    const isWithheld = isDenied && String(this.#denied) === String(this.#deniedAtLogin)
    const wasDenied = isWithheld || (isDenied && this.#window > 0)
    if (this.#qos === null || (qos === 0 && (this.#window === 0 || wasDenied))) return
    const isUnassured = qos > 0 && this.#session === 'persistent' && wasDenied
    this.#waiting.push({ ...message, qos, qosMin: qos, isUnassured, wasDenied })
  }

  /** Checks what holds for every PUBLISH. @returns whether it is the first for its message */
  receive(got: Arrival): boolean {
    const { topic, payload, qos, messageId, dup } = got
    assert.ok(this.#allows(topic), `${payload} was sent although it is denied`)
    if (qos > 0) this.inFlight.set(payload, got)
    assert.ok(this.inFlight.size <= this.#window, `${payload} exceeds the window`)
    const before = this.#toResend.get(payload)
    if (before) assert.deepEqual([payload, qos, messageId, dup], [payload, before.qos, before.messageId, true])
    return !this.#toResend.delete(payload)
  }

  /** Checks the first PUBLISH of a message that was given to `publish`. */
  receiveFirst({ payload, qos, dup }: Arrival): void {
    const at = this.#waiting.findIndex((one) => one.payload === payload)
    const one = this.#waiting[at]
    assert.ok(one, `${payload} was not due`)
    this.#waiting.splice(at, 1)
    assert.ok(one.expiresMs > Date.now(), `${payload} was first sent after it had expired`)
    if (one.isUnassured) return
    assert.ok(one.qosMin <= qos && qos <= Math.min(one.qos, this.#qos ?? 0), `${payload} was sent at QoS ${qos}`)
    assert.ok(!dup, `${payload} counted as sent before it was`)
    const passed = this.#waiting.slice(0, at).find((other) => other.qos === one.qos && isOwed(other))
    assert.ok(!passed, `${passed?.payload} was lost or overtaken`)
  }

  /** Call it when the brokers have had time to send all that they can. */
  checkSettled(): void {
    const held = this.#waiting.find(({ qos }) => qos === 0)
    assert.ok(!held, `${held?.payload} waits although it has QoS 0`)
    if (this.inFlight.size >= this.#window) return
    const lost = this.#waiting.find(isOwed) ?? [...this.#toResend.values()].find(({ wasDenied }) => !wasDenied)
    assert.ok(!lost, `${lost?.payload} was lost`)
    this.#waiting = []
    this.#toResend.clear()
  }

  #allows(topic: string): boolean {
    return !this.#denied.includes(topic)
  }

  #end(): void {
    this.#session = this.#qos = null
    this.#waiting = []
    this.#toResend.clear()
  }
}

const isOwed = ({ isUnassured, wasDenied, expiresMs }: Waiting): boolean =>
  !isUnassured && !wasDenied && expiresMs > Date.now()
