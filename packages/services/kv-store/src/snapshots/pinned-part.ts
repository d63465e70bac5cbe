/** One range's keys in a snapshot: a read view, overlaid with the writes that had committed but were not finished. */
import { type Clock, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { DetachedRecords } from '@base-kv/range'
import { keyBytes, type Values, type Pair, type PairMeta, type RangeView } from '@base-kv/storage'
import type { FindEnded } from '../expiry/expirer.ts'
import { expiring } from '../expiry/overdue-keys.ts'
import type { WriteTimes } from '../expiry/write-times.ts'
import type { KvReplica, KvReplicaDeps } from '../kv-replica.ts'
import { clip, compareText, firstIndex, holds, type Span, successor, toBoundary, toKey, toSpan } from '../spans.ts'
import { describeMeta, expiryVersion, FIRST_META } from '../state/entry.ts'
import { KvState, type PairWriter } from '../state/kv-state.ts'
import { applyIntent } from '../txn/txn-apply.ts'
import { type Decision, type Intent, txnName } from '../txn/txn-table.ts'
import { writtenKeys } from '../txn/txn.ts'
import type { Answer } from '../waiters.ts'

export interface PinnedPartDeps extends Pick<KvReplicaDeps, 'expirer' | 'clusterClock'> {
  readonly clock: Clock
}

/** A checkpoint dates a write up to this much too late. */
const CHECKPOINT_ERROR_MS = 1_000

/** A null pair deletes. */
type Change = readonly [key: string, pair: Pair | null]

export class PinnedPart {
  /** The snapshot's keys in this range. */
  readonly span: Span
  readonly view: RangeView
  /** Those that write in `span`, until `resolve`. */
  intents: readonly Intent[]
  /** null at level 1. Only dates the TTLs, and may have closed. */
  readonly #replica: KvReplica | null
  readonly #deps: PinnedPartDeps
  readonly #pinnedMs: number
  readonly #pinnedWallMs: number
  /** The replica forgets the age of a write after a minute. */
  #times: WriteTimes | undefined
  /** null unless expiry was behind at the snapshot's instant. */
  readonly #findEnded: FindEnded | null
  /** Sorted by key. */
  #changes: readonly Change[] = []

  /** The replica must not have changed since it opened `view`. */
  constructor(span: Span, view: RangeView, replica: KvReplica | null, deps: PinnedPartDeps) {
    this.span = span
    this.view = view
    this.intents =
      replica?.state.txns.intents.filter(({ txn }) => writtenKeys(txn).some((key) => holds(span, key))) ?? []
    this.#replica = replica
    this.#deps = deps
    this.#pinnedMs = deps.clock.monotonicMs()
    this.#pinnedWallMs = deps.clusterClock.wallMs()
    this.#findEnded = (replica && deps.expirer?.endedNow(replica)) ?? null
    if (!replica?.state.mayExpire) return
    const { ages } = replica
    this.#times = ages.times.copy()
    void ages.learned(true)?.then(() => (this.#times = ages.times.copy()))
  }

  /** Includes the intents of these transactions, by name, and drops the others. */
  resolve(committed: ReadonlyMap<string, Decision>): void {
    const changes: Change[] = []
    const pairs: PairWriter = {
      getStored: () => undefined,
      unindex() {},
      put: (key, value, meta = FIRST_META) => void changes.push([toKey(keyBytes(key)), [keyBytes(key), value, meta]]),
      delete: (key) => void changes.push([toKey(keyBytes(key)), null]),
    }
    for (const intent of this.intents) {
      const decision = committed.get(txnName(intent.id))
      if (decision) applyIntent(new KvState(new DetachedRecords()), pairs, intent, decision)
    }
    this.intents = []
    this.#changes = changes.sort(([a], [b]) => compareText(a, b))
  }

  /**
   * Like one page of a plain scan. If the view is closed meanwhile, the result is wrong.
   * @throws KvError
   */
  page(request: v1.ScanRequest): Answer {
    const asked = toSpan(request)
    const isOneKey = asked.end === successor(asked.start) && holds(this.span, asked.start)
    return isOneKey && !request.metadata && !this.#findEnded
      ? this.#onlyKey(asked, request.keysOnly)
      : this.#scan(request, asked)
  }

  async #scan(request: v1.ScanRequest, asked: Span): Promise<Uint8Array> {
    const { reverse, keysOnly, metadata } = request
    const [span = { start: '', end: '' }] = clip([asked], this.span)
    const pagePairs = Math.min(request.limit || limits.scanPageKeysMax, limits.scanPageKeysMax)
    await using iterator = this.view.scan('user', { ...toBoundary(span), reverse, pagePairs, mayOmitValues: keysOnly })
    const stored = await iterator.next()
    const last = stored.at(-1)?.[0]
    const read = !last ? span : reverse ? { ...span, start: toKey(last) } : { ...span, end: successor(toKey(last)) }
    const ended = await this.#findEnded?.(expiring(stored))
    const alive = ended?.size ? stored.filter(([key]) => !ended.has(toKey(key))) : stored
    const pairs = this.#overlay(alive, read, reverse).slice(0, pagePairs)
    if (pairs.length === 0) {
      const next = reverse ? read.start : read.end
      return v1.ScanPage.encode(next === (reverse ? asked.start : asked.end) ? {} : { next: keyBytes(next) }).finish()
    }
    if (metadata) {
      const metas = pairs.map(([, , meta = FIRST_META]) => meta)
      await this.#replica?.timeFor(metas, true)
    }
    const items = pairs.map(([key, value, meta = FIRST_META]) => {
      const item = keysOnly ? { key } : { key, value }
      return metadata ? { ...item, ...this.#describe(key, meta) } : item
    })
    return v1.ScanPage.encode({ items }).finish()
  }

  /** A point read costs a fraction of an iterator. */
  #onlyKey(span: Span, keysOnly: boolean): Answer {
    const key = keyBytes(span.start)
    const encode = ([stored]: Values): Uint8Array => {
      const pairs = this.#overlay(stored ? [[key, stored]] : [], span, false)
      return v1.ScanPage.encode({ items: pairs.map(([, value]) => (keysOnly ? { key } : { key, value })) }).finish()
    }
    const values = this.view.getMany([key])
    return values instanceof Promise ? values.then(encode) : encode(values)
  }

  /** @param stored all pairs of the view in `span`, in the order of the scan */
  #overlay(stored: readonly Pair[], span: Span, reverse: boolean): readonly Pair[] {
    const from = firstIndex(this.#changes, ([key]) => key >= span.start)
    const to = firstIndex(this.#changes, ([key]) => key >= span.end)
    if (from >= to) return stored
    const merged = new Map([...stored.map((pair): Change => [toKey(pair[0]), pair]), ...this.#changes.slice(from, to)])
    const pairs: Pair[] = []
    let bytes = 0
    for (const [, pair] of [...merged].sort(([a], [b]) => (reverse ? compareText(b, a) : compareText(a, b)))) {
      if (bytes >= limits.scanPageBytes) break
      if (!pair) continue
      pairs.push(pair)
      bytes += pair[0].length + pair[1].length
    }
    return pairs
  }

  /** A TTL is the time that was left at the snapshot's instant. */
  #describe(key: Uint8Array, meta: PairMeta): Omit<v1.GetReply.$Properties, 'value'> {
    const replica = this.#replica
    if (!replica) return {}
    const deps = this.#deps
    const ageMs = deps.clock.monotonicMs() - this.#pinnedMs
    return describeMeta(meta, (lifetime) => {
      const sinceMs = this.#times?.sinceMs(toKey(key), expiryVersion(meta.revision, lifetime), this.#pinnedMs)
      const atMostMs = Math.min(
        replica.remainingMs(toKey(key), meta.revision, lifetime) + ageMs,
        (sinceMs ?? this.#pinnedMs) + lifetime.ttlMs - this.#pinnedMs,
      )
      // The stored deadline is more exact, unless a clock was wrong.
      const byDeadlineMs = lifetime.deadlineMs - this.#pinnedWallMs
      return byDeadlineMs < atMostMs && byDeadlineMs > atMostMs - 2 * CHECKPOINT_ERROR_MS ? byDeadlineMs : atMostMs
    })
  }
}
