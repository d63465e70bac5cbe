/** Scans across ranges page by page, resuming after the last key on failure. */
import {
  type Boundary,
  compareEnds,
  compareKeys,
  intersect,
  keyAfter,
  KvError,
  lastKeyBefore,
  ownBytes,
  prefixEnd,
  toKvError,
  wholeKeySpace,
} from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { abortable, cancelled } from '../abort.ts'
import { SELECTOR } from '../arguments/call-options.ts'
import { type KeyMetadata, metadataOf } from './entry.ts'
import { checkObject, toBytes } from '../arguments/check-arguments.ts'
import { coerceBound, coerceFlag, type FieldRules, reportUnknownFields } from '../arguments/coerce-arguments.ts'
import type { Bytes, ReadOptions } from '../options.ts'
import { type Request, toWireConsistency } from './request.ts'
import type { Router } from '../routing/router.ts'
import { warnOnce } from '../arguments/warn-once.ts'
import { CallAlarm } from '../routing/wheel.ts'

export interface KeySpan {
  /** Inclusive lower bound; open if omitted. */
  readonly start?: Bytes
  /** Exclusive upper bound; open if omitted. */
  readonly end?: Bytes
  /** Return only keys with this prefix. Combines with `start` and `end`. */
  readonly prefix?: Bytes
}

export interface ScanRange extends KeySpan {
  /** Resumes after this key in the order of the scan, so with `reverse` at the next lower key. It need not exist. */
  readonly after?: Bytes | undefined
  /** Adds each key's revision, TTL and lease, once the cluster is upgraded. */
  readonly metadata?: boolean
  readonly limit?: number
  /** Return empty values. */
  readonly keysOnly?: boolean
  /** Scan in descending order. */
  readonly reverse?: boolean
}

export interface ScanOptions extends ReadOptions {
  /** Reads all pages from one snapshot, which is closed when the iteration ends. */
  readonly snapshot?: boolean
}

