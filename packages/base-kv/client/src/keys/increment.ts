import { v1 } from '@base-kv/protocol'
import type { Bytes, CallOptions } from '../options.ts'
import { type Request, write } from './request.ts'
import { incrementToWire } from '../transactions/txn.ts'

export interface IncrementOptions extends CallOptions {
  /** Applies only if the increment creates the key. At least 1,000. */
  readonly ttlMs?: number | undefined
}

/** @throws KvError BadRequest */
export function incrementRequest(key: Bytes, delta: number, options: IncrementOptions | undefined): Request {
  const wire = incrementToWire({ key, delta, ttlMs: options?.ttlMs })
  return write('increment', wire.key, v1.IncrementRequest.encode(wire).finish())
}

export const decodeIncrement = (reply: Uint8Array): number => v1.IncrementReply.decode(reply).value
