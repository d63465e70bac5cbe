/**
 * What a broker knows about the sessions of group members. It is only a hint for choosing one: the insert into a member's
 * queue decides whether that member has the message.
 */
import {
  acceptsBacklog,
  currentIncarnation,
  isLongAbsent,
  isQueueMaxRaised,
  queueMaxOf,
  INCARNATIONS_PER_MS,
  type BrokerState,
  type Membership,
} from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import type { Route } from '../publishing/enqueue.ts'
import type { FailureDetector } from '../sessions/failure-detector.ts'
import { brokerOf, privateFilter } from './group-members.ts'
import { within } from '../within.ts'

/** How suitable a member is for a message, best first. */
export const Rank = {
  /** Connected, with less than half of `queueMax` in its queue. */
  idle: 0,
  busy: 1,
  /** Has room, and was connected to a broker that has missed a heartbeat. */
  uncertain: 2,
  offline: 3,
  /** Connected, and its queue accepts more than `queueMax`, which it has reached. */
  long: 4,
  /** The same, but it may not be connected. */
  longAndAway: 5,
  /** Its session could not be read in time. */
  unknown: 6,
  /** May have room, but has been away for so long that it may never return. */
  longAbsent: 7,
  /** The same, and its queue has reached `queueMax`. */
  longAbsentAndLong: 8,
  /** Has no queue, and its broker has missed a heartbeat. */
  suspect: 9,
  full: 10,
  /** Is offline and would not queue the message, or lacks the subscription. */
  absent: 11,
  /** Is not connected, and may not receive the message. */
  denied: 12,
} as const

export type Rank = (typeof Rank)[keyof typeof Rank]

export interface MemberState {
  readonly presence: 'connected' | 'uncertain' | 'offline' | 'longAbsent' | 'unknown' | 'absent'
  /** Its `queueMax`. Infinite without a queue. */
  readonly capacity: number
  readonly acceptsBacklog?: boolean
  /** Free places that are kept, because a full queue would drop its oldest message without refusing the new one. */
  readonly reserve: number
  /** Free places, less the copies that this broker has assigned since. Negative in a backlog. */
  room: number
  /** The options of its stored subscription, which name its principal. */
  readonly options?: Uint8Array | null
}

const READ_MS = 500
/** How long a state is used, by presence. The state of a busy member is read for each batch. */
const IDLE_MS = 100
const OFFLINE_MS = 1_000
const CACHED_MAX = 10_000
/** One minute in the unit of route incarnations. By then, a member that has joined has its subscription. */
const JOIN_GRACE_US = 60_000 * INCARNATIONS_PER_MS
const RESERVE_SHARE = 0.1

export interface MemberStatesDeps {
  readonly tenant: string
  readonly state: BrokerState
  readonly detector: FailureDetector
  /** Whether the client's connection to this broker has closed, and its session is not yet detached. */
  isLeaving(client: string): boolean
}

interface Cached {
  readonly read: Promise<MemberState>
  done?: { readonly state: MemberState; readonly atMs: number }
  /** The result of this read, also if it came too late. Until then, that of the previous one. */
  latest: MemberState | undefined
}

export const membershipOfRoute = ({ group, filter, receiver, ordered }: Route): Membership => ({
  group: group ?? '',
  filter: filter ?? '',
  client: receiver ?? '',
  ordered: ordered ?? false,
})

const isHalfEmpty = ({ room, capacity }: MemberState): boolean => 2 * room > capacity

export function rankOf(state: MemberState, qos: number): Rank {
  const { presence, capacity, reserve, room } = state
  const isQueued = qos > 0 && capacity < Infinity
  if (presence === 'unknown' || presence === 'absent') return Rank[presence]
  if (!isQueued) return presence === 'connected' ? Rank.idle : presence === 'uncertain' ? Rank.suspect : Rank.absent
  if (room <= 0 && !state.acceptsBacklog) return Rank.full
  if (presence === 'longAbsent') return room > 0 ? Rank.longAbsent : Rank.longAbsentAndLong
  if (room <= 0) return presence === 'connected' ? Rank.long : Rank.longAndAway
  if (room <= reserve) return Rank.offline
  if (presence !== 'connected') return Rank[presence]
  return isHalfEmpty(state) ? Rank.idle : Rank.busy
}

const withoutQueue = (presence: MemberState['presence']): MemberState => ({
  presence,
  capacity: Infinity,
  reserve: 0,
  room: Infinity,
})

export class MemberStates {
  readonly #deps: MemberStatesDeps
  /** By client ID and route incarnation. */
  readonly #cached = new Map<string, Map<number, Cached>>()

