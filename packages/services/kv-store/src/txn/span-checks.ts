/**
 * Evaluates the span checks of a transaction. Apply can read only single keys, so the coordinator reads each span after
 * the prepares have locked it. No key there can change until the attempt ends.
 */
import { KvError, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { keyBytes } from '@base-kv/storage'
import { outside } from '../kv-commands.ts'
import { clip, holds, type Span, successor, toBoundary, toKey, toSpan } from '../spans.ts'
import { FIRST_META } from '../state/entry.ts'
import type { SpanCheck } from './txn.ts'

/** One answer to `KvQuery.spanKeys` reads about this much. */
const ANSWER_BYTES = 1024 * 1024

/** Sends `KvQuery.spanKeys` to the range of `key`. */
export type ReadSpanKeys = (key: string, body: Uint8Array) => Promise<Uint8Array>

/**
 * @param locked the spans that the prepares returned, which are read in parallel
 * @returns the first check that fails
 * @throws KvError
 */
export async function failedSpanCheck(
  checks: readonly SpanCheck[],
  locked: readonly Span[],
  read: ReadSpanKeys,
): Promise<SpanCheck | undefined> {
  let bytes = 0
  const matches = async (piece: Span, { keys: listed }: SpanCheck): Promise<boolean> => {
    const missing = new Map(listed.filter(({ key }) => holds(piece, key)).map(({ key, revision }) => [key, revision]))
    for (let { start } = piece; ;) {
      const scan = v1.ScanRequest.encode({ ...toBoundary({ start, end: piece.end }), limit: missing.size + 1 })
      const answer = v1.SpanKeys.decode(await read(start, scan.finish()))
      for (const { key, revision } of answer.keys) {
        if (missing.get(toKey(key)) !== revision) return false
        missing.delete(toKey(key))
      }
      if ((bytes += answer.bytes) > limits.txnSpanBytesMax) throw tooLarge()
      if (!answer.next) return missing.size === 0
      start = toKey(answer.next)
    }
  }
  const results = await Promise.all(
    checks.map((check) => Promise.all(clip(locked, check).map((piece) => matches(piece, check)))),
  )
  return checks.find((_, index) => results[index]?.includes(false))
}

const tooLarge = (): KvError =>
  new KvError('BadRequest', `the spans of the transaction hold over the limit of ${limits.txnSpanBytesMax} bytes`, {
    reason: 'transactionTooLarge',
  })

/**
 * Answers `KvQuery.spanKeys`. It waits for no lock, because those in the span belong to the caller.
 * @throws KvError
 */
export async function spanKeys(request: v1.ScanRequest, state: RangeReader): Promise<Uint8Array> {
  const asked = toSpan(request)
  const [span] = clip([asked], toSpan(state.boundary))
  if (span?.start !== asked.start) throw outside()
  await using view = state.readView(toBoundary(span))
  await using iterator = view.scan('user', { ...toBoundary(span), pagePairs: request.limit, mayOmitValues: true })
  const keys: v1.KeyAt.$Properties[] = []
  let bytes = 0
  const answer = (next: string): Uint8Array =>
    v1.SpanKeys.encode({ keys, bytes, next: next < asked.end ? keyBytes(next) : null }).finish()
  while (keys.length < request.limit && bytes < ANSWER_BYTES) {
    const pairs = await iterator.next()
    if (pairs.length === 0) return answer(span.end)
    for (const [key, value, { revision, omittedBytes } = FIRST_META] of pairs) {
      keys.push({ key, revision })
      bytes += key.length + (omittedBytes ?? value.length)
    }
  }
  return answer(successor(toKey(keys.at(-1)?.key)))
}
