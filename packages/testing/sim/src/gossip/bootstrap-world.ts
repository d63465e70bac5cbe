/**
 * Nodes that bootstrap a cluster on the simulated network. Each has a real GossipCore and Bootstrapper, and a slow disk that
 * outlives the process. A range is modelled only by which nodes hold a replica, and whether a majority of its voters has
 * confirmed it.
 */
import { type RangeId, rangeId, type StoreId, storeId } from '@base-kv/base'
import {
  type OutgoingRequest,
  type FirstRange,
  Bootstrapper,
  emptyAcceptorState,
  type AcceptorState,
} from '@base-kv/bootstrap'
import { type GossipMember, GossipWorld } from './gossip-world.ts'

const TICK_MS = 100
/** As in a real node, one that did not make the decision creates its replica only if no message has done so by then. */
const LATE_MS = 2_000

export interface Disk {
  readonly address: string
  store: StoreId
  promises: AcceptorState
  replica: RangeId | null
}

export interface BootstrapNode {
  readonly member: GossipMember
  readonly bootstrapper: Bootstrapper
  readonly disk: Disk
  // When the last submitted write completes. Writes complete in order.
  diskFreeAtMs: number
}

export interface BootstrapWorldOptions {
  readonly seed: number
  readonly expect: number
  readonly seeds: readonly string[]
}

export class BootstrapWorld extends GossipWorld {
  readonly disks = new Map<string, Disk>()
  readonly nodes = new Map<string, BootstrapNode>()
  /** The voters of every range that a majority of them has ever held at the same time. */
  readonly confirmed = new Map<RangeId, readonly StoreId[]>()
  readonly created = new Map<RangeId, readonly StoreId[]>()
  answerLossChance = 0
  diskMaxMs = 5
  readonly #options: BootstrapWorldOptions
  #stores = 0
  #ranges = 0n

  constructor(options: BootstrapWorldOptions) {
    super(options.seed)
    this.#options = options
  }

  /** Starts a process on the disk of this address. */
  begin(address: string): BootstrapNode {
    const { expect, seeds } = this.#options
    const disk = this.disks.get(address) ?? this.#emptyDisk(address)
    const member = this.start(address, seeds)
    const { swim } = member.core
    const bootstrapper = new Bootstrapper(
      { host: member.host, store: disk.store, expect, promises: disk.promises },
      {
        random: this.prng.fork(),
        members: () =>
          swim.members().flatMap(({ host, state }) => (state === 'alive' || state === 'suspect' ? [host] : [])),
        seeds: () => seeds.map((seed) => swim.hostAt(seed) ?? null),
        epoch: () => disk.replica,
        awaitsFormerPeers: () => false,
        newRange: () => rangeId(++this.#ranges, 0n),
      },
    )
    const node: BootstrapNode = { member, bootstrapper, disk, diskFreeAtMs: 0 }
    this.nodes.set(address, node)
    const tick = (): void => {
      if (member.state === 'down') return
      if (member.state === 'up') {
        bootstrapper.tick(this.heap.now)
        this.#ask(node)
        this.#follow(node)
      }
      this.heap.after(TICK_MS, tick)
    }
    this.heap.after(0, tick)
    return node
  }

  /** Wipes a stopped node, which returns as a new store without its promises. */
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

  #ask(node: BootstrapNode): void {
    for (const asked of node.bootstrapper.take()) this.#deliverRequest(node, asked)
  }

  #deliverRequest(from: BootstrapNode, { to, round, question }: OutgoingRequest): void {
    const there = this.host(to)
    if (!there) return
    const answerArrives = (answer: ReturnType<Bootstrapper['hear']>): void => {
      from.bootstrapper.answered(round, to, answer)
      this.#ask(from)
    }
    this.#message(from.member, there, () => {
      const node = this.nodes.get(there.address)
      if (node?.member !== there) return
      const answer = node.bootstrapper.hear(question)
      this.#write(node, () => this.#message(there, from.member, () => answerArrives(answer)))
    })
  }

  #message(from: GossipMember, to: GossipMember, run: () => void): void {
    if (from === to) this.heap.after(0, () => from.state === 'up' && run())
    else if (!this.prng.chance(this.answerLossChance)) this.deliver(from, to.address, (there) => there === to && run())
  }

  /** Runs `then` once all promises made so far are durable, unless the process ends first. */
  #write(node: BootstrapNode, then: () => void): void {
    const { promises } = node.bootstrapper
    if (node.disk.promises === promises) return then()
    node.diskFreeAtMs = Math.max(this.heap.now, node.diskFreeAtMs) + this.prng.between(0.1, this.diskMaxMs)
    this.heap.after(node.diskFreeAtMs - this.heap.now, () => {
      if (node.member.state === 'down') return
      node.disk.promises = promises
      then()
    })
  }

  /** Creates the decided replica, and makes the other voters create theirs, as vote requests do. */
  #follow({ bootstrapper, disk, member }: BootstrapNode): void {
    const { first } = bootstrapper
    if (!first || disk.replica || !first.voters.includes(disk.store)) return
    const late = first.voters[0] === disk.store ? 0 : LATE_MS
    this.heap.after(late, () => {
      if (member.state !== 'up' || disk.replica) return
      this.#hold(disk, first)
      for (const other of this.members) {
        this.#message(member, other, () => {
          const node = this.nodes.get(other.address)
          if (node && first.voters.includes(node.disk.store)) this.#hold(node.disk, first)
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
