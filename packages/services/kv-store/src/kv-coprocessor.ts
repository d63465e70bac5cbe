/** kv.store's coprocessor: dispatches a range's commands and queries according to its level. */
import { assert, type Boundary, KvError, needsUpgrade } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { Coprocessor, RangeReader, RangeWriter, ResetRange, ServiceRecords } from '@base-kv/range/internal'
import { applyLevel1 } from './commands/apply-level1.ts'
import { commands } from './commands/table.ts'
import { decodeRequest, EMPTY, type KvLimits, KvQuery, tryDecode } from './kv-commands.ts'
import { get, scan } from './kv-reads.ts'
import { KvReplica, type KvReplicaDeps } from './kv-replica.ts'
import { wholeScanOf } from './scan-page.ts'
import { toKey } from './spans.ts'
import { KvState } from './state/kv-state.ts'

/** The size of a stored value is unknown before apply, so each read is assumed to be large. */
const READ_WEIGHT_BYTES = 512 * 1024
/** A scan has an RPC stream of its own, whereas other requests share one. See docs/internals/performance.md. */
const SCAN_STREAM_COST = 12
const NODE_QUERIES = new Set<number>([
  KvQuery.poll,
  KvQuery.leases,
  KvQuery.time,
  KvQuery.lockQueue,
  KvQuery.counterAges,
  KvQuery.locateSnapshot,
  KvQuery.decision,
])

const decode = <T>(type: { decode(bytes: Uint8Array): T }, body: Uint8Array): T =>
  decodeRequest(() => type.decode(body))

interface KvCoprocessorDeps extends KvReplicaDeps {
  readonly snapshots?: {
    query(kind: number, body: Uint8Array, reader: RangeReader, replica: KvReplica | null): Uint8Array
  }
}

export class KvCoprocessor implements Coprocessor {
  readonly #limits: KvLimits
  readonly #deps: KvCoprocessorDeps
  /** null at level 1. */
  #replica: KvReplica | null = null

  /** @param deps the node's `KvRuntime` */
  constructor(kvLimits: KvLimits, deps: KvCoprocessorDeps) {
    this.#limits = kvLimits
    this.#deps = deps
  }

  /** null at level 1. */
  static replicaOf(coprocessor: Coprocessor): KvReplica | null {
    assert(#replica in coprocessor, 'the ranges of kv.store have its coprocessor')
    return coprocessor.#replica
  }

  reset(_boundary: Boundary, { state, records, occasion }: ResetRange): void {
    this.close()
    if (!records) return
    this.#replica = new KvReplica(state, records, this.#deps)
    this.#deps.opened(this.#replica, occasion === 'snapshot')
  }

  check(kind: number, body: Uint8Array, level = 1): KvError | null {
    const command = commands.get(kind)
    if (!command) return new KvError('BadRequest', `kv.store has no command ${kind}`)
    if (level < command.level) return needsUpgrade(command.feature)
    return tryDecode(() => command.check(body, this.#limits)) ?? this.#replica?.admit(kind, body) ?? null
  }

  complete(kind: number, body: Uint8Array): Uint8Array {
    return this.#replica?.complete(kind, body) ?? body
  }

  /** Limits the values that one entry reads: applying it must not stall the node past an election timeout. */
  weight(kind: number, body: Uint8Array): number {
    return (commands.get(kind)?.reads(body) ?? 0) * READ_WEIGHT_BYTES
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    return this.#replica ? this.#replica.mutate(kind, body, state) : applyLevel1(kind, body, state)
  }

  query(kind: number, body: Uint8Array, state: RangeReader): Uint8Array | Promise<Uint8Array> {
    const replica = this.#replica
    if (kind === KvQuery.get) return get(decode(v1.GetRequest, body), state, replica)
    if (kind === KvQuery.scan) return scan(decode(v1.ScanRequest, body), state, replica, wholeScanOf(body))
    if (!this.isBackground(kind)) throw new KvError('BadRequest', `kv.store has no query ${kind}`)
    if (kind === KvQuery.locateSnapshot || kind === KvQuery.decision) {
      if (!this.#deps.snapshots) throw new KvError('BadRequest', 'this store has no snapshots')
      return this.#deps.snapshots.query(kind, body, state, replica)
    }
    if (!replica) throw needsUpgrade(kind === KvQuery.poll ? 'watch' : 'leases')
    if (kind === KvQuery.poll) return replica.polls.poll(decode(v1.WatchPoll, body), state)
    if (kind === KvQuery.leases) return replica.leaseStates(decode(v1.LeasePoll, body))
    if (kind === KvQuery.counterAges) return this.#deps.counterAges(replica) ?? EMPTY
    if (kind === KvQuery.lockQueue) return this.#deps.lockQueues.poll(replica, decode(v1.LockPoll, body))
    return v1.LeaderTime.encode({ nowMs: replica.wallMs }).finish()
  }

  /** Keys are independent, so any split key is valid. */
  toSplitKey(key: Uint8Array): Uint8Array {
    return key
  }

  /** Two-phase commit costs more than a load split gains, so such splits avoid separating these keys. */
  isAtomic(kind: number): boolean {
    return commands.get(kind)?.traits.includes('atomic') ?? false
  }

  isUrgent(kind: number): boolean {
    return commands.get(kind)?.traits.includes('urgent') ?? false
  }

  defer(kind: number, body: Uint8Array, propose: () => void): boolean {
    return this.#replica?.cleanup.defer(kind, body, propose) ?? false
  }

  isBackground(kind: number): boolean {
    return NODE_QUERIES.has(kind)
  }

  isBackgroundCommand(kind: number): boolean {
    return commands.get(kind)?.traits.includes('background') ?? false
  }

  extraCost(kind: number): number {
    return kind === KvQuery.scan ? SCAN_STREAM_COST : 0
  }

  freesSpace(kind: number, body: Uint8Array): boolean {
    return commands.get(kind)?.freesSpace(body) ?? false
  }

  divide(key: Uint8Array, right: ServiceRecords): void {
    this.#replica?.state.divide(toKey(key), new KvState(right))
  }

  absorb(right: ServiceRecords): void {
    this.#replica?.state.absorb(new KvState(right))
  }

  /** Watchers may have seen writes that are now lost, so their cursors must fail. */
  recovered(): void {
    this.#replica?.state.feeds.clear()
    this.#replica?.state.dropUnwatchedHistory()
  }

  close(): void {
    this.#replica?.close()
    this.#replica = null
  }
}
