/**
 * Members on a simulated network, each a real GossipCore with a driver like the overlay's. Datagrams are lost, delayed and
 * reordered. The reliable channel only delays, unless the link is partitioned or the peer is down. A paused member reads
 * nothing, and its messages wait in a bounded buffer, as in a socket.
 */
import { type HostId, hostId } from '@base-kv/base'
import { HybridClock } from '@base-kv/hlc'
import { GossipCore } from '@base-kv/overlay'
import { EventHeap } from '@base-kv/test-kit'
import { Prng } from '../prng.ts'

/** The polling interval of `runUntil`. */
const POLL_MS = 100
const BUFFERED_MAX = 200

export interface GossipMember {
  readonly core: GossipCore
  readonly host: HostId
  readonly address: string
  readonly index: number
  state: 'up' | 'paused' | 'down'
  /** It was paused, partitioned or killed, so others may rightly suspect it. */
  disturbed: boolean
  readonly buffered: (() => void)[]
  /** When its timer runs next. */
  tickAtMs: number
}

export interface Sighting {
  readonly atMs: number
  readonly seer: GossipMember
  readonly host: HostId
  readonly state: string
}

export class GossipWorld {
  readonly heap = new EventHeap()
  readonly members: GossipMember[] = []
  readonly prng: Prng
  /** Every change that any member saw. */
  onSighting: (sighting: Sighting) => void = () => {}
  lossChance = 0
  delayMaxMs = 20
  /** Whether something sent from one member reaches the other's machine. */
  passes: (from: GossipMember, to: GossipMember) => boolean = () => true
  packets = 0
  packetBytes = 0
  /** Over the reliable channel. */
  callBytes = 0
  readonly #network: Prng
  readonly #byHost = new Map<HostId, GossipMember>()
  readonly #byAddress = new Map<string, GossipMember>()

  constructor(seed: number) {
    this.prng = new Prng(seed)
    this.#network = this.prng.fork()
  }

  get up(): GossipMember[] {
    return this.members.filter(({ state }) => state === 'up')
  }

  start(
    address: string,
    seeds: readonly string[],
    options: { readonly cluster?: string; readonly skewMs?: number } = {},
  ): GossipMember {
    const random = this.prng.fork()
    const index = this.members.length
    const host = hostId(`${random.uint32().toString(16)}-${index}`)
    const wallMs = () => 1_700_000_000_000 + this.heap.now + (options.skewMs ?? 0)
    const clock = new HybridClock({}, { clock: { wallMs, monotonicMs: () => this.heap.now } })
    const core = new GossipCore({ host, address, cluster: options.cluster ?? 'sim' }, { clock, random })
    const member: GossipMember = {
      core,
      host,
      address,
      index,
      state: 'up',
      disturbed: false,
      buffered: [],
      tickAtMs: 0,
    }
    this.members.push(member)
    this.#byHost.set(host, member)
    this.#byAddress.set(address, member)
    core.swim.join(seeds)
    this.#setTimer(member, random.between(0, POLL_MS))
    return member
  }

  /** Introduces all members to each other immediately, as in an established cluster. The first member supplies the list. */
  acquaint(): void {
    const [first, ...others] = this.members
    if (!first) return
    const asked = others.map(({ core }) => {
      core.tick(this.heap.now)
      return core.take().syncs
    })
    for (const { state } of asked.flat()) first.core.swim.syncRequested(state)
    others.forEach(({ core }, i) => {
      for (const { id, state } of asked[i] ?? []) {
        core.swim.syncAnswered(id, { reply: first.core.swim.syncRequested(state) })
      }
    })
  }

  kill(member: GossipMember): void {
    member.state = 'down'
    member.disturbed = true
    member.buffered.length = 0
    if (this.#byAddress.get(member.address) === member) this.#byAddress.delete(member.address)
  }

  pause(member: GossipMember): void {
    if (member.state === 'up') member.state = 'paused'
    member.disturbed = true
  }

  resume(member: GossipMember): void {
    if (member.state !== 'paused') return
    member.state = 'up'
    // A resumed process runs its timers before it reads its sockets.
    this.#tick(member)
    for (const run of member.buffered.splice(0)) run()
    this.#carry(member)
  }

  /** Announces a graceful leave, and ends once that has spread. */
  leave(member: GossipMember): void {
    member.disturbed = true
    member.core.swim.leave()
  }

  write(member: GossipMember, key: string, value: Uint8Array | null): void {
    member.core.replicator.write(key, value)
    this.#carry(member)
  }

  run(ms: number): void {
    this.runUntil(ms, () => false)
  }

  /** @returns the time taken, to the next 100 ms, or Infinity after `ms` */
  runUntil(ms: number, until: () => boolean): number {
    const from = this.heap.now
    for (let at = from; at < from + ms;) {
      if (until()) return this.heap.now - from
      at = Math.min(at + POLL_MS, from + ms)
      while (this.heap.runNext(at));
    }
    return until() ? this.heap.now - from : Number.POSITIVE_INFINITY
  }

  // ---- inspection ----

  stateOf(seer: GossipMember, host: HostId): string | undefined {
    return seer.core.swim.member(host)?.state
  }

  /** Whether `seer` considers exactly `members` alive, and no other member alive or suspect. */
  sees(seer: GossipMember, members: readonly GossipMember[]): boolean {
    const seen = seer.core.swim.members().filter(({ state }) => state === 'alive' || state === 'suspect')
    if (seen.length !== members.length || seen.some(({ state }) => state === 'suspect')) return false
    const hosts = new Set(members.map(({ host }) => host))
    return seen.every(({ host }) => hosts.has(host))
  }

  /** All entries that `seer` holds, as text. */
  entries(seer: GossipMember): string {
    const lines: string[] = []
    const { maps } = seer.core.replicator
    for (const owner of maps.owners) {
      for (const [key, value] of maps.get(owner)?.values() ?? []) lines.push(`${owner} ${key} ${value.join()}`)
    }
    return lines.sort().join('\n')
  }

  host(id: HostId): GossipMember | undefined {
    return this.#byHost.get(id)
  }

  // ---- timers ------------------------------------------------------------------------------------------------------------

  #tick(member: GossipMember): void {
    member.tickAtMs = Number.POSITIVE_INFINITY
    member.core.tick(this.heap.now)
    this.#carry(member)
  }

