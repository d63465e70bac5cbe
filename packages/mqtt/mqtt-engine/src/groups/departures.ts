/** Clears up after group members that could not leave by themselves, that have lost access, or whose messages were still on their way. */
import {
  allPages,
  type BrokerState,
  isCleanSession,
  isLongAbsent,
  type Membership,
  membershipOf,
} from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import type { Route } from '../publishing/enqueue.ts'
import type { FailureDetector } from '../sessions/failure-detector.ts'
import { brokerOf, DRAIN_MS, type GroupUpkeep, privateFilter, storesJobs } from './group-members.ts'
import type { Host, Listener } from '../host.ts'
import type { JobHandover } from './job-handover.ts'
import { type MemberStates, membershipOfRoute, Rank, rankOf } from './member-states.ts'
import type { LivePacket } from '../packets/packet.ts'
import type { Sessions } from '../sessions/sessions.ts'
import { allowsAll, isDenied, rightsOf } from '../publishing/subscriber-rights.ts'
import type { TakeoverNotices } from '../sessions/takeover-notices.ts'

export interface DeparturesDeps {
  readonly broker: Host
  readonly state: BrokerState
  readonly sessions: Sessions
  readonly detector: FailureDetector
  readonly members: MemberStates
  readonly jobs: JobHandover
  readonly notices: TakeoverNotices
}

/** Takes part in one scan of all sessions. */
export interface DeparturesScan {
  visit(listed: v1.ListedSession.$Properties): Promise<void>
  /** Call it after the last session. */
  finish(): Promise<void>
}

export class Departures implements GroupUpkeep {
  readonly #deps: DeparturesDeps
  /** The checks of full groups that are running. */
  readonly #checks = new Map<string, Promise<void>>()
  /** The expired sessions, and the clean ones of dead brokers, that the last scan has dealt with. Their records stay for an hour. */
  #cleared = new Set<string>()
  /** The offline sessions that the last scan found to have all permissions for their groups. */
  #permitted = new Set<string>()
  /** For each long absent session of the last scan, the sequence number up to which its queue has no job to pass on. */
  #searched = new Map<string, number>()
  readonly #removals = new Set<Promise<void>>()

  constructor(deps: DeparturesDeps) {
    this.#deps = deps
  }

  /** Removes the members of a full group whose broker or session is gone. */
  makeRoom(member: Membership): Promise<void> {
    const key = privateFilter({ ...member, client: '' })
    const check = this.#checks.get(key) ?? this.#checkGroup(member, () => true).finally(() => this.#checks.delete(key))
    this.#checks.set(key, check)
    return check
  }

  /** Reassigns the jobs that still arrive for a clean member, from publishers that chose it before it left. */
  catchLateJobs(route: Route): void {
    const { broker, jobs } = this.#deps
    const member = membershipOfRoute(route)
    const listener: Listener = (packet: LivePacket, done) => {
      // A new connection with the same client ID has the same private topic, and a newer route.
      if ((packet.properties?.membership ?? Infinity) <= (route.incarnation ?? 0))
        void jobs.reassign(member.client, [packet])
      done()
    }
    broker.mq.on(privateFilter(member), listener, () => {})
    setTimeout(() => broker.mq.removeListener(privateFilter(member), listener), DRAIN_MS).unref()
  }

