/** Asks the other stores for their replicas, so that a recovery leaves them the keys of which they have newer copies. */
import { KvError, type StoreId, toKvError } from '@base-kv/base'
import { type ReplicaDescriptor, storeLabel } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import { storeFromWire } from './descriptor-from-wire.ts'
import type { NodePeers } from './node-peers.ts'
import { path } from './store-calls.ts'

const PAGE_TIMEOUT_MS = 5_000

export class ReplicasElsewhere {
  readonly #peers: NodePeers
  /** By service. A recovery sends many requests at once, which share one round of questions. */
  readonly #asking = new Map<string, Promise<ReplicaDescriptor[]>>()

  constructor(peers: NodePeers) {
    this.#peers = peers
  }

  /**
   * The intact replicas with data on all connected stores.
   * @throws KvError TryLater if one of them does not answer
   */
  of(service: string): Promise<ReplicaDescriptor[]> {
    const asking =
      this.#asking.get(service) ??
      Promise.all(this.#peers.reachable(service).map((store) => this.#ask(service, store)))
        .then((all) => all.flat().filter(({ damage, config }) => damage === '' && config.voters.length > 0))
        .finally(() => this.#asking.delete(service))
    this.#asking.set(service, asking)
    return asking
  }

  async #ask(service: string, store: StoreId): Promise<ReplicaDescriptor[]> {
    const options = { metadata: { store_name: service }, deadlineMs: PAGE_TIMEOUT_MS }
    const replicas: ReplicaDescriptor[] = []
    let after: Uint8Array = new Uint8Array(0)
    try {
      do {
        const channel = this.#peers.channelOf(store)
        if (!channel) throw new KvError('Unreachable', 'the connection was lost')
        const request = v1.DescribeRequest.encode({ after }).finish()
        const reply = v1.DescribeReply.decode(await channel.unary(path('Describe'), request, options))
        replicas.push(...(storeFromWire(reply.store ?? {})?.ranges ?? []))
        after = reply.next
      } while (after.length > 0)
    } catch (cause) {
      const message = `${storeLabel(store, this.#peers.nodeOf(store))} did not list its replicas: ${toKvError(cause).message}`
      const hint = 'it may have newer copies of these keys; repair it or stop it, then repeat the command'
      throw new KvError('TryLater', message, { hint, cause })
    }
    return replicas
  }
}
