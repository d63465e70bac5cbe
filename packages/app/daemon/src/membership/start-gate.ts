/**
 * Holds back clients' data requests at start until the node has met its peers, if it is the only voter of a range. Such a
 * replica elects itself at once, before a handshake can tell it that its keys were recovered or re-created elsewhere.
 * Replicas with other voters need no gate, because no node grants a vote for an election timeout after its start.
 */
import { KvError, sleep, type Timers } from '@base-kv/base'
import type { NodeIdentity } from '@base-kv/identity'
import type { NodePeers } from '@base-kv/server'
import type { Store } from '@base-kv/store'

const POLL_MS = 10
const DATA_CALLS = /^\/basekv\.v1\.(KV|DistWorker|InboxStore|RetainStore|Backup)\//

interface StartGateDeps {
  readonly stores: ReadonlyMap<string, Store>
  readonly identity: NodeIdentity
  readonly peers: NodePeers
  readonly timers: Timers
}

export class StartGate {
  readonly #timeoutMs: number
  readonly #deps: StartGateDeps
  /** The other stores of the services concerned. Empty once the gate is open. */
  #awaited: readonly string[]

  constructor(options: { readonly timeoutMs: number }, deps: StartGateDeps) {
    this.#timeoutMs = options.timeoutMs
    this.#deps = deps
    const services = [...deps.stores].flatMap(([service, store]) =>
      [...store.ranges].some((range) => range.describe().config.voters.length === 1) ? service : [],
    )
    this.#awaited = deps.identity.members.flatMap(({ id, service }) => (services.includes(service) ? id : []))
  }

  refusal(path: string): KvError | undefined {
    if (this.#awaited.length === 0 || !DATA_CALLS.test(path)) return undefined
    return new KvError('TryLater', 'the node is starting')
  }

  /** Call it once the node dials its peers. Peers that are down delay it by the timeout at most. */
  async open(): Promise<void> {
    const { peers, timers } = this.#deps
    const hasMetAll = (): boolean => this.#awaited.every((id) => peers.known().some(({ store }) => store === id))
    // Counts polls: with a deadline, a process that was paused would open the gate without having met its peers.
    for (let waitedMs = 0; waitedMs < this.#timeoutMs && !hasMetAll(); waitedMs += POLL_MS) await sleep(timers, POLL_MS)
    this.#awaited = []
  }
}
