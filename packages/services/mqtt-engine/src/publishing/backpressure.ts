/**
 * Slows down the publishers of subscribers that lag. The subscriber's broker sends a notice to the publisher's broker, which
 * holds that client's next batch until a second notice releases it. Notices are live messages: one that is lost costs at
 * most `HOLD_MAX_MS`, and brokers up to 0.4.0 do not listen for them.
 */
import type { Host, Link } from '../host.ts'
import type { LivePacket, Packet } from '../packets/packet.ts'
import { within } from '../within.ts'

/** The longest that one notice holds a publisher. */
const HOLD_MAX_MS = 5_000
/** After this wait, a held publisher sends one message, which makes the subscriber's broker renew the hold. */
const WAIT_MAX_MS = HOLD_MAX_MS / 2
/** A message that arrives this long after a notice shows that the notice was lost or has run out. */
const REPEAT_MS = HOLD_MAX_MS / 5
/** A quarter of the shortest keep-alive interval, because the socket of a held client may not be read. */
export const KEEP_ALIVE_MS = 250

interface Notice extends Packet {
  readonly holds?: boolean
}

/** A publisher that this broker has asked to wait. */
export interface Hold {
  readonly key: string
  readonly broker: string
  readonly client: string
  /** The number of this broker's subscribers for which it waits. */
  subscribers: number
  sentMs: number
}

const noticeTopic = (broker: string): string => `$SYS/${broker}/backpressure/clients`

export class Backpressure {
  readonly #broker: Host
  readonly #requested = new Map<string, Hold>()
  /** This broker's held clients, each with the brokers that hold it and the timers that end those holds. */
  readonly #held = new Map<string, Map<string, NodeJS.Timeout>>()
  /** By client ID. */
  readonly #wakers = new Map<string, () => void>()

  constructor(broker: Host) {
    this.#broker = broker
    broker.mq.on(noticeTopic(broker.id), ({ payload, brokerId = '', holds = false }: Notice, done) => {
      this.#set(String(payload), brokerId, holds)
      done()
    })
  }

  /**
   * Holds the publisher of a message.
   * @param holds those of one subscriber, to which this one is added
   */
  hold({ brokerId: broker, clientId, properties }: LivePacket, holds: Set<Hold>): void {
    const client = clientId ?? properties?.publisher
    if (!broker || !client) return
    const key = `${broker}\0${client}`
    const hold = this.#requested.get(key) ?? { key, broker, client, subscribers: 0, sentMs: -Infinity }
    this.#requested.set(key, hold)
    if (!holds.has(hold)) hold.subscribers++
    holds.add(hold)
    if (performance.now() - hold.sentMs < REPEAT_MS) return
    hold.sentMs = performance.now()
    this.#notify(hold, true)
  }

  /** Ends and removes all holds of one subscriber. */
  release(holds: Set<Hold>): void {
    for (const hold of holds) {
      if (--hold.subscribers > 0) continue
      this.#requested.delete(hold.key)
      this.#notify(hold, false)
    }
    holds.clear()
  }

  isHeld({ client }: Link): boolean {
    return this.#held.has(client.id) && !client.closed
  }

  /** Resolves when `mustWait` turns false, or the client may publish one message although it is held. */
  async wait(link: Link, mustWait: () => boolean, keepAlive: () => void): Promise<void> {
    const { id } = link.client
    for (const untilMs = performance.now() + WAIT_MAX_MS; mustWait() && performance.now() < untilMs;) {
      keepAlive()
      await within(KEEP_ALIVE_MS, new Promise<void>((resolve) => this.#wakers.set(id, resolve)))
      this.#wakers.delete(id)
    }
  }

  /** Makes the client's `wait` check its condition at once. */
  wake(client: string): void {
    this.#wakers.get(client)?.()
  }

  #notify({ broker: to, client }: Hold, holds: boolean): void {
    const broker = this.#broker
    const brokerId = noticeTopic(broker.id)
    if (to === broker.id) return this.#set(client, brokerId, holds)
    const notice: Notice = { topic: noticeTopic(to), payload: Buffer.from(client), holds }
    broker.mq.emit({ ...notice, brokerId, brokerCounter: broker.nextNumber() }, () => {})
  }

  #set(client: string, holder: string, holds: boolean): void {
    const holders = this.#held.get(client) ?? new Map<string, NodeJS.Timeout>()
    clearTimeout(holders.get(holder))
    if (holds) holders.set(holder, setTimeout(() => this.#set(client, holder, false), HOLD_MAX_MS).unref())
    else holders.delete(holder)
    if (holders.size > 0) return void this.#held.set(client, holders)
    this.#held.delete(client)
    this.wake(client)
  }
}
