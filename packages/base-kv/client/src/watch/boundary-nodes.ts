/** Finds a node for a watch with boundaries. A node before release 0.3.0 ignores the request for them. */
import { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { Node } from '../connections/node.ts'
import type { Router } from '../routing/router.ts'

const HINT = 'install release 0.3.0 or later on the nodes'
const NONE = 'no reachable node reports transaction boundaries'

export class NoBoundaries extends KvError {
  constructor() {
    super('Unimplemented', NONE, { hint: HINT })
  }
}

export class BoundaryNodes {
  readonly #router: Router
  /** When each old node had last been dialled. After a new connection, it may have been upgraded. */
  readonly #old = new Map<Node, number>()
  #wasServed = false

  constructor(router: Router) {
    this.#router = router
  }

  /** Whether the node is not known to be old. */
  isCandidate(node: Node): boolean {
    return node.state !== 'open' || this.#old.get(node) !== node.triedMs
  }

  /** @throws KvError TryLater, or `NoBoundaries`. An established watch waits for the nodes that are down. */
  choose(preferred: Node): Node {
    if (this.isCandidate(preferred)) return preferred
    const candidates = this.#router.knownNodes().filter((node) => this.isCandidate(node))
    const open = candidates.find(({ state }) => state === 'open')
    if (open) return open
    for (const node of candidates) node.dial({ ignoreBackoff: false })
    if (!candidates.some(({ state }) => this.#wasServed || state === 'connecting')) throw new NoBoundaries()
    throw new KvError('TryLater', NONE, { hint: HINT })
  }

  /** @throws KvError TryLater if the page comes from an old node */
  check(node: Node, { reportsBoundaries }: v1.WatchPage): void {
    this.#wasServed ||= reportsBoundaries
    if (reportsBoundaries) return
    this.#old.set(node, node.triedMs)
    throw new KvError('TryLater', `${node.address} does not report transaction boundaries`, { hint: HINT })
  }
}
