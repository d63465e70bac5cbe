/** Get and scan at one range. */
import {
  type Boundary,
  compareEnds,
  compareStarts,
  contains,
  intersect,
  keyAfter,
  lastKeyBefore,
  limits,
} from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type RangeReader, whenLoaded } from '@base-kv/range'
import type { Pair } from '@base-kv/storage'
import { checkKey, EMPTY, outside } from './kv-commands.ts'
import type { KvReplica } from './kv-replica.ts'
import { successor, toKey, toSpan } from './spans.ts'
import { FIRST_META, readEntry } from './state/entry.ts'
import type { Answer } from './waiters.ts'

/**
 * `replica` is null at level 1.
 * @throws KvError
 */
export function get(request: v1.GetRequest, state: RangeReader, replica: KvReplica | null): Answer {
  const { key } = request
  const bad = checkKey(key)
  if (bad) throw bad
  if (!contains(state.boundary, key)) throw outside()
  const deleting = replica?.overdue.mayExist && !isStale(request) && replica.overdue.deleteKeys([key])
  return deleting ? deleting.then(() => readLoaded(request, state, replica)) : readLoaded(request, state, replica)
}

/** A stale read must not depend on the log, so it can return a key whose deletion is late. */
const isStale = ({ consistency }: { readonly consistency: v1.Consistency }): boolean =>
  consistency === v1.Consistency.STALE

function readLoaded(request: v1.GetRequest, state: RangeReader, replica: KvReplica | null): Answer {
  const { key } = request
  // A transaction that holds the key is about to replace its value.
  if (!state.areReadsSlow || replica?.state.txns.blocksRead(toKey(key))) return readUnlocked(request, state, replica)
  return whenLoaded(state, [key], () => readUnlocked(request, state, replica))
}

function readUnlocked(request: v1.GetRequest, state: RangeReader, replica: KvReplica | null): Answer {
  const { key, consistency } = request
  if (!replica?.state.txns.hasLocks || consistency === v1.Consistency.STALE) return readKey(request, state, replica)
  return replica.whenUnlocked({ start: toKey(key), end: successor(toKey(key)) }, () => readKey(request, state, replica))
}

function readKey({ key, metadata, consistency }: v1.GetRequest, state: RangeReader, replica: KvReplica | null): Answer {
  if (metadata && replica) {
    const entry = readEntry(state, key)
    if (!entry) return EMPTY
    const encode = (): Uint8Array =>
      v1.GetReply.encode({ value: entry.value, ...replica.describe(key, entry) }).finish()
    const time = replica.timeFor([entry], consistency === v1.Consistency.STALE)
    return time ? time.then(encode) : encode()
  }
  const value = state.get(key)
  return value === undefined ? EMPTY : v1.GetReply.encode({ value }).finish()
}

/**
 * `replica` is null at level 1.
 * @param whole the span of all pages, if known
 * @throws KvError
 */
export function scan(
  request: v1.ScanRequest,
  state: RangeReader,
  replica: KvReplica | null,
  whole: Boundary | null = null,
): Answer {
  if (whole) state.needs?.(whole)
  if (!replica || request.consistency === v1.Consistency.STALE) return readPage(request, state, replica)
  return replica.whenUnlocked(toSpan(request), () => readPage(request, state, replica))
}

/**
 * Reads one page, bounded by `limit` and the page size. The caller continues after the last key. An empty page ends the
 * scan unless its `next` points to another range.
 */
async function readPage(request: v1.ScanRequest, state: RangeReader, replica: KvReplica | null): Promise<Uint8Array> {
  const asked = { start: request.start ?? null, end: request.end ?? null }
  const page = await readPairs(request, asked, state)
  const deleting = !isStale(request) && replica?.overdue.deletePairs(page.pairs)
  if (!replica || !deleting) return encodePage(request, page, replica)
  await deleting
  // The same keys are read again. Looking further could meet more overdue keys, without end.
  const [last = EMPTY] = page.pairs.at(-1) ?? []
  const next = request.reverse ? last : keyAfter(last)
  const read = request.reverse ? { ...asked, start: next } : { ...asked, end: next }
  return replica.whenUnlocked(toSpan(read), async () => {
    const { pairs } = await readPairs(request, read, state)
    return encodePage(
      request,
      { pairs, next: isEmptyFrom(asked, next, request.reverse) ? null : next, isLast: false },
      replica,
    )
  })
}

interface Page {
  readonly pairs: readonly Pair[]
  /** Where the scan continues if there are no pairs; null at its end. */
  readonly next: Uint8Array | null
  readonly isLast: boolean
}

/** Whether nothing of the span remains from `border` on, or in reverse below it. */
const isEmptyFrom = ({ start, end }: Boundary, border: Uint8Array | null, reverse: boolean): boolean =>
  reverse ? compareStarts(start, border) >= 0 : compareEnds(border, end) >= 0

async function readPairs(
  { reverse, limit, keysOnly }: v1.ScanRequest,
  asked: Boundary,
  state: RangeReader,
): Promise<Page> {
  const { boundary } = state
  if (!contains(boundary, firstOfScan(asked, reverse))) throw outside()
  await using view = state.readView(asked)
  const pagePairs = Math.min(limit || limits.scanPageKeysMax, limits.scanPageKeysMax)
  const range = intersect(asked, boundary) ?? { start: EMPTY, end: EMPTY }
  await using iterator = view.scan('user', {
    ...range,
    reverse,
    pageBytes: limits.scanPageBytes,
    pagePairs,
    mayOmitValues: keysOnly,
  })
  const pairs = await iterator.next()
  // Looking ahead saves a short scan its second request. A page that ended at its size has more to come.
  const isShort = pairs.length > 0 && pairs.length < Math.min(limit, pagePairs) && sizeOf(pairs) < limits.scanPageBytes
  const isExhausted = isShort && (await iterator.next()).length === 0
  const next = reverse ? boundary.start : boundary.end
  const isMore = !isEmptyFrom(asked, next, reverse)
  return { pairs, next: isMore ? next : null, isLast: isExhausted && !isMore }
}

async function encodePage(request: v1.ScanRequest, page: Page, replica: KvReplica | null): Promise<Uint8Array> {
  const { pairs, next, isLast } = page
  if (request.metadata) {
    const metas = pairs.map(([, , meta = FIRST_META]) => meta)
    await replica?.timeFor(metas, request.consistency === v1.Consistency.STALE)
  }
  const items = pairs.map(([key, value, meta = FIRST_META]) => {
    const item = request.keysOnly ? { key } : { key, value }
    return request.metadata && replica ? { ...item, ...replica.describe(key, meta) } : item
  })
  return v1.ScanPage.encode(items.length === 0 && next ? { items, next } : { items, isLast }).finish()
}

const sizeOf = (pairs: readonly Pair[]): number =>
  pairs.reduce((sum, [key, value]) => sum + key.length + value.length, 0)

/** The routing key of a scan: the first key that it could return. */
export const firstOfScan = ({ start, end }: Boundary, reverse: boolean): Uint8Array =>
  reverse ? lastKeyBefore(end) : (start ?? EMPTY)