  /** Notes the removal of a clean client from its groups, which must not reject. */
  leaving(removal: Promise<void>): void {
    this.#removals.add(removal)
    void removal.then(() => this.#removals.delete(removal))
  }

  /** Resolves when the removals that have begun have ended. */
  async settled(): Promise<void> {
    await Promise.all(this.#removals)
  }

  /** @returns null if another broker does this work */
  beginScan(): DeparturesScan | null {
    const { broker, detector } = this.#deps
    if (!detector.isCoordinator) return null
    const rulesVersion = broker.access?.rulesVersion()
    const permitted = new Set<string>()
    const searched = new Map<string, number>()
    const before = this.#cleared
    const cleared = new Set<string>()
    const ofDeadBrokers = new Set<string>()
    return {
      visit: async ({ client, session }) => {
        if (!client || !session) return
        const key = `${session.version?.incarnation} ${client}`
        // A job that was on its way can still reach a session that has just expired.
        const withJobs = `${session.qos12?.next} ${key}`
        if (isCleanSession(session)) {
          if (detector.isDead(session.broker ?? '')) (before.has(key) ? cleared : ofDeadBrokers).add(key)
        } else if (mayHaveExpired(session) && (before.has(withJobs) || (await this.#clearExpired(client))))
          cleared.add(withJobs)
        else if (
          rulesVersion &&
          session.qos12?.count &&
          (session.detachedMs || detector.isDead(session.broker ?? ''))
        ) {
          const state = `${rulesVersion} ${session.stamp} ${key}`
          if (this.#permitted.has(state) || (await this.#passOnDenied(client))) permitted.add(state)
        }
        if (session.qos12?.count && isLongAbsent(session, Date.now())) {
          const absence = `${session.version?.mod} ${key}`
          const upTo = this.#searched.get(absence) ?? -1
          searched.set(absence, upTo + 1 < (session.qos12.next ?? 0) ? await this.#passOnJobs(client, upTo) : upTo)
        }
      },
      finish: async () => {
        this.#cleared = cleared
        this.#permitted = permitted
        this.#searched = searched
        // Only the routes record the memberships of a clean session.
        if (ofDeadBrokers.size > 0) await this.#removeOfDeadBrokers()
        for (const key of ofDeadBrokers) cleared.add(key)
      },
    }
  }

  /** @returns false if the store does not consider the session expired yet */
  async #clearExpired(client: string): Promise<boolean> {
    const { sessions, jobs } = this.#deps
    const { session, expired } = await sessions.read(client)
    if (!expired) return !session
    const members = (expired.subscriptions ?? []).flatMap(({ filter }) => membershipOf(client, filter ?? '') ?? [])
    await Promise.all(members.map((one) => this.#checkGroup(one, ({ receiver }) => receiver === client)))
    await jobs.afterExpiry(client, expired)
    return true
  }

  /**
   * @param searched see `#searched`
   * @returns its new value
   */
  async #passOnJobs(client: string, searched: number): Promise<number> {
    const { session, subscriptions } = await this.#deps.sessions.read(client)
    if (!session || !isLongAbsent(session, Date.now())) return searched
    // A client without subscriptions may have left its groups before it had taken all its jobs.
    if (subscriptions?.length) {
      const members = subscriptions.flatMap(({ filter }) => membershipOf(client, filter ?? '') ?? [])
      const unordered = members.filter(({ ordered }) => !ordered)
      if (unordered.length === 0) return Infinity
      // Otherwise every scan would read the whole queue in vain.
      if (!(await Promise.all(unordered.map((one) => this.#hasActiveMember(one)))).includes(true)) return searched
    }
    return this.#deps.jobs.moveFromAbsent(client, session, searched)
  }

  async #hasActiveMember(group: Membership): Promise<boolean> {
    for await (const routes of this.#membersOf(group))
      for (const route of routes)
        if (storesJobs(route) && rankOf(await this.#deps.members.of(route), 1) < Rank.unknown) return true
    return false
  }

  /** @returns true if the client has all permissions for its groups, so that it can have no denied jobs */
  async #passOnDenied(client: string): Promise<boolean> {
    const { broker, sessions, jobs, detector } = this.#deps
    const { session, subscriptions } = await sessions.read(client)
    const shared = (subscriptions ?? []).filter(({ filter }) => membershipOf(client, filter ?? ''))
    const rights = rightsOf(broker, client, shared[0]?.options)
    if (!session || !rights || allowsAll(rights, shared)) return true
    // A client that has just returned passes them on itself.
    if (!session.detachedMs && !detector.isDead(session.broker ?? '')) return false
    const owned = { tenant: sessions.options.tenant, client, version: session.version ?? null }
    await jobs.moveDenied(owned, (topic) => isDenied(rights, shared, topic))
    return false
  }

  async #removeOfDeadBrokers(): Promise<void> {
    const { state, sessions } = this.#deps
    for await (const { routes } of allPages((from) => state.routes.list({ tenant: sessions.options.tenant, from }))) {
      await Promise.all(
        (routes ?? []).filter((one) => one.group && brokerOf(one)).map((one) => this.#removeIfGone(one)),
      )
    }
  }

  async #checkGroup(group: Membership, isSuspect: (route: Route) => boolean): Promise<void> {
    for await (const routes of this.#membersOf(group))
      await Promise.all(routes.filter(isSuspect).map((one) => this.#removeIfGone(one)))
  }

  /** Yields the routes of a group in pages. */
  async *#membersOf({ group, filter, ordered }: Membership): AsyncGenerator<Route[]> {
    const { state, sessions } = this.#deps
    const { tenant } = sessions.options
    for await (const { routes } of allPages((from) => state.routes.list({ tenant, filter, from })))
      yield (routes ?? []).filter((one) => one.group === group && Boolean(one.ordered) === ordered)
  }

  async #removeIfGone(route: Route): Promise<void> {
    const { state, sessions, detector, members, notices } = this.#deps
    const { tenant } = sessions.options
    const client = route.receiver ?? ''
    const broker = brokerOf(route)
    if (!broker) return members.removeIfGone(route)
    if (!detector.isDead(broker)) return
    const { session } = await sessions.read(client)
    if (session?.broker === broker && isCleanSession(session)) {
      // If the broker was only paused, the new version makes it disconnect the client, which then subscribes again.
      await state.inboxes.detach({ tenant, client, version: session.version ?? null })
      await notices.send(client, session, true)
    }
    await state.routes.remove({ tenant, routes: [route] })
  }
}

/** By this broker's clock, and only if the session can have jobs or memberships. */
function mayHaveExpired({ detachedMs, expirySeconds, subscriptions, qos12 }: v1.Session.$Properties): boolean {
  if (!detachedMs || !expirySeconds || !(subscriptions || qos12?.count)) return false
  return Date.now() > detachedMs + expirySeconds * 1_000
}
