/** Implements the admin API's view of this node and, through gossip, of the cluster. */
import { type HostId, KvError, storeId } from '@base-kv/base'
import { type ClientDeps, type SnapshotClient, type KeyWriter, openClient } from '@base-kv/client/internal'
import type { History } from '@base-kv/history'
import type { AdminNode, CursorBases, KeyTraffic, MqttOverview } from '@base-kv/http'
import { KV_STORE } from '@base-kv/kv-store'
import { impairmentLimits } from '@base-kv/landscape'
import { usualSyncMs } from '@base-kv/range'
import type { RpcChannel, TlsOptions, WriteId } from '@base-kv/rpc'
import type { NodePeers } from '@base-kv/server'
import type { BalancerControl } from '@base-kv/control'
import type { ClusterLevel } from '../cluster-level.ts'
import { ClusterCursorBases } from '../cursor-bases.ts'
import type { ReceivedCalls } from '../balancing/received-calls.ts'
import { KeyClients } from '../key-clients.ts'
import { nodeMetrics, type MetricSources } from '../metrics/node-metrics.ts'
import { landscapesOf } from '../landscapes.ts'
import { LifecycleControl } from '../membership/lifecycle-control.ts'
import type { Membership } from '../membership/membership.ts'

/** A range change may have to move data first. */
const CHANGE_WITHIN_MS = 60_000
/** How long a step of a cluster recovery may make no progress. */
const RECOVERY_STEP_MS = 30_000
/** An HTTP caller cannot set the timeout of a request for keys, so it is longer while the disk is slow. */
const KEYS_WITHIN_MS = 5_000
const SLOW_KEYS_WITHIN_MS = 25_000

/** The components that exist only while the node serves. */
export interface Serving extends MetricSources {
  readonly peers: NodePeers
  readonly membership: Membership
  readonly level: ClusterLevel
  readonly mqtt: MqttOverview
  readonly history: History
}

export interface AdminViewOptions {
  readonly cluster: string
  readonly host: HostId
  /** This node's gRPC address. */
  readonly address: string
  readonly calls: ReceivedCalls
  readonly tls?: TlsOptions
  readonly token?: string | null
}

export class AdminView implements AdminNode {
  readonly cluster: string
  readonly host: HostId
  readonly cursorBases: CursorBases
  readonly #options: AdminViewOptions
  readonly #clientDeps: ClientDeps
  readonly #clients = new Map<string, SnapshotClient>()
  /** Services that this node has joined. An entry stays even if the service's other stores fail later. */
  readonly #joined = new Set<string>()
  readonly #keys: KeyClients
  /** Null while the node starts or stops. */
  serving: Serving | null = null

