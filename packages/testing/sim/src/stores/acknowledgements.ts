/**
 * Checks that a follower acknowledges only entries that it has passed to its log. A false acknowledgement loses a write
 * only after two further faults, which few runs have.
 */
import type { RangeId, StoreId } from '@base-kv/base'
import { MessageType } from '@base-kv/raft'
import type { Storage } from '@base-kv/storage'
import { isIncomingRaft, type Store } from '@base-kv/store'
import { must } from '../checkers/violation.ts'
import { observe } from './observe.ts'
import { shortStore } from './store-names.ts'

export class Acknowledgements {
  /** By store and range: the highest index that the log has ever had. */
  readonly #written = new Map<string, number>()
  /** Stores on real files are not watched. */
  readonly #watched = new Set<StoreId>()
  #violation: string | null = null

  watchLog(storage: Storage): void {
    this.#watched.add(storage.identity.store)
    const note = (range: RangeId, index = 0): void => {
      const name = `${storage.identity.store} ${range}`
      if (index > (this.#written.get(name) ?? 0)) this.#written.set(name, index)
    }
    for (const { range, lastIndex } of storage.found) note(range, lastIndex)
    observe(storage.log, 'append', (_none, range, { entries }) => note(range, entries?.at(-1)?.index))
    observe(storage, 'install', (_done, range, { snapshot }) => note(range, snapshot.index))
  }

  watchMessages(store: Store): void {
    observe(store, 'handleFrame', (_none, messages) => {
      for (const one of messages) {
        if (!isIncomingRaft(one) || one.type !== MessageType.appendResponse || one.reject) continue
        // The log of a new range begins after index 1.
        const written = this.#written.get(`${one.from.store} ${one.range}`) ?? 1
        if (one.index <= written || !this.#watched.has(one.from.store)) continue
        this.#violation ??= `${shortStore(one.from.store)} acknowledges entry ${one.index} of ${one.range}, and has written ${written}`
      }
    })
  }

  /** After each event, because the RPC layer would catch an exception in `handleFrame`. */
  check(): void {
    must('acknowledged is written', this.#violation === null, () => String(this.#violation))
  }
}
