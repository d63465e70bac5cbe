/** A leader's part in opening a snapshot: it pins views of its ranges, under the same hold as for a backup. */
import { randomUUID } from 'node:crypto'
import { KvError, type StoreId, storeId, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { BackupHold, Range, RangeReader } from '@base-kv/range'
import { EMPTY, outside } from '../kv-commands.ts'
import { KvCoprocessor } from '../kv-coprocessor.ts'
import type { KvReplica } from '../kv-replica.ts'
import { clip, holds, overlaps, toBoundary, toKey, toSpan } from '../spans.ts'
import { txnName } from '../txn/txn-table.ts'
import type { OpenSnapshots, Snapshot } from './open-snapshots.ts'
import { PauseBudget } from './pause-budget.ts'
import { PinnedPart, type PinnedPartDeps } from './pinned-part.ts'
import { decisionToWire, noRoom, snapshotName, toDecision, txnIdToWire } from './snapshot-wire.ts'

export interface SnapshotStore {
  readonly id: StoreId
  readonly ranges: Iterable<Range>
  rangeOf(key: Uint8Array): object | undefined
}

export interface SnapshotHolderDeps {
  readonly store: SnapshotStore
  readonly open: OpenSnapshots
  readonly node: PinnedPartDeps & { readonly timers: Timers }
}

export class SnapshotHolder {
  readonly #deps: SnapshotHolderDeps
  readonly #budgets = new WeakMap<object, PauseBudget>()
  readonly #holds = new WeakMap<Snapshot, readonly BackupHold[]>()

  constructor(deps: SnapshotHolderDeps) {
    this.#deps = deps
  }

  /** Runs in a linearizable read. A span that lies in this range, and has no key locked for writing, is pinned at once. */
  locate({ key, open: request }: v1.SnapshotLocate, reader: RangeReader, replica: KvReplica | null): Uint8Array {
    const { store, open, node } = this.#deps
    const { boundary } = reader
    const own = toSpan(boundary)
    const span = toSpan(request?.span)
    const maxAgeMs = request?.maxAgeMs ?? 0
    if (!holds(own, toKey(key))) throw outside()
    const refusal = open.refusal(maxAgeMs)
    const location = { store: store.id, boundary, refusal }
    const holdsAll = toKey(key) === span.start && span.end <= own.end
    if (refusal || !holdsAll || replica?.state.txns.blocksScan(span)) {
      const waitMs = this.#budgetOf(store.rangeOf(key) ?? {}).waitMs(node.clock.monotonicMs())
      return v1.SnapshotLocation.encode({ ...location, waitMs }).finish()
    }
    // The leader chooses the ID, so that a repeated query cannot give it to a second instant.
    const part = new PinnedPart(span, reader.readView(), replica, node)
    const snapshot = open.add(randomUUID(), maxAgeMs)
    snapshot.pinned.push(part)
    snapshot.parts = [{ ...span, store: store.id }]
    return v1.SnapshotLocation.encode({ ...location, snapshot: snapshotName(snapshot.id, store.id) }).finish()
  }

  /** @throws KvError TryLater */
  async hold({ id, open: request, holdMs }: v1.SnapshotHold): Promise<Uint8Array> {
    const { store, open, node } = this.#deps
    const span = toSpan(request?.span)
    const maxAgeMs = request?.maxAgeMs ?? 0
    const ranges = [...store.ranges].filter(
      (one) => one.isLeader && one.boundary && overlaps(toSpan(one.boundary), span),
    )
    const refusal = open.refusal(maxAgeMs)
    if (refusal) throw noRoom(refusal)
    if (ranges.some((range) => this.#budgetOf(range).waitMs(node.clock.monotonicMs()) > 0))
      throw new KvError('TryLater', 'other snapshots have just paused the writes of a range')

    const snapshot = open.add(id, maxAgeMs)
    const held = ranges.map((range) => ({ hold: range.admin.holdForBackup(), budget: this.#budgetOf(range) }))
    const charged: PauseBudget[] = []
    const cancelLapse = node.timers.after(holdMs, () => open.end(snapshot, 'it was not confirmed in time'))
    snapshot.resume = () => {
      cancelLapse()
      for (const { hold } of held) hold.release()
      for (const budget of charged.splice(0)) budget.end(node.clock.monotonicMs())
    }
    this.#holds.set(
      snapshot,
      held.map(({ hold }) => hold),
    )
    const pins = held.map(async ({ hold, budget }) => {
      const { view, state, coprocessor } = await hold.pin()
      if (snapshot.ending !== null) return view.close().then(() => Promise.reject(tooSlow()))
      // Until now, writers were waiting for the entry in flight anyway.
      budget.begin(node.clock.monotonicMs())
      charged.push(budget)
      const replica = KvCoprocessor.replicaOf(coprocessor)
      const [part = { start: span.start, end: span.start }] = clip([span], toSpan(state.boundary))
      snapshot.pinned.push(new PinnedPart(part, view, replica, node))
      return { boundary: state.boundary, decisions: replica?.state.txns.decisions ?? [] }
    })
    const pinned = await Promise.all(pins).catch((thrown: unknown) => {
      open.end(snapshot, 'a range could not be pinned')
      throw thrown
    })
    return v1.SnapshotHeld.encode({
      boundaries: pinned.map(({ boundary }) => toBoundary(toSpan(boundary))),
      intents: snapshot.pinned.flatMap(({ intents }) => intents.map((intent) => txnIdToWire(intent.id))),
      committed: pinned.flatMap(({ decisions }) =>
        decisions.filter(({ revision }) => revision > 0).map(decisionToWire),
      ),
    }).finish()
  }

  /** @throws KvError TryLater unless every view was still current when this call began */
  async confirm({ id, parts, committed }: v1.SnapshotConfirm): Promise<Uint8Array> {
    const { open } = this.#deps
    const snapshot = open.find(id)
    if (!snapshot) throw tooSlow()
    const proofs = (this.#holds.get(snapshot) ?? []).map((hold) => hold.confirm())
    this.#holds.delete(snapshot)
    snapshot.resume()
    await Promise.all(proofs).catch((thrown: unknown) => {
      open.end(snapshot, 'a range changed before it was confirmed')
      throw thrown
    })
    const decisions = new Map(committed.map(toDecision).map((decision) => [txnName(decision.id), decision]))
    for (const part of snapshot.pinned) part.resolve(decisions)
    snapshot.parts = parts.map(({ span, store }) => ({ ...toSpan(span), store: storeId(store ?? '') }))
    return EMPTY
  }

  #budgetOf(range: object): PauseBudget {
    const budget = this.#budgets.getOrInsertComputed(range, () => new PauseBudget())
    return budget
  }
}

const tooSlow = (): KvError => new KvError('TryLater', 'a range or node answered too slowly')
