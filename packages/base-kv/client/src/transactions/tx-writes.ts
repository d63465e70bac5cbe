/** The writes that an attempt of `transact` has buffered: one per key. */
import { type Boundary, compareKeys, contains, counterSum, KvError, ownBytes, parseCounter } from '@base-kv/base'
import type { Lifetime } from '../options.ts'
import { type IncrementOp } from '../keys/request.ts'
import { idOf } from './tx-spans.ts'
import type { TxnWrite } from './txn.ts'

export interface BufferedWrite {
  readonly key: Uint8Array
  readonly op: TxnWrite | IncrementOp
  /** The write is an increment, so its result depends on the stored value. */
  readonly needsStored: boolean
  /**
   * The key's value after the write, or undefined after a delete.
   * @throws KvError BadRequest
   */
  valueAfter(stored: Uint8Array | undefined): Uint8Array | undefined
}

function sum(count: number, delta: number): number {
  const result = counterSum(count, delta)
  if (result instanceof KvError) throw result
  return result
}

const added = (value: Uint8Array | undefined, delta: number): Uint8Array =>
  ownBytes(Buffer.from(String(sum(value ? parseCounter(value) : 0, delta))))

export class TxWrites {
  readonly #writes = new Map<string, BufferedWrite>()

  find(key: Uint8Array): BufferedWrite | undefined {
    return this.#writes.get(idOf(key))
  }

  /** The writes in a span, in key order. */
  within(span: Boundary): BufferedWrite[] {
    return [...this.#writes.values()].filter(({ key }) => contains(span, key)).sort((a, b) => compareKeys(a.key, b.key))
  }

  all(): (TxnWrite | IncrementOp)[] {
    return Array.from(this.#writes.values(), ({ op }) => op)
  }

  put(key: Uint8Array, value: Uint8Array, lifetime: Lifetime | undefined): void {
    this.#set({ key, op: { put: { ...lifetime, key, value } }, needsStored: false, valueAfter: () => ownBytes(value) })
  }

  delete(key: Uint8Array): void {
    this.#set({ key, op: { delete: { key } }, needsStored: false, valueAfter: () => undefined })
  }

  /** @throws KvError BadRequest */
  increment(key: Uint8Array, change: number, newTtlMs: number | undefined): void {
    const earlier = this.find(key)
    const op = earlier?.op ?? { increment: { key, delta: 0, ttlMs: newTtlMs } }
    if ('put' in op) return this.put(key, added(earlier?.valueAfter(undefined), change), op.put)
    if ('delete' in op) return this.put(key, added(undefined, change), { ttlMs: newTtlMs })
    const increment = { ...op.increment, delta: sum(op.increment.delta ?? 0, change) }
    this.#set({ key, op: { increment }, needsStored: true, valueAfter: (stored) => added(stored, increment.delta) })
  }

  #set(write: BufferedWrite): void {
    this.#writes.set(idOf(write.key), write)
  }
}
