/**
 * Opens a snapshot, on the node that received the call. docs/internals/read-snapshots.md explains why the views, with
 * the transactions that this finds committed, show one instant.
 */
import { randomInt, randomUUID } from 'node:crypto'
import { type Clock, KvError, sleep, type StoreId, storeId, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Deadline, Gateway } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { Caller } from '../caller.ts'
import { KV_STORE, KvQuery } from '../kv-commands.ts'
import { clip, compareText, holds, type Span, tiles, toBoundary, toKey, toSpan } from '../spans.ts'
import { type Decision, type TxnId, txnName } from '../txn/txn-table.ts'
import { askStore, decisionToWire, noRoom, snapshotName, toDecision, toTxnId, txnIdToWire } from './snapshot-wire.ts'

export interface TakeSnapshotDeps {
  readonly gateway: Gateway
  readonly clock: Clock
  readonly timers: Timers
}

/** The longest pause of writes. It doubles after an attempt that needed more, as one with a slow disk does. */
const FIRST_HOLD_MS = 250
const HOLD_MS_MAX = 2_000
/** For the quorum reads that follow the pause. */
const CONFIRM_TIMEOUT_MS = 2_000
const RETRY_PAUSE_MS = 20
const TIMEOUT_MS_MAX = 10_000
/** No attempt begins this close to the deadline, so that the caller learns why the last one failed. */
const ANSWER_EARLY_MS = 250

/**
 * @returns the snapshot's name
 * @throws KvError
 */
export async function takeSnapshot(
  open: v1.OpenSnapshotRequest.$Properties,
  deadline: Deadline,
  deps: TakeSnapshotDeps,
): Promise<string> {
  const { gateway, clock, timers } = deps
  const caller = new Caller(gateway, KV_STORE, deadline)
  const untilMs = clock.monotonicMs() + Math.min(TIMEOUT_MS_MAX, deadline.remainingMs() - ANSWER_EARLY_MS)
  for (let holdMs = FIRST_HOLD_MS; ;) {
    // Nothing is paused until every range has shown that it has a leader with a quorum.
    const locations = await locate(open, caller, gateway)
    const opened = locations.find(({ snapshot }) => snapshot)
    if (opened) return opened.snapshot
    const full = locations.find(({ refusal }) => refusal)
    if (full) throw noRoom(full.refusal)
    const waitMs = locations.reduce((longest, one) => Math.max(longest, one.waitMs), 0)
    if (waitMs > 0 && clock.monotonicMs() + waitMs > untilMs)
      throw cannotOpen(new KvError('TryLater', 'its ranges have been paused too often for other snapshots'))
    if (waitMs > 0) await sleep(timers, waitMs)

    const stores = [...new Set(locations.map(({ store }) => storeId(store)))]
    const id = randomUUID()
    const sinceMs = clock.monotonicMs()
    try {
      return await holdAndConfirm({ id, open, holdMs, stores }, caller, deps)
    } catch (thrown) {
      const close = v1.SnapshotCall.encode({ id }).finish()
      // A store also ends an abandoned snapshot by itself.
      for (const store of stores) askStore(gateway, store, KvQuery.closeSnapshot, close).catch(() => {})
      const error = toKvError(thrown)
      if (!error.retry) throw error
      if (clock.monotonicMs() >= untilMs) throw cannotOpen(error)
    }
    if (clock.monotonicMs() - sinceMs >= holdMs) holdMs = Math.min(2 * holdMs, HOLD_MS_MAX)
    await sleep(timers, 1 + randomInt(2 * RETRY_PAUSE_MS))
  }
}