  constructor(deps: MemberStatesDeps) {
    this.#deps = deps
  }

  /** Never rejects. */
  async of(route: Route): Promise<MemberState> {
    const broker = brokerOf(route)
    const client = route.receiver ?? ''
    const incarnation = route.incarnation ?? 0
    const isLeaving = this.#deps.isLeaving(client)
    // A clean member lives only as long as its broker.
    if (broker) return withoutQueue(isLeaving ? 'uncertain' : this.#presenceAt(broker))
    const known = this.#cached.get(client)?.get(incarnation)
    const state = await (known && isFresh(known) ? known : this.#startRead(route, known?.latest)).read
    return isLeaving && state.presence === 'connected' ? { ...state, presence: 'offline' } : state
  }

  /** Call it when the client has connected or disconnected. */
  forget(client: string): void {
    this.#cached.delete(client)
  }

  /** Removes both routes of a member whose session lacks the subscription, unless it is still joining. Never rejects. */
  async removeIfGone(route: Route): Promise<void> {
    const { tenant, state } = this.#deps
    const member = membershipOfRoute(route)
    const filter = privateFilter(member)
    try {
      // A private route is written after the subscription, so the session must be read after it.
      const own = (await state.routes.list({ tenant, filter })).routes ?? []
      if (own.length === 0 && currentIncarnation() - (route.incarnation ?? 0) < JOIN_GRACE_US) return
      if (hasFilter(await state.inboxes.getSession({ tenant, client: member.client }), filter)) return
      await state.routes.remove({ tenant, routes: [route, ...own] })
    } catch {
      // The next message finds it again.
    }
  }

  /** The presence of a client that was last connected to this broker. */
  #presenceAt(broker: string): MemberState['presence'] {
    const { detector } = this.#deps
    return detector.isDead(broker) ? 'offline' : detector.isSuspect(broker) ? 'uncertain' : 'connected'
  }

  /**
   * If the read is slow, a member that was long absent still counts as such. Any other becomes unknown, because an insert into
   * its queue would be slow too.
   */
  #startRead(route: Route, latest: MemberState | undefined): Cached {
    if (this.#cached.size >= CACHED_MAX) this.#cached.clear()
    let state = latest?.presence === 'longAbsent' ? latest : withoutQueue('unknown')
    const reading = this.#read(route).then((read) => (cached.latest = state = read))
    const finish = (): MemberState => (cached.done = { state, atMs: performance.now() }).state
    const cached: Cached = { read: within(READ_MS, reading).then(finish, finish), latest }
    const ofClient = this.#cached.get(route.receiver ?? '') ?? new Map<number, Cached>()
    for (const [key, one] of ofClient) if (!isFresh(one)) ofClient.delete(key)
    this.#cached.set(route.receiver ?? '', ofClient.set(route.incarnation ?? 0, cached))
    return cached
  }

  async #read(route: Route): Promise<MemberState> {
    const { tenant, state } = this.#deps
    const member = membershipOfRoute(route)
    const found = await state.inboxes.getSession({ tenant, client: member.client })
    const filter = privateFilter(member)
    const subscription = found.subscriptions?.find((one) => one.filter === filter)
    if (!found.session || !subscription) {
      void this.removeIfGone(route)
      return withoutQueue('absent')
    }
    const { detachedMs, dropOldest, qos12 } = found.session
    const broker = found.session.broker ?? ''
    const capacity = queueMaxOf(found.session)
    return {
      presence: !detachedMs
        ? this.#presenceAt(broker)
        : isLongAbsent(found.session, Date.now())
          ? 'longAbsent'
          : 'offline',
      capacity,
      acceptsBacklog: acceptsBacklog(found.session) || isQueueMaxRaised(found.session),
      reserve: dropOldest ? Math.floor(capacity * RESERVE_SHARE) : 0,
      room: capacity - (qos12?.count ?? 0),
      options: subscription.options ?? null,
    }
  }
}

const hasFilter = ({ subscriptions }: v1.GetSessionReply.$Properties, wanted: string): boolean =>
  subscriptions?.some(({ filter }) => filter === wanted) ?? false

function isFresh({ done }: Cached): boolean {
  if (!done) return true
  const { state, atMs } = done
  const ageMs = performance.now() - atMs
  // A member that may be connected may also be making room.
  const isActive = state.presence === 'connected' || state.presence === 'uncertain'
  if (isActive) return ageMs < IDLE_MS && isHalfEmpty(state)
  // A member that is absent may be joining.
  return ageMs < (state.presence === 'absent' ? 0 : OFFLINE_MS)
}
