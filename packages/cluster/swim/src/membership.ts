/**
 * The member table and the precedence of updates:
 *
 * - An incarnation is raised only by the member itself. A higher incarnation overrides every state except `left`.
 * - Within an incarnation, alive < suspect < dead.
 * - `left` is final. A bounded set of tombstones keeps delayed updates from reviving the member. One that is revived
 *   after its tombstone was evicted fails its probes within seconds.
 * - In a push/pull sync, `dead` counts only as `suspect`: the peer's table may be stale, and the member can refute.
 * - A node marks every other host ID that has its own address as `left`.
 *
 * No rule compares the clocks of different nodes.
 */
import { assert, type HostId, type Random } from '@base-kv/base'
import type { SwimCounts } from './counts.ts'
import { GossipQueue } from './gossip-queue.ts'
import type { Member, MemberState, Update } from './member.ts'
import type { SwimOptions, SwimTiming } from './options.ts'
import type { MemberEvent } from './output.ts'
import { ProbeOrder } from './probe-order.ts'
import { Suspicion } from './suspicion.ts'

/**
 * The source of an update: a packet's header (about its sender), gossip, or a sync. Members learned in this node's
 * first sync are not gossiped, because every possible recipient already knows them.
 */
export type Via = 'sender' | 'gossip' | 'table' | 'firstTable'

const MEMBERS_MAX = 4_096
const TOMBSTONES_MAX = 2_048
/** Expected number of members that probe a suspect as soon as they learn of the suspicion. */
const CONFIRMING_PROBERS = 4
const LEFT_IN_TABLE_MAX = 256
/** Maximum hosts re-probed early when a new one claims their address. A faulty peer may report thousands. */
const REPROBED_MAX = 4
/** Dead members are retried indefinitely. Beyond this many, some are forgotten; seeds still heal partitions. */
const DEAD_MAX = 256

export interface MembershipDeps {
  readonly random: Random
  readonly counts: SwimCounts
  /** Local time, excluding process pauses. */
  nowMs(): number
  emit(event: MemberEvent): void
  /** Sends a member its own suspect or dead state, so that it can refute it. */
  notifySuspect(member: Member): void
  /** Called when this node has refuted a suspicion. */
  refuted(): void
  /** Called when a dead member turns out to be alive, to start a sync with it. */
  revived(member: Member): void
}

export class Membership {
  readonly gossip = new GossipQueue()
  readonly order: ProbeOrder
  readonly #options: SwimOptions
  readonly #timing: SwimTiming
  readonly #deps: MembershipDeps
  // Alive, suspect and dead members other than this node. At most MEMBERS_MAX.
  readonly #members = new Map<HostId, Member>()
  // Invariant: one timer for each suspect member.
  readonly #suspicions = new Map<HostId, Suspicion>()
  // #members indexed by address; usually one host each.
  readonly #hostsAt = new Map<string, readonly HostId[]>()
  #live: Member[] | undefined
  // Tombstones, oldest first. Invariant: disjoint from #members.
  readonly #left = new Map<HostId, Member>()
  // Exactly the dead members, in redial order.
  #dead = new Set<HostId>()
  #incarnation = 0
  #superseded = false

  constructor(options: SwimOptions, timing: SwimTiming, deps: MembershipDeps) {
    this.#options = options
    this.#timing = timing
    this.#deps = deps
    this.order = new ProbeOrder(deps.random)
  }

