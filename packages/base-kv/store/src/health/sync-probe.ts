/** Measures how long the store's disk takes to sync. If no range writes, it syncs a record of its own now and then. */
import { impairmentLimits } from '@base-kv/landscape'
import { isSlowSyncUnconfirmed, sustainedSyncMs } from '@base-kv/range'
import type { StoreContext } from '../store-context.ts'

/** A disk that has been idle for this long is probed at the next tick. An idle store ticks every ten seconds. */
const IDLE_MS = 8_000

export class SyncProbe {
  readonly #context: StoreContext
  /** When each probe in progress began, oldest first. */
  readonly #pendingSinceMs: number[] = []
  #syncs = 0
  #idleSinceMs: number

  constructor(context: StoreContext) {
    this.#context = context
    this.#idleSinceMs = context.deps.clock.monotonicMs()
  }

  /** The sync time that the store publishes. */
  get syncMs(): number {
    const nowMs = this.#context.deps.clock.monotonicMs()
    return sustainedSyncMs(this.#context.deps, nowMs, nowMs - (this.#pendingSinceMs[0] ?? nowMs))
  }

  tick(nowMs: number): void {
    const { log } = this.#context.storage
    if (log.busySinceMs !== null || this.#pendingSinceMs.length > 0) return
    const syncs = log.stats.flushes
    if (syncs !== this.#syncs) [this.#syncs, this.#idleSinceMs] = [syncs, nowMs]
    if (nowMs - this.#idleSinceMs >= IDLE_MS || isSlowSyncUnconfirmed(this.#context.storage)) void this.run()
  }

  /** Resolves when `syncMs` reflects a sync that began after this call, or at once if the disk is known to be stalled. */
  async run(): Promise<void> {
    const [oldestMs = Number.POSITIVE_INFINITY] = this.#pendingSinceMs
    if (this.#context.deps.clock.monotonicMs() - oldestMs >= impairmentLimits.stalledMs) return
    await this.#sync()
    if (isSlowSyncUnconfirmed(this.#context.storage)) await this.#sync()
  }

  /**
   * Resolves when the applied data has been synced, or at once if it is known to be stalled. A store whose flushes hang
   * still acknowledges entries, but can neither split a range nor install a snapshot.
   */
  async runOnData(): Promise<void> {
    const { storage, deps, closed } = this.#context
    const busyMs = deps.clock.monotonicMs() - (storage.data.busySinceMs ?? Number.POSITIVE_INFINITY)
    if (!closed && !storage.space.low && busyMs < impairmentLimits.stalledMs) await storage.data.probe().catch(() => {})
  }

  async #sync(): Promise<void> {
    const { storage, deps, closed } = this.#context
    // A write to a full disk would end a process that can still serve reads.
    if (closed || storage.space.low) return
    this.#pendingSinceMs.push(deps.clock.monotonicMs())
    // A failed write stops the process by itself.
    await storage.log.probe().catch(() => {})
    this.#pendingSinceMs.shift()
    this.#syncs = storage.log.stats.flushes
    this.#idleSinceMs = deps.clock.monotonicMs()
  }
}
