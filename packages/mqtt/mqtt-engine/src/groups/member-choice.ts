/** Chooses the members of shared subscriptions for one batch of messages, reading as few of their sessions as it can. */
import { hash } from 'node:crypto'
import type { Route } from '../publishing/enqueue.ts'
import type { PublishingHost } from '../host.ts'
import { type MemberState, type MemberStates, Rank, rankOf } from './member-states.ts'
import { storesJobs } from './group-members.ts'
import { rightsOf } from '../publishing/subscriber-rights.ts'

/** A message that one member of a group must get. */
export interface Job {
  /** The members that have not been tried, in the order of preference among equals. */
  readonly candidates: Route[]
  readonly topic: string
  readonly qos: number
  /** If set, the job can stay where it is, and only a member of a better rank than this is taken. */
  readonly betterThan: Rank | undefined
  /** The first candidate of at least this rank is taken. Failing that, the best one is. */
  readonly sufficient: Rank
}

/** Random without a key; otherwise by rendezvous hashing, so that a membership change moves few keys. */
export function inOrderOfPreference(members: readonly Route[], key: string | undefined): Route[] {
  const weightOf = ({ receiver }: Route): string | number =>
    key === undefined ? Math.random() : hash('sha1', `${receiver}\n${key}`)
  const weighted = members.map((one) => [weightOf(one), one] as const)
  return weighted.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one)
}

const keyOf = ({ incarnation, receiver }: Route): string => `${incarnation} ${receiver}`

export class MemberChoice {
  readonly #broker: PublishingHost
  readonly #states: MemberStates
  /** By `keyOf`, because each topic's look-up returns route objects of its own. */
  readonly #known = new Map<string, MemberState>()

  constructor(broker: PublishingHost, states: MemberStates) {
    this.#broker = broker
    this.#states = states
  }

  /** Reads the first candidates of all jobs at once. */
  prepare(jobs: readonly Job[]): Promise<void> {
    return this.#read(jobs.flatMap((job) => (this.#needsStates(job) ? job.candidates.slice(0, 1) : [])))
  }

  /**
   * Removes the chosen member from the job's candidates.
   * @returns undefined if there is none
   */
  async take(job: Job): Promise<Route | undefined> {
    const { candidates } = job
    let best = 0
    for (let at = 0; this.#needsStates(job) && at < candidates.length; at++) {
      const one = candidates[at] as Route
      if (!this.#known.has(keyOf(one))) await this.#read(candidates.slice(at, 2 * at + 1))
      const isSufficient = this.#rank(one, job) <= job.sufficient
      if (isSufficient || this.#isBetter(one, candidates[best] as Route, job)) best = at
      if (isSufficient) break
    }
    const [chosen] = candidates.splice(best, 1)
    if (chosen && job.betterThan && this.#rank(chosen, job) >= job.betterThan) return undefined
    const state = chosen && this.#known.get(keyOf(chosen))
    if (state && job.qos > 0) state.room--
    return chosen
  }

  /** Whether the job is still safe if the queue of the member that was taken refuses it. */
  hasAlternative(job: Job): boolean {
    return Boolean(job.betterThan) || job.candidates.some((one) => this.#rank(one, job) < Rank.full)
  }

  /** Notes that a member's queue has refused a job. */
  refused(member: Route): void {
    const state = this.#known.get(keyOf(member))
    if (state) this.#known.set(keyOf(member), { ...state, room: 0, acceptsBacklog: false })
  }

  /** The options of the member's subscription. Null if it is connected, because its own broker then applies the rules. */
  optionsOf(member: Route): Uint8Array | null {
    const state = this.#known.get(keyOf(member))
    return state?.presence === 'connected' ? null : (state?.options ?? null)
  }

  #needsStates({ candidates, betterThan, qos }: Job): boolean {
    return candidates.length > 1 || Boolean(betterThan) || (qos > 0 && Boolean(this.#broker.access?.rulesVersion()))
  }

  #rank(member: Route, { qos, topic, betterThan }: Job): Rank {
    const rights = rightsOf(this.#broker, member.receiver ?? '', this.optionsOf(member))
    if (rights && !rights.topics.hasTopic(topic)) return Rank.denied
    const state = this.#known.get(keyOf(member))
    const rank = state ? rankOf(state, Math.min(qos, member.qos ?? 0)) : Rank.unknown
    // A member that can lose a job is no better than a queue that waits for its long absent owner.
    return betterThan && !storesJobs(member) && rank < Rank.longAbsent ? Rank.longAbsent : rank
  }

  #isBetter(one: Route, other: Route, job: Job): boolean {
    // In an ordered group, a choice by room would alternate one publisher's messages between equal members.
    const roomOf = (member: Route): number => (member.ordered ? 0 : (this.#known.get(keyOf(member))?.room ?? 0))
    return (this.#rank(other, job) - this.#rank(one, job) || roomOf(one) - roomOf(other)) > 0
  }

  async #read(members: readonly Route[]): Promise<void> {
    const missing = new Map(members.map((one) => [keyOf(one), one] as const).filter(([key]) => !this.#known.has(key)))
    await Promise.all(Array.from(missing, async ([key, one]) => this.#known.set(key, await this.#states.of(one))))
  }
}
