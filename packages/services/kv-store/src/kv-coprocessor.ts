/** The replicated state machine of kv.store. */
import {
  type Boundary,
  compareEnds,
  compareStarts,
  contains,
  intersect,
  KvError,
  lastKeyBefore,
  limits,
  sameBytes,
} from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type Coprocessor, type RangeReader, type RangeWriter, unknownCommand } from '@base-kv/range'
import { checkKey, checkValue, KvCommand, type KvLimits, KvQuery, type Sized, tryDecode } from './kv-commands.ts'
import { putSizes, readPut } from './put-request.ts'

const DONE = new Uint8Array(0)

export class KvCoprocessor implements Coprocessor {
  readonly #limits: KvLimits

  constructor(kvLimits: KvLimits) {
    this.#limits = kvLimits
  }

  check(kind: number, body: Uint8Array): KvError | null {
    switch (kind) {
      case KvCommand.put: {
        const sizes = tryDecode(() => putSizes(body))
        return sizes instanceof KvError ? sizes : this.#checkPut(sizes)
      }
      case KvCommand.delete: {
        const request = tryDecode(() => v1.DeleteRequest.decode(body))
        return request instanceof KvError ? request : checkKey(request.key)
      }
      case KvCommand.compareAndSet: {
        const request = tryDecode(() => v1.CompareAndSetRequest.decode(body))
        return request instanceof KvError ? request : this.#checkPut(request)
      }
      case KvCommand.batch: {
        const request = tryDecode(() => v1.BatchRequest.decode(body))
        return request instanceof KvError ? request : this.#checkBatch(request)
      }
      default:
        return new KvError('BadRequest', `kv.store has no command ${kind}`)
    }
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    switch (kind) {
      case KvCommand.put: {
        const { key, value } = readPut(body)
        if (!contains(state.boundary, key)) return outside()
        state.put(key, value)
        return DONE
      }
      case KvCommand.delete: {
        const { key } = v1.DeleteRequest.decode(body)
        if (!contains(state.boundary, key)) return outside()
        state.delete(key)
        return DONE
      }
      case KvCommand.compareAndSet:
        return compareAndSet(v1.CompareAndSetRequest.decode(body), state)
      case KvCommand.batch:
        return batch(v1.BatchRequest.decode(body), state)
      default:
        throw unknownCommand(kind)
    }
  }

  query(kind: number, body: Uint8Array, state: RangeReader): Uint8Array | Promise<Uint8Array> {
    if (kind === KvQuery.get) {
      const { key } = decodeQuery(() => v1.GetRequest.decode(body))
      const bad = checkKey(key)
      if (bad) throw bad
      if (!contains(state.boundary, key)) throw outside()
      const value = state.get(key)
      return value === undefined ? DONE : v1.GetReply.encode({ value }).finish()
    }
    if (kind === KvQuery.scan)
      return scanPage(
        decodeQuery(() => v1.ScanRequest.decode(body)),
        state,
      )
    throw new KvError('BadRequest', `kv.store has no query ${kind}`)
  }

  /** Keys are independent, so any split key is valid. */
  toSplitKey(key: Uint8Array): Uint8Array {
    return key
  }

  isAtomic(kind: number): boolean {
    return kind === KvCommand.batch
  }

  #checkPut(request: { readonly key: Sized; readonly value: Sized }): KvError | null {
    return checkKey(request.key) ?? checkValue(request.value, this.#limits)
  }

  #checkBatch({ ops = [] }: v1.BatchRequest.$Properties): KvError | null {
    if (!ops || ops.length === 0) {
      return new KvError('BadRequest', 'the batch is empty', { hint: 'give at least one put or delete' })
    }
    if (ops.length > limits.batchOpsMax) {
      return new KvError('BadRequest', `the batch has ${ops.length} operations, the limit is ${limits.batchOpsMax}`)
    }
    for (const op of ops) {
      const key = op.put?.key ?? op.delete?.key ?? DONE
      const bad = op.put || op.delete ? checkKey(key) : new KvError('BadRequest', 'a batch operation is empty')
      if (bad) return bad
      const badValue = op.put?.value ? checkValue(op.put.value, this.#limits) : null
      if (badValue) return badValue
    }
    return null
  }
}

/** Decodes a query, which unlike a command has not passed `check`. @throws KvError BadRequest */
function decodeQuery<T>(decode: () => T): T {
  const request = tryDecode(decode)
  if (request instanceof KvError) throw request
  return request
}

const outside = () =>
  new KvError('BadVersion', 'the key is no longer in this range', { hint: 'retry: the route has changed' })

function compareAndSet(request: v1.CompareAndSetRequest, state: RangeWriter): Uint8Array | KvError {
  const { key, value } = request
  if (!contains(state.boundary, key)) return outside()
  const current = state.get(key)
  const expect = request.expect ?? undefined
  const matches = expect === undefined ? current === undefined : current !== undefined && sameBytes(current, expect)
  if (matches) state.put(key, value)
  const reply = matches ? { succeeded: true } : { succeeded: false, ...(current ? { current } : {}) }
  return v1.CompareAndSetReply.encode(reply).finish()
}

function batch({ ops = [] }: v1.BatchRequest.$Properties, state: RangeWriter): Uint8Array | KvError {
  const keys = (ops ?? []).map((op) => op.put?.key ?? op.delete?.key ?? DONE)
  const inside = keys.find((key) => contains(state.boundary, key))
  const stray = keys.find((key) => !contains(state.boundary, key))
  if (stray) {
    if (!inside) return outside()
    return new KvError('BadRequest', `keys ${show(inside)} and ${show(stray)} are in different ranges`, {
      hint: 'an atomic batch must stay within one range: send one batch per range, or merge the ranges',
    })
  }
  for (const op of ops ?? []) {
    if (op.put) state.put(op.put.key ?? DONE, op.put.value ?? DONE)
    else if (op.delete) state.delete(op.delete.key ?? DONE)
  }
  return DONE
}

/** Truncates and quotes a key for an error message. */
const show = (key: Uint8Array): string => JSON.stringify(Buffer.from(key.subarray(0, 64)).toString('utf8'))

/**
 * Reads one page, bounded by `limit` and the page size. The caller continues after the last key. An empty page ends the
 * scan unless its `next` points to another range.
 */
async function scanPage(request: v1.ScanRequest, state: RangeReader): Promise<Uint8Array> {
  const { boundary } = state
  const { reverse, keysOnly, limit } = request
  const asked = { start: request.start ?? null, end: request.end ?? null }
  if (!contains(boundary, firstOfScan(asked, reverse))) throw outside()
  await using view = state.readView()
  const pagePairs = Math.min(limit || limits.scanPageKeysMax, limits.scanPageKeysMax)
  const range = intersect(asked, boundary) ?? { start: DONE, end: DONE }
  await using iterator = view.scan('user', { ...range, reverse, pageBytes: limits.scanPageBytes, pagePairs })
  const items = (await iterator.next()).map(([key, value]) => (keysOnly ? { key } : { key, value }))
  const next = reverse ? boundary.start : boundary.end
  const isMore = reverse ? compareStarts(asked.start, next) < 0 : compareEnds(next, asked.end) < 0
  return v1.ScanPage.encode(items.length === 0 && isMore ? { items, next } : { items }).finish()
}

/** The routing key of a scan: the first key that it could return. */
export const firstOfScan = ({ start, end }: Boundary, reverse: boolean): Uint8Array =>
  reverse ? lastKeyBefore(end) : (start ?? DONE)