  constructor(options: AdminViewOptions, clientDeps: ClientDeps) {
    this.#options = options
    this.#clientDeps = clientDeps
    this.cluster = options.cluster
    this.host = options.host
    this.cursorBases = new ClusterCursorBases(options, {
      timers: clientDeps.timers,
      gateway: { queryAt: (...query) => this.#serving.gateway.queryAt(...query) },
      liveStores: () => (this.serving && this.landscapes().get(KV_STORE)?.stores) ?? [],
    })
    const { tls, token } = options
    this.#keys = new KeyClients(
      { ...(tls && { tls }), ...(token && { token }) },
      { ...clientDeps, endpoints: () => this.#keyEndpoints(), timeoutMs: () => this.#keyTimeoutMs() },
    )
  }

  landscapes(): ReturnType<AdminNode['landscapes']> {
    return landscapesOf(this.#serving.overlay.landscape())
  }

  members(): ReturnType<AdminNode['members']> {
    const { overlay } = this.#serving
    const { stores } = overlay.landscape()
    return overlay
      .members()
      .filter(({ state }) => state === 'alive' || state === 'suspect')
      .map(({ host, address }) => {
        const pid = stores.find((store) => store.host === host)?.descriptor.pid
        return { host, address, pid: pid ?? null }
      })
  }

  joined(): ReadonlySet<string> {
    for (const { live, descriptor } of this.#serving.overlay.landscape().stores)
      if (live && descriptor.name && descriptor.epochConfirmed) this.#joined.add(descriptor.name)
    return this.#joined
  }

  health(): ReturnType<AdminNode['health']> {
    return this.#serving.monitor.health()
  }

  history(): History | null {
    return this.serving?.history ?? null
  }

  missingReplicas(): readonly string[] {
    return this.#serving.monitor.missingReplicas()
  }

  missingSiblings(): readonly string[] {
    return this.#serving.monitor.missingSiblings()
  }

  isDecommissioned(): boolean {
    return this.#serving.monitor.isDecommissioned
  }

  lifecycle(): LifecycleControl {
    const { overlay, membership, monitor } = this.#serving
    return new LifecycleControl({
      overlay,
      roster: membership.roster,
      monitor,
      openClient: (storeName, endpoints) => this.#openClient({ endpoints, storeName, timeoutMs: RECOVERY_STEP_MS }),
    })
  }

  mqtt(): MqttOverview {
    return this.#serving.mqtt
  }

  async enableLevel(level: number): Promise<void> {
    await this.#serving.level.upgrade(level)
  }

  balancerControl(): BalancerControl {
    return this.#serving.balancing.control
  }

  /** The caller must have checked that the service exists. */
  client(service: string): SnapshotClient {
    const known = this.#clients.get(service)
    if (known) return known
    const endpoints = [this.#options.address]
    const client = this.#openClient({ endpoints, storeName: service, timeoutMs: CHANGE_WITHIN_MS })
    this.#clients.set(service, client)
    return client
  }

  /** Each HTTP request for keys calls this once. */
  keys(traffic: KeyTraffic = 'small'): SnapshotClient {
    // The node is still starting, and a prompt refusal lets a proxy try another.
    if (this.serving?.stores.has(KV_STORE) && this.serving.overlay.awaitsFormerPeers) {
      throw new KvError('TryLater', 'this node is empty, and waits a few seconds for an existing cluster', {
        hint: 'retry when /readyz succeeds, or use another node',
      })
    }
    this.#options.calls.http()
    return this.#keys.client(traffic)
  }

  idempotentWriter(id: WriteId, traffic: KeyTraffic): KeyWriter {
    return this.#keys.writer(id, traffic)
  }

  others(): readonly RpcChannel[] {
    const { overlay, peers } = this.#serving
    const { stores } = overlay.landscape()
    // One store of each host is enough to reach it.
    const hosts = new Map(stores.flatMap(({ host, live, descriptor: { id } }) => (live && id ? [[host, id]] : [])))
    return [...hosts].flatMap(([host, store]) => (host === this.host ? [] : (peers.channelOf(storeId(store)) ?? [])))
  }

  channelOf(store: string): RpcChannel | undefined {
    return this.#serving.peers.channelOf(storeId(store)) ?? undefined
  }

  figures(): ReturnType<AdminNode['figures']> {
    return nodeMetrics(this.#serving)
  }

  pictureAgeMs(): number | null {
    return this.serving?.overlay.silentMs() ?? null
  }

  /** Requests in flight fail. */
  close(): void {
    this.serving = null
    for (const client of this.#clients.values()) client.close()
    this.#keys.close()
  }

  #keyEndpoints(): string[] {
    if (this.#serving.stores.has(KV_STORE)) return [this.#options.address]
    return (this.landscapes().get(KV_STORE)?.stores ?? []).map((store) => store.address)
  }

  #keyTimeoutMs(): number {
    const storage = this.#serving.storages.get(KV_STORE)
    return storage && usualSyncMs(storage) >= impairmentLimits.slowSyncMs ? SLOW_KEYS_WITHIN_MS : KEYS_WITHIN_MS
  }

  #openClient(options: Parameters<typeof openClient>[0]): ReturnType<typeof openClient> {
    const { tls, token } = this.#options
    return openClient({ ...options, ...(tls && { tls }), ...(token && { token }) }, this.#clientDeps)
  }

  get #serving(): Serving {
    if (this.serving) return this.serving
    throw new KvError('TryLater', 'this node is starting or stopping', { hint: 'retry shortly, or use another node' })
  }
}