async function locate(
  open: v1.OpenSnapshotRequest.$Properties,
  caller: Caller,
  gateway: Gateway,
): Promise<v1.SnapshotLocation[]> {
  const span = toSpan(open.span)
  const likely = gateway.likelyBoundaries(KV_STORE).map(({ start }) => toKey(start))
  const starts = [...new Set([span.start, ...likely.filter((key) => holds(span, key))])].sort()
  const walk = async (key: string, end: string): Promise<v1.SnapshotLocation[]> => {
    const body = v1.SnapshotLocate.encode({ key: keyBytes(key), open }).finish()
    const location = v1.SnapshotLocation.decode(await caller.read(key, KvQuery.locateSnapshot, body))
    const next = toSpan(location.boundary).end
    return next < end ? [location, ...(await walk(next, end))] : [location]
  }
  return (await Promise.all(starts.map((key, at) => walk(key, starts[at + 1] ?? span.end)))).flat()
}

interface Attempt {
  readonly id: string
  readonly open: v1.OpenSnapshotRequest.$Properties
  readonly holdMs: number
  readonly stores: readonly StoreId[]
}

async function holdAndConfirm(
  attempt: Attempt,
  caller: Caller,
  { gateway, timers }: TakeSnapshotDeps,
): Promise<string> {
  const { id, open, holdMs, stores } = attempt
  const askAll = (kind: number, body: Uint8Array) =>
    Promise.all(stores.map(async (store) => ({ store, reply: await askStore(gateway, store, kind, body) })))
  const hold = async () => {
    const replies = await askAll(KvQuery.holdSnapshot, v1.SnapshotHold.encode({ id, open, holdMs }).finish())
    const held = replies.map(({ store, reply }) => ({ store, held: v1.SnapshotHeld.decode(reply) }))
    const ranges = held
      .flatMap(({ store, held: { boundaries } }) => boundaries.map((boundary) => ({ ...toSpan(boundary), store })))
      .sort((a, b) => compareText(a.start, b.start))
    const parts = clip(ranges, toSpan(open.span))
    if (!parts[0] || !tiles(parts, toSpan(open.span)))
      throw new KvError('TryLater', 'a range or its leader is changing')
    const answers = held.map((one) => one.held)
    return { parts, store: parts[0].store, committed: await committedAmong(answers, ranges, caller) }
  }
  const { parts, store, committed } = await within(timers, holdMs, hold())
  const confirm = v1.SnapshotConfirm.encode({
    id,
    parts: parts.map((part) => ({ span: toBoundary(part), store: part.store })),
    committed: committed.map(decisionToWire),
  })
  await within(timers, CONFIRM_TIMEOUT_MS, askAll(KvQuery.confirmSnapshot, confirm.finish()))
  return snapshotName(id, store)
}

/** The transactions with an intent in the views that had committed at one instant during this call. */
async function committedAmong(held: v1.SnapshotHeld[], ranges: readonly Span[], caller: Caller): Promise<Decision[]> {
  const ids = new Map(held.flatMap(({ intents }) => intents.map(toTxnId)).map((id) => [txnName(id), id]))
  const committed = held.flatMap((one) => one.committed.map(toDecision)).filter(({ id }) => ids.has(txnName(id)))
  const decisionOf = async (id: TxnId): Promise<Decision> => {
    const reply = await caller.read(id.home, KvQuery.decision, v1.TxnId.encode(txnIdToWire(id)).finish())
    return toDecision(v1.TxnDecision.decode(reply))
  }
  // The other home ranges are not paused. A commit is final, so a round that finds none shows the state at its start.
  let undecided = [...ids.values()].filter(({ home }) => !ranges.some((range) => holds(range, home)))
  while (undecided.length > 0) {
    const decisions = await Promise.all(undecided.map(decisionOf))
    const found = decisions.filter(({ revision }) => revision > 0)
    if (found.length === 0) break
    committed.push(...found)
    undecided = decisions.filter(({ revision }) => revision === 0).map(({ id }) => id)
  }
  return committed
}

function within<T>(timers: Timers, timeoutMs: number, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = timers.after(timeoutMs, () => reject(new KvError('TryLater', 'a range or node answered too slowly')))
    void work.then(resolve, reject).finally(cancel)
  })
}

const cannotOpen = (cause: KvError): KvError =>
  new KvError('TryLater', `cannot open a snapshot: ${cause.message}`, { cause })
