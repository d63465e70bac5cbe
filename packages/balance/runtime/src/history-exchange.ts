/** Sends this controller's history report when it changes, and keeps the reports of the other controllers. */
import type { Clock, StoreId } from '@base-kv/base'
import { type Landscape, MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import { decodeReport, encodeReport, type HistoryReport, withSendTime } from './shared-history.ts'

/** Limits the gossip traffic of a report that keeps changing. */
const BYTES_PER_MS = 8

/** Enough that a partitioned or restarted one is outvoted. */
const WITNESSES = 5

interface ExchangeDeps {
  readonly clock: Clock
  readonly publish?: (report: string) => void
}

export class HistoryExchange {
  readonly #deps: ExchangeDeps
  readonly #received = new Map<StoreId, { readonly text: string; readonly report: HistoryReport | null }>()
  #sent = { encoded: '', hosts: '', nextMs: Number.NEGATIVE_INFINITY }

  constructor(deps: ExchangeDeps) {
    this.#deps = deps
  }

  /**
   * @param onLost receives the last report of each store that has disappeared or restarted
   * @returns whether any report is new
   */
  receive(texts: ReadonlyMap<StoreId, string>, onLost: (store: StoreId, report: HistoryReport) => void): boolean {
    const gone = [...this.#received].filter(([store]) => !texts.has(store))
    for (const [store, { report }] of gone) {
      this.#received.delete(store)
      if (report) onLost(store, report)
    }
    const changed = [...texts].filter(([store, text]) => this.#received.get(store)?.text !== text)
    const nowMs = this.#deps.clock.monotonicMs()
    for (const [store, text] of changed) {
      const before = this.#received.get(store)?.report
      const report = decodeReport(text, nowMs)
      this.#received.set(store, { text, report })
      if (before && before.run !== report?.run) onLost(store, before)
    }
    return changed.length > 0
  }

  /** The reports of the live stores, in ID order. */
  reports({ stores }: Landscape, local: StoreId, own: HistoryReport): Map<StoreId, HistoryReport> {
    const reports = new Map<StoreId, HistoryReport>()
    for (const { id } of stores) {
      const report = id === local ? own : this.#received.get(id)?.report
      if (report) reports.set(id, report)
    }
    return reports.set(local, own)
  }

  /**
   * Whether the local store publishes its observations of the other stores. Only the few that have run longest do, on
   * different machines if possible.
   * @param run when the local controller started, by the wall clock
   */
  isWitness({ stores }: Landscape, local: StoreId, run: number): boolean {
    if (stores.length <= WITNESSES) return true
    const runOf = (id: StoreId): number =>
      id === local ? run : (this.#received.get(id)?.report?.run ?? Number.MAX_VALUE)
    const perMachine = new Map<string, number>()
    const ranked = stores
      .toSorted((a, b) => runOf(a.id) - runOf(b.id))
      .map(({ id, attributes: { [MACHINE_ATTRIBUTE]: machine = id } }) => {
        const rank = perMachine.get(machine) ?? 0
        perMachine.set(machine, rank + 1)
        return { id, rank }
      })
    return ranked.sort((a, b) => a.rank - b.rank).findIndex(({ id }) => id === local) < WITNESSES
  }

  /** @returns when to call again, if the rate limit held the report back */
  publish(report: HistoryReport, { stores }: Landscape): number | null {
    const { clock, publish } = this.#deps
    if (publish === undefined) return null
    const encoded = encodeReport(report)
    const hosts = stores.map(({ host }) => host).join()
    if (encoded === this.#sent.encoded && hosts === this.#sent.hosts) return null
    const nowMs = clock.monotonicMs()
    if (nowMs < this.#sent.nextMs) return this.#sent.nextMs - nowMs
    this.#sent = { encoded, hosts, nextMs: nowMs + Math.ceil(encoded.length / BYTES_PER_MS) }
    publish(withSendTime(encoded, nowMs))
    return null
  }
}
