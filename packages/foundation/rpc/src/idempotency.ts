/**
 * Idempotency keys, for HTTP and gRPC alike: the request ID that every node derives from one, and the attempts that apply
 * its write once. docs/internals/exactly-once.md explains the protocol.
 */
import { createHash } from 'node:crypto'
import { KEYED_WRITE_SEEN, KvError, limits } from '@base-kv/base'

const KEY_CHARS_MAX = 255
/** A search is repeated only if the range has evicted most of its table meanwhile. */
const SEARCHES_MAX = 8

/** The owner of all idempotency keys while access control is off. */
export const ANONYMOUS = 'anonymous'

export interface WriteId {
  /** 16 bytes in hexadecimal. */
  readonly client: string
  /** From 1 to 2^53 - 1. */
  readonly sequence: number
}

export interface KeyedRequest {
  /** The header or metadata, as it was sent. */
  readonly key: string
  /** Equal keys of different owners are unrelated. */
  readonly owner: string
  /** Everything but the body that tells requests apart. It must have a JSON form. */
  readonly head: readonly unknown[]
  readonly body: Uint8Array | string
}

/**
 * Every release must derive the same ID. It covers the whole request: a range could not detect the reuse of a key in
 * another range, and answering another request with the first response would acknowledge a write that was never applied.
 * @throws KvError BadRequest
 */
export function deriveWriteId({ key: given, owner, head, body }: KeyedRequest): WriteId {
  // The header's specification quotes the text, and most clients do not.
  const key = given.replace(/^"(.*)"$/, '$1')
  if (key === '' || key.length > KEY_CHARS_MAX) {
    throw new KvError('BadRequest', `idempotency-key must have 1 to ${KEY_CHARS_MAX} characters`, {
      hint: 'use a new UUID for each write',
    })
  }
  const digest = createHash('sha256')
    .update(JSON.stringify([key, ...head]))
    .update(body)
    .digest()
  // A range indexes requests by client, at a cost for each. So an owner has only 256 client IDs.
  const client = createHash('sha256').update(digest.subarray(0, 1)).update(owner).digest('hex')
  return { client: client.slice(0, 32), sequence: Number(digest.readBigUInt64BE(1) >> 11n) || 1 }
}

/** Whether `send` must repeat its attempt with `seen` 0. A leader of release 0.8.0 takes `KEYED_WRITE_SEEN` for a stale position. */
export const needsPlainSearch = (seen: number, error: KvError, position: number | null | undefined): boolean =>
  seen === KEYED_WRITE_SEEN && error.code === 'TryLater' && position != null

/**
 * Applies a write unless its range has recorded it. A range with idempotency records does that at the first attempt. Below
 * feature level 6, that attempt only searches the whole request table, because the `seen` of an earlier request is unknown.
 * @param send sends the write as a retry, and returns the reply, or the range's position if `seen` is below its horizon
 * @throws KvError
 */
export async function writeOnce(send: (seen: number) => Promise<Uint8Array | number>): Promise<Uint8Array> {
  // Invariant: the range reported this position before the next search.
  let earlier = 0
  for (let searches = 0; searches < SEARCHES_MAX; searches++) {
    const searched = await send(KEYED_WRITE_SEEN)
    if (typeof searched !== 'number') return searched
    // The position is that after the search's log entry, which may also have applied a concurrent repeat.
    const result = await send(Math.max(earlier, searched - limits.entryCommandsMax))
    if (typeof result !== 'number') return result
    earlier = result
  }
  throw new KvError('TryLater', 'the range forgets writes faster than this one can be checked against them')
}
