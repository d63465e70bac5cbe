/** A node's read snapshots. It serves the calls of any client, and passes each on to the store that holds the view. */
import { KvError, limits, type StoreId, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import type { Deadline, Gateway, GatewayRequest } from '@base-kv/server'
import { checkKey, decodeRequest, EMPTY, KV_STORE, KvQuery, outside } from '../kv-commands.ts'
import type { KvReplica } from '../kv-replica.ts'
import { holds, type Span, toSpan } from '../spans.ts'
import { uncommitted } from '../txn/txn-table.ts'
import type { Answer } from '../waiters.ts'
import { OpenSnapshots, RENEWAL_INTERVAL_MS, type Snapshot } from './open-snapshots.ts'
import type { PinnedPartDeps } from './pinned-part.ts'
import { SnapshotHolder, type SnapshotStore } from './snapshot-holder.ts'
import { askStore, decisionToWire, parseSnapshotName, toTxnId } from './snapshot-wire.ts'
import { takeSnapshot } from './take-snapshot.ts'

export interface SnapshotsDeps extends PinnedPartDeps {
  readonly timers: Timers
}

interface Started {
  readonly gateway: Gateway
  readonly self: StoreId
  readonly holder: SnapshotHolder
}

type Consumer = GatewayRequest['consumer']

type Call = Pick<v1.SnapshotCall, 'id' | 'scan' | 'relay' | 'isRead'>

export class Snapshots {
  readonly #deps: SnapshotsDeps
  readonly #open: OpenSnapshots
  #started: Started | null = null

  constructor(options: { readonly memoryBytesMax: number }, deps: SnapshotsDeps) {
    this.#deps = deps
    this.#open = new OpenSnapshots(options, deps)
  }

  /** The snapshots of which this node holds views. */
  get size(): number {
    return this.#open.size
  }

  start(gateway: Gateway, store: SnapshotStore): void {
    this.#started = {
      gateway,
      self: store.id,
      holder: new SnapshotHolder({ store, open: this.#open, node: this.#deps }),
    }
    const answer = <T>(kind: number, type: { decode(body: Uint8Array): T }, run: (request: T) => Answer) =>
      gateway.addStoreQuery(KV_STORE, kind, (body) => run(decodeRequest(() => type.decode(body))))
    answer(KvQuery.holdSnapshot, v1.SnapshotHold, (request) => this.#running.holder.hold(request))
    answer(KvQuery.confirmSnapshot, v1.SnapshotConfirm, (request) => this.#running.holder.confirm(request))
    answer(KvQuery.readSnapshot, v1.SnapshotCall, (call) => this.#read(call))
    answer(KvQuery.renewSnapshot, v1.SnapshotCall, async (call) => this.#renew(call))
    answer(KvQuery.closeSnapshot, v1.SnapshotCall, async (call) => this.#close(call))
  }

  stop(): void {
    this.#started = null
    this.#open.endAll('its node has stopped')
  }

  /** Call it every second. */
  sweep(): void {
    this.#open.sweep()
  }

  /**
   * Answers `locateSnapshot` and `decision` at a range.
   * @throws KvError
   */
  query(kind: number, body: Uint8Array, reader: RangeReader, replica: KvReplica | null): Uint8Array {
    if (kind === KvQuery.locateSnapshot) {
      const request = decodeRequest(() => v1.SnapshotLocate.decode(body))
      return this.#running.holder.locate(request, reader, replica)
    }
    const id = toTxnId(decodeRequest(() => v1.TxnId.decode(body)))
    if (!holds(toSpan(reader.boundary), id.home)) throw outside()
    return v1.TxnDecision.encode(decisionToWire(replica?.state.txns.decision(id) ?? uncommitted(id))).finish()
  }

  /**
   * @returns the snapshot's name
   * @throws KvError
   */
  async open({ span, maxAgeMs }: v1.OpenSnapshotRequest, deadline: Deadline): Promise<string> {
    const { start, end } = toSpan(span)
    if (start >= end) throw new KvError('BadRequest', 'the span of the snapshot is empty')
    for (const bound of [span?.start, span?.end]) {
      // A span that ends with the longest key has a bound of one byte more.
      const tooLong = bound && bound.length > limits.keyBytesMax + 1 && checkKey(bound)
      if (tooLong) throw tooLong
    }
    if (maxAgeMs > limits.snapshotAgeCeilingMs)
      throw new KvError('BadRequest', `a maximum age of ${maxAgeMs} ms is over the limit of 24 hours`)
    const open = { span: span ?? {}, maxAgeMs: maxAgeMs || limits.snapshotAgeMaxMs }
    const { clock, timers } = this.#deps
    return takeSnapshot(open, deadline, { gateway: this.#running.gateway, clock, timers })
  }

  /**
   * One page, as for a plain scan.
   * @throws KvError
   */
  async page(name: string, scan: v1.ScanRequest.$Properties, consumer?: Consumer): Promise<Uint8Array> {
    return this.#send(name, KvQuery.readSnapshot, scan, consumer)
  }

  /** @throws KvError */
  async renew(name: string): Promise<Uint8Array> {
    return this.#send(name, KvQuery.renewSnapshot)
  }

  /**
   * Succeeds also if the snapshot has ended.
   * @throws KvError
   */
  async close(name: string): Promise<Uint8Array> {
    return this.#send(name, KvQuery.closeSnapshot)
  }

  get #running(): Started {
    if (!this.#started) throw new KvError('TryLater', 'the node is starting or stopping')
    return this.#started
  }

  /** Every store of a snapshot can relay a call, so this node does if it is one. */
  #send(
    name: string,
    kind: number,
    scan: v1.ScanRequest.$Properties | null = null,
    consumer?: Consumer,
  ): Promise<Uint8Array> {
    const { id, store } = parseSnapshotName(name)
    return this.#ask(this.#open.find(id) ? this.#running.self : store, kind, { id, scan, relay: true }, consumer)
  }

  async #ask(
    store: StoreId,
    kind: number,
    call: v1.SnapshotCall.$Properties,
    consumer?: Consumer,
  ): Promise<Uint8Array> {
    try {
      return await askStore(this.#running.gateway, store, kind, v1.SnapshotCall.encode(call).finish(), consumer)
    } catch (cause) {
      if (toKvError(cause).code !== 'Unreachable') throw cause
      throw new KvError('TryLater', `a node that holds part of the snapshot is unreachable (store ${store})`, {
        hint: 'if that node has stopped, the snapshot is lost: open a new one',
        cause,
      })
    }
  }

  /** @throws KvError HistoryLost */
  #confirmed(id: string): Snapshot {
    const snapshot = this.#open.find(id)
    if (!snapshot || snapshot.parts.length === 0) throw this.#open.lost(id)
    return snapshot
  }

  /** A get is answered synchronously, because the gateway lets only a few asynchronous queries run at a time. */
  #read({ id, scan: wire, relay }: Call): Answer {
    const snapshot = this.#confirmed(id)
    const { parts, pinned } = snapshot
    const scan = wire as v1.ScanRequest
    const asked = toSpan(scan)
    if (asked.start >= asked.end) return EMPTY
    if (asked.start < (parts[0]?.start ?? '') || asked.end > (parts.at(-1)?.end ?? '')) {
      throw new KvError('BadRequest', 'the keys are outside the span of the snapshot', {
        hint: 'read within the prefix or span that it was opened with',
      })
    }
    if (this.#deps.clock.monotonicMs() - snapshot.readMs >= RENEWAL_INTERVAL_MS)
      this.#renew({ id, relay: true, isRead: true })
    const comesFirst = (span: Span): boolean =>
      scan.reverse ? span.start < asked.end && asked.end <= span.end : holds(span, asked.start)
    const own = pinned.find(({ span }) => comesFirst(span))
    if (!own) {
      const part = relay && parts.find(comesFirst)
      if (!part) throw this.#open.lost(id)
      return this.#ask(part.store, KvQuery.readSnapshot, { id, scan })
    }
    const fail = (thrown: unknown): never => {
      const error = toKvError(thrown)
      // A view that has failed stays failed.
      if (error.retry) this.#open.end(snapshot, error.message)
      throw snapshot.ending === null ? error : this.#open.lost(id)
    }
    try {
      const page = own.page(scan)
      // A view that was closed meanwhile may have left out keys.
      return page instanceof Promise
        ? page.then((bytes) => (snapshot.ending === null ? bytes : fail(this.#open.lost(id))), fail)
        : page
    } catch (thrown) {
      return fail(thrown)
    }
  }

  #renew({ id, relay, isRead }: Call): Uint8Array {
    const snapshot = this.#confirmed(id)
    snapshot.renewedMs = this.#deps.clock.monotonicMs()
    if (isRead) snapshot.readMs = snapshot.renewedMs
    if (relay) this.#tellOthers(snapshot, KvQuery.renewSnapshot, isRead)
    return EMPTY
  }

  #close({ id, relay }: Call): Uint8Array {
    const snapshot = this.#open.find(id)
    if (snapshot) this.#open.end(snapshot, 'it was closed')
    if (snapshot && relay) this.#tellOthers(snapshot, KvQuery.closeSnapshot)
    return EMPTY
  }

  /** Best effort: a store that is not renewed ends its part, which a read of those keys then reports. */
  #tellOthers({ id, parts }: Snapshot, kind: number, isRead = false): void {
    for (const store of new Set(parts.map((part) => part.store)))
      if (store !== this.#started?.self) this.#ask(store, kind, { id, isRead }).catch(() => {})
  }
}
