/** Gives each matching shared subscription one copy of a message, on the private topic of one of its members. */
import { KvError } from '@base-kv/base'
import { ADDRESS_LEVELS, type BrokerState, membersTopic, type PublishId } from '@base-kv/state-client'
import type { Dispatched, Dispatcher } from '../publishing/dispatcher.ts'
import { type Route, topicMatcher } from '../publishing/enqueue.ts'
import { brokerOf, packetBytesMaxOf, privateFilter } from './group-members.ts'
import type { PublishingHost } from '../host.ts'
import { Lanes, type Waiting } from '../publishing/lanes.ts'
import { inOrderOfPreference, type Job, MemberChoice } from './member-choice.ts'
import { type MemberStates, membershipOfRoute, Rank } from './member-states.ts'
import { keptPacket } from '../packets/packet-bytes.ts'
import type { LivePacket } from '../packets/packet.ts'
import type { QueueScreen } from '../publishing/queue-screen.ts'
import { publisherName } from '../publishing/receipts.ts'
import { Reason, refusal } from '../packets/reasons.ts'
import { isPermanent } from '../retry.ts'

/** The emitter's matcher throws on a topic of more than 100 levels, which includes a member's prefix. */
const LEVELS_MAX = 100 - ADDRESS_LEVELS

/** The most that the headers of PUBLISH, an expiry interval and a subscription identifier add to a message. */
const FRAMING_BYTES = 23

export interface SharedMessage extends Waiting {
  readonly packet: LivePacket
  readonly id?: PublishId | undefined
  /** Null if they have not been looked up. */
  readonly routes: readonly Route[] | null
  /** See `Job`. */
  readonly betterThan?: Rank | undefined
  /** Set when a member has been given a copy. */
  isAssigned?: boolean
  error?: Error
}

export interface GroupPublisherDeps {
  readonly tenant: string
  readonly state: BrokerState
  readonly dispatcher: Dispatcher
  readonly members: MemberStates
  readonly screen: Pick<QueueScreen, 'apply'>
}

interface GroupJob extends Job {
  readonly message: SharedMessage
}

interface Copy extends Dispatched {
  readonly job: GroupJob
  readonly member: Route
}

export class GroupPublisher {
  readonly #broker: PublishingHost
  readonly #deps: GroupPublisherDeps
  /** Apart from the publisher's own, so that QoS 0 messages do not wait for look-ups of earlier ones. */
  readonly #lanes = new Lanes<SharedMessage>((batch) => this.#share(batch))

  constructor(broker: PublishingHost, deps: GroupPublisherDeps) {
    this.#broker = broker
    this.#deps = deps
  }

  /** Calls `done` when each group has its copy. A failure at QoS 0, which has no guarantee, is only reported. */
  publish(message: SharedMessage): void {
    if (message.routes?.every(({ group }) => !group)) message.done()
    else this.#lanes.add(message)
  }

