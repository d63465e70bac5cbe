/**
 * Keeps a client within one cluster. Endpoints can lead to two clusters, for example when a seed lost its disk and
 * bootstrapped again. The client chooses one epoch before its first operation and rejects all others until it is closed.
 */
import { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { Wheel } from '../routing/wheel.ts'

/** How long the choice waits for silent endpoints when the nodes that answered could be a minority. */
const CHOICE_TIMEOUT_MS = 1_000

/** The node answers, but for another cluster. Retryable, because it may rejoin. */
export class ForeignClusterError extends KvError {
  constructor(address: string, epoch: string, chosen: string) {
    super('Unreachable', `${address} belongs to another cluster (epoch ${epoch}; this client uses ${chosen})`, {
      hint: 'check the endpoints; if the cluster was recreated or restored, open a new client',
      reason: 'foreignCluster',
    })
  }
}

export class EpochGuard {
  readonly #endpointCount: number
  readonly #wheel: Wheel
  /** Cluster size by epoch, as reported before the choice. */
  readonly #candidates = new Map<string, number>()
  #waiters: (() => void)[] = []
  #inFlight = 0
  #chosen = ''

  constructor(endpointCount: number, wheel: Wheel) {
    this.#endpointCount = endpointCount
    this.#wheel = wheel
  }

  /**
   * Resolves with a node's description if the client may use that node.
   * @throws (rejects) ForeignClusterError
   */
  async check(address: string, describing: Promise<v1.DescribeReply>): Promise<v1.DescribeReply> {
    let reply: v1.DescribeReply
    let epoch: string
    this.#inFlight++
    try {
      reply = await describing
      epoch = epochOf(reply)
      if (epoch !== '' && this.#chosen === '') this.#nominate(epoch, 1 + reply.peers.length)
    } finally {
      if (--this.#inFlight === 0) this.#choose()
    }
    if (epoch === '') return reply
    if (this.#chosen === '') await this.#choice()
    if (epoch !== this.#chosen) throw new ForeignClusterError(address, epoch, this.#chosen)
    return reply
  }

  /** Whether a node must wait: without an epoch or a peer, it may be about to bootstrap a cluster of its own. */
  isUndetermined(reply: v1.DescribeReply): boolean {
    return epochOf(reply) === '' && reply.peers.length === 0 && (this.#chosen !== '' || this.#endpointCount > 1)
  }

  #nominate(epoch: string, size: number): void {
    this.#candidates.set(epoch, Math.max(size, this.#candidates.get(epoch) ?? 0))
    if (2 * size > this.#endpointCount) this.#choose()
  }

  #choice(): Promise<void> {
    if (this.#waiters.length === 0) void this.#wheel.wait(CHOICE_TIMEOUT_MS).then(() => this.#choose())
    return new Promise((resolve) => this.#waiters.push(resolve))
  }

  /** The largest cluster wins, then the oldest. Epochs are decimal timestamps. */
  #choose(): void {
    if (this.#chosen !== '') return
    const [best] = [...this.#candidates].sort(
      ([a, sizeA], [b, sizeB]) => sizeB - sizeA || a.length - b.length || (a < b ? -1 : 1),
    )
    if (!best) return
    this.#chosen = best[0]
    for (const resolve of this.#waiters) resolve()
    this.#waiters = []
  }
}

/** A node without replicas belongs to the epoch of the ranges it forwards to. Empty if it knows none. */
const epochOf = ({ store, elsewhere }: v1.DescribeReply): string =>
  store?.epoch || (elsewhere[0]?.id?.split('_')[0] ?? '')
