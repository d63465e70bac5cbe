/**
 * What merges mean to a store: it passes on what two ranges say to each other, makes the left one wait for its neighbour's
 * replica here, and ends that when it is taken over. docs/internals/merge.md tells all orders.
 */
import { KvError, type Log, type RangeId, rangeIdFromBytes, type StoreId, storeIdFromBytes } from '@base-kv/base'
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
import type { Replicas } from '../replicas/replica-registry.ts'

/** Beside the Raft core's own numbers, on the same streams. */
const MERGE_MESSAGE = 110

export interface MergesHost {
  readonly store: StoreId
  readonly log: Log
  /** Whether another range took that one over: it is no more. */
  wasAbsorbed(range: RangeId): boolean
  /** Runs after the events of this poll of the event loop. */
  soon(run: () => void): void
  send(to: StoreId, message: v1.RaftMessage.$Properties): void
  /** Other stores, whatever they hold. */
  reachable(): Iterable<StoreId>
  schedule(range: Range): void
}

export class Merges {
  readonly #replicas: Replicas
  readonly #host: MergesHost
  // By the right range that they wait for: left ranges with a marker to apply.
  readonly #parked = new Map<RangeId, Range>()

  constructor(replicas: Replicas, host: MergesHost) {
    this.#replicas = replicas
    this.#host = host
  }

  // ---- what they say -------------------------------------------------------------------------------------------------------

  tell(to: RangeId, stores: readonly StoreId[], message: MergeMessage): void {
    const { store, soon, send, reachable } = this.#host
    // A range that was never frozen may have moved anywhere meanwhile: it is told all the same that it never will be.
    const all = message.kind === MergeMessageKind.thaw ? new Set([...stores, ...reachable()]) : stores
    for (const one of all) {
      if (one === store) soon(() => this.#hear(to, message, store))
      else send(one, toWire(to, store, one, message))
    }
  }

  /** @returns false: some other message */
  receive(wire: v1.RaftMessage): boolean {
    if (wire.type !== MERGE_MESSAGE) return false
    const isWhole = wire.range.length === 16 && wire.fromStore.length === 16
    const message = isWhole ? decodeMergeMessage(wire.body) : undefined
    if (message) this.#hear(rangeIdFromBytes(wire.range), message, storeIdFromBytes(wire.fromStore))
    return true
  }

  #hear(to: RangeId, message: MergeMessage, speaker: StoreId): void {
    const range = this.#replicas.ranges.get(to)
    if (!range) {
      // Nobody leads it who could say so. `durable`: by its tombstone.
      if (message.kind === MergeMessageKind.thaw && this.#host.wasAbsorbed(to))
        this.tell(message.from, [speaker], { ...message, kind: MergeMessageKind.thawed, from: to, durable: true })
      return
    }
    // Where a recovery has undone the merge it is still there, and frozen: its own leader has to say it.
    if (message.kind === MergeMessageKind.thawed && message.durable && this.#replicas.ranges.has(message.from)) return
    range.hear(message, speaker)
    this.#host.schedule(range)
  }

  // ---- the marker ----------------------------------------------------------------------------------------------------------

  /** @throws KvError Corrupt when the right range's replica here will never come to its freeze */
  ready(left: Range, { right, frozenAt }: MergePlan): boolean {
    const mergee = this.#replicas.ranges.get(right)
    const isBusy = this.#replicas.isInTransition(right) || mergee?.isPulling
    if (!isBusy) {
      // Before the marker was proposed every replica had the freeze in its log: this one was lost since.
      if (!mergee?.boundary || !mergee.learnCommit(frozenAt)) {
        throw new KvError('Corrupt', `range ${right}, which it must absorb, is no longer on this store`)
      }
      if (mergee.applied >= frozenAt.index) return true
    }
    this.#parked.set(right, left)
    return false
  }

  mergee(right: RangeId): Mergee {
    const range = this.#replicas.ranges.get(right)
    return {
      records: () => range?.requestRecords() ?? [],
      end: () => range && this.#replicas.absorb(range),
      absorbed: () => this.#replicas.absorbed(right),
    }
  }

  absorbed(left: Range, right: RangeId): void {
    this.#host.log.info('merged', { range: left.id, right, version: left.ver.high })
    this.#replicas.index.merged(left, right)
  }

  /**
   * Whether a range here is yet to take that one over: it is behind, and does so by its own log. Its replica here must stay
   * until then, although its group has ended.
   */
  needs(right: RangeId): boolean {
    const merge = this.#replicas.ranges.get(right)?.frozenFor
    const left = merge && this.#replicas.ranges.get(merge.left)
    return left ? !left.hasDecided(merge.task) : false
  }

  /** Something has happened to that replica: whoever waits for it looks again. */
  stirred(right: RangeId): void {
    const left = this.#parked.get(right)
    if (!left) return
    this.#parked.delete(right)
    if (this.#replicas.ranges.get(left.id) === left) this.#host.schedule(left)
  }
}

const toWire = (range: RangeId, from: StoreId, to: StoreId, message: MergeMessage): v1.RaftMessage.$Properties => ({
  range: wireRange(range),
  type: MERGE_MESSAGE,
  fromStore: wireStore(from),
  toStore: wireStore(to),
  body: encodeMergeMessage(message),
})
