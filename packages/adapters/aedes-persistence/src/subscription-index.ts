/** Finds a connection's subscription for a topic. aedes itself applies the granted QoS only to exact filters. */
import { matches } from '@base-kv/topics/internal'
import type { Link } from './aedes-internals.ts'
import type { Subscription } from './aedes-types.ts'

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

  /** Notes which of the session's stored filters `authorizeSubscribe` has refused to restore. */
  restored(filters: readonly string[]): void {
    this.#revoked = filters.filter((filter) => !this.#link.subscriptions[filter]).map((filter) => filter.split('/'))
  }

  isRevoked(topic: string): boolean {
    return this.#revoked.some((filter) => matches(filter, topic.split('/')))
  }

  /** The matching subscription with the highest QoS [MQTT-3.3.5-1]. */
  find(topic: string): Omit<Subscription, 'topic'> | undefined {
    const { subscriptions } = this.#link
    this.#wildcards ??= Object.keys(subscriptions)
      .filter((filter) => /[+#]/.test(filter))
      .map((filter) => [filter, filter.split('/')])
    let best = subscriptions[topic]
    const levels = topic.split('/')
    for (const [filter, pattern] of this.#wildcards) {
      const one = subscriptions[filter]
      if (one && one.qos > (best?.qos ?? -1) && matches(pattern, levels)) best = one
    }
    return best
  }
}
