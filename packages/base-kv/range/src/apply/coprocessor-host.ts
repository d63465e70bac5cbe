/**
 * Hosts the coprocessor of one replica: supplies its readers and writer, runs its commit hooks, holds the fact that it
 * publishes, and measures its load.
 */
import { assert, type Boundary, type Clock, contains, KvError, limits, type Random, sameBytes } from '@base-kv/base'
import { replayLevels, noLoad, type SplitHint, type SplitHintType } from '@base-kv/landscape'
import { type Key, keyBytes, type Pair, type RangeData } from '@base-kv/storage'
import type {
  CommitHook,
  Committed,
  Coprocessor,
  RangeReader,
  RangeWriter,
  ResetOccasion,
  ServiceRecords,
} from './coprocessor.ts'
import { CostSplit } from '../load/cost-split.ts'
import { expireRecord, listedRecords } from './idempotency-records.ts'
import { LoadWindow } from '../load/load-window.ts'
import { meteredGet, meteredGetStored, QueryReader, type QuerySource, type StateAccess } from './query-reader.ts'
import { RequestUsage } from '../load/request-usage.ts'
import { DetachedRecords, serviceRecords } from './service-records.ts'
import { isInside } from '../change/split.ts'
import { throwUncaught } from '../throw-uncaught.ts'
import { WrittenTogether } from '../load/written-together.ts'

const NO_FACT = new Uint8Array(0)

export interface CoprocessorHostDeps {
  readonly clock: Clock
  readonly random: Random
  /** Called when the coprocessor publishes a different fact. */
  changed(): void
}

export class CoprocessorHost {
  readonly #coprocessor: Coprocessor
  readonly #state: StateAccess
  readonly #changed: () => void
  readonly #clock: Clock
  readonly #together = new WrittenTogether()
  readonly #mutations: LoadWindow
  readonly #queries: LoadWindow
  readonly #writer: RangeWriter
  readonly #costSplit: CostSplit
  #source: QuerySource
  readonly #quietReader: RangeReader
  readonly #records: ServiceRecords
  #isMutating = false
  #isAtomic = false
  #firstWritten: Key | null = null
  /** Usage of the command being applied; null if it is background work. */
  #usage: RequestUsage | null = null
  #entryMs = 0
  #isBackgroundEntry: boolean | null = null
  #wrote = false
  #hooks: CommitHook[] = []
  #resets = 0
  #fact: Uint8Array = NO_FACT
  // Corruption found by `reset`. It is rethrown by the next command or query, which would need the state that was not
  // built.
  #failed: KvError | null = null

  constructor(coprocessor: Coprocessor, state: StateAccess, { clock, random, changed }: CoprocessorHostDeps) {
    this.#coprocessor = coprocessor
    this.#state = state
    this.#changed = changed
    this.#clock = clock
    const isCut = (key: Uint8Array) => this.#together.isCutBy(key, clock.monotonicMs())
    this.#mutations = new LoadWindow(clock, random, isCut)
    this.#queries = new LoadWindow(clock, random, isCut)
    // A command can span ranges, so keys that were once written together do not prevent a split by cost.
    this.#costSplit = new CostSplit({ random, align: (key) => this.#align(key) })
    this.#records = serviceRecords(
      () => state.data(),
      () => {
        assert(this.#isMutating, 'records change only while an entry is applied')
        this.#wrote = true
      },
    )
    this.#writer = this.#makeWriter()
    this.#source = this.#makeSource()
    // Reads through this reader do not count as load.
    this.#quietReader = {
      get boundary() {
        return state.boundary()
      },
      get level() {
        return state.level()
      },
      get floor() {
        return state.floor()
      },
      get: (key) => state.data().get('user', key),
      getStored: (key, mayOmitValue) => state.data().getStored('user', key, mayOmitValue),
      whenLoaded: (keys, read) => new QueryReader(this.#source, null).whenLoaded(keys, read),
      readView: () => state.data().readView(),
    }
  }

  /** Whether the command that was applied last has changed a key. */
  get wrote(): boolean {
    return this.#wrote
  }

  get fact(): Uint8Array {
    return this.#fact
  }

  check(kind: number, body: Uint8Array): KvError | null {
    return this.#coprocessor.check(kind, body, this.#state.level())
  }

  freesSpace(kind: number, body: Uint8Array): boolean {
    return this.#coprocessor.freesSpace?.(kind, body) ?? false
  }

  isUrgent(kind: number): boolean {
    return this.#coprocessor.isUrgent?.(kind) ?? false
  }

  defer(kind: number, body: Uint8Array, propose: () => void): boolean {
    return this.#coprocessor.defer?.(kind, body, propose) ?? false
  }

  weight(kind: number, body: Uint8Array): number {
    return this.#coprocessor.weight?.(kind, body) ?? 0
  }

  complete(kind: number, body: Uint8Array): Uint8Array {
    return this.#coprocessor.complete?.(kind, body, this.#state.level()) ?? body
  }

  keepUntilMs(kind: number, body: Uint8Array): number | KvError | null {
    return this.#coprocessor.keepUntilMs?.(kind, body) ?? null
  }