  get self(): Member {
    const { host, address } = this.#options
    return { host, address, incarnation: this.#incarnation, state: 'alive' }
  }

  get(host: HostId): Member | undefined {
    return host === this.#options.host ? this.self : this.#members.get(host)
  }

  /** The alive and suspect peers. Callers may reorder the array. */
  live(): Member[] {
    this.#live ??= [...this.#members.values()].filter(({ state }) => state !== 'dead')
    return this.#live
  }

  /** Number of alive and suspect members, including this node. */
  get size(): number {
    return this.#members.size - this.#dead.size + 1
  }

  /** All peers, including those that left recently. */
  all(): Member[] {
    return [...this.#members.values(), ...this.#left.values()]
  }

  /** The alive or suspect member at `address`. */
  at(address: string): Member | undefined {
    return address === this.#options.address ? this.self : this.otherAt(address)
  }

  /** Like `at`, but never this node. */
  otherAt(address: string): Member | undefined {
    return this.#allAt(address).find(({ state }) => state !== 'dead')
  }

  /** The next dead member to redial, round-robin. */
  nextDead(): Member | undefined {
    const [host] = this.#dead
    if (host === undefined) return undefined
    this.#dead.delete(host)
    this.#dead.add(host)
    return this.#members.get(host)
  }

  // ---- updates -------------------------------------------------------------------------------------------------------

  learn(update: Update, via: Via): void {
    if (update.host === this.#options.host) return this.#learnOfSelf(update)
    if (this.#left.has(update.host)) return
    if (update.state !== 'left' && update.address === this.#options.address) return this.left(update.host)
    switch (update.state) {
      case 'alive':
        return this.#alive(update, via)
      case 'suspect':
        return this.#suspect(update)
      case 'dead':
        return via === 'gossip' ? this.#declaredDead(update) : this.#deadInTable(update)
      case 'left':
        return this.#declaredLeft(update)
    }
  }

  /** Suspects a member that failed a local probe. */
  suspect(host: HostId): void {
    const member = this.#members.get(host)
    if (member) this.#suspect({ ...member, state: 'suspect', from: this.#options.host })
  }

  /** Marks a member as left because another process has its address. */
  left(host: HostId): void {
    const member = this.#members.get(host)
    const { address } = this.#options
    this.#declaredLeft({
      host,
      address: member?.address ?? address,
      incarnation: member?.incarnation ?? 0,
      state: 'left',
      from: this.#options.host,
    })
  }

  /** Declares dead the suspects whose timeout has expired. */
  expireSuspicions(): void {
    for (const [host, suspicion] of this.#suspicions) {
      if (suspicion.deadlineMs > this.#deps.nowMs()) continue
      const member = this.#members.get(host)
      assert(member?.state === 'suspect', 'a suspicion is of a suspect')
      this.#declaredDead({ ...member, state: 'dead', from: this.#options.host })
    }
  }

  /** The earliest suspicion deadline. */
  get dueMs(): number {
    let dueMs = Number.POSITIVE_INFINITY
    for (const { deadlineMs } of this.#suspicions.values()) dueMs = Math.min(dueMs, deadlineMs)
    return dueMs
  }

  /** The state sent in a sync: this node, its peers and the latest tombstones. */
  table(): Update[] {
    const from = this.#options.host
    const left = [...this.#left.values()].slice(-LEFT_IN_TABLE_MAX)
    return [this.self, ...this.#members.values(), ...left].map((member) => ({ ...member, from }))
  }

  /** Suppresses the `superseded` event: peers will echo this node's own `left` update, which is no address conflict. */
  leave(): void {
    this.#superseded = true
  }

  #learnOfSelf(update: Update): void {
    if (update.state === 'alive') return
    if (update.incarnation > this.#incarnation) {
      this.#deps.counts.bogus++
      return
    }
    if (update.state === 'left') {
      if (!this.#superseded) this.#deps.emit({ kind: 'superseded' })
      this.#superseded = true
      return
    }
    // An older incarnation needs no refutation: every packet's header carries the current one.
    if (update.incarnation < this.#incarnation) return
    this.#incarnation++
    this.#deps.counts.refutations++
    this.#broadcast(this.self)
    this.#deps.refuted()
  }

  #alive(update: Update, via: Via): void {
    const known = this.#members.get(update.host)
    if (!known) {
      if (this.#members.size >= MEMBERS_MAX) {
        this.#deps.counts.tableFull++
        return
      }
      const member = toMember(update)
      for (const other of this.#allAt(member.address, REPROBED_MAX)) this.#probeSoon(other)
      this.#put(member, undefined)
      this.order.add(member.host)
      if (via !== 'firstTable') this.#broadcast(member)
      return
    }
    if (update.incarnation > known.incarnation) {
      this.#put(toMember(update), known)
      this.#broadcast(toMember(update))
      if (known.state === 'dead') {
        this.order.add(known.host)
        this.#deps.revived(toMember(update))
      }
    } else if (via === 'sender' && known.state !== 'alive') this.#deps.notifySuspect(known)
  }

  /**
   * Moves a member to the front of the probe order because another host ID now claims its address. Only a probe shows
   * which of them is running. The order of updates does not, since one about the old process may have been delayed.
   */
  #probeSoon(member: Member): void {
    if (member.state === 'dead') this.#dead = new Set([member.host, ...this.#dead])
    else this.order.addFirst(member.host)
  }

  #suspect(update: Update): void {
    const known = this.#members.get(update.host)
    if (!known || update.incarnation < known.incarnation) return
    if (known.state === 'dead' && update.incarnation === known.incarnation) return
    const suspicion = this.#suspicions.get(update.host)
    if (known.state === 'suspect' && suspicion && update.incarnation === known.incarnation) {
      if (suspicion.confirm(update.from)) this.gossip.add(update)
      return
    }
    const member: Member = { ...known, incarnation: update.incarnation, state: 'suspect' }
    this.#put(member, known)
    this.#suspicions.set(member.host, new Suspicion(update.from, this.size, this.#timing, this.#deps.nowMs()))
    this.gossip.add({ ...member, from: update.from })
    this.#deps.notifySuspect(member)
    // A few members probe the suspect immediately, to confirm a real failure quickly without flooding it.
    const isFromPeer = update.from !== this.#options.host
    if (isFromPeer && this.#deps.random.below(this.size) < CONFIRMING_PROBERS) this.order.addFirst(member.host)
  }

  #declaredDead(update: Update): void {
    const known = this.#members.get(update.host)
    if (!known || known.state === 'dead' || update.incarnation < known.incarnation) return
    const member: Member = { ...known, incarnation: update.incarnation, state: 'dead' }
    this.#put(member, known)
    this.gossip.add({ ...member, from: update.from })
    if (this.#dead.size > DEAD_MAX) {
      const [oldest] = this.#dead
      if (oldest !== undefined) this.#forget(oldest)
    }
  }

  #deadInTable(update: Update): void {
    this.#suspect({ ...update, state: 'suspect' })
  }

  #declaredLeft(update: Update): void {
    if (this.#left.has(update.host)) return
    const known = this.#members.get(update.host)
    const member: Member = { ...(known ?? toMember(update)), state: 'left' }
    this.#forget(member.host)
    this.#left.set(member.host, member)
    if (this.#left.size > TOMBSTONES_MAX) {
      const [oldest] = this.#left.keys()
      if (oldest !== undefined) this.#left.delete(oldest)
    }
    // Only nodes that knew the member gossip its departure, so the update dies out once all have forgotten it.
    if (!known) return
    this.#deps.emit({ kind: 'member', member, before: known })
    this.gossip.add({ ...member, from: update.from })
  }

  #put(member: Member, before: Member | undefined): void {
    this.#live = undefined
    if (member.address !== before?.address) {
      if (before) this.#unindexAddress(before)
      this.#hostsAt.set(member.address, [...(this.#hostsAt.get(member.address) ?? []), member.host])
    }
    this.#members.set(member.host, member)
    if (member.state !== 'suspect') this.#suspicions.delete(member.host)
    if (member.state === 'dead') this.#dead.add(member.host)
    else this.#dead.delete(member.host)
    this.#deps.emit({ kind: 'member', member, before })
  }

  #forget(host: HostId): void {
    const member = this.#members.get(host)
    if (!member) return
    this.#live = undefined
    this.#unindexAddress(member)
    this.#members.delete(host)
    this.#suspicions.delete(host)
    this.#dead.delete(host)
  }

  #unindexAddress({ host, address }: Member): void {
    const others = (this.#hostsAt.get(address) ?? []).filter((one) => one !== host)
    if (others.length > 0) this.#hostsAt.set(address, others)
    else this.#hostsAt.delete(address)
  }

  /** The last `count` hosts added at `address`. */
  #allAt(address: string, count = MEMBERS_MAX): Member[] {
    return (this.#hostsAt.get(address) ?? []).slice(-count).flatMap((host) => this.#members.get(host) ?? [])
  }

  #broadcast(member: Member): void {
    this.gossip.add({ ...member, from: this.#options.host })
  }
}

function toMember(update: Update): Member {
  const { host, address, incarnation } = update
  return { host, address, incarnation, state: update.state as MemberState }
}
