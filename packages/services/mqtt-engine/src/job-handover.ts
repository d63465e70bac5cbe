/**
 * Gives the unfinished messages of a shared subscription's member to another member when its session ends. A job is passed
 * on before it is removed, so a failure can repeat it but not lose it.
 */
import {
  type BrokerState,
  isMembersTopic,
  membershipOf,
  membersTopic,
  publishedTopic,
} from '@base-kv/broker-state/internal'
import { v1 } from '@base-kv/protocol/internal'
import { type Route, topicMatcher } from './enqueue.ts'
import { brokerOf } from './group-members.ts'
import type { GroupPublisher } from './group-publisher.ts'
import type { Host } from './host.ts'
import { membershipOfRoute } from './member-states.ts'
import { sizeOf } from './message-limits.ts'
import { hasSameOwner, type OwnedSession, SessionLost } from './owned-session.ts'
import { fromBytes } from './packet-bytes.ts'
import type { Client, LivePacket } from './packet.ts'
import { isPermanent, retryUnlessRejected } from './retry.ts'
import { isExpired } from './send-buffer.ts'

/** How long the jobs of a clean member, which are only in memory, are kept during an outage. */
const RETRY_MS = 60_000
const PAGE_JOBS = 256

const { CONFLICT } = v1.InboxResult

type Found = v1.GetSessionReply.$Properties

export interface JobHandoverDeps {
  readonly broker: Host
  readonly tenant: string
  readonly state: BrokerState
  readonly groups: GroupPublisher
  /** Whether the client's connection to this broker has closed. */
  isLeaving(client: string): boolean
}

/** A QoS 2 message that may have been sent must not go to another member [MQTT-4.8.2-5]. A PUBREL keeps its identifier. */
const isTransferable = ({ topic, qos, messageId }: v1.QueuedMessage.$Properties, packet: LivePacket): boolean =>
  isMembersTopic(topic ?? '') && packet.cmd !== 'pubrel' && (messageId == null || (packet.qos ?? qos) === 1)

export class JobHandover {
  readonly #deps: JobHandoverDeps

  constructor(deps: JobHandoverDeps) {
    this.#deps = deps
  }

  /** For a clean member. Never rejects. @param jobs on the member's private topics */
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

  /** For a persistent session that is about to be deleted. @throws SessionLost if another connection has taken it */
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
    if (reply.result === CONFLICT || !(await this.#emptyQueue({ tenant, client, version })))
      throw new SessionLost(client)
  }

  /** For a session that has expired, and whose data is not yet deleted. */
  async afterExpiry(client: string, { session }: Found): Promise<void> {
    if (session?.qos12?.count)
      await this.#emptyQueue({ tenant: this.#deps.tenant, client, version: session.version ?? null })
  }

  /** @returns false if the session has another version */
  async #emptyQueue(owned: OwnedSession): Promise<boolean> {
    const { inboxes } = this.#deps.state
    for (let after: number | null = null; ;) {
      const page: v1.FetchReply.$Properties = await inboxes.fetch({
        ...owned,
        after,
        limit: PAGE_JOBS,
        withExpired: true,
      })
      const jobs = (page.messages ?? []).flatMap((message) => {
        const packet = message.packet?.length ? fromBytes<LivePacket>(message.packet) : {}
        return isTransferable(message, packet) ? packet : []
      })
      await this.#passOn(owned.client, jobs, ({ brokerId: broker = '', brokerCounter = 0 }) =>
        inboxes.acknowledge({ ...owned, broker, brokerCounter }),
      )
      if (page.isEnd) return page.result !== CONFLICT
      after = page.messages?.at(-1)?.sequence ?? 0
    }
  }

  /**
   * A job whose group has no other member ends with the subscription.
   * @param passed called for each job that needs no retry @throws the first failure
   */
  async #passOn(client: string, jobs: readonly LivePacket[], passed: (job: LivePacket) => unknown): Promise<void> {
    const { tenant, state, groups } = this.#deps
    const match = topicMatcher(state, tenant)
    const matched = await Promise.all(jobs.map(({ topic = '' }) => match(publishedTopic(topic))))
    const lane: Client = { id: client }
    const passOn = async (job: LivePacket, at: number): Promise<void> => {
      const packet = { ...job, topic: publishedTopic(job.topic ?? '') }
      const routes = isExpired(job) ? [] : this.#successors(client, job, matched[at] ?? [])
      await new Promise<void>((resolve, reject) => {
        const done = (error?: Error | null): void => (error && !isPermanent(error) ? reject(error) : resolve())
        groups.publish({ packet, routes, bytes: sizeOf(packet), client: lane, done })
      })
      await passed(job)
    }
    for (const result of await Promise.allSettled(jobs.map(passOn)))
      if (result.status === 'rejected') throw result.reason
  }

  /** The other members of the job's group, which is the one that would give the client this private topic. */
  #successors(client: string, { topic = '' }: LivePacket, routes: readonly Route[]): Route[] {
    const isItsGroup = new Map<string, boolean>()
    return routes.filter((route) => {
      const { group, ordered, filter, receiver } = route
      if (!group || receiver === client || (brokerOf(route) && this.#deps.isLeaving(receiver ?? ''))) return false
      const key = `${ordered}/${group}/${filter}`
      if (!isItsGroup.has(key))
        isItsGroup.set(key, membersTopic({ ...membershipOfRoute(route), client }, publishedTopic(topic)) === topic)
      return isItsGroup.get(key)
    })
  }
}