  /** @throws KvError Corrupt */
  homeKey(kind: number, body: Uint8Array): Key | KvError {
    if (this.#failed) throw this.#failed
    assert(this.#coprocessor.homeKey, 'a service that keeps idempotency records names their keys')
    return this.#coprocessor.homeKey(kind, body)
  }

  toSplitKey(key: Uint8Array, boundary: Boundary): Uint8Array | null {
    return this.#coprocessor.toSplitKey(key, boundary)
  }

  /** `beginEntry` and `endEntry` bracket the commands of one entry to measure their load. */
  beginEntry(): number {
    this.#isBackgroundEntry = null
    return (this.#entryMs = this.#mutations.beginRequest())
  }

  endEntry(begun: number): void {
    if (!this.#isBackgroundEntry) this.#mutations.endRequest(begun)
  }

  /** @throws KvError Corrupt */
  mutate(kind: number, body: Uint8Array): Uint8Array | KvError {
    if (this.#failed) throw this.#failed
    const hooks = this.#hooks.length
    this.#wrote = false
    this.#isMutating = true
    this.#isAtomic = this.#coprocessor.isAtomic?.(kind) === true
    this.#firstWritten = null
    if (this.#isAtomic) this.#together.begin()
    const usage = this.#coprocessor.isBackgroundCommand?.(kind, body) ? null : new RequestUsage()
    this.#usage = usage
    this.#isBackgroundEntry = usage === null && this.#isBackgroundEntry !== false
    const answer = this.#coprocessor.mutate(kind, body, this.#writer)
    this.#isMutating = false
    this.#usage = null
    if (usage) this.#spent(this.#mutations, usage, true, this.#entryMs)
    if (!(answer instanceof KvError)) {
      if (this.#isAtomic) this.#together.end(this.#clock.monotonicMs())
      return answer
    }
    assert(!this.#wrote, 'a refused command changes nothing')
    this.#hooks.length = hooks
    return answer
  }

  /** Runs the commit hooks of the entry that was just applied. */
  committed(at: Committed): void {
    if (this.#hooks.length === 0) return
    const hooks = this.#hooks
    this.#hooks = []
    for (const hook of hooks) {
      try {
        hook(at)
      } catch (thrown) {
        // Rethrow as uncaught, so that a hook cannot abort the Ready cycle halfway.
        throwUncaught(thrown)
      }
    }
  }

  /** @throws KvError */
  query(kind: number, body: Uint8Array): Uint8Array | Promise<Uint8Array> {
    if (this.#failed) throw this.#failed
    if (this.#coprocessor.isBackground?.(kind))
      return this.#coprocessor.query(kind, body, new QueryReader(this.#source, null))
    const begun = this.#queries.beginRequest()
    const source = this.#source
    const usage = new RequestUsage()
    usage.cost += this.#coprocessor.extraCost?.(kind) ?? 0
    const answer = this.#coprocessor.query(kind, body, new QueryReader(source, usage))
    if (!(answer instanceof Promise)) {
      this.#endQuery(begun, usage)
      return answer
    }
    return answer.finally(() => source.isCurrent() && this.#endQuery(begun, usage))
  }

  #endQuery(begun: number, usage: RequestUsage): void {
    this.#queries.endRequest(begun)
    this.#spent(this.#queries, usage, false, begun)
  }

  /**
   * @returns the service's records for the right half of a split
   * @throws KvError Corrupt
   */
  divide(key: Uint8Array): Pair[] {
    const right = new DetachedRecords()
    this.#changeRecords(() => this.#coprocessor.divide?.(key, right))
    return right.pairs()
  }

  /** @throws KvError Corrupt */
  absorb(right: () => RangeData): void {
    const records = serviceRecords(right, () => assert(false, 'the records of a mergee are read-only'))
    this.#changeRecords(() => this.#coprocessor.absorb?.(records))
  }

  /** @throws KvError Corrupt */
  recovered(): void {
    this.#changeRecords(() => this.#coprocessor.recovered?.())
  }

  #changeRecords(change: () => void): void {
    if (this.#state.level() < replayLevels.serviceRecords) return
    if (this.#failed) throw this.#failed
    this.#isMutating = true
    change()
    this.#isMutating = false
  }

  reset(occasion: ResetOccasion): void {
    if (occasion === 'open' || occasion === 'snapshot') {
      this.#mutations.reset()
      this.#queries.reset()
    }
    this.#costSplit.reset()
    const era = ++this.#resets
    this.#source = this.#makeSource()
    this.#publish(NO_FACT)
    const publish = (fact: Uint8Array): void => {
      assert(fact.length <= limits.factBytesMax, () => `a fact of ${fact.length} bytes`)
      if (era === this.#resets) this.#publish(Uint8Array.from(fact))
    }
    this.#failed = null
    try {
      const records = this.#state.level() < replayLevels.serviceRecords ? undefined : this.#records
      const idempotencyRecords = listedRecords(() => this.#state.data())
      this.#coprocessor.reset?.(this.#state.boundary(), {
        occasion,
        state: this.#quietReader,
        records,
        idempotencyRecords,
        publish,
      })
    } catch (thrown) {
      if (!(thrown instanceof KvError) || thrown.code !== 'Corrupt') throw thrown
      this.#failed = thrown
    }
  }

  /** After a split at `key`, moves the load of the right half to its local replica, or drops it if there is none. */
  divideLoad(key: Uint8Array, right: CoprocessorHost | null): void {
    this.#mutations.divide(key, right && right.#mutations)
    this.#queries.divide(key, right && right.#queries)
  }

  absorbLoad(mergee: CoprocessorHost): void {
    this.#mutations.absorb(mergee.#mutations)
    this.#queries.absorb(mergee.#queries)
  }

  /** Split hints from the last complete load window. Followers leave out the one that only balancers read, from the leader. */
  hints(isLeader = true): SplitHint[] {
    const hints: SplitHint[] = []
    this.#addHint(hints, 'kv_io_mutation', this.#mutations)
    this.#addHint(hints, 'kv_io_query', this.#queries)
    const byCost = this.#costSplit.hint(this.#clock.monotonicMs())
    if (byCost && isLeader) hints.push(byCost)
    const inDemand = this.#coprocessor.inDemand ?? []
    if (inDemand.length > 0) {
      const cuts = inDemand.flatMap((key) => this.#beside(key) ?? [])
      hints.push({ type: 'fanout_split_hinter', load: { ...noLoad, keys: inDemand.length }, splitKey: cuts[0] ?? null })
    }
    return hints
  }

  close(): void {
    if (this.#resets++ > 0) this.#coprocessor.close?.()
  }

  #publish(fact: Uint8Array): void {
    if (sameBytes(fact, this.#fact)) return
    this.#fact = fact
    this.#changed()
  }

  #addHint(hints: SplitHint[], type: SplitHintType, window: LoadWindow): void {
    const last = window.last()
    if (!last) return
    hints.push({ type, load: last.load, splitKey: last.middle && this.#align(last.middle) })
  }

  /** A valid split key near `key`, or null if there is none. */
  #align(key: Uint8Array): Uint8Array | null {
    const boundary = this.#state.boundary()
    return isInside(boundary, key) ? this.#beside(key) : null
  }

  #beside(key: Uint8Array): Uint8Array | null {
    const boundary = this.#state.boundary()
    const aligned = contains(boundary, key) ? this.#coprocessor.toSplitKey(key, boundary) : null
    return aligned && isInside(boundary, aligned) ? aligned : null
  }

  #spent(window: LoadWindow, usage: RequestUsage, isCommand: boolean, nowMs: number): void {
    window.spent(usage.cost)
    this.#costSplit.add(usage, isCommand, nowMs)
  }

  #makeSource(): QuerySource {
    const era = this.#resets
    return {
      state: this.#state,
      window: this.#queries,
      isCurrent: () => era === this.#resets,
      // Writes cause these replies, so they add to the cost of writes.
      notified: (usage) => this.#spent(this.#mutations, usage, false, this.#mutations.beginRequest()),
    }
  }

  #makeWriter(): RangeWriter {
    const state = this.#state
    const window = this.#mutations
    // Runs for every write, so it allocates no closure. Returns whether the write is sampled.
    const begins = (key: Key, bytes: number): boolean => {
      assert(this.#isMutating, 'only mutate writes')
      this.#wrote = true
      if (this.#isAtomic) this.#together.writes(keyBytes(key))
      if (this.#usage === null) return false
      this.#usage.wrote(key, key.length + bytes)
      const isSampled = window.writes(key.length + bytes)
      if (this.#firstWritten === null) this.#firstWritten = key
      else if (isSampled) window.writtenWith(keyBytes(this.#firstWritten), keyBytes(key))
      return isSampled
    }
    return {
      get boundary() {
        return state.boundary()
      },
      get level() {
        return state.level()
      },
      get floor() {
        return state.floor()
      },
      get: (key) => meteredGet(state.data(), key, window, this.#usage),
      getStored: (key, mayOmitValue) => meteredGetStored(state.data(), key, window, this.#usage, mayOmitValue),
      put: (key, value, meta) => {
        const drawn = begins(key, value.length)
        state.data().put('user', key, value, meta)
        if (drawn) window.accessed(keyBytes(key))
      },
      putLate: (key, value) => {
        const drawn = begins(key, value.bytes)
        state.data().putLate('user', key, value)
        if (drawn) window.accessed(keyBytes(key))
      },
      late: (key) => state.data().late('user', key),
      delete: (key) => {
        const drawn = begins(key, 0)
        state.data().delete('user', key)
        if (drawn) window.accessed(keyBytes(key))
      },
      unindex: (key, stored) => state.data().unindex(key, stored),
      expireIdempotencyRecord: (key, nowMs) => {
        assert(this.#isMutating, 'only mutate writes')
        if (expireRecord(state.data(), key, nowMs)) this.#wrote = true
      },
      needs: (span) => {
        if (this.#usage) this.#usage.span = span
      },
      afterCommit: (hook) => {
        assert(this.#isMutating, 'hooks are handed over in mutate')
        this.#hooks.push(hook)
      },
    }
  }
}
