/**
 * This node's links to other nodes: one per address, with the process and the stores that the handshake found there.
 * Raft messages, snapshots and forwarded requests all use them.
 */
import {
  type HostId,
  KvError,
  type Log,
  parseStoreId,
  type RangeId,
  rangeIdFromBytes,
  rangeIdToBytes,
  type StoreId,
  storeIdFromBytes,
} from '@base-kv/base'
import type { NodeIdentity } from '@base-kv/identity'
import { storeLabel } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import {
  type ChannelOpener,
  openPeerLink,
  type PeerHandlers,
  type PeerLink,
  type PeerLinkOptions,
  type RpcChannel,
  type TlsOptions,
} from '@base-kv/rpc'
import {
  decodeRecreation,
  encodeRecreation,
  LinkStatus,
  PeerStatuses,
  Store,
  type StoreTransport,
  unpackFrame,
} from '@base-kv/store'
import { FrameCounts } from './frame-counts.ts'
import type { ForwardedWait, GatewayReply, GatewayRequest, OperationForwarder } from './gateway.ts'
import { OperationStream } from './operation-stream.ts'
import { PeerClosures } from './peer-closures.ts'

export const PEER_PROTOCOL_VERSION = 1

const HELLO_TIMEOUT_MS = 3_000
/** Outlasts two intervals between a peer's notices. */
const SLOW_NOTICE_MS = 2_500

const ITSELF = 'this node connected to itself through another address'

export interface NodePeersOptions {
  readonly cluster: string
  readonly host: HostId
  readonly node: string
  /** The advertised address. */
  readonly address: string
  /** Seed addresses, which are always dialled. This node's own is skipped. */
  readonly peers: readonly string[]
  readonly tls?: TlsOptions
  /** Bytes queued for one peer. Default: `limits.peerQueueBytesMax`. */
  readonly queueBytesMax?: number
}

/** Receives a node's wall clock, as it was at some time during a round trip that has just ended. */
type ClockListener = (node: string, wallMs: number, roundTripMs: number) => void

interface Peer {
  readonly address: string
  readonly link: PeerLink
  channel: RpcChannel | null
  operations: OperationStream | null
  // Stores hosted there, by service name; as of the last Hello.
  stores: ReadonlyMap<string, StoreId>
  lastHost: string
  hello: v1.HelloReply | null
  readonly status: LinkStatus
  /** This node's epochs, as last sent to the peer. */
  readonly announced: { epochs: string }
}

export interface KnownStore {
  readonly store: StoreId
  readonly service: string
  readonly host: string
  readonly node: string
  readonly address: string
  readonly connected: boolean
}

