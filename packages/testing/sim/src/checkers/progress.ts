import type { Clients } from '../raft/clients.ts'
import type { Node } from '../raft/node.ts'
import { configText, isJoint, memberText, storeNumber } from '../raft/members.ts'
import type { World } from '../raft/world.ts'
import { Violation } from './violation.ts'

/**
 * Checks liveness after the faults end: one leader, a fresh write applied by every member, no joint configuration, and a read
 * served. It is polled until all hold; exceeding a bound on simulated time is a violation.
 */
export class Progress {
  private readonly world: World
  private readonly nodes: readonly Node[]
  private readonly clients: Clients
  private fresh: { readonly id: number; readonly atMs: number } | null = null
  private read: { readonly servedBefore: number; readonly atMs: number } | null = null

  constructor(world: World, nodes: readonly Node[], clients: Clients) {
    this.world = world
    this.nodes = nodes
    this.clients = clients
  }

  /** Like `missing`, but requires only what a bare majority can do: commit a fresh write. */
  missingCommit(): string | null {
    const [leader] = this.leaders
    if (!leader) return 'a leader of the live majority'
    return this.writeFresh(leader) === null ? 'a fresh write committed by the live majority' : null
  }

  /** @returns what is still missing, or null when all is well. */
  missing(): string | null {
    const { world, leaders } = this
    const [leader] = leaders
    if (!leader?.replica) return 'a leader'
    const { replica } = leader
    const index = this.writeFresh(leader)
    if (index === null) return 'a fresh write committed'
    const { config } = replica.log.configAt(replica.log.last)
    if (isJoint(config)) return `the joint configuration ${configText(config)} left`
    for (const member of [...config.voters, ...config.learners]) {
      const other = this.nodes[storeNumber(member.store)]?.replica
      if (!other || other.self.replica !== member.replica) return `member ${memberText(member)} present`
      if (other.registers.index < index) return `the fresh write applied by ${memberText(member)}`
    }
    if (
      leaders.length > 1 &&
      leaders.filter((node) => config.voters.some((voter) => storeNumber(voter.store) === node.number)).length > 1
    ) {
      return 'one leader only'
    }
    const served = world.coverage.counts.get('readServed') ?? 0
    if (this.read && served > this.read.servedBefore) return null
    if (!this.read || this.isOld(this.read)) {
      this.read = this.clients.read(leader) ? { servedBefore: served, atMs: world.heap.now } : null
    }
    return 'a read served'
  }

  /** Highest term first. */
  private get leaders(): Node[] {
    const termOf = (node: Node): number => node.replica?.machine.term ?? 0
    return this.nodes.filter((node) => node.replica?.machine.role === 'leader').sort((a, b) => termOf(b) - termOf(a))
  }

  /**
   * Proposes a write unless one is in flight.
   * @returns its index once it is committed
   */
  private writeFresh(leader: Node): number | null {
    const { observer, heap } = this.world
    const index = this.fresh && observer.committed.indexOf(this.fresh.id)
    if (index != null) return index
    if (!this.fresh || this.isOld(this.fresh)) {
      const id = this.clients.write(leader)
      this.fresh = id === undefined ? null : { id, atMs: heap.now }
    }
    return null
  }

  /** A request may have been lost with its leader, so an old one is retried. */
  private isOld({ atMs }: { readonly atMs: number }): boolean {
    return this.world.heap.now - atMs > 8 * this.world.swarm.raft.electionTimeoutMs
  }

  /** Reports that the time bound was exceeded. */
  fail(missing: string): never {
    const nodes = this.nodes.map((node) => node.text).join('; ')
    throw new Violation('progress', `faults are over, still missing: ${missing}. ${nodes}`)
  }
}
