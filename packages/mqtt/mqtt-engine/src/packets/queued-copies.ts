/** What a live message tells the subscribers' brokers about its copies in the queues. */
import type { LivePacket } from './packet.ts'

/** Where a session's queue has a message. */
export interface QueuedCopy {
  readonly client: string
  /** Of the session. The sequence numbers of each incarnation start at 0. */
  readonly incarnation: number
  readonly sequence: number
  readonly qos: number
}

const FIELDS = 4
/** The most that the numbers and tags of one copy take in a live message. */
export const COPY_BYTES = 32

/** One flat list, which every emitter can serialize, and quickly. */
export const listOf = (copies: readonly QueuedCopy[]): (string | number)[] =>
  copies.flatMap(({ client, incarnation, sequence, qos }) => [client, incarnation, sequence, qos])

/** The queue holds a message at the QoS of its delivery, so that a later change of the subscription cannot alter a resend. */
export const atQos = (packet: LivePacket, qos: number): LivePacket =>
  qos === 2 ? { ...packet, qos, isGranted: true } : qos === packet.qos ? packet : { ...packet, qos }

/** The lists of one live message. All its subscribers share them, because each searching them would take quadratic time. */
export class QueuedCopies {
  static readonly #known = new WeakMap<object, QueuedCopies>()
  /** The properties without the lists, which can be much larger than the message. */
  readonly properties: NonNullable<LivePacket['properties']>
  readonly #queued: readonly (string | number)[]
  readonly #offsets = new Map<unknown, number>()
  readonly #skipped: ReadonlySet<string>
  #stored: { readonly live: LivePacket; readonly byQos: LivePacket[] } | null = null

  private constructor({ queued = [], overflowed = [], ...properties }: NonNullable<LivePacket['properties']>) {
    this.properties = properties
    this.#queued = queued
    this.#skipped = new Set(overflowed)
    for (let at = 0; at < queued.length; at += FIELDS) this.#offsets.set(queued[at], at)
  }

  /** @returns null if the message has no lists */
  static of({ properties }: LivePacket): QueuedCopies | null {
    if (!properties?.queued?.length && !properties?.overflowed?.length) return null
    const known = QueuedCopies.#known.get(properties)
    if (known) return known
    const copies = new QueuedCopies(properties)
    QueuedCopies.#known.set(properties, copies)
    return copies
  }

  find(client: string): QueuedCopy | undefined {
    const at = this.#offsets.get(client)
    if (at === undefined) return undefined
    const [incarnation = 0, sequence = 0, qos = 1] = this.#queued.slice(at + 1, at + FIELDS) as number[]
    return { client, incarnation, sequence, qos }
  }

  /** The message as a queue holds it. Subscribers that are given the same object share the result, so do not change it. */
  storedOf(live: LivePacket, qos: number): LivePacket {
    if (this.#stored?.live !== live) this.#stored = { live, byQos: [] }
    return (this.#stored.byQos[qos] ??= atQos({ ...live, properties: this.properties }, qos))
  }

  /** Whether the message is known not to be in the client's queue. */
  skips(client: string): boolean {
    return this.#skipped.has(client)
  }
}