  async #share(batch: readonly SharedMessage[]): Promise<undefined> {
    const choice = new MemberChoice(this.#broker, this.#deps.members)
    const emitted: Promise<void>[] = []
    for (let jobs = await this.#jobsOf(batch); jobs.length > 0;) {
      await choice.prepare(jobs)
      const copies: Copy[] = []
      for (const job of jobs) {
        const member = await choice.take(job)
        if (member)
          copies.push({
            ...this.#copyFor(member, job, choice.optionsOf(member)),
            hasAlternative: choice.hasAlternative(job),
          })
      }
      // A job that can stay where it is has a member that may receive it.
      await this.#deps.screen.apply(copies.filter(({ job }) => !job.betterThan))
      await this.#deps.dispatcher.store(copies)
      jobs = []
      for (const copy of copies) {
        const { job, member, error, stale, overflowed, hasAlternative } = copy
        if (stale.length > 0) void this.#deps.members.removeIfGone(member)
        if (overflowed.length > 0) choice.refused(member)
        if (error) job.message.error = error
        else if (stale.length > 0 || (overflowed.length > 0 && hasAlternative)) jobs.push(job)
        else emitted.push(this.#emit(copy))
      }
    }
    void Promise.all(emitted).then(() => {
      for (const { packet, error, done } of batch) {
        if (error && !packet.qos && !isPermanent(error)) this.#broker.failed(error)
        done(packet.qos ? error : null)
      }
    })
  }

  async #jobsOf(batch: readonly SharedMessage[]): Promise<GroupJob[]> {
    const match = topicMatcher(this.#deps.state, this.#deps.tenant)
    const jobsOf = async (message: SharedMessage): Promise<GroupJob[]> => {
      const groups = new Map<string, Route[]>()
      try {
        for (const route of message.routes ?? (await match(message.packet.topic ?? ''))) {
          if (!route.group) continue
          const members = groups.get(groupName(route))
          if (members) members.push(route)
          else groups.set(groupName(route), [route])
        }
      } catch (thrown) {
        message.error = thrown as Error
      }
      if (groups.size > 0 && (message.packet.topic ?? '').split('/').length > LEVELS_MAX) {
        const error = new KvError('BadRequest', `a topic with shared subscriptions can have ${LEVELS_MAX} levels`)
        message.error = refusal(Reason.topicInvalid, error)
        return []
      }
      return Array.from(groups.values(), (members) => jobFor(members, message))
    }
    return (await Promise.all(batch.map(jobsOf))).flat()
  }

  #copyFor(member: Route, job: GroupJob, options: Uint8Array | null): Copy {
    const { packet: original, id, bytes } = job.message
    const membership = membershipOfRoute(member)
    const qos = Math.min(job.qos, member.qos ?? 0)
    const { topic = '', payload = '', retain = false, messageExpiry, properties } = original
    const packet = keptPacket({
      topic: membersTopic(membership, topic),
      payload,
      qos,
      retain,
      brokerId: this.#broker.id,
    })
    const { forwarded, expirySeconds, refusedBy } = properties ?? {}
    if (forwarded ?? expirySeconds) packet.properties = { forwarded, expirySeconds }
    if (qos > 0 && brokerOf(member)) packet.properties = { ...packet.properties, membership: member.incarnation ?? 0 }
    if (refusedBy) packet.properties = { ...packet.properties, refusedBy }
    if (messageExpiry) packet.messageExpiry = messageExpiry
    const isQueued = qos > 0 && brokerOf(member) === ''
    return {
      job,
      member,
      packet,
      bytes,
      // The member may get further copies through other groups or a subscription of its own.
      id: id && { ...id, publisher: publisherName(`${id.publisher} ${groupName(member)}`) },
      routes: isQueued ? [{ receiver: membership.client, filter: privateFilter(membership), qos, options }] : [],
      stale: [],
      overflowed: [],
      queued: [],
    }
  }

  #emit(copy: Copy): Promise<void> {
    return new Promise((resolve) => {
      this.#deps.dispatcher.emit(copy, (error) => {
        if (error) copy.job.message.error = error
        else copy.job.message.isAssigned = true
        resolve()
      })
    })
  }
}

function jobFor(members: readonly Route[], message: SharedMessage): GroupJob {
  const { packet, id, client, bytes } = message
  const fitting = members.filter((one) => bytes + FRAMING_BYTES <= packetBytesMaxOf(one))
  const job = (key: string | undefined, sufficient: Rank): GroupJob => {
    return {
      message,
      topic: packet.topic ?? '',
      qos: packet.qos ?? 0,
      betterThan: message.betterThan,
      candidates: inOrderOfPreference(fitting.length > 0 ? fitting : members, key),
      sufficient,
    }
  }
  // To keep its order, a publisher stays with its member for as long as that can queue the messages.
  if (members[0]?.ordered) return job(client?.id ?? '', Rank.longAbsent)
  // A retransmission should reach the member that can recognise it.
  return id ? job(`${id.publisher} ${id.token}`, Rank.busy) : job(undefined, Rank.idle)
}

const groupName = ({ ordered, group, filter }: Route): string => `${ordered ? 'o' : ''}/${group}/${filter}`
