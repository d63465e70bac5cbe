/**
 * Completes the leader's snapshot offers: it names the replicas from which the receiver may pull, and fills the new voters
 * of one membership change in two steps. One of them gets its copy from a voter, and then serves the others, so that the
 * nodes which commit the range's writes send the data once.
 */
import { logIndex, type StoreId } from '@base-kv/base'
import { type Member, type Message, MessageType, type RaftStatus } from '@base-kv/raft'
import type { ReplicaContext } from '../replica-context.ts'
import type { SourceCandidate } from '../replica-host.ts'
import type { ReplicaLag } from '../replica-lag.ts'

const isOffer = ({ type }: Message): boolean => type === MessageType.snapshotOffer

export class SnapshotOffers {
  readonly #context: ReplicaContext
  readonly #lag: ReplicaLag
  /** The latest offer to each new voter that is waiting for the first one. To Raft, it is a delayed message. */
  readonly #held = new Map<StoreId, Message>()

  constructor(context: ReplicaContext, lag: ReplicaLag) {
    this.#context = context
    this.#lag = lag
  }

  /** The messages of a Ready batch as they are to be sent. */
  complete(messages: readonly Message[]): readonly Message[] {
    return messages.some(isOffer)
      ? messages.flatMap((one) => (isOffer(one) ? (this.#offer(one) ?? []) : one))
      : messages
  }

  /** Sends the offers that need not wait any longer. */
  tick(): void {
    if (this.#held.size === 0) return
    const due = this.complete([...this.#held.values()])
    if (due.length > 0) this.#context.host.send(this.#context.id, due)
  }

  /** @returns null if the offer must wait */
  #offer(offer: Message): Message | null {
    const { raft, state, isLeader, host, handle, target } = this.#context
    const { to, snapshot } = offer
    this.#held.delete(to.store)
    const isCurrent = isLeader && offer.term === raft.term
    // The operator resolves a divergence by choosing the leader whose data is to be kept.
    if (!isCurrent || !snapshot || !state || state.replicasDiffer) return offer
    const status = this.#context.status()
    const joining = status.progress.flatMap(({ member, voter }) =>
      !voter && target?.voters.includes(member.store) ? member.store : [],
    )
    const candidates = this.#candidates(status, joining)
    const sources = host.rankSources(handle, to.store, candidates)
    if (joining.indexOf(to.store) > 0 && !candidates.some(({ isJoining }) => isJoining)) {
      this.#held.set(to.store, offer)
      return null
    }
    const indexMin = delegatedIndexMin(status)
    // A source waits until it has applied that entry, and would otherwise learn of its commit with the next heartbeat.
    raft.announceUpTo(indexMin)
    this.#context.schedule()
    return { ...offer, snapshot: { ...snapshot, delegation: { indexMin, sources } } }
  }

  /** This leader, and the members that keep up with its log. */
  #candidates(status: RaftStatus, joining: readonly StoreId[]): SourceCandidate[] {
    const { lags } = this.#lag.measure(status)
    const keepsUp = ({ store }: Member): boolean => !lags.some((lag) => lag.store === store)
    const others = status.progress.flatMap(({ member, state, silentMs }): SourceCandidate[] =>
      state === 'replicate' && silentMs <= this.#context.aliveMs && keepsUp(member)
        ? [{ member, isJoining: joining.includes(member.store) }]
        : [],
    )
    return [...others, { member: status.self, isJoining: false }]
  }
}

/**
 * The oldest state that another replica may send. The leader's log must continue it, and a new member must start at or
 * after the entry that added it. It must also include the first entry of this term: an earlier entry may have been committed
 * by a later leader and be missing here, but the receiver acknowledges it to this leader.
 */
const delegatedIndexMin = ({ snapshotIndex, configIndex, termStart = 0 }: RaftStatus) =>
  logIndex(Math.max(snapshotIndex, configIndex, termStart))
