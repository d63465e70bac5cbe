/** The clients with which the node executes HTTP requests for keys. */
import { KvError, limits } from '@base-kv/base'
import {
  type ClientDeps,
  type SnapshotClient,
  IdempotentWriter,
  type KeyWriter,
  openClient,
} from '@base-kv/client/internal'
import type { KeyTraffic } from '@base-kv/http'
import { KV_STORE } from '@base-kv/kv-store'
import type { ChannelOptions, RpcChannel, WriteId } from '@base-kv/rpc'

/** The range's leader applies the configured limit for values. */
const valueBytesMax = limits.valueBytesCeiling

export interface KeyClientsDeps extends ClientDeps {
  /** The addresses of nodes that host kv.store. */
  endpoints(): string[]
  timeoutMs(): number
}

/** Each kind of traffic has its own connections and limits, so that small requests never queue after large ones. */
export class KeyClients {
  readonly #credentials: Pick<ChannelOptions, 'tls' | 'token'>
  readonly #deps: KeyClientsDeps
  /** By traffic and timeout. */
  readonly #clients = new Map<string, SnapshotClient>()
  /** By traffic and address. */
  readonly #channels = new Map<string, RpcChannel>()

  constructor(credentials: Pick<ChannelOptions, 'tls' | 'token'>, deps: KeyClientsDeps) {
    this.#credentials = credentials
    this.#deps = deps
  }

  client(traffic: KeyTraffic): SnapshotClient {
    const timeoutMs = this.#deps.timeoutMs()
    const name = `${traffic} ${timeoutMs}`
    const client =
      this.#clients.get(name) ??
      openClient({ ...this.#credentials, endpoints: this.#endpoints(), timeoutMs, valueBytesMax }, this.#deps)
    this.#clients.set(name, client)
    return client
  }

  writer(id: WriteId, traffic: KeyTraffic): KeyWriter {
    return new IdempotentWriter(
      { id, timeoutMs: this.#deps.timeoutMs(), valueBytesMax },
      { ...this.#deps, channel: () => this.#channel(traffic) },
    )
  }

  /** Requests in flight fail. */
  close(): void {
    for (const one of [...this.#clients.values(), ...this.#channels.values()]) one.close()
  }

  #channel(traffic: KeyTraffic): RpcChannel {
    const endpoints = this.#endpoints()
    const address = endpoints[this.#deps.random.below(endpoints.length)] as string
    const name = `${traffic} ${address}`
    const channel = this.#channels.get(name) ?? this.#deps.openChannel(address, this.#credentials)
    this.#channels.set(name, channel)
    return channel
  }

  #endpoints(): string[] {
    const endpoints = this.#deps.endpoints()
    if (endpoints.length > 0) return endpoints
    throw new KvError('TryLater', `no reachable node hosts ${KV_STORE}`)
  }
}
