/**
 * Decides whether a replica may discard its keys, for a snapshot or because it was removed. If it has not applied a
 * split, some of them belong to another range, which may count on this copy. A key is released once
 *
 * - the store has a newer replica with that key, or
 * - the confirmed leader of the key's range reports that the store is none of its voters.
 *
 * Nothing is stored: the replica stays as it is, and a restart asks again. See docs/internals/split.md.
 *
 * The store does not know the other range's ID, so it sends the query of replica GC with the key and an unused range ID.
 * The leader of the key's range answers with that range.
 */
import {
  type Boundary,
  compareEnds,
  compareKeys,
  contains,
  parseRangeId,
  type RangeId,
  rangeId,
  replicaId,
} from '@base-kv/base'
import type { Range } from '@base-kv/range'
import type { StoreContext } from '../store-context.ts'
import type { KeyOwner } from './key-owner.ts'
import type { RangeIndex } from './range-index.ts'

/** A query cannot name the empty key. That key never leaves the first range. */
const LOWEST_KEY = Uint8Array.of(0)

/** What is known about the keys of one replica. */
interface Hold {
  /** The answers say nothing about keys that later entries bring into the range. */
  readonly lastIndex: number
  readonly released: Boundary[]
  query: Query | null
  isLogged: boolean
}

interface Query {
  readonly id: RangeId
  readonly key: Uint8Array
  sentMs: number
}

export class KeptKeys {
  readonly #context: StoreContext
  readonly #index: RangeIndex
  readonly #holds = new Map<Range, Hold>()

  constructor(context: StoreContext, index: RangeIndex) {
    this.#context = context
    this.#index = index
  }

  /**
   * Whether `range` may discard its log and all keys outside `replacement`, the boundary of a newer snapshot. If not,
   * asks the other stores, and the caller tries again later.
   */
  mayDiscard(range: Range, replacement?: Boundary): boolean {
    const { boundary } = range
    if (!boundary) return true
    if (range.admin.commitReshapes().areApplying) return false
    const key = this.#firstKept(range, boundary, [...(replacement ? [replacement] : []), ...this.#released(range)])
    if (key === null) return true
    this.#ask(range, key)
    return false
  }

  /** Whether `range` is waiting to discard keys, and so will never serve them. */
  isOutdated(range: Range): boolean {
    return this.#holdOf(range) !== undefined
  }

  /**
   * Takes the answer to a query.
   * @returns the replica whose keys it released, if any
   */
  receive(queryId: RangeId, owner: KeyOwner): Range | undefined {
    for (const [range, hold] of this.#holds) {
      const { query } = hold
      if (query?.id !== queryId) continue
      if (owner.isVoter && owner.id !== range.id) {
        this.#logOnce(range, hold, owner)
        return undefined
      }
      // The owner has committed an entry, so a majority of its voters has its data. No other right half can count on this
      // replica, which has not logged its split.
      hold.released.push({ start: query.key, end: owner.end })
      hold.query = null
      return range
    }
    return undefined
  }

  /** Call it when the replica is closed or has installed a snapshot. */
  forget(range: Range): void {
    this.#holds.delete(range)
  }

  #holdOf(range: Range): Hold | undefined {
    const hold = this.#holds.get(range)
    return hold && hold.lastIndex === this.#context.storage.log.lastIndex(range.id) ? hold : undefined
  }

  #released(range: Range): readonly Boundary[] {
    return this.#holdOf(range)?.released ?? []
  }

  /** The lowest key of `boundary` that is neither in `released` nor in a newer local replica, or null. */
  #firstKept(range: Range, boundary: Boundary, released: readonly Boundary[]): Uint8Array | null {
    let key: Uint8Array | null = boundary.start ?? LOWEST_KEY
    while (key !== null && compareEnds(key, boundary.end) < 0) {
      const at: Uint8Array = key
      const span = released.find((one) => contains(one, at)) ?? this.#newerAt(range, at)
      if (!span) return key
      key = span.end
    }
    return null
  }

  #newerAt(range: Range, key: Uint8Array): Boundary | null {
    const newest = this.#index.find(key)
    return newest && newest.ver.high > range.ver.high ? newest.boundary : null
  }

  #ask(range: Range, key: Uint8Array): void {
    const { storage, deps, electionTimeoutMs } = this.#context
    const lastIndex = storage.log.lastIndex(range.id)
    const hold = this.#holdOf(range) ?? { lastIndex, released: [], query: null, isLogged: false }
    this.#holds.set(range, hold)
    if (!hold.query || compareKeys(hold.query.key, key) !== 0)
      hold.query = { id: this.#unusedId(range), key, sentMs: Number.NEGATIVE_INFINITY }
    const nowMs = deps.clock.monotonicMs()
    if (nowMs - hold.query.sentMs < electionTimeoutMs / 2) return
    if (hold.query.sentMs > Number.NEGATIVE_INFINITY) this.#logOnce(range, hold, null)
    hold.query.sentMs = nowMs
    const query = { range: hold.query.id, fromReplica: range.self.replica, toReplica: replicaId(0), startKey: key }
    for (const store of this.#context.reachable()) this.#context.send(store, 'removalQuery', query)
  }

  #unusedId({ id }: Range): RangeId {
    const randomHalf = (): bigint => BigInt(this.#context.deps.random.below(2 ** 32))
    return rangeId(parseRangeId(id)?.epoch ?? 0n, (randomHalf() << 32n) | randomHalf())
  }

  #logOnce(range: Range, hold: Hold, owner: KeyOwner | null): void {
    if (hold.isLogged) return
    hold.isLogged = true
    this.#context.logger.info('keeping an outdated replica until this store has the range that now owns its keys', {
      range: range.id,
      owner: owner?.id ?? null,
    })
  }
}
