import type { Prng } from './prng.ts'

export interface LinkOptions {
  readonly stores: number
  readonly latencyMs: number
  readonly lossShare: number
  readonly duplicateShare: number
  readonly delayShare: number
  readonly faults: { has(fault: 'replay' | 'duplicate' | 'reorder'): boolean }
  readonly raft: { readonly electionTimeoutMs: number }
}

/** How a link is degraded. Only connections between complete nodes are affected. */
export interface LinkDegradation {
  /** Added to each delivery. */
  readonly delayMs?: number
  readonly bytesPerSecond?: number
  /** Each connection goes through TCP's slow start, with twice `delayMs` as its round trip. */
  readonly slowStart?: boolean
  /** Larger messages never arrive, and block their connection, as with a wrong MTU. */
  readonly messageBytesMax?: number
}

export interface NetworkDeps<Payload> {
  readonly prng: Prng
  readonly after: (delayMs: number, run: () => void) => void
  readonly worldNowMs: () => number
  readonly coverage: { add(fault: 'loss' | 'replay' | 'duplicate' | 'delay' | 'reorder'): void }
  readonly deliver: (to: number, payload: Payload) => void
}

/**
 * Directed links between stores. A packet can be lost, delayed, duplicated, reordered, or held for several terms. A
 * partitioned link loses all new packets and some in flight. Without reordering a link is FIFO, like a connection.
 */
export class Network<Payload> {
  /** Stops random packet faults. Partitions are healed separately. */
  calm = false
  /** The links between these stores have no random packet faults. */
  healthy: ReadonlySet<number> = new Set()
  private readonly swarm: LinkOptions
  private readonly deps: NetworkDeps<Payload>
  /** The number of faults that partition each link, indexed by `from * stores + to`. */
  private readonly cuts: Int32Array
  private readonly busyUntil: Float64Array
  /** Packets on the link are held until then, and arrive together. */
  private readonly cloggedUntil: Float64Array
  private readonly degradations = new Map<number, LinkDegradation>()
  /** The links that keep their open connections but refuse new ones. */
  private readonly refusing = new Set<number>()
  private readonly waiting = new Map<number, (() => void)[]>()

  constructor(swarm: LinkOptions, deps: NetworkDeps<Payload>) {
    this.swarm = swarm
    this.deps = deps
    this.cuts = new Int32Array(swarm.stores * swarm.stores)
    this.busyUntil = new Float64Array(swarm.stores * swarm.stores)
    this.cloggedUntil = new Float64Array(swarm.stores * swarm.stores)
  }

  isCut(from: number, to: number): boolean {
    return this.cuts[from * this.swarm.stores + to] !== 0
  }

  cut(from: number, to: number): void {
    const link = from * this.swarm.stores + to
    this.cuts[link] = (this.cuts[link] as number) + 1
  }

  mend(from: number, to: number): void {
    const link = from * this.swarm.stores + to
    this.cuts[link] = Math.max(0, (this.cuts[link] as number) - 1)
    this.changed(link)
  }

  refuseConnections(from: number, to: number, refuses: boolean): void {
    this.refusing[refuses ? 'add' : 'delete'](from * this.swarm.stores + to)
  }

  refusesConnections(from: number, to: number): boolean {
    return this.refusing.has(from * this.swarm.stores + to)
  }

  /** Calls `run` once, when a fault of the link has ended or changed. */
  whenChanged(from: number, to: number, run: () => void): void {
    const link = from * this.swarm.stores + to
    const waiting = this.waiting.get(link)
    if (waiting) waiting.push(run)
    else this.waiting.set(link, [run])
  }

  /** Whether the link has no random packet faults now. */
  isCalm(from: number, to: number): boolean {
    return this.calm || (this.healthy.has(from) && this.healthy.has(to))
  }

  clog(from: number, to: number, untilMs: number): void {
    this.cloggedUntil[from * this.swarm.stores + to] = untilMs
  }

  /** How long a packet sent now would be held. */
  cloggedMs(from: number, to: number): number {
    return Math.max(0, (this.cloggedUntil[from * this.swarm.stores + to] as number) - this.deps.worldNowMs())
  }

  /** An empty degradation repairs the link. */
  degrade(from: number, to: number, how: LinkDegradation): void {
    this.degradations.set(from * this.swarm.stores + to, how)
    this.changed(from * this.swarm.stores + to)
  }

  degradationOf(from: number, to: number): LinkDegradation | undefined {
    return this.degradations.get(from * this.swarm.stores + to)
  }

  /** Ends all faults of the link. */
  repair(from: number, to: number): void {
    const link = from * this.swarm.stores + to
    this.degradations.delete(link)
    this.refusing.delete(link)
    this.cuts[link] = this.cloggedUntil[link] = 0
    this.changed(link)
  }

  mendAll(): void {
    const { stores } = this.swarm
    for (let from = 0; from < stores; from++) for (let to = 0; to < stores; to++) this.repair(from, to)
  }

  /** Sends as over a connection: the payload may be lost or delayed, but never duplicated. */
  sendOnce(from: number, to: number, payload: Payload): boolean {
    const { prng, coverage } = this.deps
    if (this.isCut(from, to)) return false
    if (!this.isCalm(from, to) && prng.chance(this.swarm.lossShare)) {
      coverage.add('loss')
      return false
    }
    this.transmit(from, to, payload)
    return true
  }

  send(from: number, to: number, payload: Payload): void {
    const { prng, coverage } = this.deps
    if (!this.sendOnce(from, to, payload)) return
    if (this.isCalm(from, to) || !prng.chance(this.swarm.duplicateShare)) return
    if (this.swarm.faults.has('replay') && prng.chance(0.3)) {
      coverage.add('replay')
      const kept = prng.between(0.5, 12) * this.swarm.raft.electionTimeoutMs
      this.deps.after(kept, () => this.arrive(from, to, payload))
    } else if (this.swarm.faults.has('duplicate')) {
      coverage.add('duplicate')
      this.transmit(from, to, payload)
    }
  }

  private changed(link: number): void {
    for (const run of this.waiting.get(link)?.splice(0) ?? []) run()
  }

  private transmit(from: number, to: number, payload: Payload): void {
    const { prng, after, worldNowMs, coverage } = this.deps
    const { swarm } = this
    let delay = swarm.latencyMs * (0.5 + prng.gap(0.5))
    if (!this.isCalm(from, to) && prng.chance(swarm.delayShare)) {
      delay += prng.between(0.05, 1.5) * swarm.raft.electionTimeoutMs
      coverage.add('delay')
    }
    const link = from * swarm.stores + to
    delay += this.cloggedMs(from, to)
    const arrival = worldNowMs() + delay
    const queued = this.busyUntil[link] as number
    if (arrival >= queued) {
      this.busyUntil[link] = arrival
    } else if (!this.isCalm(from, to) && swarm.faults.has('reorder')) {
      coverage.add('reorder')
    } else {
      delay = queued - worldNowMs()
    }
    after(delay, () => this.arrive(from, to, payload))
  }

  private arrive(from: number, to: number, payload: Payload): void {
    if (this.isCut(from, to) && this.deps.prng.chance(0.5)) return
    this.deps.deliver(to, payload)
  }
}
