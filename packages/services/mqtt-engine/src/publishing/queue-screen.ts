/**
 * Keeps the messages that a subscriber may not receive from filling its queue. A message is not queued if the rules under
 * which the client connected deny it. A later rule may be a mistake that is soon undone, so it discards nothing until
 * half of the queue is needed. From then on it applies to the queued messages too.
 */
import type { v1 } from '@base-kv/protocol/internal'
import type { Dispatched } from './dispatcher.ts'
import { isQueuedRoute, type Route } from './enqueue.ts'
import type { FailureDetector } from '../sessions/failure-detector.ts'
import type { Host, Rights } from '../host.ts'
import type { JobHandover } from '../groups/job-handover.ts'
import { CONFIRMED_MS, hasCurrentPrincipal, type Sessions } from '../sessions/sessions.ts'
import { allowsAll, allowsSome, delivers, isDenied, rightsOf } from './subscriber-rights.ts'
import { Throttle } from '../throttle.ts'

/** The share of a queue that this broker may fill between two checks. Other brokers fill it too. */
const UNCHECKED_SHARE = 0.1

export interface QueueScreenDeps {
  readonly broker: Host
  readonly sessions: Sessions
  readonly detector: FailureDetector
  readonly jobs: JobHandover
}

/** The number of messages that one batch has for a client. */
interface Offer {
  readonly client: string
  readonly count: number
}

/** What this broker knows about the queue of a client whose rules have changed. */
interface Watched {
  readonly client: string
  readonly rights: Rights
  /** The messages that this broker has had for the client: so far, and before the next check is due. */
  offered: number
  dueAt: number
  /** The changed rules apply to the queue. */
  isEnforced: boolean
  /** The last message that was examined. */
  cursor: { readonly incarnation: number; readonly sequence: number | null } | null
  check: Promise<void> | null
}

export class QueueScreen {
  readonly #deps: QueueScreenDeps
  readonly #watched = new WeakMap<Rights, Watched>()
  readonly #recentReads = new Map<Rights, Promise<v1.GetSessionReply.$Properties>>()
  readonly #throttle = new Throttle()
  /** Separate from `#throttle`, so that a read does not wait while other clients' queues are cleared. */
  readonly #reads = new Throttle()

  constructor(deps: QueueScreenDeps) {
    this.#deps = deps
  }

