/**
 * Detects that a peer's process has probably ended, because its Raft stream to this node has closed, and this node's link to it has closed and
 * could not be opened again. The link alone would not do: a message that was still in flight on the stream would make a follower trust the peer again.
 *
 * Only stores that have declared that they hold no leases are reported, because the followers of the others must wait for those.
 */
import { parseStoreId, type StoreId } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'

export interface PeerClosuresDeps {
  onClosed(service: string, store: StoreId): void
}

interface IncomingStream {
  readonly store: StoreId
  readonly service: string
  readonly holdsNoLeases: boolean
  isOpen: boolean
}

export class PeerClosures {
  readonly #deps: PeerClosuresDeps
  /** The latest stream from each store. An earlier one may be from an earlier process, with other settings. */
  readonly #streams = new Map<StoreId, IncomingStream>()
  /** When each link was lost. */
  readonly #lostLinks = new Map<StoreId, number>()

  constructor(deps: PeerClosuresDeps) {
    this.#deps = deps
  }

  /**
   * A Raft stream has opened with this handshake.
   * @returns the function to call when it has closed
   */
  opened({ stores }: v1.HelloRequest): () => void {
    const streams = (stores ?? []).flatMap(({ id, name, holdsNoLeases }): IncomingStream[] => {
      const store = parseStoreId(id ?? '')
      return store && name ? [{ store, service: name, holdsNoLeases: holdsNoLeases ?? false, isOpen: true }] : []
    })
    for (const stream of streams) this.#streams.set(stream.store, stream)
    return () => {
      for (const stream of streams) {
        stream.isOpen = false
        if (this.#lostLinks.has(stream.store)) this.#report(stream.store)
      }
    }
  }

  linkUp(store: StoreId): void {
    this.#lostLinks.delete(store)
  }

  /** The link has closed, and the store's process has not answered a new handshake. */
  linkLost(store: StoreId, nowMs: number): void {
    this.#lostLinks.set(store, nowMs)
    this.#report(store)
  }

  /** Infinity unless the link is lost. */
  linkLostMs(store: StoreId): number {
    return this.#lostLinks.get(store) ?? Infinity
  }

  #report(store: StoreId): void {
    const stream = this.#streams.get(store)
    if (!stream || stream.isOpen) return
    this.#streams.delete(store)
    if (stream.holdsNoLeases) this.#deps.onClosed(stream.service, store)
  }
}
