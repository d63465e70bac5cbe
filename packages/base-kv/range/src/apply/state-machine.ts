/** The replicated state machine: applies log entries to a range's keys, metadata and deduplication table. */
import { assert, covers, fail, KvError, limits, type LogIndex, type RangeId } from '@base-kv/base'
import { replayLevels } from '@base-kv/landscape'
import { type Entry, EntryType } from '@base-kv/raft'
import type { Applied, FoundRange, Pair, RangeData, Storage } from '@base-kv/storage'
import { decodeCommands, RangeCommand } from '../log/command-batch.ts'
import type { Coprocessor } from './coprocessor.ts'
import type { MergePlan } from '../merge/merge-apply.ts'
import { changeConfig, changeRange } from '../change/range-change.ts'
import { decodeState, encodeState, type ReplicatedState } from '../range-state.ts'
import * as refuse from '../refusals.ts'
import { recordedAnswer, recordKeyOf, storeAnswer } from './idempotency-records.ts'
import { RequestTable } from './request-table.ts'
import { CoprocessorHost, type CoprocessorHostDeps } from './coprocessor-host.ts'
import { HALF_REPLICA, halfHardState, halfPoint, type SplitPlan } from '../change/split.ts'
import type { RequestId } from '../log/request-id.ts'

export interface AppliedEntry {
  /** One result per command. */
  readonly answers: readonly (Uint8Array | KvError)[]
  /** Indexes of the results whose clients need the range's current deduplication position; null if none do. */
  readonly needsPosition: ReadonlySet<number> | null
  readonly stateChanged: boolean
  readonly split: AppliedSplit | null
  /** The mergee, if the entry committed a merge. */
  readonly absorbed: RangeId | null
}

export interface AppliedSplit {
  readonly right: RangeId
  /** The new replica, to be opened synchronously; null if it already exists on this store or must not be created. */
  readonly half: FoundRange | null
}

/** The local replica of the range that a merge absorbs. */
export interface Mergee {
  /** Its revision floor, which cannot change while it is frozen. */
  readonly floor?: number
  /** Has the load that it has measured. */
  readonly service?: CoprocessorHost | undefined
  /**
   * The records of its deduplication table.
   * @throws KvError Corrupt
   */
  records(): Iterable<Pair>
  /** Closes the replica, so that it applies no more entries. */
  end(): void
  /** Called when the merge is durable, just before the mergee's log is deleted. */
  absorbed(): void
}

export interface StateMachineDeps extends CoprocessorHostDeps {
  readonly storage: Storage
  readonly coprocessor: Coprocessor
  mergee(right: RangeId): Mergee
}

export class StateMachine {
  readonly #id: RangeId
  readonly #storage: Storage
  readonly service: CoprocessorHost
  readonly #mergee: (right: RangeId) => Mergee
  // Data, state and requests are null until a new replica has installed its first snapshot.
  #data: RangeData | null = null
  #state: ReplicatedState | null = null
  #requests: RequestTable | null = null
  #applied: LogIndex
  /** Index of the last split or merge applied since this replica was opened, or 0. */
  #reshapedIndex = 0

  /** @throws KvError Corrupt, or BadConfig for a newer format */
  constructor(found: FoundRange, deps: StateMachineDeps) {
    this.#id = found.range
    this.#storage = deps.storage
    this.#mergee = (right) => deps.mergee(right)
    const access = {
      level: () => this.#readyState().level,
      floor: () => this.#readyState().floor,
      boundary: () => this.#readyState().boundary,
      data: () => this.#readyData(),
    }
    this.service = new CoprocessorHost(deps.coprocessor, access, deps)
    this.#applied = found.data?.applied.index ?? found.snapshot.index
    if (found.data) {
      this.#data = deps.storage.data.range(found.range)
      this.#state = decodeState(found.data.state)
      this.#requests = new RequestTable(this.#data)
      this.service.reset('open')
    }
  }

  get applied(): LogIndex {
    return this.#applied
  }

  get data(): RangeData | null {
    return this.#data
  }

  get state(): ReplicatedState | null {
    return this.#state
  }

  /** null: an uninitialised replica. */
  get requests(): RequestTable | null {
    return this.#requests
  }

