/** Finds a connection's subscriptions for a topic. */
import { matches } from '@base-kv/topics'
import type { Link } from '../host.ts'
import type { Packet, Subscription } from '../packets/packet.ts'

/** The options of all matching subscriptions, which together get one copy. */
export interface Match {
  /** The highest [MQTT-3.3.5-1]. */
  qos: number
  rap: boolean
  ids: number[] | undefined
}

export class SubscriptionIndex {
  readonly #link: Link
  #wildcards: (readonly [filter: string, levels: string[]])[] | null = null
  #revoked: string[][] = []

  constructor(link: Link) {
    this.#link = link
  }

  invalidate(): void {
    this.#wildcards = null
  }

  /** Notes which of the session's stored filters the host has refused to restore. */
  restored(filters: readonly string[]): void {
    this.#revoked = filters.filter((filter) => !this.#link.subscriptions[filter]).map((filter) => filter.split('/'))
  }

  isRevoked(topic: string): boolean {
    return this.#revoked.some((filter) => matches(filter, topic.split('/')))
  }

  /** @returns undefined if no filter matches, and null if No Local excludes the message from all that do */
  find({ topic = '', clientId }: Packet): Match | null | undefined {
    const { subscriptions, client } = this.#link
    this.#wildcards ??= Object.keys(subscriptions)
      .filter((filter) => /[+#]/.test(filter))
      .map((filter) => [filter, filter.split('/')])
    let found: Match | null | undefined
    const add = (one: Omit<Subscription, 'topic'> | undefined): void => {
      if (!one) return
      if (one.nl && clientId === client.id) return void (found ??= null)
      found ??= { qos: 0, rap: false, ids: undefined }
      found.qos = Math.max(found.qos, one.qos)
      found.rap ||= Boolean(one.rap)
      if (one.subscriptionIdentifier) (found.ids ??= []).push(one.subscriptionIdentifier)
    }
    add(subscriptions[topic])
    if (this.#wildcards.length === 0) return found
    const levels = topic.split('/')
    for (const [filter, pattern] of this.#wildcards) if (matches(pattern, levels)) add(subscriptions[filter])
    return found
  }
}