  /** Call it before the messages are queued. It removes their denied routes, and sets `withheld`. Never rejects. */
  async apply(batch: readonly Dispatched[]): Promise<void> {
    const { broker } = this.#deps
    if (!broker.access?.rulesVersion()) return
    const found = new Map<Route, Rights | null>()
    const offers = new Map<Rights, Offer>()
    for (const route of batch.flatMap(({ routes }) => routes.filter(isQueuedRoute))) {
      const client = route.receiver ?? ''
      const rights = found.get(route) ?? rightsOf(broker, client, route.options)
      found.set(route, rights)
      if (rights?.haveChanged) offers.set(rights, { client, count: (offers.get(rights)?.count ?? 0) + 1 })
    }
    await Promise.all([...offers].flatMap(([rights, offer]) => this.#offer(rights, offer) ?? []))
    const denying = new Map<Rights, string>()
    for (const one of batch) {
      for (const route of one.routes) {
        const rights = found.get(route)
        if (rights && this.#denies(rights, route, one)) denying.set(rights, route.receiver ?? '')
      }
    }
    if (denying.size === 0) return
    const confirmed = await this.#confirm(denying)
    for (const one of batch) this.#withhold(one, found, confirmed)
  }

  #denies(rights: Rights, { filter }: Route, { packet }: Dispatched): boolean {
    const isEnforced = rights.areAsAtLogin || Boolean(this.#watched.get(rights)?.isEnforced)
    return isEnforced && !delivers(rights, filter ?? '', packet.topic ?? '')
  }

  /**
   * A route does not show who resumed its session last.
   * @returns the rights that the clients' sessions confirm
   */
  async #confirm(clients: ReadonlyMap<Rights, string>): Promise<Set<Rights>> {
    const { broker, detector } = this.#deps
    // A broker of release 0.4.0 announces no rules, and lets another user resume a session without changing its routes.
    if (detector.liveBrokers.some((name) => !detector.rulesDigestOf(name))) this.#recentReads.clear()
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
    const read = reads.get(rights) ?? this.#reads.run(() => this.#deps.sessions.read(client))
    reads.set(rights, read)
    return read
  }

  /** Whether this broker may discard the client's messages on the basis of these rights. */
  #areTrusted(rights: Rights, client: string, { session, subscriptions }: v1.GetSessionReply.$Properties): boolean {
    const { broker, detector } = this.#deps
    if (!session) return false
    const own = broker.access?.rulesDigest()
    const announced = session.broker === broker.id ? own : detector.rulesDigestOf(session.broker ?? '')
    // The client's broker may have another users file, under which it still delivers these messages.
    if (announced ? announced !== own : !rights.areAsAtLogin) return false
    const current = subscriptions?.find((one) => hasCurrentPrincipal(one, session))
    return rightsOf(broker, client, current?.options) === rights
  }

  #withhold(one: Dispatched, found: ReadonlyMap<Route, Rights | null>, confirmed: ReadonlySet<Rights>): void {
    const withheld = new Set<string>()
    const allowed = one.routes.filter((route) => {
      const rights = found.get(route)
      if (!rights || !confirmed.has(rights) || !this.#denies(rights, route, one)) return true
      withheld.add(route.receiver ?? '')
      return false
    })
    if (withheld.size === 0) return
    for (const { receiver } of allowed.filter(isQueuedRoute)) withheld.delete(receiver ?? '')
    one.routes = allowed
    one.withheld = [...withheld]
  }

  /** @returns the check that the messages must wait for, if any */
  #offer(rights: Rights, { client, count }: Offer): Promise<void> | null {
    const watched = this.#watched.get(rights) ?? {
      client,
      rights,
      offered: 0,
      dueAt: 0,
      isEnforced: false,
      cursor: null,
      check: null,
    }
    this.#watched.set(rights, watched)
    const { offered } = watched
    watched.offered += count
    if (watched.offered > watched.dueAt) {
      watched.check ??= this.#throttle
        .run(() => this.#check(watched, offered))
        .catch((thrown: unknown) => this.#deps.broker.failed(thrown))
        .finally(() => (watched.check = null))
    }
    return watched.check
  }

  /** @param offeredBefore `Watched.offered` without the messages that wait for this check */
  async #check(watched: Watched, offeredBefore: number): Promise<void> {
    const [{ sessions, jobs }, { client, rights, cursor }] = [this.#deps, watched]
    const { session, ...found } = await sessions.read(client)
    if (!session) return
    const [subscriptions, capacity, count] = [
      found.subscriptions ?? [],
      session.queueMax ?? 0,
      session.qos12?.count ?? 0,
    ]
    // Only a queue with both allowed and denied messages needs protection.
    const isMixed = allowsSome(rights, subscriptions) && !allowsAll(rights, subscriptions)
    const mayDiscard = isMixed && this.#areTrusted(rights, client, { session, subscriptions })
    const isHalfFull = 2 * (count + watched.offered - offeredBefore) > capacity
    watched.isEnforced = mayDiscard && (watched.isEnforced || isHalfFull)
    if (mayDiscard && isHalfFull) {
      const owned = { tenant: sessions.options.tenant, client, version: session.version ?? null }
      const incarnation = session.version?.incarnation ?? 0
      const sequence = await jobs.clearDenied(owned, {
        after: cursor?.incarnation === incarnation ? cursor.sequence : null,
        isDenied: (topic) => isDenied(rights, subscriptions, topic),
        discardsRest: true,
      })
      watched.cursor = { incarnation, sequence }
    }
    watched.dueAt = watched.offered + capacity * UNCHECKED_SHARE
  }
}
