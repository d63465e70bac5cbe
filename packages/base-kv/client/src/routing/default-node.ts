/**
 * The node for requests that have no better one: stale reads, and requests whose leader is unknown or not connected. They
 * all use one node, so that they share frames, and so that all of them leave a node that fails one of them.
 */
import type { Node } from '../connections/node.ts'

export class DefaultNode {
  readonly #nodes: ReadonlyMap<string, Node>
  #node: Node | undefined

  /** @param nodes all nodes of the client, by address */
  constructor(nodes: ReadonlyMap<string, Node>) {
    this.#nodes = nodes
  }

  get address(): string | undefined {
    return this.#node?.address
  }

  /** The current node if it is open, or else the first open one. */
  choose(): Node | undefined {
    if (this.#node?.state === 'open') return this.#node
    for (const node of this.#nodes.values()) {
      if (node.state === 'open') return (this.#node = node)
    }
    return undefined
  }

  use(node: Node): void {
    this.#node = node
  }

  /** Call it when a connection is lost, so that the node is not preferred once it has reconnected. */
  forget(node: Node): void {
    if (this.#node === node) this.#node = undefined
  }

  /** Makes another of the `open` nodes the current one, unless it is already. */
  avoid(node: Node, open: readonly Node[]): void {
    if ((this.#node ?? node) === node) this.#node = open.find((other) => other !== node)
  }

  /** Moves on to the next of the `open` nodes. */
  rotate(open: readonly Node[]): void {
    this.#node = open[(open.findIndex((node) => node === this.#node) + 1) % open.length]
  }
}
