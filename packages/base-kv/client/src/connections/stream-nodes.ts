/**
 * Chooses the node for each call of a watch or lock wait. A node that is cut off from the cluster still answers the client,
 * and names no leader or a stale one, so the router alone would return to it for ever.
 */
import type { Timers } from '@base-kv/base'
import { onAbort } from '../abort.ts'
import type { Node } from './node.ts'
import type { Router } from '../routing/router.ts'

/** The time for other nodes to accept a connection and report their routes. */
const DIAL_WAIT_MS = 250

export interface StreamNodesDeps {
  readonly router: Router
  readonly timers: Timers
}

export class StreamNodes {
  readonly #key: Uint8Array | null
  readonly #deps: StreamNodesDeps
  /** The nodes that have failed the stream since it was last served, the earliest first. */
  readonly #failed = new Set<Node>()
  #cancelMove = (): void => {}

  /** @param key the stream prefers the leader of its range */
  constructor(key: Uint8Array | null, deps: StreamNodesDeps) {
    this.#key = key
    this.#deps = deps
  }

  /** The node for `call`. If only failed ones are connected, the call is aborted as soon as another is. */
  choose(preferred: Node, call: AbortController): Node {
    onAbort(call.signal, () => this.#cancelMove())
    if (!this.#failed.has(preferred)) return preferred
    const untried = this.#untried().find(isOpen)
    if (untried) return untried
    const node = [...this.#failed].find(isOpen) ?? preferred
    this.leave(node, call)
    return node
  }

  served(): void {
    this.#cancelMove()
    if (this.#failed.size > 0) this.#failed.clear()
  }

  failed(node: Node): void {
    this.#failed.delete(node)
    this.#failed.add(node)
  }

  /** For a node that cannot serve all of the stream. Each other node is tried once, because the fault may be the range's. */
  leave(node: Node, call: AbortController): void {
    this.#move(node, call, isOpen)
  }

  /** For a node that is silent. It may only be busy, so it is left only for the range's leader. */
  leaveForLeader(node: Node, call: AbortController): void {
    const { router } = this.#deps
    this.#move(node, call, (other) => {
      const route = router.routeOf(this.#key)
      return isOpen(other) && route !== undefined && router.leaderAddress(route) === other.address
    })
  }

  /** Dials the untried nodes, and aborts the call if one of them is better. */
  #move(node: Node, call: AbortController, isBetter: (other: Node) => boolean): void {
    const { router, timers } = this.#deps
    if (call.signal.aborted) return
    this.#cancelMove()
    this.failed(node)
    const untried = this.#untried()
    if (untried.some(isBetter)) return call.abort()
    for (const other of untried) other.dial({ ignoreBackoff: false })
    router.refresh()
    const check = (): void => {
      if (untried.some(isBetter)) call.abort()
      else if (untried.some(({ state }) => state === 'connecting')) this.#cancelMove = timers.after(DIAL_WAIT_MS, check)
    }
    if (untried.length > 0) this.#cancelMove = timers.after(DIAL_WAIT_MS, check)
  }

  #untried(): Node[] {
    return this.#deps.router.knownNodes().filter((node) => !this.#failed.has(node))
  }
}

const isOpen = ({ state }: Node): boolean => state === 'open'
