/**
 * The store's part in a split: opens the right half in the cycle that applies the split, and removes replicas that
 * newer ranges have superseded. See docs/internals/split.md.
 */
import { compareKeys, compareStarts, covers, type RangeId, type StoreId } from '@base-kv/base'
import { impairmentLimits } from '@base-kv/landscape'
import type { Member } from '@base-kv/raft'
import { currentSyncMs, type Range } from '@base-kv/range'
import type { FoundRange } from '@base-kv/storage'
import type { ReplicaRegistry } from '../replicas/replica-registry.ts'
import type { StoreContext } from '../store-context.ts'

export class SplitHandler {
  readonly #replicas: ReplicaRegistry
  readonly #context: StoreContext

  constructor(context: StoreContext, replicas: ReplicaRegistry) {
    this.#context = context
    this.#replicas = replicas
  }

  /** A voter whose flushes hang helps to commit a split, but then acknowledges nothing for the right half. */
  stalledVoter(voters: readonly Member[]): StoreId | null {
    const { id, peers, deps } = this.#context
    const syncMsOf = (store: StoreId): number =>
      store === id ? currentSyncMs(deps, deps.clock.monotonicMs()) : peers.of(store).syncMs
    const running = [id, ...this.#context.reachable()].filter((store) => voters.some((one) => one.store === store))
    const stalled = running.filter((store) => syncMsOf(store) >= impairmentLimits.stalledMs)
    return 2 * (running.length - stalled.length) > voters.length ? null : (stalled[0] ?? null)
  }

  /**
   * Blocks the split while a local replica of the right half is being created, destroyed or sent a snapshot, which is
   * aborted.
   */
  roomFor(left: Range, right: RangeId): boolean {
    const there = this.#replicas.ranges.get(right)
    const isFetching = there?.boundary === null && there.driver.snapshots.isPulling
    if (!isFetching && !this.#replicas.isInTransition(right)) return true
    this.#context.blockOn(right, left)
    there?.driver.snapshots.abortPull('the left range has applied its split')
    return false
  }

  split(left: Range, right: RangeId, half: FoundRange | null): void {
    const { ranges, index } = this.#replicas
    this.#context.logger.info('split', { range: left.id, right, version: left.ver.high, here: half !== null })
    if (!half) {
      left.driver.divideLoad(null)
      index.changed()
      return
    }
    // An empty replica may exist from an early vote request. Its only state is the vote, which the new half keeps.
    const voter = ranges.get(right)
    if (voter) this.#replicas.drop(voter, 'it has become the right half of a split')
    const range = this.#replicas.open(half)
    index.split(left, range)
    left.driver.divideLoad(range.driver)
    // Campaign immediately, because writes to the right half wait for this election.
    if (left.isLeader) range.driver.campaign()
  }

  /**
   * After a snapshot, destroys the older local replicas that its boundary covers. Their ranges were merged away, since
   * a key only ever moves to a newer range. A replica that a local merger still needs is kept.
   */
  moved(range: Range): void {
    const { ranges, index } = this.#replicas
    index.changed()
    const { boundary, ver } = range
    if (!boundary) return
    for (const other of [...ranges.values()]) {
      if (other === range || !other.boundary || other.ver.high >= ver.high) continue
      if (covers(boundary, other.boundary)) this.#overtaken(other, range)
    }
  }

  /** Does the same as `moved` for all replicas at start-up. Sorting by start key avoids comparing every pair. */
  movedAll(): void {
    this.#replicas.index.changed()
    const sorted = [...this.#replicas.ranges.values()].flatMap((range) => {
      const { boundary, ver } = range
      return boundary ? [{ range, boundary, high: ver.high }] : []
    })
    sorted.sort((a, b) => compareStarts(a.boundary.start, b.boundary.start))
    for (const [at, one] of sorted.entries()) {
      for (let next = at + 1; next < sorted.length; next++) {
        const other = sorted[next] as (typeof sorted)[number]
        const { start } = other.boundary
        if (one.boundary.end !== null && start !== null && compareKeys(start, one.boundary.end) >= 0) break
        if (other.high < one.high && covers(one.boundary, other.boundary)) this.#overtaken(other.range, one.range)
        if (one.high < other.high && covers(other.boundary, one.boundary)) this.#overtaken(one.range, other.range)
      }
    }
  }

  #overtaken(range: Range, by: Range): void {
    // Between the splits of a recovery, a stale replica can have a higher version than the ranges whose keys it gives up.
    if (this.#replicas.ranges.get(by.id) === by && by.admin.commitReshapes().splitKeys.length > 0) return
    if (!this.#replicas.isAwaitedByMerge(range.id)) this.#replicas.destroy(range)
  }
}
