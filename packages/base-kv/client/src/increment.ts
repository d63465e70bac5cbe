import { KvError, needsUpgrade } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { wrongType } from './check-arguments.ts'
import type { Bytes, CallOptions } from './options.ts'
import { badRequest, checkedKey, type Request, write } from './request.ts'
import { checkedTtl } from './txn.ts'

export interface IncrementOptions extends CallOptions {
  /** Applies only if the increment creates the key. At least 1,000. */
  readonly ttlMs?: number | undefined
}

/** @throws KvError BadRequest */
export function incrementRequest(name: Bytes, delta: number, options: IncrementOptions | undefined): Request {
  const key = checkedKey(name)
  if (typeof delta !== 'number') throw wrongType('the delta', 'a number', delta, 'call increment(key, delta, options)')
  if (!Number.isSafeInteger(delta)) throw badRequest(`invalid delta ${delta}`, 'use an integer within ±(2^53 - 1)')
  const ttlMs = options?.ttlMs == null ? null : checkedTtl(options.ttlMs)
  return write('increment', key, v1.IncrementRequest.encode({ key, delta, ttlMs }).finish())
}

export const decodeIncrement = (reply: Uint8Array): number => v1.IncrementReply.decode(reply).value

/** A node of release 0.1.x cannot tell which operation it does not know. */
export function explainOldNode(thrown: unknown): never {
  throw thrown instanceof KvError && thrown.code === 'Unimplemented' ? needsUpgrade('increment') : thrown
}
