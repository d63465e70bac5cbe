/**
 * Gives the unfinished messages of a shared subscription's member to another member when its session ends, when it has
 * been away for long, or when it may no longer receive them. A job is passed on before it is removed, so a failure can repeat it but not lose it.
 */
import {
  type BrokerState,
  isMembersTopic,
  isOrderedMembersTopic,
  membershipOf,
  membersTopic,
  publishedTopic,
} from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { type Route, topicMatcher } from '../publishing/enqueue.ts'
import { brokerOf } from './group-members.ts'
import type { GroupPublisher, SharedMessage } from './group-publisher.ts'
import type { Host } from '../host.ts'
import { membershipOfRoute, Rank } from './member-states.ts'
import { sizeOf } from '../packets/message-limits.ts'
import { hasSameOwner, type OwnedSession, SessionLost } from '../sessions/owned-session.ts'
import { fromBytes } from '../packets/packet-bytes.ts'
import type { Client, LivePacket } from '../packets/packet.ts'
import { isPermanent, retryUnlessRejected } from '../retry.ts'
import type { MessageMemory } from '../delivery/message-memory.ts'
import { isExpired } from '../delivery/send-buffer.ts'
import { type Fetched, fetchedOf, StoredQueue } from '../delivery/stored-queue.ts'
import { newThrottle, withReservation } from '../call-limits.ts'

/** How long the jobs that are only in memory are kept during an outage. */
const RETRY_MS = 60_000
const PAGE_JOBS = 256

const { CONFLICT } = v1.InboxResult

type Found = v1.GetSessionReply.$Properties

export interface JobHandoverDeps {
  readonly broker: Pick<Host, 'failed'>
  readonly tenant: string
  readonly state: BrokerState
  readonly groups: GroupPublisher
  readonly memory: MessageMemory
  /** Whether the client's connection to this broker has closed. */
  isLeaving(client: string): boolean
}

/** @param topic as it is queued */
type IsDenied = (topic: string, wasSent: boolean) => boolean

interface Move {
  /** See `Job`. */
  readonly betterThan?: Rank
  readonly picks?: (job: v1.QueuedMessage.$Properties) => boolean
  /** The messages up to this sequence number stay. */
  readonly after?: number | null
  /** Called for each picked job that no member has taken. */
  readonly stays?: (sequence: number) => void
}

/** The next page shows whether the session has another version. */
function throwUnlessLost(thrown: unknown): void {
  if (!(thrown instanceof SessionLost)) throw thrown
}

/** A QoS 2 message that may have been sent must be completed with its client [MQTT-4.8.2-5]. */
const removableOf = (messages: readonly v1.QueuedMessage.$Properties[]): Fetched[] =>
  messages.flatMap(({ sequence, packet: bytes, qos, messageId }) => {
    const packet = bytes?.length ? fromBytes<LivePacket>(bytes) : {}
    const isRemovable = packet.cmd !== 'pubrel' && (messageId == null || (packet.qos ?? qos) === 1)
    return isRemovable ? fetchedOf(sequence ?? 0, packet, messageId) : []
  })

const isJob = ({ topic }: { readonly topic?: string | null }): boolean => isMembersTopic(topic ?? '')

export class JobHandover {
  readonly #deps: JobHandoverDeps
  readonly #throttle = newThrottle()

  constructor(deps: JobHandoverDeps) {
    this.#deps = deps
  }

  /**
   * For jobs that are only in memory. Never rejects.
   * @param jobs on the member's private topics
   */
  async reassign(client: string, jobs: readonly LivePacket[]): Promise<void> {
    const untilMs = performance.now() + RETRY_MS
    const shouldRetry = (thrown: unknown): boolean => {
      this.#deps.broker.failed(thrown)
      return performance.now() < untilMs
    }
    for (let at = 0; at < jobs.length; at += PAGE_JOBS) {
      const left = new Set(jobs.slice(at, at + PAGE_JOBS))
      const pass = (): Promise<void> => this.#passOn(client, [...left], (job) => left.delete(job))
      await retryUnlessRejected(pass, shouldRetry).catch(() => {})
    }
  }