  /**
   * Whether a crash would undo a split or merge. The log may then hold the only means to create a right half, so no
   * replica may be made to skip that entry, by a snapshot or by its removal.
   */
  get hasUnflushedReshape(): boolean {
    const { data } = this.#storage
    return data.has(this.#id) && data.flushedApplied(this.#id) < this.#reshapedIndex
  }

  /**
   * Does a part of the work of the next entry, which commits this merge.
   * @returns whether the entry can now be applied quickly
   * @throws KvError Corrupt
   */
  prepareMerge({ right }: MergePlan): boolean {
    return this.#readyRequests().prepareAbsorb(this.#mergee(right).records(), this.#mergeKeepsRequests)
  }

  /**
   * Applies the next entry.
   * @throws KvError Corrupt if it reads corrupt data; the replica must then be replaced
   */
  apply(entry: Entry): AppliedEntry {
    if (entry.index !== this.#applied + 1) fail(`entry ${entry.index} does not follow applied ${this.#applied}`)
    const data = this.#readyData()
    const before = this.#readyState()
    const requests = this.#readyRequests()
    const answers: (Uint8Array | KvError)[] = []
    let needsPosition: Set<number> | null = null
    const isFrozen = before.state === 'WaitingForMerge'
    let state = before
    let split = null as SplitPlan | null
    let merge = null as MergePlan | null
    let rightRecords: Pair[] = []
    try {
      if (entry.type === EntryType.command) {
        const begun = this.service.beginEntry()
        decodeCommands(entry.data, (kind, body, requestId) => {
          // The gateway passes a refusal with a position to the client, but that of a frozen range must wait for the merge.
          const isStale = requestId !== null && !isFrozen && requests.isOld(requestId.seen)
          if (kind < RangeCommand.confirmEpoch) {
            const answer = isFrozen ? refuse.frozen(this.#id) : this.#mutateOnce(kind, body, requestId)
            // A keyed write is retried as it is. A position only tells its sender that an error is final.
            if (requestId?.keepUntilMs === undefined ? isStale : answer instanceof KvError && !answer.retry)
              (needsPosition ??= new Set()).add(answers.length)
            answers.push(answer)
            return
          }
          const change = changeRange(this.#id, state, kind, body, entry)
          answers.push(change instanceof KvError ? change : change.reply)
          if (!(change instanceof KvError)) ({ state, split, merge } = change)
          if (kind === RangeCommand.recover) this.service.recovered()
        })
        this.service.endEntry(begun)
        if (split) rightRecords = this.service.divide(split.key)
        if (merge) {
          const { right } = merge
          requests.absorb(this.#mergee(right).records(), this.#mergeKeepsRequests)
          this.service.absorb(() => this.#storage.data.range(right))
        }
        if (merge) state = { ...state, floor: Math.max(state.floor, this.#mergee(merge.right).floor ?? 0) }
        requests.settle()
      } else if (entry.type === EntryType.config) {
        state = changeConfig(state, entry.data)
      }
    } catch (thrown) {
      // A corrupt replica is never read again, so close its apply step to let other ranges flush. Any other error stops
      // the process with the step open: half an entry must not reach the disk, since the entry is reapplied after the
      // restart.
      if (thrown instanceof KvError && thrown.code === 'Corrupt') data.setApplied(data.record.applied)
      throw thrown
    }
    const stateChanged = state !== before
    this.#state = state
    this.#applied = entry.index
    const at = { index: entry.index, term: entry.term }
    if (split || merge) this.#reshapedIndex = entry.index
    if (merge) this.#join({ ...merge, state }, at)
    const half = split ? this.#applySplit(split, at, rightRecords) : null
    if (!split && !merge) data.setApplied(at, stateChanged ? encodeState(state) : undefined)
    if (state.boundary !== before.boundary) {
      this.service.reset(covers(before.boundary, state.boundary) ? 'split' : 'merge')
    } else if (state.level !== before.level) {
      this.service.reset('upgrade')
    }
    return { answers, needsPosition, stateChanged, split: half, absorbed: merge?.right ?? null }
  }

  /**
   * Switches to the data of an installed snapshot.
   * @throws KvError Corrupt, or BadConfig for a newer format
   */
  replace(data: RangeData, state: ReplicatedState, applied: LogIndex): void {
    this.#data = data
    this.#requests = new RequestTable(data)
    this.#state = state
    this.#applied = applied
    this.service.reset('snapshot')
  }

  /** Splits the stored range. A split has its entry to itself, so no command follows it. */
  #applySplit({ key, left, rightId, right }: SplitPlan, at: Applied, records: readonly Pair[]): AppliedSplit {
    const half = this.#storage.split(this.#id, {
      at,
      key,
      leftState: encodeState(left),
      right: {
        range: rightId,
        replica: HALF_REPLICA,
        snapshot: halfPoint(right.config),
        hardState: halfHardState,
        state: encodeState(right),
        local: [...this.#readyRequests().records(), ...records],
      },
    })
    return { right: rightId, half }
  }

  /** Merges the stored ranges, atomically with the records that this entry took over from the mergee. */
  #join({ right, frozenAt, state }: MergePlan, at: Applied): void {
    const mergee = this.#mergee(right)
    if (mergee.service) this.service.absorbLoad(mergee.service)
    mergee.end()
    this.#storage.merge(this.#id, {
      at,
      state: encodeState(state),
      right,
      frozenAt: frozenAt.index,
      onDurable: () => mergee.absorbed(),
    })
  }

  /**
   * Applies a command unless it is a duplicate. A rejected command changes nothing and is not recorded, so it can be
   * retried.
   */
  #mutateOnce(kind: number, body: Uint8Array, requestId: RequestId | null): Uint8Array | KvError {
    if (requestId === null) return this.service.mutate(kind, body)
    const requests = this.#readyRequests()
    const { keepUntilMs } = requestId
    const home = keepUntilMs === undefined ? null : this.service.homeKey(kind, body)
    if (home instanceof KvError) return home
    const recordKey = home === null ? null : recordKeyOf(home, requestId)
    // The table also has the keyed writes from before the range kept records.
    const known =
      recordKey === null
        ? requests.judge(requestId)
        : (recordedAnswer(this.#readyData(), recordKey) ?? requests.recorded(requestId))
    if (known) return known
    const answer = this.service.mutate(kind, body)
    if (answer instanceof KvError) return answer
    const kept = answer.length <= limits.requestAnswerBytesMax ? answer : null
    // If the result is too large to keep and the command wrote nothing, a retry can simply run it again.
    if (kept === null && !this.service.wrote) return answer
    requests.record(requestId, kept)
    if (recordKey !== null && keepUntilMs !== undefined) storeAnswer(this.#readyData(), recordKey, keepUntilMs, kept)
    return answer
  }

  get #mergeKeepsRequests(): boolean {
    return this.#readyState().level >= replayLevels.mergeKeepsRequests
  }

  #readyRequests(): RequestTable {
    assert(this.#requests, 'an initialised replica has a request table')
    return this.#requests
  }

  #readyData(): RangeData {
    assert(this.#data, 'an initialised replica has data')
    return this.#data
  }

  #readyState(): ReplicatedState {
    assert(this.#state, 'an initialised replica has a state')
    return this.#state
  }
}
