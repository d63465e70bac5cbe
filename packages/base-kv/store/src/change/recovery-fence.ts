/**
 * Fences the replicas that a recovery from quorum loss left out. If they return, they are a majority of the old
 * configuration and could elect a second leader (split brain).
 *
 * A recovered range has replica IDs of a new generation. A store that holds or held such a replica reports the
 * generation in each peer handshake, and in reply to any message for an earlier generation. A replica that learns of a
 * later generation is durably taken out of service, like a corrupt one, until replica GC destroys it or the range adds
 * its store again.
 *
 * A restarted replica grants no vote for an election timeout, and handshakes normally complete sooner. Lost replicas
 * that reach only each other can still serve, which is why the operator must name them.
 */
import { type RangeId, type ReplicaId, replicaId, type StoreId } from '@base-kv/base'
import { storeLabel } from '@base-kv/landscape'
import { generationOf, type Member, type Message } from '@base-kv/raft'
import type { PeerMessage } from '../transport/peer-messages.ts'
import type { ReplicaRegistry } from '../replicas/replica-registry.ts'
import type { StoreContext } from '../store-context.ts'

/** A recovered range. `generation` is its number of recoveries. */
export interface Renewed {
  readonly range: RangeId
  readonly generation: number
}

export class RecoveryFence {
  readonly #context: StoreContext
  readonly #replicas: ReplicaRegistry
  // The store that reported each recovery. Replica GC asks it whether the fenced replica was removed.
  readonly #fencedBy = new Map<RangeId, StoreId>()

  constructor(context: StoreContext, replicas: ReplicaRegistry) {
    this.#context = context
    this.#replicas = replicas
  }

  /** The latest generation of each recovered range, from open replicas and tombstones. */
  get renewed(): readonly Renewed[] {
    const newest = new Map<RangeId, number>()
    const { log } = this.#context.storage
    for (const range of log.destroyed) note(newest, range, log.tombstone(range) ?? replicaId(0))
    for (const { id, self } of this.#context.ranges.values()) note(newest, id, self.replica)
    return [...newest].map(([range, generation]) => ({ range, generation }))
  }

  /** Applies the generations from a peer's handshake. */
  learn(by: StoreId, renewed: Iterable<Renewed>): void {
    for (const { range, generation } of renewed) this.#fence(range, generation, by)
  }

  onNotice(from: StoreId, { range, fromReplica }: PeerMessage<'fencingNotice'>): void {
    this.#fence(range, generationOf(fromReplica), from)
  }

  /** Whether `message` is addressed to an earlier generation than `self`. If so, fences its sender. */
  rejects(range: RangeId, message: Message, self: Member): boolean {
    if (generationOf(message.to.replica) >= generationOf(self.replica) || isUnknown(self.replica)) return false
    this.notify(range, self, message.from)
    return true
  }

  /** Sends `member` a fencing notice if it is of an earlier generation than `self`. */
  notify(range: RangeId, self: Member, member: Member): void {
    if (member.store === self.store || generationOf(member.replica) >= generationOf(self.replica)) return
    this.#context.send(member.store, 'fencingNotice', { range, fromReplica: self.replica, toReplica: member.replica })
  }

  /** The store that fenced the local replica, if that happened since this process started. */
  fencedBy(range: RangeId): StoreId | undefined {
    return this.#fencedBy.get(range)
  }

  #fence(id: RangeId, generation: number, by: StoreId): void {
    const range = this.#context.ranges.get(id)
    if (range && generationOf(range.self.replica) >= generation) return
    this.#fencedBy.set(id, by)
    if (!range) return
    const reporter = storeLabel(by, this.#context.deps.transport.nodeOf(by))
    this.#replicas.markCorrupt(range, `${reporter} reports that the range was recovered without this replica`)
  }
}

function note(newest: Map<RangeId, number>, range: RangeId, replica: ReplicaId): void {
  const generation = generationOf(replica)
  if (generation > (newest.get(range) ?? 0) && !isUnknown(replica)) newest.set(range, generation)
}

/** A replica whose ID is unreadable gets the highest possible one, which implies no generation. */
const isUnknown = (replica: ReplicaId): boolean => replica === Number.MAX_SAFE_INTEGER
