/**
 * The store's part in a merge: routes messages between the two ranges, blocks the merger until the local mergee has
 * applied its freeze, and then closes the mergee. See docs/internals/merge.md.
 */
import { KvError, type RangeId, shortRangeId, type StoreId } from '@base-kv/base'
import {
  decodeMergeMessage,
  encodeMergeMessage,
  type Mergee,
  type MergeMessage,
  MergeMessageKind,
  type MergePlan,
  type Range,
} from '@base-kv/range'
import type { PeerMessage } from '../transport/peer-messages.ts'
import type { ReplicaRegistry } from '../replicas/replica-registry.ts'
import type { StoreContext } from '../store-context.ts'

export class MergeHandler {
  readonly #replicas: ReplicaRegistry
  readonly #context: StoreContext

  constructor(context: StoreContext, replicas: ReplicaRegistry) {
    this.#context = context
    this.#replicas = replicas
  }

  // ---- messages -----------------------------------------------------------------------------------------------------

  send(to: RangeId, stores: readonly StoreId[], message: MergeMessage): void {
    const { id: store } = this.#context
    // A mergee that never froze may have moved to other stores, so a thaw is sent to all of them.
    const all = message.kind === MergeMessageKind.thaw ? new Set([...stores, ...this.#context.reachable()]) : stores
    for (const one of all) {
      if (one === store) this.#context.soon(() => this.#deliver(to, message, store))
      else this.#context.send(one, 'merge', { range: to, payload: encodeMergeMessage(message) })
    }
  }

  onMessage(from: StoreId, { range, payload }: PeerMessage<'merge'>): void {
    const message = decodeMergeMessage(payload)
    if (message) this.#deliver(range, message, from)
  }

  #deliver(to: RangeId, message: MergeMessage, sender: StoreId): void {
    const range = this.#replicas.ranges.get(to)
    if (!range) {
      // An absorbed range has no leader, so answer for it. `durable` marks the answer as based on its tombstone.
      if (message.kind === MergeMessageKind.thaw && this.#context.storage.log.wasAbsorbed(to))
        this.send(message.from, [sender], { ...message, kind: MergeMessageKind.thawed, from: to, durable: true })
      return
    }
    // Ignore a tombstone if the range still exists here: a recovery undid that merge, and its leader must answer.
    if (message.kind === MergeMessageKind.thawed && message.durable && this.#replicas.ranges.has(message.from)) return
    range.driver.merge.receive(message, sender)
    this.#context.scheduler.schedule(range)
  }

  // ---- applying the commit-merge entry ------------------------------------------------------------------------------

  /**
   * Whether the local mergee has applied its freeze; if not, blocks `left` on it.
   * @throws KvError Corrupt if it never
   * can
   */
  ready(left: Range, { right, frozenAt }: MergePlan): boolean {
    const mergee = this.#replicas.ranges.get(right)
    const isBusy = this.#replicas.isInTransition(right) || mergee?.driver.snapshots.isPulling
    if (!isBusy) {
      // Every mergee replica had logged the freeze before the merge was committed, so this one has been lost since.
      if (!mergee?.boundary || !mergee.driver.merge.learnCommit(frozenAt)) {
        throw new KvError('Corrupt', `range ${shortRangeId(right)}, which it must absorb, is no longer on this store`)
      }
      if (mergee.applied >= frozenAt.index) return true
    }
    this.#context.blockOn(right, left)
    return false
  }

  mergee(right: RangeId): Mergee {
    const range = this.#replicas.ranges.get(right)
    return {
      floor: range?.floor ?? 0,
      service: range?.driver.merge.service,
      records: () => range?.driver.merge.requestRecords() ?? [],
      end: () => range && this.#replicas.absorb(range),
      absorbed: () => this.#replicas.absorbed(right),
    }
  }

  absorbed(left: Range, right: RangeId): void {
    this.#context.logger.info('merged', { range: left.id, right, version: left.ver.high })
    this.#replicas.index.merged(left, right)
  }
}
