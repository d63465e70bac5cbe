/**
 * Decides, in the peer handshake, whether another process may exchange Raft messages with this node, and whether this node
 * must stop. See the package README for the rules and their limits.
 */
import { type Clock, type HostId, KvError, type Log, parseStoreId } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { descendsFrom, latestRun, type Lineage, lostLineage, withRun } from './lineage.ts'
import { emptyState, type Fence, formatState, isEpoch, type MemberStore, parseState } from './members-file.ts'

/** How long a conflict is reported after it was last observed. */
const CONFLICT_REPORTED_MS = 60_000
/** Bound of every table that peers can fill. The oldest entries are dropped. */
const ENTRIES_MAX = 4_096
const FORMER_MAX = 256

/** A request or a reply of the handshake. */
export type Hello = Pick<
  v1.HelloRequest.$Properties,
  'hostId' | 'node' | 'address' | 'stores' | 'lineage' | 'epochs' | 'expectedNode' | 'secondCluster'
>

export type Admission =
  | { readonly kind: 'admitted' }
  /** `pending`: the caller should retry shortly. `copy`: the caller must exit. */
  | { readonly kind: 'pending' | 'refused' | 'copy'; readonly reason: string }

/** Why this node must stop serving. */
export type Eviction =
  | { readonly kind: 'copy'; readonly reason: string }
  /** The evicted node bootstrapped `services` although the cluster of `member` already has them. */
  | {
      readonly kind: 'secondCluster'
      readonly member: Hello
      readonly services: readonly string[]
      /** No other node has joined the second cluster. */
      readonly isAlone: boolean
      /** `member` is the first node of this machine, and bootstrapped the second cluster. Absent if this node did. */
      readonly hasJoined?: true
    }

interface NodeIdentityOptions {
  readonly host: HostId
  readonly node: string
  readonly address: string
  readonly bind: string
  readonly dataDir: string
  /** `bootstrap.expect` is 1. */
  readonly bootstrapsAlone: boolean
  /** The addresses of the nodes that this node's configuration starts beside it. Absent if there are none. */
  readonly siblings?: readonly string[] | undefined
}

interface NodeIdentityDeps {
  readonly clock: Clock
  readonly log: Log
  readonly file: { readonly path: string; read(): Promise<string | undefined>; write(text: string): Promise<void> }
  /** This node's stores by service. */
  readonly stores: ReadonlyMap<string, { readonly id: string; readonly epoch: { readonly epoch: string } | null }>
  /** The service's epoch in the cluster whose gossip this node has joined, if known. It is not stored. */
  gossipEpoch?(service: string): string | null
  /** Asks the process at an address to identify itself. Resolves with null if none answers in time. */
  identify(address: string): Promise<Hello | null>
  /** Sends one handshake with the notice. It resolves even if that fails. */
  notify(address: string, notice: v1.SecondClusterNotice.$Properties): Promise<void>
  /** A node at the address of a present or former member reports a second cluster. */
  onLostWrites(peer: { readonly node: string; readonly address: string; readonly report: string }): void
  /** The members, the blocked processes or the conflicts changed. */
  onChange(): void
  /** Called at most once. */
  onEvicted(eviction: Eviction): void
}

export class NodeIdentity {
  readonly #options: NodeIdentityOptions
  readonly #deps: NodeIdentityDeps
  #state = emptyState()
  /** Null if this run could not be recorded: peers must never remember a run that the disk does not. */
  #lineage: Lineage | null = null
  #written = ''
  #writing: Promise<void> = Promise.resolve()
  #eviction: Eviction | null = null
  #isClosed = false
  /** The process last admitted for each store. */
  readonly #holders = new Map<string, Pick<Hello, 'hostId' | 'address' | 'lineage'>>()
  /** Hosts whose Raft messages are rejected. */
  readonly #blocked = new Map<string, true>()
  /** By host: the check of the previous address of a store that appears at a new one. */
  readonly #moves = new Map<string, 'checking' | 'vacated' | 'occupied'>()
  /** By address: members that expect a member of their cluster at this node's address. */
  readonly #claims = new Map<string, Hello>()
  readonly #conflicts = new Map<string, { readonly message: string; readonly atMs: number }>()

  constructor(options: NodeIdentityOptions, deps: NodeIdentityDeps) {
    this.#options = options
    this.#deps = deps
  }