export class NodePeers implements StoreTransport, OperationForwarder {
  readonly frames = new FrameCounts()
  readonly statuses = new PeerStatuses()
  readonly #options: NodePeersOptions
  readonly #log: Log
  readonly #stores: ReadonlyMap<string, Store>
  readonly #identity: NodeIdentity | undefined
  readonly #onChange: () => void
  readonly #onClock: ClockListener | undefined
  readonly #openChannel: ChannelOpener
  readonly #closures = new PeerClosures({
    onClosed: (service, remote) => this.#stores.get(service)?.peerClosed(remote),
  })
  #peers: Peer[] = []
  // Connected peers only. Of two links to one node, the older is used.
  #byStore = new Map<StoreId, Peer>()
  #started = false
  #addresses: ReadonlySet<string> = new Set()

  constructor(
    options: NodePeersOptions,
    deps: {
      readonly log: Log
      readonly stores: ReadonlyMap<string, Store>
      readonly openChannel: ChannelOpener
      /** Without it, copied data directories are not fenced. */
      readonly identity?: NodeIdentity
      onChange(): void
      readonly onClock?: ClockListener
    },
  ) {
    this.#options = options
    this.#log = deps.log
    this.#stores = deps.stores
    this.#identity = deps.identity
    this.#onChange = () => deps.onChange()
    this.#onClock = deps.onClock
    this.#openChannel = deps.openChannel
  }

  /** Starts dialling. Call it after the stores are open, because the handshake lists them. */
  start(): void {
    this.#started = true
    this.meet([])
  }

  /**
   * Sets the advertised addresses to dial besides the seeds. An established link stays open even if its address is no
   * longer listed, so that requests in flight can finish.
   */
  meet(addresses: readonly string[]): void {
    if (!this.#started) return
    const { address: own, peers } = this.#options
    this.#addresses = new Set([...peers, ...addresses].filter((address) => address !== own))
    for (const peer of this.#peers) if (!peer.link.hello) this.#dropIfUnlisted(peer)
    const dialled = new Set(this.#peers.map(({ address }) => address))
    for (const address of this.#addresses) if (!dialled.has(address)) this.#peers.push(this.#dial(address))
  }

  /** The set of processes that the node's identity blocks may have changed. */
  admissionsChanged(): void {
    const before = this.#byStore
    this.#indexStores()
    for (const remote of before.keys()) {
      if (!this.#byStore.has(remote)) for (const store of this.#stores.values()) store.peerDown(remote)
    }
    this.#onChange()
  }

  /**
   * Repeats the handshake with the peers that have not received this node's current epochs. Nodes that met while they
   * were empty then join the same cluster, or reject each other if they have joined different ones.
   */
  announceEpochs(): void {
    const epochs = this.#epochs()
    for (const peer of this.#peers) {
      if (!peer.link.hello || peer.announced.epochs === epochs) continue
      peer.announced.epochs = epochs
      const request = v1.HelloRequest.encode(this.#hello(peer.address)).finish()
      this.#channelTo(peer)
        .unary('/basekv.v1.Peer/Hello', request, { deadlineMs: HELLO_TIMEOUT_MS })
        .then((bytes) => {
          const reply = v1.HelloReply.decode(bytes)
          if (this.#started && reply.hostId === peer.link.hello?.hostId) this.#identity?.admit(reply)
        })
        .catch(() => (peer.announced.epochs = ''))
    }
  }

  /** Sends one handshake with the notice, even if no link is open. A failure is only logged. */
  async notify(address: string, secondCluster: v1.SecondClusterNotice.$Properties): Promise<void> {
    const { tls } = this.#options
    const channel = this.#openChannel(address, { log: this.#log, ...(tls ? { tls } : {}) })
    const request = v1.HelloRequest.encode({ ...this.#hello(), secondCluster }).finish()
    try {
      await channel.unary('/basekv.v1.Peer/Hello', request, { deadlineMs: HELLO_TIMEOUT_MS })
    } catch (thrown) {
      this.#log.warn('cannot tell a peer of the second cluster', { address, error: String(thrown) })
    } finally {
      channel.close()
    }
  }

  #epochs(): string {
    return JSON.stringify(this.#identity?.introduce().epochs ?? {})
  }

  #dropIfUnlisted(peer: Peer): void {
    if (this.#addresses.has(peer.address)) return
    this.#peers = this.#peers.filter((other) => other !== peer)
    closePeer(peer)
  }

  /** The handlers for incoming peer connections. */
  get handlers(): PeerHandlers {
    return {
      hello: (request) => {
        const mismatch = this.#mismatch(request)
        const admission = mismatch ? undefined : this.#identity?.admit(request)
        // A refused caller waits seconds before it retries, a failed one much less.
        if (admission?.kind === 'pending') throw new KvError('TryLater', admission.reason)
        const rejection = admission && admission.kind !== 'admitted' ? admission.reason : ''
        const refused = mismatch || this.#storeConflict(request) || rejection
        if (!refused) this.#applyFences(request.stores ?? [])
        return { ...this.#hello(), refused, callerIsCopy: admission?.kind === 'copy' }
      },
      onPacked: (from, frame) => {
        this.#checkAdmitted(from)
        const { to, messages } = unpackFrame(frame)
        for (const store of this.#stores.values()) if (store.id === to) store.handleFrame(messages)
      },
      onStream: (from) => this.#closures.opened(from),
      onSlowLink: ({ hostId }) => {
        for (const peer of this.#peers)
          if (peer.hello?.hostId === hostId) peer.status.reportedSlowUntilMs = performance.now() + SLOW_NOTICE_MS
      },
      snapshot: (request) => this.#snapshot(request),
    }
  }

  /** Failing the stream makes the sender repeat the handshake, which tells it why. */
  #checkAdmitted({ hostId }: v1.HelloRequest): void {
    if (this.#identity?.blocks(hostId)) throw new KvError('TryLater', 'this process is no longer admitted')
  }

  // ---- StoreTransport ----

  send(to: StoreId, frame: Buffer, isControl: boolean): boolean {
    const isSent = this.#byStore.get(to)?.link.sendFrame(frame, isControl) ?? false
    if (isSent) this.frames.raft++
    return isSent
  }

  pullSnapshot(from: StoreId, request: v1.PullSnapshotRequest.$Properties): AsyncIterable<v1.SnapshotChunk> {
    const peer = this.#byStore.get(from)
    if (!peer) throw new KvError('Unreachable', `${storeLabel(from, this.nodeOf(from))} is not connected`)
    return peer.link.pullSnapshot(request)
  }

  // ---- OperationForwarder ----

  forward(to: StoreId, request: GatewayRequest, hops: number, reply: GatewayReply, wait?: ForwardedWait): boolean {
    const peer = this.#byStore.get(to)
    if (!peer || !peer.link.hello) return false
    if (!peer.operations) {
      const onEnd = (): void => {
        if (peer.operations === stream) peer.operations = null
      }
      const stream = new OperationStream(this.#channelTo(peer), onEnd, this.frames)
      peer.operations = stream
    }
    return peer.operations.send(request, hops, reply, wait)
  }

  reachable(service: string): readonly StoreId[] {
    return [...this.#byStore].flatMap(([store, peer]) => (peer.stores.get(service) === store ? store : []))
  }

  hasOutlived(store: StoreId, lost: StoreId): boolean {
    // Every reply to a probe carries a clock sample.
    const repliedMs = this.#byStore.get(store)?.status.clock?.atMs ?? -Infinity
    return repliedMs > this.#closures.linkLostMs(lost)
  }

  slowLinks(service: string): readonly StoreId[] {
    return this.reachable(service).filter((store) => this.statuses.of(store).link?.isSlow(performance.now()))
  }

  async probeLinks(): Promise<void> {
    await Promise.all(this.#peers.map(async ({ link }) => link.probe()))
  }

  // ---- Administration ----

  /** A channel for unary calls to the node that hosts `store`; null when it is not connected. */
  channelOf(store: StoreId): RpcChannel | null {
    const peer = this.#byStore.get(store)
    return peer?.link.hello ? this.#channelTo(peer) : null
  }

  addressOf(store: StoreId): string | null {
    const peer = this.#byStore.get(store)
    return peer?.link.hello ? (peer.hello?.address ?? peer.address) : null
  }

  nodeOf(store: StoreId): string | null {
    return this.#peers.find((peer) => [...peer.stores.values()].includes(store))?.hello?.node ?? null
  }

  /** All peers that answered at least once. */
  known(): KnownStore[] {
    return this.#peers.flatMap((peer) => {
      const { hello } = peer
      // Skip a second link to the same process.
      const other = this.#peers.find((one) => one.hello?.hostId === hello?.hostId)
      if (!hello || other !== peer || this.#identity?.blocks(hello.hostId)) return []
      return [...peer.stores].map(([service, store]) => ({
        store,
        service,
        host: hello.hostId,
        node: hello.node,
        address: hello.address,
        connected: peer.link.hello !== undefined,
      }))
    })
  }

  close(): void {
    this.#started = false
    for (const peer of this.#peers) closePeer(peer)
  }

  // ---- Links ----

  #channelTo(peer: Peer): RpcChannel {
    const { tls } = this.#options
    peer.channel ??= this.#openChannel(peer.address, { log: this.#log, ...(tls ? { tls } : {}) })
    return peer.channel
  }

  #dial(address: string): Peer {
    const { tls, queueBytesMax } = this.#options
    const announced = { epochs: '' }
    const status = new LinkStatus()
    // A leader that needs longer for a round trip loses its quorum, and a candidate its election.
    const probeTimeoutMs = this.#stores.values().next().value?.options.range.raft.electionTimeoutMs
    const options: PeerLinkOptions = {
      address,
      ...(probeTimeoutMs ? { probeTimeoutMs } : {}),
      log: this.#log,
      ...(tls ? { tls } : {}),
      hello: () => {
        announced.epochs = this.#epochs()
        return this.#hello(address)
      },
      ...(queueBytesMax ? { queueBytesMax } : {}),
      onSlowFrom: (atMs) => (status.slowFromMs = atMs),
      onRoundTrip: (roundTripMs) => (status.roundTripMs = roundTripMs),
      onClock: (wallMs, roundTripMs) => {
        const { hello } = peer
        if (!hello || this.#identity?.blocks(hello.hostId)) return
        status.clock = { node: hello.node, wallMs, roundTripMs, atMs: performance.now() }
        this.#onClock?.(hello.node, wallMs, roundTripMs)
      },
      onUp: (hello) => this.#up(peer, hello),
      onDown: (reason) => this.#down(peer, reason),
      onGone: () => {
        for (const remote of peer.stores.values())
          if (!this.#byStore.has(remote)) this.#closures.linkLost(remote, performance.now())
        // The same failure may have frozen other peers, whose links still look fine.
        void this.probeLinks()
      },
      // Reaching itself is normal, because all nodes may share one seed list.
      onRefused: (reason, reply) => {
        this.#log[reason === ITSELF ? 'info' : 'error']('a peer rejected this node', { address, reason })
        if (!this.#mismatch(reply)) this.#identity?.refusedBy(reply, reason, reply.callerIsCopy)
      },
    }
    const link = openPeerLink(options, this.#openChannel)
    const peer: Peer = {
      address,
      link,
      channel: null,
      operations: null,
      stores: new Map(),
      lastHost: '',
      hello: null,
      status,
      announced,
    }
    return peer
  }

  #up(peer: Peer, hello: v1.HelloReply): void {
    peer.hello = hello
    peer.stores = storesOf(hello)
    this.#identity?.admit(hello)
    this.#applyFences(hello.stores ?? [])
    this.#indexStores()
    for (const remote of peer.stores.values()) this.#closures.linkUp(remote)
    this.#log.info('connected', { peer: hello.node, address: peer.address })
    if (peer.lastHost !== hello.hostId) {
      for (const remote of peer.stores.values()) for (const store of this.#stores.values()) store.peerUp(remote)
    }
    peer.lastHost = hello.hostId
    this.#onChange()
  }

  #down(peer: Peer, reason: string): void {
    this.#log.warn('lost the connection', { peer: peer.hello?.node, address: peer.address, reason })
    peer.operations?.close()
    peer.operations = null
    peer.status.roundTripMs = null
    this.#indexStores()
    for (const remote of peer.stores.values()) {
      // A second link to the same node may still be up.
      if (this.#byStore.has(remote)) continue
      for (const store of this.#stores.values()) store.peerDown(remote)
    }
    this.#dropIfUnlisted(peer)
    this.#onChange()
  }

  #indexStores(): void {
    this.#byStore = new Map()
    for (const peer of this.#peers) {
      if (!peer.link.hello || this.#identity?.blocks(peer.link.hello.hostId)) continue
      for (const store of peer.stores.values()) {
        const other = this.#byStore.get(store)
        if (!other) {
          this.#byStore.set(store, peer)
          this.statuses.of(store).link = peer.status
        } else if (other.link.hello?.hostId !== peer.link.hello.hostId) {
          this.#log.error('two nodes hold the same store: one data directory is a copy of the other', {
            store,
            addresses: [other.address, peer.address],
          })
        }
      }
    }
  }

  #hello(dialled?: string): v1.HelloRequest.$Properties {
    const { cluster, host, node, address } = this.#options
    return {
      ...this.#identity?.introduce(dialled),
      protocolVersion: PEER_PROTOCOL_VERSION,
      clusterName: cluster,
      hostId: host,
      node,
      address,
      stores: [...this.#stores.values()].map((store) => ({
        id: store.id,
        name: store.options.name,
        epoch: store.epoch?.epoch ?? '',
        epochConfirmed: store.epoch?.confirmed ?? false,
        renewed: store.renewed.map(({ range, generation }) => ({ range: rangeIdToBytes(range), generation })),
        recreations: store.recreations.map(encodeRecreation),
        holdsNoLeases: !store.options.range.raft.lease,
      })),
    }
  }

  /** Passes a peer's recovery and re-creation records to the local stores, whose replicas they may fence. */
  #applyFences(hosted: readonly v1.HostedStore.$Properties[]): void {
    for (const { id, name, renewed, recreations } of hosted) {
      const store = parseStoreId(id ?? '')
      const ours = this.#stores.get(name ?? '')
      if (!store || !ours) continue
      for (const record of (recreations ?? []).map(decodeRecreation)) if (record) ours.learnRecreation(record)
      ours.heardRenewed(
        store,
        (renewed ?? []).flatMap(({ range, generation }) =>
          range?.length === 16 ? [{ range: rangeIdFromBytes(range), generation: generation ?? 0 }] : [],
        ),
      )
    }
  }

  /** Why the other process cannot be a peer at all; empty if it can. */
  #mismatch(other: v1.HelloRequest | v1.HelloReply): string {
    const { cluster, host } = this.#options
    if (other.protocolVersion !== PEER_PROTOCOL_VERSION) {
      return `this node speaks protocol ${PEER_PROTOCOL_VERSION}, the caller ${other.protocolVersion}: run the same version`
    }
    if (other.clusterName !== cluster) {
      return `this node belongs to cluster "${cluster}", the caller to "${other.clusterName}": check cluster.name`
    }
    return other.hostId === host ? ITSELF : ''
  }

  /** Why the caller's stores cannot work with the local ones; empty if they can. */
  #storeConflict(other: v1.HelloRequest): string {
    for (const theirs of other.stores ?? []) {
      const ours = this.#stores.get(theirs.name ?? '')
      if (!ours) continue
      if (ours.id === theirs.id) return `both nodes hold store ${theirs.id}: one data directory is a copy of the other`
      const epoch = ours.epoch
      if (epoch && theirs.epoch && epoch.epoch !== theirs.epoch) {
        return (
          `${theirs.name} here belongs to epoch ${epoch.epoch}, the caller's to ${theirs.epoch}: separate ` +
          'clusters cannot merge; wipe the one whose data you do not need'
        )
      }
    }
    return ''
  }

  #snapshot(request: v1.PullSnapshotRequest): AsyncIterable<v1.SnapshotChunk.$Properties> {
    const asked = request.store.length === 16 ? storeIdFromBytes(request.store) : null
    const store = [...this.#stores.values()].find((one) => one.id === asked)
    if (!store || request.range.length !== 16) throw new KvError('NotFound', 'no such replica here')
    const id: RangeId = rangeIdFromBytes(request.range)
    return store.sendSnapshot(request, id)
  }
}

function closePeer(peer: Peer): void {
  peer.operations?.close()
  peer.channel?.close()
  peer.link.close()
}

/** By service name. The handshake is untrusted input, so invalid IDs are dropped. */
function storesOf(hello: v1.HelloReply): ReadonlyMap<string, StoreId> {
  const stores = new Map<string, StoreId>()
  for (const { name, id } of hello.stores ?? []) {
    const store = parseStoreId(id ?? '')
    if (name && store) stores.set(name, store)
  }
  return stores
}
