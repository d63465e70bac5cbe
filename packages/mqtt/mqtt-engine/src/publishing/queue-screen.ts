/**
 * Keeps the messages that a subscriber may not receive from filling its queue. A message is not queued if the rules under
 * which the client connected deny it. A later rule may be a mistake that is soon undone, so it applies only when a
 * message is sent.
 */
import type { v1 } from '@base-kv/protocol'
import type { Dispatched } from './dispatcher.ts'
import { isQueuedRoute, type Route } from './enqueue.ts'
import type { FailureDetector } from '../sessions/failure-detector.ts'
import type { Host, Rights } from '../host.ts'
import { CONFIRMED_MS, hasCurrentPrincipal, type Sessions } from '../sessions/sessions.ts'
import { delivers, rightsOf } from './subscriber-rights.ts'
import { newThrottle } from '../call-limits.ts'

export interface QueueScreenDeps {
  readonly broker: Host
  readonly sessions: Sessions
  readonly detector: FailureDetector
}

export class QueueScreen {
  readonly #deps: QueueScreenDeps
  readonly #recentReads = new Map<Rights, Promise<v1.GetSessionReply.$Properties>>()
  readonly #reads = newThrottle()

  constructor(deps: QueueScreenDeps) {
    this.#deps = deps
  }

  /** Call it before the messages are queued. It removes their denied routes, and sets `withheld`. Never rejects. */
  async apply(batch: readonly Dispatched[]): Promise<void> {
    const { broker } = this.#deps
    if (!broker.access?.rulesVersion()) return
    const found = new Map<Route, Rights | null>()
    const denying = new Map<Rights, string>()
    for (const one of batch) {
      for (const route of one.routes.filter(isQueuedRoute)) {
        const client = route.receiver ?? ''
        const rights = found.get(route) ?? rightsOf(broker, client, route.options)
        found.set(route, rights)
        if (rights && denies(rights, route, one)) denying.set(rights, client)
      }
    }
    if (denying.size === 0) return
    const confirmed = await this.#confirm(denying)
    for (const one of batch) this.#withhold(one, found, confirmed)
  }

  /**
   * A route does not show who resumed its session last.
   * @returns the rights that the clients' sessions confirm
   */
  async #confirm(clients: ReadonlyMap<Rights, string>): Promise<Set<Rights>> {
    const { broker } = this.#deps
    const confirmed = new Set<Rights>()
    const confirm = async ([rights, client]: [Rights, string]): Promise<void> => {
      if (this.#areTrusted(rights, client, await this.#recentRead(rights, client))) confirmed.add(rights)
    }
    await Promise.all(Array.from(clients, (one) => confirm(one).catch((thrown: unknown) => broker.failed(thrown))))
    return confirmed
  }

  #recentRead(rights: Rights, client: string): Promise<v1.GetSessionReply.$Properties> {
    const reads = this.#recentReads
    if (reads.size === 0) setTimeout(() => reads.clear(), CONFIRMED_MS).unref()
    return reads.getOrInsertComputed(rights, () => this.#reads.run(() => this.#deps.sessions.read(client)))
  }

  /** Whether this broker may withhold the client's messages on the basis of these rights. */
  #areTrusted(rights: Rights, client: string, { session, subscriptions }: v1.GetSessionReply.$Properties): boolean {
    const { broker, detector } = this.#deps
    if (!session) return false
    const own = broker.access?.rulesDigest()
    const announced = session.broker === broker.id ? own : detector.rulesDigestOf(session.broker ?? '')
    // The client's broker may have another users file, under which it still delivers these messages.
    if (announced && announced !== own) return false
    const current = subscriptions?.find((one) => hasCurrentPrincipal(one, session))
    return rightsOf(broker, client, current?.options) === rights
  }

  #withhold(one: Dispatched, found: ReadonlyMap<Route, Rights | null>, confirmed: ReadonlySet<Rights>): void {
    const withheld = new Set<string>()
    const allowed = one.routes.filter((route) => {
      const rights = found.get(route)
      if (!rights || !confirmed.has(rights) || !denies(rights, route, one)) return true
      withheld.add(route.receiver ?? '')
      return false
    })
    if (withheld.size === 0) return
    for (const { receiver } of allowed.filter(isQueuedRoute)) withheld.delete(receiver ?? '')
    one.routes = allowed
    one.withheld = [...withheld]
  }
}

const denies = (rights: Rights, { filter }: Route, { packet }: Dispatched): boolean =>
  rights.areAsAtLogin && !delivers(rights, filter ?? '', packet.topic ?? '')
