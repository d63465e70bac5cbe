/** The requests about a snapshot, which they name by its ID. Any node serves them. */
import { type Boundary, keyAfter, KvError, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { abortable, cancelled } from '../abort.ts'
import type { CallOptions, Consistency } from '../options.ts'
import type { Router } from '../routing/router.ts'
import { type KeyValue, type PageOptions, pipelinedPage, type Scan, scanPages, toKeyValue } from './scan.ts'

export interface SnapshotCallsDeps {
  readonly router: Router
  readonly timeoutMs: number
}

/** Aborted opens go on at the nodes. With this many, a client starts no other, so that they cannot pile up. */
const ABANDONED_MAX = 8
const abandonedOpens = new WeakMap<Router, Set<Promise<unknown>>>()

export class SnapshotCalls {
  readonly #deps: SnapshotCallsDeps

  constructor(deps: SnapshotCallsDeps) {
    this.#deps = deps
  }

  /**
   * @param maxAgeMs 0 for the default
   * @returns the ID
   * @throws KvError
   */
  async open(span: Boundary, maxAgeMs: number, options: CallOptions = {}): Promise<string> {
    const request = v1.OpenSnapshotRequest.encode({ span, maxAgeMs }).finish()
    const { signal } = options
    const abandoned = abandonedOpens.getOrInsertComputed(this.#deps.router, () => new Set())
    // The reply is awaited even after an abort, because only it tells which snapshot to close.
    const abandon = (call: Promise<Uint8Array>): void => {
      const closed: Promise<unknown> = call
        .then((reply) => this.close(v1.SnapshotId.decode(reply).id))
        .catch(() => {})
        .finally(() => abandoned.delete(closed))
      abandoned.add(closed)
    }
    while (abandoned.size >= ABANDONED_MAX) await abortable(Promise.race(abandoned), signal)
    if (signal?.aborted) throw cancelled(signal)
    return v1.SnapshotId.decode(await this.#call('OpenSnapshot', request, span.start, options, abandon)).id
  }

  /**
   * A single read shows one instant by itself, and costs far less than a snapshot.
   * @returns null if the scan needs further reads
   * @throws KvError
   */
  async scanInOneRead(scan: Scan, consistency: Consistency): Promise<KeyValue[] | null> {
    const { router, timeoutMs } = this.#deps
    const { items, next, isLast } = await pipelinedPage(router, scan, { consistency, timeoutMs, signal: undefined })
    const isComplete = isLast || items.length === scan.limit || (items.length === 0 && !next)
    return isComplete ? items.map(toKeyValue) : null
  }

  pages(id: string, scan: Scan, options: CallOptions = {}): AsyncGenerator<KeyValue[], void, undefined> {
    return scanPages(this.#deps.router, scan, this.#reading(id, options))
  }

  async get(id: string, key: Uint8Array, metadata: boolean, options: CallOptions = {}): Promise<KeyValue | undefined> {
    const scan = {
      span: { start: key, end: keyAfter(key) },
      limit: 1,
      flags: { keysOnly: false, reverse: false, metadata },
    }
    const [item] = (await pipelinedPage(this.#deps.router, scan, this.#reading(id, options))).items
    return item && toKeyValue(item)
  }

  async renew(id: string): Promise<void> {
    await this.#call('RenewSnapshot', v1.SnapshotId.encode({ id }).finish(), null, {})
  }

  async close(id: string, options: CallOptions = {}): Promise<void> {
    await this.#call('CloseSnapshot', v1.SnapshotId.encode({ id }).finish(), null, options)
  }

  #reading(id: string, { timeoutMs = this.#deps.timeoutMs, signal }: CallOptions): PageOptions {
    return { timeoutMs, signal, consistency: 'linearizable', snapshot: id }
  }

  async #call(
    method: string,
    request: Uint8Array,
    key: Uint8Array | null,
    options: CallOptions,
    onAbandoned?: (call: Promise<Uint8Array>) => void,
  ): Promise<Uint8Array> {
    const { router } = this.#deps
    const { timeoutMs = this.#deps.timeoutMs, signal } = options
    const sinceMs = router.nowMs
    const leftMs = (): number => Math.max(1, sinceMs + timeoutMs - router.nowMs)
    for (let refusal: KvError | undefined; ;) {
      // Renewals and closes do not wait. The nodes' limit on open snapshots bounds their number.
      const release = method === 'OpenSnapshot' ? await router.enterRange(key, leftMs(), signal) : () => {}
      using _ = { [Symbol.dispose]: release }
      const node = await abortable(router.reach(key, false, leftMs()), signal)
      const call = node.unary(`/basekv.v1.KV/${method}`, request, leftMs())
      const answered = router.whileLeading(node, key, call).catch(toKvError)
      const reply = await abortable(answered, signal).catch((thrown: unknown) => {
        onAbandoned?.(call)
        throw thrown
      })
      if (!(reply instanceof KvError)) return reply
      // The pause must leave room for the scans of the open snapshots, whose end this call may be waiting for.
      release()
      // A node that was left for a new leader may still answer.
      onAbandoned?.(call)
      // These calls change no keys, so their outcome is never unknown. An earlier refusal explains more than a timeout.
      const isSilent = reply.code === 'DeadlineExceeded' || reply.code === 'OutcomeUnknown'
      refusal = isSilent
        ? (refusal ?? new KvError('TryLater', `no answer about the snapshot: ${reply.message}`))
        : reply
      await abortable(router.pauseAfter(refusal, sinceMs, timeoutMs), signal)
    }
  }
}