  /**
   * Records this run. Call it after the stores are open and before the node listens or dials.
   * @throws KvError BadConfig if the data directory is fenced, or is a copy of a running node's
   */
  async start(): Promise<void> {
    const { host, address, bind } = this.#options
    const { file, log } = this.#deps
    const isReadable = await this.#load()
    const { fence, address: previous } = this.#state
    if (fence?.stores.some((id) => this.#hosts(id))) throw await this.#announceFence(fence)
    // An original at the bind address needs no check: this process will fail to listen there.
    const original = previous === null || previous === bind ? null : await this.#deps.identify(previous)
    if (original?.stores?.some(({ id }) => this.#hosts(id))) {
      throw await this.fence({ kind: 'copy', reason: `the original is running at ${previous}` })
    }
    const lineage = withRun(isReadable ? this.#state.lineage : lostLineage(this.#deps.clock.wallMs()), host.slice(0, 8))
    this.#state = { ...this.#state, lineage, address, fence: null, hasCheckedPeers: true }
    try {
      await this.#save()
      if (isReadable) this.#lineage = lineage
    } catch (thrown) {
      log.warn('cannot record this start; copies of the data directory may go undetected', {
        file: file.path,
        error: String(thrown),
      })
    }
  }

  /** Resolves when the file is no longer being written. */
  close(): Promise<void> {
    this.#isClosed = true
    return this.#writing
  }

  get eviction(): Eviction | null {
    return this.#eviction
  }

  get members(): readonly MemberStore[] {
    return this.#state.members
  }

  /** The epoch of a hosted service, even if the local store holds no replica. */
  epochOf(service: string): string | null {
    return this.#deps.stores.has(service) ? this.#knownEpoch(service) : null
  }

  /** Whether this node or a member has a range of some service. */
  get knowsAnyEpoch(): boolean {
    const services = [...this.#deps.stores.keys()]
    return services.some((name) => this.epochOf(name) !== null) || this.members.some(({ epoch }) => epoch !== '')
  }

  /** Recently observed conflicts, for operators. */
  conflicts(): string[] {
    const sinceMs = this.#deps.clock.monotonicMs() - CONFLICT_REPORTED_MS
    return [...this.#conflicts.values()].flatMap(({ message, atMs }) => (atMs > sinceMs ? message : []))
  }

  /**
   * This node's part of the handshake.
   * @param dialled the peer's address, if this node is the caller
   */
  introduce(dialled?: string): Pick<Hello, 'lineage' | 'epochs' | 'expectedNode'> {
    const epochs: Record<string, string> = {}
    for (const service of this.#deps.stores.keys()) {
      const epoch = this.epochOf(service)
      if (epoch !== null) epochs[service] = epoch
    }
    return {
      lineage: this.#lineage && { starts: this.#lineage.starts, runs: [...this.#lineage.runs] },
      epochs,
      expectedNode: this.#nodeAt(dialled),
    }
  }

  /** Judges a process with the same cluster name, and records it as a member if it is admitted. */
  admit(peer: Hello): Admission {
    const host = peer.hostId ?? ''
    const address = peer.address ?? ''
    if (peer.secondCluster) {
      this.#receiveNotice(peer, peer.secondCluster)
      return { kind: 'refused', reason: 'the caller has served a second cluster' }
    }
    if (peer.expectedNode) remember(this.#claims, address, peer)
    this.reviewClaims()
    const admission = this.#judge(peer)
    if (admission.kind === 'admitted') {
      this.#blocked.delete(host)
      this.#moves.delete(host)
      this.#conflicts.delete(address)
      this.#record(peer)
    } else {
      remember(this.#blocked, host, true)
      if (admission.kind !== 'pending' && !this.#hasRestarted(peer)) this.#reportConflict(peer, admission.reason)
    }
    this.#deps.onChange()
    return admission
  }

  /** Whether Raft messages from and to this process must be dropped. */
  blocks(host: string): boolean {
    return this.#eviction !== null || this.#blocked.has(host)
  }

  /** A peer has refused this node's handshake. */
  refusedBy(peer: Hello, reason: string, isCopy: boolean): void {
    if (isCopy) return this.#evict({ kind: 'copy', reason: `node ${peer.node} reports that ${reason}` })
    const conflict = this.#conflictWith(peer)
    if (conflict === null) return
    this.#reportConflict(peer, conflict)
    this.#deps.onChange()
  }

  /** Call it when a local store may have gained an epoch: a bootstrap can finish after a member's handshake. */
  reviewClaims(): void {
    if (!this.#options.bootstrapsAlone || this.#state.restored?.some((id) => this.#hosts(id))) return
    for (const member of this.#claims.values()) {
      const services = this.#foreignServices(member).filter((service) => this.#deps.stores.get(service)?.epoch)
      if (services.length === 0) continue
      const joined = this.members.filter(
        ({ service, epoch }) => services.includes(service) && epoch === this.epochOf(service),
      )
      // A node of this cluster that was started on an obsolete disk must not stop its seed.
      if (joined.some(({ node }) => node === member.node)) continue
      const isAlone = joined.length === 0
      const isOlder = services.every((name) => BigInt(epochAt(member, name)) < BigInt(this.epochOf(name) ?? 0))
      // Epochs are timestamps, and the clock of a new machine may be wrong: a matching name is evidence enough.
      if (isOlder || (isAlone && member.expectedNode === this.#options.node)) {
        return this.#evict({ kind: 'secondCluster', member, services, isAlone })
      }
    }
  }

  /** Gossip shows that a member's store has joined an epoch since its handshake. */
  learnEpoch(store: string, epoch: string): void {
    const member = this.members.find(({ id }) => id === store)
    if (!member || member.epoch === epoch || !isEpoch(epoch)) return
    this.#state.members = this.members.map((one) => (one === member ? { ...one, epoch } : one))
    if (this.#deps.stores.has(member.service)) this.#state.epochs[member.service] ??= epoch
    this.#saveInBackground()
  }

  /** Gossip shows the machine of a member's store, which the handshake does not carry. */
  learnMachine(store: string, machine: string | undefined): void {
    const member = this.members.find(({ id }) => id === store)
    if (!member || member.machine === machine) return
    this.#state.members = this.members.map((one) => (one === member ? { ...one, machine } : one))
    this.#saveInBackground()
  }

  /** Drops stores that have left the cluster permanently. */
  forget(stores: readonly string[]): void {
    const gone = this.members.filter(({ id }) => stores.includes(id))
    const former = new Map([...this.#state.former, ...gone].map(({ node, address }) => [address, { node, address }]))
    this.#state.former = [...former.values()].slice(-FORMER_MAX)
    this.#state.members = this.members.filter(({ id }) => !stores.includes(id))
    this.#saveInBackground()
  }

  /**
   * Prevents the data directory from serving again, even while its peers are down.
   * @returns the error to exit with
   */
  async fence(eviction: Eviction): Promise<KvError> {
    const { message, hint } = explain(eviction, this.#options.dataDir)
    const notice = eviction.kind === 'secondCluster' &&
      !eviction.hasJoined && {
        report: this.#lostWrites(eviction.services),
        member: eviction.member.address ?? '',
      }
    const stores = [...this.#deps.stores.values()].map(({ id }) => id)
    const fence = { stores, message, hint, ...(notice && { notice }) }
    this.#state.fence = fence
    await this.#save()
    return this.#announceFence(fence)
  }

  /** Makes the next start join the cluster of `member` and never bootstrap. */
  async adoptClusterOf(member: Hello): Promise<void> {
    this.#state.epochs = {}
    this.#record(member)
    await this.#save()
  }

  /**
   * Every refused start repeats the notice, in case it was lost.
   * @returns the error to exit with
   */
  async #announceFence({ message, hint, notice }: Fence): Promise<KvError> {
    if (notice) {
      const { report, member } = notice
      const { siblings = [] } = this.#options
      await Promise.all(
        [...new Set([member, ...siblings])].map((address) =>
          this.#deps.notify(address, { report, isToSibling: siblings.includes(address) }),
        ),
      )
    }
    return new KvError('BadConfig', message, { hint })
  }

  #lostWrites(services: readonly string[]): string {
    const { node, dataDir } = this.#options
    // An epoch is the HLC timestamp of its bootstrap.
    const sinceMs = Math.min(...services.map((name) => Number(BigInt(this.epochOf(name) ?? 0) >> 16n)))
    const [since, until] = [sinceMs, this.#deps.clock.wallMs()].map((ms) => new Date(ms).toISOString())
    return (
      `node ${node} lost its disk and served a second, empty cluster from ${since} to ${until}: ` +
      `this cluster lacks any writes that it acknowledged in that time, and they are kept in ${dataDir}`
    )
  }

  #receiveNotice(peer: Hello, notice: v1.SecondClusterNotice.$Properties): void {
    const [address, report] = [peer.address ?? '', notice.report ?? '']
    if (this.#foreignServices(peer).length > 0) {
      if (this.#nodeAt(address) !== '') this.#deps.onLostWrites({ node: peer.node ?? '', address, report })
      return
    }
    const services = [...this.#deps.stores.keys()].filter((name) => epochAt(peer, name) === this.epochOf(name))
    if (notice.isToSibling && services.length > 0)
      this.#evict({ kind: 'secondCluster', member: peer, services, isAlone: false, hasJoined: true })
  }

  /** The name of the present or former member at an address; empty if there is none. */
  #nodeAt(address: string | undefined): string {
    return [...this.#state.former, ...this.members].findLast((member) => member.address === address)?.node ?? ''
  }

  #judge(peer: Hello): Admission {
    if (this.#eviction) return { kind: 'pending', reason: 'this node is stopping' }
    const conflict = this.#conflictWith(peer)
    if (conflict !== null) return { kind: 'refused', reason: conflict }
    const known = this.members.filter(({ id }) => peer.stores?.some((store) => store.id === id))
    const lineage = lineageOf(peer)
    const newer = lineage && known.find(({ lastRun }) => lastRun && !descendsFrom(lineage, lastRun))
    if (newer) return { kind: 'copy', reason: `another copy of the data directory has since run at ${newer.address}` }
    const moved = known.find(({ address }) => address !== peer.address)
    const move = this.#moves.get(peer.hostId ?? '')
    if (!moved || move === 'vacated') return { kind: 'admitted' }
    if (move === 'occupied') return { kind: 'copy', reason: `the original is running at ${moved.address}` }
    if (move === undefined) void this.#checkMove(peer, moved)
    return { kind: 'pending', reason: `checking that node ${moved.node} no longer runs at ${moved.address}` }
  }

  /** Whether a later run at the same address has been admitted. The handshake was then merely delayed, as by a paused receiver. */
  #hasRestarted({ hostId, address, stores, lineage }: Hello): boolean {
    const holder = this.#holders.get(stores?.[0]?.id ?? '')
    if (!holder || holder.address !== address || holder.hostId === hostId) return false
    return holder.lineage?.runs?.includes(lineage?.runs?.at(-1) ?? '') ?? false
  }

  /** A copy of a running node has a valid lineage. Only the original's presence distinguishes it from a move. */
  async #checkMove(peer: Hello, { id, address }: MemberStore): Promise<void> {
    const host = peer.hostId ?? ''
    remember(this.#moves, host, 'checking')
    const there = await this.#deps.identify(address)
    const isOccupied = there?.hostId !== host && there?.stores?.some((store) => store.id === id)
    remember(this.#moves, host, isOccupied ? 'occupied' : 'vacated')
    if (!this.#isClosed) this.admit(peer)
  }

  #conflictWith(peer: Hello): string | null {
    if (peer.stores?.some(({ id }) => this.#hosts(id))) return 'both nodes run copies of one data directory'
    const [service] = this.#foreignServices(peer)
    if (service === undefined) return null
    return (
      `two clusters have the same name: ${service} has epoch ${this.#knownEpoch(service)} on ${this.#options.node} ` +
      `and ${epochAt(peer, service)} on ${peer.node}`
    )
  }

  #knownEpoch(service: string): string | null {
    const store = this.#deps.stores.get(service)
    const stored = store && (store.epoch?.epoch ?? this.#state.epochs[service])
    return stored ?? this.#deps.gossipEpoch?.(service) ?? null
  }

  #foreignServices(peer: Hello): string[] {
    const services = new Set([...this.#deps.stores.keys(), ...(peer.stores ?? []).flatMap(({ name }) => name ?? [])])
    return [...services].filter((service) => {
      const own = this.#knownEpoch(service)
      const theirs = epochAt(peer, service)
      return own !== null && theirs !== '' && own !== theirs
    })
  }

  #record(peer: Hello): void {
    const host = peer.hostId ?? ''
    const node = peer.node ?? ''
    const address = peer.address ?? ''
    if (!/^\S{1,250}:\d{1,5}$/.test(address)) return
    const lineage = lineageOf(peer)
    const members = new Map(this.members.map((member) => [member.id, member]))
    for (const { id, name: service } of peer.stores ?? []) {
      if (!id || !service || !parseStoreId(id)) continue
      const known = members.get(id)
      const holder = this.#holders.get(id)?.hostId
      // The previous process may only be partitioned or paused.
      if (holder && holder !== host && known?.address !== address) remember(this.#blocked, holder, true)
      remember(this.#holders, id, { hostId: host, address, lineage: peer.lineage ?? null })
      const epoch = epochAt(peer, service) || (known?.epoch ?? '')
      remember(members, id, { ...known, id, service, node, address, epoch, lastRun: lineage && latestRun(lineage) })
      if (epoch !== '' && this.#deps.stores.has(service)) this.#state.epochs[service] ??= epoch
    }
    this.#state.members = [...members.values()]
    this.#saveInBackground()
  }

  #reportConflict({ node, address }: Hello, reason: string): void {
    const message = `node ${node} at ${address} is rejected: ${reason}`
    if (!this.conflicts().includes(message)) this.#deps.log.error('identity conflict', { peer: node, address, reason })
    remember(this.#conflicts, address ?? '', { message, atMs: this.#deps.clock.monotonicMs() })
  }

  #evict(eviction: Eviction): void {
    if (this.#eviction || this.#isClosed) return
    this.#eviction = eviction
    this.#deps.onChange()
    this.#deps.onEvicted(eviction)
  }

  #hosts(store: string | null | undefined): boolean {
    return [...this.#deps.stores.values()].some(({ id }) => id === store)
  }

  /** @returns false if the file exists and cannot be used */
  async #load(): Promise<boolean> {
    const { file, log } = this.#deps
    try {
      const text = await file.read()
      if (text !== undefined) this.#state = parseState(text)
      return true
    } catch (thrown) {
      log.warn('cannot read the member list; rebuilding it from the seeds', { file: file.path, error: String(thrown) })
      return false
    }
  }

  #save(): Promise<void> {
    const saved = this.#writing.then(async () => {
      const text = formatState(this.#state)
      if (text !== this.#written) await this.#deps.file.write(text)
      this.#written = text
    })
    this.#writing = saved.catch(() => {})
    return saved
  }

  /** A full disk must not keep a node from meeting its peers. The next change retries the write. */
  #saveInBackground(): void {
    if (this.#isClosed) return
    const { file, log } = this.#deps
    this.#save().catch((thrown: unknown) => {
      log.warn('cannot save the member list', { file: file.path, error: String(thrown) })
    })
  }
}

function explain(eviction: Eviction, dataDir: string): { message: string; hint: string } {
  if (eviction.kind === 'copy') {
    return {
      message: `data directory ${dataDir} is a copy and must not rejoin the cluster: ${eviction.reason}`,
      hint: 'start this node on an empty data directory, with its own node.name if the original still runs',
    }
  }
  if (eviction.hasJoined) {
    return {
      message: `this node joined a second cluster, which ${eviction.member.node} bootstrapped after losing its disk; its data is kept in ${dataDir}`,
      hint: "move that directory away together with the data directory of this machine's first node, and start again",
    }
  }
  const { member, services } = eviction
  return {
    message:
      `this node bootstrapped a second cluster for ${services.join(', ')}, but it was a member of the cluster of ` +
      `${member.node} (${member.address}); the second cluster has been used, so its data is kept in ${dataDir}`,
    hint:
      `move that directory away, set bootstrap.expect to 0, add ${member.address} to cluster.seeds and start again; ` +
      'to read the kept data, delete its members.json and start a node on it at another address',
  }
}

/** Empty if the peer knows none. */
function epochAt({ stores, epochs }: Hello, service: string): string {
  const epoch = stores?.find(({ name }) => name === service)?.epoch || epochs?.[service]
  return isEpoch(epoch) ? epoch : ''
}

const lineageOf = ({ lineage }: Hello): Lineage | null =>
  lineage?.starts && lineage.runs?.length ? { starts: lineage.starts, runs: lineage.runs } : null

function remember<Value>(table: Map<string, Value>, key: string, value: Value): void {
  table.set(key, value)
  const [oldest] = table.keys()
  if (table.size > ENTRIES_MAX && oldest !== undefined) table.delete(oldest)
}
