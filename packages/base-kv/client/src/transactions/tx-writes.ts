/** The writes that an attempt of `transact` has buffered: one per key. */
import { type Boundary, compareKeys, contains, counterSum, KvError, ownBytes, parseCounter } from '@base-kv/base'
import type { Lifetime } from '../options.ts'
import { type IncrementOp } from '../keys/request.ts'
import { idOf } from './tx-spans.ts'
import { keepsTtl, type TxnWrite } from './txn.ts'

export interface BufferedWrite {
  readonly key: Uint8Array
  readonly op: TxnWrite | IncrementOp
  /** An increment that precedes a put with `keepTtl`, and gives the key its TTL if it is absent. */
  readonly creator?: IncrementOp | undefined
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

/** The lifetime with which a put would leave the key as this write does. */
export function lifetimeOf({ op }: BufferedWrite): Lifetime {
  if ('put' in op) return op.put
  return 'delete' in op ? {} : { keepTtl: true }
}

/** The increment that gives the key a TTL if it is absent. */
export const creatorOf = ({ op, creator }: BufferedWrite): IncrementOp | undefined =>
  'increment' in op && op.increment.ttlMs ? op : creator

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
    return [...this.#writes.values()].flatMap(({ creator, op }) => (creator ? [creator, op] : op))
  }

  /** @throws KvError BadRequest */
  put(key: Uint8Array, value: Uint8Array, lifetime: Lifetime = {}): void {
    const earlier = keepsTtl(lifetime) ? this.find(key) : undefined
    const op = { put: { ...(earlier ? lifetimeOf(earlier) : lifetime), key, value } }
    this.#set({
      key,
      op,
      creator: earlier && creatorOf(earlier),
      needsStored: false,
      valueAfter: () => ownBytes(value),
    })
  }

  delete(key: Uint8Array): void {
    this.#set({ key, op: { delete: { key } }, needsStored: false, valueAfter: () => undefined })
  }

  /** @throws KvError BadRequest */
  increment(key: Uint8Array, change: number, newTtlMs: number | undefined): void {
    const earlier = this.find(key)
    const op = earlier?.op ?? { increment: { key, delta: 0, ttlMs: newTtlMs } }
    if ('put' in op) return this.put(key, added(earlier?.valueAfter(undefined), change), { keepTtl: true })
    if ('delete' in op) return this.put(key, added(undefined, change), { ttlMs: newTtlMs })
    const increment = { ...op.increment, delta: sum(op.increment.delta ?? 0, change) }
    this.#set({ key, op: { increment }, needsStored: true, valueAfter: (stored) => added(stored, increment.delta) })
  }

  #set(write: BufferedWrite): void {
    this.#writes.set(idOf(write.key), write)
  }
}