  #setTimer(member: GossipMember, delayMs: number): void {
    const atMs = this.heap.now + delayMs
    member.tickAtMs = atMs
    this.heap.after(delayMs, () => {
      // Skip if the timer was replaced, or if the process is paused and will tick when it resumes.
      if (member.tickAtMs === atMs && member.state === 'up') this.#tick(member)
    })
  }

  // ---- the network -------------------------------------------------------------------------------------------------------

  #carry(member: GossipMember): void {
    const { packets, probes, syncs, bulks, events } = member.core.take()
    const restMs = Math.max(1, member.core.restMs(this.heap.now))
    if (Math.abs(this.heap.now + restMs - member.tickAtMs) >= 1) this.#setTimer(member, restMs)
    for (const event of events) {
      if (event.kind === 'leaveSpread') this.kill(member)
      if (event.kind !== 'member') continue
      const { host, state } = event.member
      if (event.before?.state !== state) this.onSighting({ atMs: this.heap.now, seer: member, host, state })
    }
    for (const { to, bytes } of packets) {
      this.packets++
      this.packetBytes += bytes.length
      if (this.#network.chance(this.lossChance)) continue
      this.deliver(member, to, (there) => there.core.receive(bytes, this.heap.now))
    }
    for (const { id, address, timeoutMs } of probes) {
      this.#call(
        member,
        address,
        timeoutMs,
        (there) => there.host,
        (host) => member.core.swim.probed(id, host),
      )
    }
    for (const { id, address, state } of syncs) {
      this.callBytes += state.length
      this.#call(
        member,
        address,
        2_000,
        (there) => there.core.swim.syncRequested(state),
        (reply) => {
          this.callBytes += reply?.length ?? 0
          member.core.swim.syncAnswered(id, reply ? { reply } : { failed: 'nobody there' })
        },
      )
    }
    for (const { address, bytes } of bulks) {
      this.callBytes += bytes.length
      this.deliver(member, address, (there) => there.core.bulkReceived(member.host, bytes))
    }
  }

  deliver(from: GossipMember, address: string, run: (there: GossipMember) => void): void {
    this.heap.after(this.#network.between(0.2, this.delayMaxMs), () => {
      const there = this.#byAddress.get(address)
      if (!there || there.state === 'down' || !this.passes(from, there)) return
      const read = (): void => {
        run(there)
        this.#carry(there)
      }
      if (there.state === 'up') read()
      else if (there.buffered.length < BUFFERED_MAX) there.buffered.push(read)
    })
  }

  /** A request and its response, which is null if the peer is down, partitioned or too slow. */
  #call<T>(
    from: GossipMember,
    address: string,
    timeoutMs: number,
    ask: (there: GossipMember) => T,
    answer: (reply: T | null) => void,
  ): void {
    const done = (reply: T | null): void => {
      if (from.state === 'down') return
      const run = (): void => {
        answer(reply)
        this.#carry(from)
      }
      if (from.state === 'up') run()
      else from.buffered.push(run)
    }
    // Lost segments are retransmitted, which only adds delay.
    const way = (): number =>
      this.#network.between(0.5, this.delayMaxMs) + (this.#network.chance(this.lossChance) ? 200 : 0)
    const there = this.#byAddress.get(address)
    if (!there) {
      this.heap.after(way(), () => done(null))
      return
    }
    const open = there.state === 'up' && this.passes(from, there) && this.passes(there, from)
    if (!open) {
      this.heap.after(timeoutMs, () => done(null))
      return
    }
    this.heap.after(way(), () => {
      if (there.state !== 'up') {
        this.heap.after(timeoutMs, () => done(null))
        return
      }
      const reply = ask(there)
      this.#carry(there)
      this.heap.after(way(), () => done(reply))
    })
  }
}