  /**
   * For a persistent session that is about to be deleted.
   * @throws SessionLost if another connection has taken it
   */
  async beforeDelete(client: string, { session, subscriptions }: Found): Promise<void> {
    const { tenant, state } = this.#deps
    const filters = (subscriptions ?? []).flatMap(({ filter }) =>
      membershipOf(client, filter ?? '') ? (filter ?? '') : [],
    )
    if (filters.length === 0 && !session?.qos12?.count) return
    let version = session?.version ?? null
    // Without these subscriptions the queue refuses further jobs, and their publishers choose another member.
    let reply = await state.inboxes.unsubscribe({ tenant, client, version, filters })
    if (reply.result === CONFLICT && reply.session && hasSameOwner(session, reply.session)) {
      version = reply.session.version ?? null
      reply = await state.inboxes.unsubscribe({ tenant, client, version, filters })
    }
    if (reply.result === CONFLICT || !(await this.#move({ tenant, client, version }))) throw new SessionLost(client)
  }

  /** For a session that has expired, and whose data is not yet deleted. */
  async afterExpiry(client: string, { session }: Found): Promise<void> {
    if (session?.qos12?.count) await this.#move({ tenant: this.#deps.tenant, client, version: session.version ?? null })
  }

  /** For a job that a connected member cannot be sent. */
  afterRefusal(client: string, job: LivePacket): Promise<void> {
    return this.#passOn(client, [job], () => {})
  }

  /** Moves the denied jobs of a queue to the members that can take them. The others stay in the queue. */
  async moveDenied(owned: OwnedSession, isDenied: IsDenied): Promise<void> {
    await this.#move(owned, { betterThan: Rank.full, picks: (one) => isDenied(one.topic ?? '', one.messageId != null) })
  }

  /**
   * Moves the jobs of a long absent member to the members that are not. Those of ordered groups stay, because they must not
   * be overtaken by the later ones.
   * @param after the messages up to this sequence number are not read
   * @returns the `after` for the next call
   */
  async moveFromAbsent(client: string, session: v1.Session.$Properties, after: number): Promise<number> {
    let searched = (session.qos12?.next ?? 0) - 1
    const isComplete = await this.#move(
      { tenant: this.#deps.tenant, client, version: session.version ?? null },
      {
        betterThan: Rank.unknown,
        picks: ({ topic }) => !isOrderedMembersTopic(topic ?? ''),
        after: after < 0 ? null : after,
        stays: (sequence) => (searched = Math.min(searched, sequence - 1)),
      },
    )
    return isComplete ? searched : after
  }

  /**
   * Passes jobs on, a page at a time, and removes them from the queue.
   * @returns false if the session has another version
   */
  async #move(
    owned: OwnedSession,
    { betterThan, picks = () => true, after = null, stays }: Move = {},
  ): Promise<boolean> {
    const { inboxes } = this.#deps.state
    const queue = new StoredQueue(owned, { inboxes, throttle: this.#throttle })
    for (;;) {
      const page = await withReservation(this.#deps.memory.calls, queue.largeBytes, () =>
        queue.fetch({ after, limit: PAGE_JOBS, withExpired: true }),
      )
      const jobs = removableOf((page.messages ?? []).filter((one) => isJob(one) && picks(one)))
      const gone = new Set<LivePacket>()
      const passed = (job: LivePacket, isAssigned: boolean): unknown => (isAssigned || !betterThan) && gone.add(job)
      try {
        await this.#passOn(
          owned.client,
          jobs.map(({ stored }) => stored),
          passed,
          betterThan,
        )
      } finally {
        const remove = jobs.filter(({ stored }) => gone.has(stored))
        if (remove.length > 0) await queue.advance({ remove, release: [] }).catch(throwUnlessLost)
      }
      for (const { sequence, stored } of jobs) if (!gone.has(stored)) stays?.(sequence)
      if (page.isEnd) return page.result !== CONFLICT
      after = page.messages?.at(-1)?.sequence ?? after
    }
  }

  /**
   * A job whose group has no other member ends with the subscription.
   * @param passed called for each job that needs no retry
   * @param betterThan see `Job`
   * @throws the first failure
   */
  async #passOn(
    client: string,
    jobs: readonly LivePacket[],
    passed: (job: LivePacket, isAssigned: boolean) => unknown,
    betterThan?: Rank,
  ): Promise<void> {
    const { tenant, state, groups } = this.#deps
    const match = topicMatcher(state, tenant)
    const matched = await Promise.all(jobs.map(({ topic = '' }) => match(publishedTopic(topic))))
    const lane: Client = { id: client }
    const passOn = async (job: LivePacket, at: number): Promise<void> => {
      const packet = { ...job, topic: publishedTopic(job.topic ?? '') }
      const routes = isExpired(job) ? [] : this.#successors(client, job, matched[at] ?? [])
      const { isAssigned = false } = await new Promise<SharedMessage>((resolve, reject) => {
        const done = (error?: Error | null): void => (error && !isPermanent(error) ? reject(error) : resolve(message))
        const message: SharedMessage = { packet, routes, bytes: sizeOf(packet), client: lane, betterThan, done }
        groups.publish(message)
      })
      passed(job, isAssigned)
    }
    for (const result of await Promise.allSettled(jobs.map(passOn)))
      if (result.status === 'rejected') throw result.reason
  }

  /** The other members of the job's group, which is the one that would give the client this private topic. */
  #successors(client: string, { topic = '', properties }: LivePacket, routes: readonly Route[]): Route[] {
    const isItsGroup = new Map<string, boolean>()
    return routes.filter((route) => {
      const { group, ordered, filter, receiver } = route
      if (!group || receiver === client || (brokerOf(route) && this.#deps.isLeaving(receiver ?? ''))) return false
      if (properties?.refusedBy?.includes(receiver ?? '')) return false
      const key = `${ordered}/${group}/${filter}`
      if (!isItsGroup.has(key))
        isItsGroup.set(key, membersTopic({ ...membershipOfRoute(route), client }, publishedTopic(topic)) === topic)
      return isItsGroup.get(key)
    })
  }
}
