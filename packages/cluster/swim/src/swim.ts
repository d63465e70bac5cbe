/**
 * SWIM (Das et al., 2002) with Lifeguard (Dadgar et al., 2017), as a state machine with no I/O. The caller passes in
 * packets, calls `tick` after `restMs`, and collects the output with `take` after each call.
 *
 * - Each period, one member is probed (probing.ts). If that fails it becomes suspect, and then dead unless it refutes
 *   the suspicion (membership.ts, suspicion.ts).
 * - Updates are piggybacked on every packet and gossiped to a few random members (gossip-queue.ts).
 * - A push/pull sync exchanges the member table with a seed on joining, with a revived member, and periodically.
 * - Dead members are probed ("redialled") and unresponsive seeds retried indefinitely, so any partition heals.
 *
 * Raft safety never depends on this failure detector: a member that is dead here may still lead a range.
 */
import { type HostId, PauseDetector, type Random } from '@base-kv/base'
import { SwimCounts } from './counts.ts'
import { LocalHealth } from './local-health.ts'
import type { Member, Update } from './member.ts'
import { Membership } from './membership.ts'
import { defaultSwimTiming, type SwimOptions, type SwimTiming } from './options.ts'
import { emptyOutput, type SwimOutput } from './output.ts'
import { ClusterFilter } from './cluster-filter.ts'
import { sample } from './probe-order.ts'
import { Probing } from './probing.ts'
import { Seeds } from './seeds.ts'
import { type Body, decodePacket, encodePacket, type Header, PACKET_BYTES_MAX, SYNC_BYTES_MAX } from './wire.ts'

/** A longer gap between calls is treated as a pause of this process, not as a failure of its peers. */
const PAUSE_MS = 1_000
/** Maximum time between ticks, well below PAUSE_MS. Redials and periodic syncs rely on it instead of a deadline. */
const TICK_INTERVAL_MAX_MS = 500
/** Maximum number of concurrent syncs. If more members return at once, gossip reconciles the rest. */
const SYNCS_MAX = 8
/** Members that a leaving node notifies directly. */
const LEAVE_FANOUT = 16

export type SyncOutcome =
  /** `reply` is the result of the peer's `syncRequested`. */
  { readonly reply: Uint8Array } | { readonly failed: string }

export class Swim {
  readonly counts = new SwimCounts()
  /** The `nowMs` at which a peer's packet was last received, or null. */
  heardAtMs: number | null = null
  readonly #options: SwimOptions
  readonly #timing: SwimTiming
  readonly #random: Random
  readonly #cluster: ClusterFilter
  readonly #health: LocalHealth
  readonly #membership: Membership
  readonly #probing: Probing
  readonly #seeds: Seeds
  // Syncs in flight, with the host that was known at the address when each began.
  readonly #syncs = new Map<number, { readonly address: string; readonly known: HostId | undefined }>()
  #syncId = 0
  #output = emptyOutput()
  // Protocol time, which stops during process pauses.
  #nowMs = 0
  readonly #pauses = new PauseDetector(PAUSE_MS)
  #probeAtMs = 0
  #gossipAtMs = 0
  #redialAtMs = 0
  #redials = 0
  #syncAtMs = 0
  #leftAtMs: number | null = null // Infinity once `leaveSpread` has been emitted.

