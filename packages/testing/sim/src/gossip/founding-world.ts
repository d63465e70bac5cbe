/**
 * Nodes that begin a cluster on the simulated network: each a real GossipCore and a real Bootstrapper, with a disk that takes
 * its time and outlives the process. Of a range only what matters here is modelled: who holds a replica of which, and that
 * a majority of its voters confirms it.
 */
import { type RangeId, rangeId, type StoreId, storeId } from '@base-kv/base'
import {
  type OutgoingRequest,
  type FirstRange,
  Bootstrapper,
  emptyAcceptorState,
  type AcceptorState,
} from '@base-kv/founding'
import { type GossipMember, GossipWorld } from './gossip-world.ts'

const TICK_MS = 100
/** As in the node: who did not make the decision makes its replica only when nobody's message did. */
const LATE_MS = 2_000

export interface Disk {
  readonly address: string
  store: StoreId
  promises: AcceptorState
  replica: RangeId | null
}

export interface Founder {
  readonly member: GossipMember
  readonly founding: Bootstrapper
  readonly disk: Disk
  // When the last write that was begun ends: they end in their order.
  diskFreeAtMs: number
}

export interface FoundingWorldOptions {
  readonly seed: number
  readonly expect: number
  readonly seeds: readonly string[]
}

export class FoundingWorld extends GossipWorld {
  readonly disks = new Map<string, Disk>()
  readonly founders = new Map<string, Founder>()
  /** Every range of which a majority of the voters ever held a replica at one time, by its voters. */
  readonly confirmed = new Map<RangeId, readonly StoreId[]>()
  readonly created = new Map<RangeId, readonly StoreId[]>()
  answerLossChance = 0
  diskMaxMs = 5
  readonly #options: FoundingWorldOptions
  #stores = 0
  #ranges = 0n

  constructor(options: FoundingWorldOptions) {
    super(options.seed)
    this.#options = options
  }

  /** A process on the disk that belongs to the address. */
  begin(address: string): Founder {
    const { expect, seeds } = this.#options
    const disk = this.disks.get(address) ?? this.#emptyDisk(address)
    const member = this.start(address, seeds)
    const { swim } = member.core
    const founding = new Bootstrapper(
      { host: member.host, store: disk.store, expect, promises: disk.promises },
      {
        random: this.prng.fork(),
        members: () =>
          swim.members().flatMap(({ host, state }) => (state === 'alive' || state === 'suspect' ? [host] : [])),
        seeds: () => seeds.map((seed) => swim.hostAt(seed) ?? null),
        epoch: () => disk.replica,
        newRange: () => rangeId(++this.#ranges, 0n),
      },
    )
    const founder: Founder = { member, founding, disk, diskFreeAtMs: 0 }
    this.founders.set(address, founder)
    const tick = (): void => {
      if (member.state === 'down') return
      if (member.state === 'up') {
        founding.tick(this.heap.now)
        this.#ask(founder)
        this.#follow(founder)
      }
      this.heap.after(TICK_MS, tick)
    }
    this.heap.after(0, tick)
    return founder
  }

  /** Of a node that is down: it comes back as a new store, and has forgotten what it promised. */
  wipe(address: string): void {
    this.disks.delete(address)
  }

  #emptyDisk(address: string): Disk {
    const number = (++this.#stores).toString(16).padStart(12, '0')
    const disk = {
      address,
      store: storeId(`00000000-0000-4000-8000-${number}`),
      promises: emptyAcceptorState,
      replica: null,
    }
    this.disks.set(address, disk)
    return disk
  }

  #ask(founder: Founder): void {
    for (const asked of founder.founding.take()) this.#carryQuestion(founder, asked)
  }

  #carryQuestion(from: Founder, { to, round, question }: OutgoingRequest): void {
    const there = this.host(to)
    if (!there) return
    const answerArrives = (answer: ReturnType<Bootstrapper['hear']>): void => {
      from.founding.answered(round, to, answer)
      this.#ask(from)
    }
    this.#message(from.member, there, () => {
      const founder = this.founders.get(there.address)
      if (founder?.member !== there) return
      const answer = founder.founding.hear(question)
      this.#write(founder, () => this.#message(there, from.member, () => answerArrives(answer)))
    })
  }

  #message(from: GossipMember, to: GossipMember, run: () => void): void {
    if (from === to) this.heap.after(0, () => from.state === 'up' && run())
    else if (!this.prng.chance(this.answerLossChance)) this.deliver(from, to.address, (there) => there === to && run())
  }

  /** `then` runs once all that was promised so far is on the disk; never when the process ends before. */
  #write(founder: Founder, then: () => void): void {
    const { promises } = founder.founding
    if (founder.disk.promises === promises) return then()
    founder.diskFreeAtMs = Math.max(this.heap.now, founder.diskFreeAtMs) + this.prng.between(0.1, this.diskMaxMs)
    this.heap.after(founder.diskFreeAtMs - this.heap.now, () => {
      if (founder.member.state === 'down') return
      founder.disk.promises = promises
      then()
    })
  }

  /** Makes the replica that was decided, and has the others make theirs, as votes do. */
  #follow({ founding, disk, member }: Founder): void {
    const { first } = founding
    if (!first || disk.replica || !first.voters.includes(disk.store)) return
    const late = first.voters[0] === disk.store ? 0 : LATE_MS
    this.heap.after(late, () => {
      if (member.state !== 'up' || disk.replica) return
      this.#hold(disk, first)
      for (const other of this.members) {
        this.#message(member, other, () => {
          const founder = this.founders.get(other.address)
          if (founder && first.voters.includes(founder.disk.store)) this.#hold(founder.disk, first)
        })
      }
    })
  }

  #hold(disk: Disk, { range, voters }: FirstRange): void {
    if (disk.replica) return
    disk.replica = range
    this.created.set(range, voters)
    const holders = [...this.disks.values()].filter((one) => one.replica === range && voters.includes(one.store))
    if (2 * holders.length > voters.length) this.confirmed.set(range, voters)
  }
}
