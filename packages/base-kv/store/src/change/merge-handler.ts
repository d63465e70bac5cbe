/**
 * What merges mean to a store: it passes on what two ranges say to each other, makes the left one wait for its neighbour's
 * replica here, and ends that when it is taken over. docs/internals/merge.md tells all orders.
 */
import { KvError, type RangeId, rangeIdFromBytes, type StoreId, storeIdFromBytes } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import {
  decodeMergeMessage,
  encodeMergeMessage,
  type Mergee,
  type MergeMessage,
  MergeMessageKind,
  type MergePlan,
  type Range,
} from '@base-kv/range'
import { wireRange, wireStore } from '../transport/raft-wire.ts'
import type { ReplicaRegistry } from '../replicas/replica-registry.ts'
import type { StoreContext } from '../store-context.ts'

/** Beside the Raft core's own numbers, on the same streams. */
const MERGE_MESSAGE = 110

export class MergeHandler {
  readonly #replicas: ReplicaRegistry
  readonly #context: StoreContext

  constructor(context: StoreContext, replicas: ReplicaRegistry) {
    this.#context = context
    this.#replicas = replicas
  }

  // ---- what they say -------------------------------------------------------------------------------------------------------

  tell(to: RangeId, stores: readonly StoreId[], message: MergeMessage): void {
    const { id: store } = this.#context
    // A range that was never frozen may have moved anywhere meanwhile: it is told all the same that it never will be.
    const all = message.kind === MergeMessageKind.thaw ? new Set([...stores, ...this.#context.reachable()]) : stores
    for (const one of all) {
      if (one === store) this.#context.soon(() => this.#deliver(to, message, store))
      else this.#context.send(one, toWire(to, store, one, message))
    }
  }

  /** @returns false: some other message */
  receive(wire: v1.RaftMessage): boolean {
    if (wire.type !== MERGE_MESSAGE) return false
    const isWhole = wire.range.length === 16 && wire.fromStore.length === 16
    const message = isWhole ? decodeMergeMessage(wire.body) : undefined
    if (message) this.#deliver(rangeIdFromBytes(wire.range), message, storeIdFromBytes(wire.fromStore))
    return true
  }

  #deliver(to: RangeId, message: MergeMessage, sender: StoreId): void {
    const range = this.#replicas.ranges.get(to)
    if (!range) {
      // Nobody leads it who could say so. `durable`: by its tombstone.
      if (message.kind === MergeMessageKind.thaw && this.#context.storage.log.wasAbsorbed(to))
        this.tell(message.from, [sender], { ...message, kind: MergeMessageKind.thawed, from: to, durable: true })
      return
    }
    // Where a recovery has undone the merge it is still there, and frozen: its own leader has to say it.
    if (message.kind === MergeMessageKind.thawed && message.durable && this.#replicas.ranges.has(message.from)) return
    range.driver.merge.receive(message, sender)
    this.#context.scheduler.schedule(range)
  }

  // ---- the marker ----------------------------------------------------------------------------------------------------------

  /** @throws KvError Corrupt when the right range's replica here will never come to its freeze */
  ready(left: Range, { right, frozenAt }: MergePlan): boolean {
    const mergee = this.#replicas.ranges.get(right)
    const isBusy = this.#replicas.isInTransition(right) || mergee?.driver.snapshots.isPulling
    if (!isBusy) {
      // Before the marker was proposed every replica had the freeze in its log: this one was lost since.
      if (!mergee?.boundary || !mergee.driver.merge.learnCommit(frozenAt)) {
        throw new KvError('Corrupt', `range ${right}, which it must absorb, is no longer on this store`)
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

const toWire = (range: RangeId, from: StoreId, to: StoreId, message: MergeMessage): v1.RaftMessage.$Properties => ({
  range: wireRange(range),
  type: MERGE_MESSAGE,
  fromStore: wireStore(from),
  toStore: wireStore(to),
  body: encodeMergeMessage(message),
})