  constructor(options: SwimOptions, deps: { readonly random: Random }) {
    this.#options = options
    this.#timing = { ...defaultSwimTiming, ...options.timing }
    this.#random = deps.random
    this.#cluster = new ClusterFilter(options.cluster, this.counts, options.adoptsEpoch)
    this.#health = new LocalHealth(this.#timing.healthMax)
    const nowMs = () => this.#nowMs
    this.#membership = new Membership(options, this.#timing, {
      random: deps.random,
      counts: this.counts,
      nowMs,
      emit: (event) => void this.#output.events.push(event),
      notifySuspect: (member) => this.#notifySuspect(member),
      refuted: () => this.#health.change(1),
      revived: (member) => this.#sync(member.address),
    })
    this.#probing = new Probing(this.#timing, {
      random: deps.random,
      health: this.#health,
      counts: this.counts,
      nowMs,
      live: () => this.#membership.live(),
      send: (to, body) => this.#send(to, body),
      probeReliably: (id, address, timeoutMs) => void this.#output.probes.push({ id, address, timeoutMs }),
      failed: (host) => this.#membership.suspect(host),
      isAt: (host, address) => this.#membership.get(host)?.address === address,
      gone: (host) => this.#membership.left(host),
    })
    this.#seeds = new Seeds(this.#timing, deps.random)
    this.#syncAtMs = this.#syncDelayMs()
  }

  // ---- inputs ------------------------------------------------------------------------------------------------------------

  /** @param nowMs monotonic time with any origin */
  tick(nowMs: number): void {
    this.#advance(nowMs)
    if (this.#leftAtMs !== null) {
      this.#gossipWhenDue()
      return this.#endLeaving()
    }
    this.#probing.tick()
    this.#membership.expireSuspicions()
    this.#probeWhenDue()
    this.#redialWhenDue()
    this.#syncWhenDue()
    this.#gossipWhenDue()
  }

  /** Time until the next `tick` is needed, unless a packet arrives. */
  restMs(nowMs: number): number {
    if (this.#leftAtMs !== null) return this.#timing.gossipIntervalMs
    const { gossip, dueMs } = this.#membership
    const gossipAtMs = gossip.size > 0 ? this.#gossipAtMs : Number.POSITIVE_INFINITY
    const atMs = Math.min(this.#probeAtMs, this.#probing.dueMs, gossipAtMs, dueMs, this.#seeds.dueMs)
    return Math.max(0, Math.min(atMs - this.#nowMs, TICK_INTERVAL_MAX_MS) - this.#pauses.sinceCallMs(nowMs))
  }

  /** Handles a datagram, already decrypted. The bytes are untrusted. */
  receive(bytes: Uint8Array, nowMs: number): void {
    this.#advance(nowMs)
    if (bytes.length > PACKET_BYTES_MAX) this.counts.malformed++
    else {
      const packet = this.#cluster.open(bytes)
      if (packet && packet.header.host !== this.#options.host) {
        this.heardAtMs = nowMs
        this.#learn(packet.header, packet.updates, 'gossip')
        this.#handle(packet.header, packet.body)
      }
    }
  }

  /** @param host the host that responded to reliable probe `id`, or null on a timeout */
  probed(id: number, host: HostId | null): void {
    this.#probing.probed(id, host)
  }

  /**
   * Merges the member table that a peer pushed over the reliable channel.
   * @returns the reply
   */
  syncRequested(bytes: Uint8Array): Uint8Array {
    const reason = this.#cluster.rejectionReason(bytes)
    if (reason !== null) {
      this.counts.syncsRefused++
      return this.#encode({ kind: 'refused', reason }, [], SYNC_BYTES_MAX)
    }
    const packet = this.#cluster.open(bytes)
    if (packet?.body.kind === 'sync') this.#learn(packet.header, packet.updates, 'table')
    return this.#encode({ kind: 'syncReply' }, this.#membership.table(), SYNC_BYTES_MAX)
  }

  syncAnswered(id: number, outcome: SyncOutcome): void {
    const sync = this.#syncs.get(id)
    this.#syncs.delete(id)
    if (!sync || !('reply' in outcome)) return
    const { address, known } = sync
    const decoded = decodePacket(outcome.reply)
    if ('packet' in decoded && decoded.packet.body.kind === 'refused') {
      this.#output.events.push({ kind: 'refused', address, reason: decodeText(decoded.packet.body.reason) })
      return
    }
    const packet = this.#cluster.open(outcome.reply)
    if (packet?.body.kind !== 'syncReply') return
    this.#seeds.answered(address, packet.header.host)
    if (packet.header.host === this.#options.host) return
    this.#learn(packet.header, packet.updates, 'table')
    // Another host responded, so the one known there when the sync began has left. A host learned since then may be the
    // responder's successor, and is kept.
    if (known !== undefined && known !== packet.header.host && packet.header.address === address) {
      this.#membership.left(known)
    }
  }

  /** The live members that answer over the reliable channel, but never with a datagram. */
  withoutDatagrams(): Member[] {
    return this.#probing.withoutDatagrams()
  }

  /** Sets the seed addresses, which are retried indefinitely. */
  join(addresses: readonly string[]): void {
    this.#seeds.set(addresses, this.#nowMs)
  }

  /** Announces this node's departure. The `leaveSpread` event follows once it has been gossiped. */
  leave(): void {
    if (this.#leftAtMs !== null) return
    this.#leftAtMs = this.#nowMs
    this.#membership.leave()
    const update: Update = { ...this.#membership.self, state: 'left', from: this.#options.host }
    this.#membership.gossip.add(update)
    for (const { address } of sample(this.#membership.live(), LEAVE_FANOUT, this.#random)) {
      this.#send(address, { kind: 'gossip' }, [update])
    }
  }

  /** The epoch, which distinguishes clusters of the same name. 0 until it is set or adopted from a peer. */
  get epoch(): bigint {
    return this.#cluster.epoch
  }

  /** Sets the cluster's identity. Packets with another non-zero epoch are dropped from now on. */
  setEpoch(epoch: bigint): void {
    this.#cluster.epoch = epoch
  }

  /**
   * Sends an application message as a datagram.
   * @param bytes at most USER_BYTES_MAX
   */
  send(to: HostId, bytes: Uint8Array): void {
    const member = this.#membership.get(to)
    if (member && to !== this.#options.host) this.#send(member.address, { kind: 'user', bytes })
  }

  // ---- outputs -----------------------------------------------------------------------------------------------------------

  /** Returns the output accumulated since the last call. */
  take(): SwimOutput {
    const output = this.#output
    this.#output = emptyOutput()
    return output
  }

  get self(): Member {
    return this.#membership.self
  }

  /** This node, then all peers, including those that left recently. */
  members(): Member[] {
    return [this.#membership.self, ...this.#membership.all()]
  }

  member(host: HostId): Member | undefined {
    return this.#membership.get(host)
  }

  /** The live member at an address given to `join`, even if it advertises another form of that address. */
  hostAt(address: string): HostId | undefined {
    const member = this.#membership.at(address)
    if (member) return member.host
    const host = this.#seeds.hostAt(address)
    const state = host === undefined ? undefined : this.#membership.get(host)?.state
    return state === undefined || state === 'dead' ? undefined : host
  }

  /** The local health multiplier: 1 when healthy, at most `healthMax`. */
  get patience(): number {
    return this.#health.multiplier
  }

  // ---- timers -------------------------------------------------------------------------------------------------------

  #advance(nowMs: number): void {
    const elapsed = this.#pauses.elapsedMs(nowMs)
    if (elapsed !== null) {
      this.#nowMs += elapsed
      return
    }
    this.counts.pauses++
    this.#health.change(1)
    this.#probing.forgetAll()
  }

  #probeWhenDue(): void {
    if (this.#nowMs < this.#probeAtMs) return
    this.#probeAtMs = this.#nowMs + this.#timing.probeIntervalMs * this.#health.multiplier
    const { order } = this.#membership
    const isEligible = (host: HostId): boolean => {
      const member = this.#membership.get(host)
      return member !== undefined && member.state !== 'dead'
    }
    const host = order.next(() => this.#membership.live().map((member) => member.host), isEligible)
    const target = host === undefined ? undefined : this.#membership.get(host)
    if (target) this.#probing.start(target)
  }

  #redialWhenDue(): void {
    if (this.#nowMs < this.#redialAtMs) return
    const intervalMs = this.#timing.redialIntervalMs
    this.#redialAtMs = this.#nowMs + intervalMs / 2 + this.#random.below(intervalMs)
    const dead = this.#membership.nextDead()
    if (!dead) return
    this.#probing.start(dead, true)
    // Every other redial also syncs, in case only the reliable channel works.
    if (this.#redials++ % 2 === 1) this.#sync(dead.address)
  }

  #syncWhenDue(): void {
    for (const address of this.#seeds.due(this.#nowMs, (seed) => this.hostAt(seed) !== undefined)) this.#sync(address)
    if (this.#nowMs < this.#syncAtMs) return
    this.#syncAtMs = this.#nowMs + this.#syncDelayMs()
    const [member] = sample(this.#membership.live(), 1, this.#random)
    if (member) this.#sync(member.address)
  }

  /** The interval grows with the member table, up to 16-fold, to keep the sync traffic per node constant. */
  #syncDelayMs(): number {
    const intervalMs = this.#timing.syncIntervalMs * Math.min(16, Math.max(1, this.#membership.size / 32))
    return intervalMs / 2 + this.#random.below(Math.ceil(intervalMs))
  }

  #gossipWhenDue(): void {
    if (this.#nowMs < this.#gossipAtMs || this.#membership.gossip.size === 0) return
    this.#gossipAtMs = this.#nowMs + this.#timing.gossipIntervalMs
    for (const { address } of sample(this.#membership.live(), this.#timing.gossipFanout, this.#random)) {
      this.#send(address, { kind: 'gossip' })
    }
  }

  #endLeaving(): void {
    if (this.#leftAtMs === null) return
    const alone = this.#membership.size === 1 && Number.isFinite(this.#leftAtMs)
    if (!alone && this.#nowMs - this.#leftAtMs < this.#timing.leaveSpreadMs) return
    this.#leftAtMs = Number.POSITIVE_INFINITY
    this.#output.events.push({ kind: 'leaveSpread' })
  }

  #sync(address: string): void {
    if (this.#syncs.size >= SYNCS_MAX || [...this.#syncs.values()].some((sync) => sync.address === address)) return
    const id = ++this.#syncId
    this.#syncs.set(id, { address, known: this.#membership.otherAt(address)?.host })
    const state = this.#encode({ kind: 'sync' }, this.#membership.table(), SYNC_BYTES_MAX)
    this.#output.syncs.push({ id, address, state })
  }

  // ---- packets -------------------------------------------------------------------------------------------------------------

  #learn(header: Header, updates: readonly Update[], via: 'gossip' | 'table'): void {
    const { host, address, incarnation } = header
    const isFirstSync = via === 'table' && this.#membership.size === 1
    this.#membership.learn({ host, address, incarnation, state: 'alive', from: host }, 'sender')
    for (const update of updates) this.#membership.learn(update, isFirstSync ? 'firstTable' : via)
  }

  #handle(header: Header, body: Body): void {
    if (this.#leftAtMs !== null) return
    const to = header.address
    switch (body.kind) {
      case 'ping': {
        const { seq, target } = body
        this.#send(to, target === this.#options.host ? { kind: 'ack', seq } : { kind: 'gone', seq, target })
        break
      }
      case 'pingReq':
        this.#probing.relay(to, body.seq, { host: body.target, address: body.address })
        break
      case 'ack':
        this.#probing.acked(body.seq, header.host)
        break
      case 'nack':
        this.#probing.nacked(body.seq, header.host)
        break
      case 'gone':
        this.#probing.answeredByOther(body.seq, header.host, body.target)
        break
      case 'user':
        this.#output.events.push({ kind: 'user', from: header.host, bytes: body.bytes })
        break
      case 'gossip':
        break
      case 'sync':
      case 'syncReply':
      case 'refused':
        this.counts.malformed++
    }
  }

  /** Notifies the member directly, since gossip might reach it too late to refute. */
  #notifySuspect(member: Member): void {
    this.#send(member.address, { kind: 'gossip' }, [{ ...member, from: this.#options.host }])
  }

  #send(to: string, body: Body, first: readonly Update[] = []): void {
    const { gossip, size } = this.#membership
    const suspicion = body.kind === 'ping' ? this.#suspicionOf(body.target) : []
    const updates = [...first, ...suspicion, ...gossip.next()]
    const { bytes, updatesTaken } = this.#encodeSome(body, updates, PACKET_BYTES_MAX)
    gossip.wasSent(updates.slice(0, updatesTaken), this.#timing.retransmitMult * Math.ceil(Math.log2(size + 1)))
    this.#output.packets.push({ to, bytes })
  }

  #suspicionOf(host: HostId): Update[] {
    const member = this.#membership.get(host)
    if (!member || member.state === 'alive') return []
    return [{ ...member, from: this.#options.host }]
  }

  #encode(body: Body, updates: readonly Update[], bytesMax: number): Uint8Array {
    return this.#encodeSome(body, updates, bytesMax).bytes
  }

  #encodeSome(body: Body, updates: readonly Update[], bytesMax: number) {
    const { host, address, incarnation } = this.#membership.self
    const { name: cluster, epoch } = this.#cluster
    const header = { cluster, epoch, host, address, incarnation }
    return encodePacket({ header, body, updates }, bytesMax)
  }
}

function decodeText(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
