/** kv.store's coprocessor: dispatches a range's commands and queries. */
import { assert, type Boundary, type KvError, unknownKind } from '@base-kv/base'
import {
  type Coprocessor,
  type RangeReader,
  type RangeWriter,
  type ResetRange,
  type ServiceRecords,
} from '@base-kv/range'
import { applyLevel1 } from './commands/apply-level1.ts'
import type { Command } from './commands/command.ts'
import { commands } from './commands/table.ts'
import { KV_STORE, type KvLimits, tryDecode } from './kv-commands.ts'
import { type KvQueryDeps, queries } from './kv-queries.ts'
import { KvReplica } from './kv-replica.ts'
import { longFieldBytes } from './request-readers.ts'
import { toKey } from './spans.ts'
import { readMeta } from './state/entry.ts'
import { KvState } from './state/kv-state.ts'

/** The size of a stored value is unknown before apply, so each read is assumed to be large. */
const READ_WEIGHT_BYTES = 512 * 1024

export class KvCoprocessor implements Coprocessor {
  readonly #limits: KvLimits
  readonly #deps: KvQueryDeps
  /** null at level 1. */
  #replica: KvReplica | null = null

  /** @param deps the node's `KvRuntime` */
  constructor(kvLimits: KvLimits, deps: KvQueryDeps) {
    this.#limits = kvLimits
    this.#deps = deps
  }

  /** null at level 1. */
  static replicaOf(coprocessor: Coprocessor): KvReplica | null {
    assert(#replica in coprocessor, 'the ranges of kv.store have its coprocessor')
    return coprocessor.#replica
  }

  reset(_boundary: Boundary, { state, records, idempotencyRecords }: ResetRange): void {
    this.close()
    if (!records) return
    this.#replica = new KvReplica(state, records, idempotencyRecords, this.#deps)
    this.#deps.opened(this.#replica)
  }

  check(kind: number, body: Uint8Array): KvError | null {
    const command = commands.get(kind)
    if (!command) return unknownKind(KV_STORE, 'command', kind)
    return tryDecode(() => command.check(body, this.#limits)) ?? this.#replica?.admit(kind, body) ?? null
  }

  complete(kind: number, body: Uint8Array): Uint8Array {
    return this.#replica?.complete(kind, body) ?? body
  }

  keepUntilMs(kind: number, body: Uint8Array): number | KvError | null {
    return this.#replica?.idempotency.keepUntilMs(kind, body) ?? null
  }

  homeKey(kind: number, body: Uint8Array): string | KvError {
    assert(this.#replica, 'a range with idempotency records is above level 1')
    return this.#replica.idempotency.homeKey(kind, body)
  }

  /** Limits the values that one entry reads: applying it must not stall the node past an election timeout. */
  weight(kind: number, body: Uint8Array): number {
    return (commands.get(kind)?.reads(body) ?? 0) * READ_WEIGHT_BYTES
  }

  largeValueBytes(body: Uint8Array, valueBytesMin: number): number {
    return longFieldBytes(body, valueBytesMin)
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    return this.#replica ? this.#replica.mutate(kind, body, state) : applyLevel1(kind, body, state)
  }

  mayRead(kind: number): boolean {
    const command = commands.get(kind)
    if (this.#readsKeys(command)) return true
    const state = this.#replica?.state
    return command?.deletedKeys !== undefined && state !== undefined && (state.mayExpire || state.feeds.size > 0)
  }

  rehearse(kind: number, body: Uint8Array, pairs: RangeWriter): void {
    const command = commands.get(kind)
    const state = this.#replica?.state
    if (this.#readsKeys(command)) for (const key of command?.readKeys?.(body) ?? []) readMeta(pairs, key)
    const readsAll = state?.mayExpire && !command?.deletesUnread
    if (!readsAll && !state?.feeds.size) return
    for (const key of command?.deletedKeys?.(body) ?? [])
      if (readsAll || state?.feeds.watches(key)) readMeta(pairs, key)
  }

  #readsKeys(command: Command | undefined): boolean {
    return command?.readKeys !== undefined && (this.#replica?.state.level ?? 1) >= (command.readsFromLevel ?? 1)
  }

  query(kind: number, body: Uint8Array, state: RangeReader): Uint8Array | Promise<Uint8Array> {
    const query = queries.get(kind)
    if (!query) throw unknownKind(KV_STORE, 'query', kind)
    return query.answer(body, state, this.#replica, this.#deps)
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

  isRenewal(kind: number): boolean {
    return commands.get(kind)?.traits.includes('renewal') ?? false
  }

  defer(kind: number, body: Uint8Array, propose: () => void): boolean {
    return this.#replica?.cleanup.defer(kind, body, propose) ?? false
  }

  isBackground(kind: number): boolean {
    return queries.get(kind)?.isBackground ?? false
  }

  isBackgroundCommand(kind: number): boolean {
    return commands.get(kind)?.traits.includes('background') ?? false
  }

  extraCost(kind: number): number {
    return queries.get(kind)?.extraCost ?? 0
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
