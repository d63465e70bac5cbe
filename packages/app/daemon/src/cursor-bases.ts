/** Keeps the watch cursors that short event IDs refer to, in the memory of a few nodes. They are not replicated state. */
import { createHash } from 'node:crypto'
import { type HostId, KvError, limits, type StoreId, type Timers, toKvError, withTimeout } from '@base-kv/base'
import type { CursorBases } from '@base-kv/http'
import { KV_STORE, KvQuery } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import type { Gateway } from '@base-kv/server'

const COPIES = 3
const HASH_BYTES = 16
const ANSWER_WITHIN_MS = 2_000
const NOTHING = new Uint8Array(0)

const hashOf = (cursor: Uint8Array): Buffer => createHash('sha256').update(cursor).digest().subarray(0, HASH_BYTES)
const nameOf = (hash: Uint8Array): string => hash.toHex()

/** Makes this node keep bases, up to `bytesMax`. It evicts replaced ones first, and then those stored longest ago. */
export function serveCursorBases(gateway: Pick<Gateway, 'addStoreQuery'>, bytesMax = 16 * 1024 * 1024): void {
  const current = new Map<string, Uint8Array>()
  const replaced = new Map<string, Uint8Array>()
  let bytes = 0
  const take = (name: string): Uint8Array | undefined => {
    const cursor = current.get(name) ?? replaced.get(name)
    if (current.delete(name) || replaced.delete(name)) bytes -= cursor?.length ?? 0
    return cursor
  }
  const put = (into: Map<string, Uint8Array>, name: string, cursor: Uint8Array): void => {
    take(name)
    into.set(name, cursor)
    bytes += cursor.length
  }
  gateway.addStoreQuery(KV_STORE, KvQuery.keepCursorBase, (body) => {
    const { cursor, replaces } = v1.KeepCursorBase.decode(body)
    const previous = take(nameOf(replaces))
    if (previous) put(replaced, nameOf(replaces), previous)
    // A view would keep its whole frame in memory.
    put(current, nameOf(hashOf(cursor)), new Uint8Array(cursor))
    for (const bases of [replaced, current]) {
      for (const name of bases.keys()) {
        if (bytes <= bytesMax) break
        take(name)
      }
    }
    return NOTHING
  })
  gateway.addStoreQuery(KV_STORE, KvQuery.findCursorBase, (hash) => {
    const name = nameOf(hash)
    return current.get(name) ?? replaced.get(name) ?? NOTHING
  })
}

interface LiveStore {
  readonly id: StoreId
  readonly host: HostId
}

export interface ClusterCursorBasesDeps {
  readonly gateway: Pick<Gateway, 'queryAt'>
  readonly timers: Timers
  /** Of kv.store. */
  liveStores(): readonly LiveStore[]
}

export class ClusterCursorBases implements CursorBases {
  readonly #host: HostId
  readonly #deps: ClusterCursorBasesDeps

  constructor({ host }: { readonly host: HostId }, deps: ClusterCursorBasesDeps) {
    this.#host = host
    this.#deps = deps
  }

  async keep(cursor: Uint8Array, replaces: Uint8Array = NOTHING): Promise<Uint8Array | null> {
    if (cursor.length > limits.requestBytesMax) return null
    const stores = this.#stores()
    const body = v1.KeepCursorBase.encode({ cursor, replaces }).finish()
    const holders = stores.slice(0, COPIES)
    const needed = Math.min(2, stores.length)
    // A holder that has stalled must not delay the watch.
    return new Promise((resolve) => {
      let kept = 0
      const asked = holders.map(async (store) => {
        const answer = await this.#ask(store, KvQuery.keepCursorBase, body)
        if (!(answer instanceof KvError) && ++kept === needed) resolve(hashOf(cursor))
      })
      void Promise.all(asked).then(() => resolve(null))
    })
  }

  find(hash: Uint8Array): Promise<Uint8Array | null> {
    const stores = this.#stores()
    return new Promise((resolve, reject) => {
      let isCertain = stores.length > 0
      const asked = stores.map(async (store) => {
        const answer = await this.#ask(store, KvQuery.findCursorBase, hash)
        if (answer instanceof KvError) isCertain = false
        else if (answer.length > 0) resolve(answer)
      })
      void Promise.all(asked).then(() =>
        isCertain
          ? resolve(null)
          : reject(new KvError('TryLater', "a node that may have the event ID's cursor did not answer")),
      )
    })
  }

  /** In a ring that begins at this node, so that all nodes hold similar shares. */
  #stores(): LiveStore[] {
    const stores = this.#deps.liveStores().toSorted((a, b) => (a.host < b.host ? -1 : 1))
    return [...stores.filter(({ host }) => host >= this.#host), ...stores.filter(({ host }) => host < this.#host)]
  }

  async #ask({ id }: LiveStore, kind: number, body: Uint8Array): Promise<Uint8Array | KvError> {
    const { gateway, timers } = this.#deps
    const query = { store: KV_STORE, key: NOTHING, write: false, kind, consistency: v1.Consistency.STALE, body }
    const asked = new Promise<Uint8Array | KvError>((resolve) =>
      gateway.queryAt(id, query, (error, reply = NOTHING) => resolve(error ?? reply)),
    ).catch(toKvError)
    const answer = await withTimeout(timers, ANSWER_WITHIN_MS, asked)
    return answer ?? new KvError('Unreachable', `store ${id} did not answer`)
  }
}