export interface KeyValue extends Partial<KeyMetadata> {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

const RANGE_FIELDS: FieldRules = {
  noun: 'scan range field',
  known: ['start', 'end', 'prefix', 'after', 'limit', 'keysOnly', 'reverse', 'metadata'],
  isUnsafe: ({ name, meant, value }) =>
    name === 'snapshot' ? Boolean(value) : value !== null && SELECTOR.test(meant ?? name),
  hint: ({ name }) => (name === 'snapshot' ? 'it belongs in the second argument' : undefined),
  code: 'BadRequest',
}

/** A valid scan range. */
export interface Scan {
  readonly span: Boundary
  /** Infinity if there is none. */
  readonly limit: number
  readonly flags: { readonly keysOnly: boolean; readonly reverse: boolean; readonly metadata: boolean }
}

export interface PageOptions extends Required<ReadOptions> {
  /** The ID of the snapshot to read. */
  readonly snapshot?: string
}

/** Up to this many keys, a scan shares the pipeline. A stream of its own would cost more than reading them. */
export const SHORT_SCAN_KEYS = 512

/**
 * @param defaults supplies the bounds that the range omits
 * @throws KvError BadRequest
 */
export function checkScan(range: ScanRange, defaults: Boundary = wholeKeySpace): Scan {
  checkObject(range, 'the scan range', "{ prefix: 'user/' }")
  reportUnknownFields(range, RANGE_FIELDS)
  const keysOnly = coerceFlag(range.keysOnly, 'keysOnly')
  const reverse = coerceFlag(range.reverse, 'reverse')
  const metadata = coerceFlag(range.metadata, 'metadata')
  const { after, ...bounds } = coerceBounds(range)
  const { start, end } = intervalOf(bounds)
  const span = { start: start ?? defaults.start, end: end ?? defaults.end }
  return {
    span: after ? remainder(span, after, reverse) : span,
    limit: limitOf(range),
    flags: { keysOnly, reverse, metadata },
  }
}

/** The part of a span that a scan has yet to read once it has passed `key`. It may be empty. */
function remainder({ start, end }: Boundary, key: Uint8Array, reverse: boolean): Boundary {
  if (reverse) return { start, end: compareEnds(end, key) < 0 ? end : ownBytes(key) }
  return { start: start !== null && compareKeys(start, key) > 0 ? start : keyAfter(key), end }
}

export const isEmptySpan = ({ start, end }: Boundary): boolean =>
  end !== null && compareKeys(start ?? new Uint8Array(), end) >= 0

/** Pages of items in key order, none empty. */
export const scanPages = (
  router: Router,
  scan: Scan,
  options: PageOptions,
): AsyncGenerator<KeyValue[], void, undefined> =>
  (scan.limit <= SHORT_SCAN_KEYS ? pipelinedPages : streamedPages)(router, scan, options)

/** One page, which may be empty. */
export function pipelinedPage(
  router: Router,
  { span, limit, flags }: Scan,
  { consistency, timeoutMs, signal, snapshot }: PageOptions,
): Promise<v1.ScanPage> {
  const key = flags.reverse ? lastKeyBefore(span.end) : (span.start ?? new Uint8Array())
  const scan = { start: span.start, end: span.end, ...flags, limit, consistency: toWireConsistency(consistency) }
  const body =
    snapshot === undefined ? v1.ScanRequest.encode(scan) : v1.ReadSnapshotRequest.encode({ id: snapshot, scan })
  const kind = snapshot === undefined ? 'scan' : 'readSnapshot'
  const request: Request = { kind, key, body: body.finish(), isWrite: false, isStale: consistency === 'stale' }
  return new Promise((resolve, reject) => {
    router.begin(request, timeoutMs, (reply) => resolve(v1.ScanPage.decode(reply)), reject, signal)
  })
}

async function* pipelinedPages(
  router: Router,
  { span, limit, flags }: Scan,
  options: PageOptions,
): AsyncGenerator<KeyValue[], void, undefined> {
  for (let [rest, left] = [span, limit]; left > 0 && !isEmptySpan(rest);) {
    const { items, next, isLast } = await pipelinedPage(router, { span: rest, limit: left, flags }, options)
    const last = items.at(-1)?.key
    const border = last ?? next
    if (!border) return
    rest = flags.reverse ? { ...rest, end: border } : { ...rest, start: last ? keyAfter(last) : border }
    left -= items.length
    if (last) yield items.map(toKeyValue)
    if (isLast) return
  }
}

async function* streamedPages(
  router: Router,
  { span, limit: total, flags }: Scan,
  options: PageOptions,
): AsyncGenerator<KeyValue[], void, undefined> {
  const { signal, snapshot } = options
  const { reverse } = flags
  const consistency = toWireConsistency(options.consistency)
  const isStale = options.consistency === 'stale'
  let rest = span
  let left = total
  let pageSinceMs = router.nowMs
  const leftMs = (): number => Math.max(pageSinceMs + options.timeoutMs - router.nowMs, 0)
  // Kept across retries, but only until a reply: the consumer may start further scans, or never come back.
  let release: (() => void) | undefined
  using _ = { [Symbol.dispose]: () => release?.() }
  while (!isEmptySpan(rest)) {
    const first = reverse ? lastKeyBefore(rest.end) : rest.start
    release ??= await router.enterRange(first, leftMs(), signal)
    const node = await abortable(router.reach(first, isStale, leftMs()), signal)
    const part = intersect(rest, router.routeOf(first)?.boundary ?? wholeKeySpace) ?? rest
    const scan = { ...part, ...flags, limit: left === Infinity ? 0 : left, consistency }
    const [path, request] =
      snapshot === undefined
        ? ['/basekv.v1.KV/Scan', v1.ScanRequest.encode(scan)]
        : ['/basekv.v1.KV/ReadSnapshot', v1.ReadSnapshotRequest.encode({ id: snapshot, scan })]
    const stop = new AbortController()
    const pages = node.serverStream(path, request.finish(), stop.signal)[Symbol.asyncIterator]()
    try {
      for (;;) {
        const next = isStale ? pages.next() : router.whileLeading(node, first, pages.next())
        const page = await abortable(nextPage(router, next, stop, leftMs()), signal)
        release?.()
        release = undefined
        if (page === undefined) break
        const last = page.at(-1)
        if (last === undefined) continue
        left -= page.length
        rest = reverse ? { ...rest, end: last.key } : { ...rest, start: keyAfter(last.key) }
        yield page
        // Time spent in the consumer does not count towards the timeout.
        pageSinceMs = router.nowMs
      }
      const next = reverse ? part.start : part.end
      if (left <= 0 || next === null) return
      rest = reverse ? { ...rest, end: next } : { ...rest, start: next }
      pageSinceMs = router.nowMs
    } catch (thrown) {
      // The limit is reached. On the wire, a limit of 0 would mean no limit.
      if (left <= 0) return
      if (signal?.aborted) throw cancelled(signal)
      await router.pauseAfter(toKvError(thrown), pageSinceMs, options.timeoutMs)
    } finally {
      stop.abort()
    }
  }
}

async function nextPage(
  router: Router,
  next: Promise<IteratorResult<Buffer>>,
  stop: AbortController,
  timeoutMs: number,
): Promise<KeyValue[] | undefined> {
  let isLate = false
  const alarm = new CallAlarm(() => {
    isLate = true
    stop.abort()
  })
  router.wheel.set(alarm, timeoutMs)
  try {
    const { done, value } = await next
    if (done) return undefined
    return v1.ScanPage.decode(value).items.map(toKeyValue)
  } catch (thrown) {
    if (!isLate) throw thrown
    throw new KvError('DeadlineExceeded', 'timed out waiting for a scan page', {
      hint: 'increase the timeout, which applies to each page',
    })
  } finally {
    router.wheel.cancel(alarm)
  }
}

export const toKeyValue = (item: v1.KeyValue.$Properties): KeyValue => ({
  key: ownBytes(item.key ?? new Uint8Array()),
  value: ownBytes(item.value ?? new Uint8Array()),
  ...metadataOf(item),
})

type Bounds = Partial<Record<keyof KeySpan | 'after', Uint8Array>>

function coerceBounds(range: ScanRange): Bounds {
  const span: Bounds = {}
  for (const name of ['start', 'end', 'prefix', 'after'] as const) {
    if (range[name] === null) warnOnce(`${name} is null; omit it to scan without that bound`)
    else if (range[name] !== undefined) span[name] = coerceBound(range[name], name)
  }
  return span
}

export function intervalOf({ start, end, prefix }: KeySpan): Boundary {
  const interval = {
    start: start === undefined ? null : ownBytes(toBytes(start, 'start')),
    end: end === undefined ? null : ownBytes(toBytes(end, 'end')),
  }
  if (prefix === undefined) return interval
  const first = ownBytes(toBytes(prefix, 'prefix'))
  const after = prefixEnd(first)
  return {
    start: interval.start !== null && compareKeys(interval.start, first) > 0 ? interval.start : first,
    end: compareEnds(interval.end, after) < 0 ? interval.end : after,
  }
}

function limitOf({ limit }: ScanRange): number {
  if (limit === undefined) return Infinity
  if (Number.isInteger(limit) && limit >= 1 && limit <= 0xffff_ffff) return limit
  throw new KvError('BadRequest', `invalid limit ${limit}`, { hint: 'use an integer from 1 to 2^32 - 1' })
}
