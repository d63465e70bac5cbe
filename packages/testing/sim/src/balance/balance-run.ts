/**
 * One balancer run: a random cluster goes through a series of events, and must converge to the right layout after each. Every
 * store runs the real controller and balancers, on a view that gossip delays.
 */
import { builtInFactories } from '@base-kv/balancers'
import type { Random } from '@base-kv/base'
import type { Command } from '@base-kv/landscape'
import { type CommandResult, configure, FactoryRegistry } from '@base-kv/runtime/internal'
import {
  commandText,
  leaderCounts,
  membersText,
  ModelCluster,
  ModelNodes,
  type ModelMembers,
  type ModelRange,
  seededRandom,
  VirtualTime,
  voterCounts,
} from '@base-kv/test-kit'
import { type ClusterEvent, clusterEvents } from './events.ts'
import { leastChanges } from './least-changes.ts'

export interface BalanceRun {
  /** null if every invariant held. */
  readonly violation: string | null
  /** Replica copies and leader transfers, in the parts of the run for which the minimum is known. */
  readonly copies: number
  readonly leastCopies: number
  readonly transfers: number
  readonly leastTransfers: number
  readonly commands: number
  readonly simulatedMs: number
  /** The longest time from an event to the last command that it caused. */
  readonly restMs: number
}

export interface BalanceSetting {
  readonly stores: number
  readonly ranges: number
  readonly votersPerRange: number
  readonly learnersPerRange: number
  /** 0: none. */
  readonly zones: number
  readonly gossipMs: number
  readonly copyMs: number
  readonly begins: 'onOne' | 'onThree' | 'anywhere'
  /** The value of the rule. */
  readonly copysets: number
  /** The value of the rule. */
  readonly preferredZones: readonly string[]
}

/** Longer than any balancer's own delay: a store that died twice is avoided for ten minutes. */
const QUIET_MS = 11 * 60_000
const CONVERGENCE_MAX_MS = 60 * 60_000
/** The time until an event is detected, excluding gossip delay. */
const SHOWS_MS = 6_000
/** The cool-down of balance/balancers after a change. */
const MEMBERS_COOL_DOWN_MS = 30_000
const LEADER_COOL_DOWN_MS = 15_000

const REPLICAS = 'org.apache.bifromq.kv.store.balance.ReplicaCntBalancerFactory'
const LEADERS = 'org.apache.bifromq.kv.store.balance.RangeLeaderBalancerFactory'
const SPLITS = 'org.apache.bifromq.kv.store.balance.RangeSplitBalancerFactory'

class Violation extends Error {}

/** @param say receives every event and command as a line */
export function runBalanceSeed(seed: number, say: (line: string) => void = () => {}): BalanceRun {
  const random = seededRandom(seed)
  return new Run(drawSetting(random), random, say).run()
}

function drawSetting(random: Random): BalanceSetting {
  const one = <T>(...from: readonly T[]): T => from[random.below(from.length)] as T
  const drawn: Omit<BalanceSetting, 'preferredZones'> = {
    stores: 1 + random.below(8),
    ranges: 1 + random.below(one(3, 12, 30)),
    votersPerRange: one(3, 3, 3, 1, 5),
    learnersPerRange: one(0, 0, 0, 1, -1),
    zones: one(0, 0, 0, 3),
    gossipMs: one(100, 500, 1_500),
    copyMs: one(100, 3_000, 20_000, 120_000),
    begins: one('onOne', 'onThree', 'anywhere'),
    copysets: one(1, 1, 1, 0, 2),
  }
  // A third of the runs with zones prefer none, a third one, and a third two.
  return { ...drawn, preferredZones: drawn.zones > 0 ? ['zone-2', 'zone-0'].slice(0, drawn.ranges % 3) : [] }
}

class Run {
  readonly #setting: BalanceSetting
  readonly #random: Random
  readonly #say: (line: string) => void
  readonly #time = new VirtualTime()
  readonly #model: ModelCluster
  readonly #nodes: ModelNodes
  #wanted: number
  /** The lowest voter target since the last convergence: a change that began under an earlier target may still finish. */
  #lowestVoterTarget: number
  #eventMs: number
  #isDisabled = false
  #commands = 0
  #lastCommandMs = 0
  #restMs = 0
  #copies = 0
  #transfers = 0
  readonly #movedMs = new Map<string, number>()

  constructor(setting: BalanceSetting, random: Random, say: (line: string) => void) {
    this.#setting = setting
    this.#random = random
    this.#say = say
    this.#wanted = setting.votersPerRange
    this.#lowestVoterTarget = setting.votersPerRange
    this.#eventMs = this.#time.monotonicMs() + SHOWS_MS + setting.gossipMs
    say(
      Object.entries(setting)
        .map(([name, value]) => `${name}=${value}`)
        .join(' '),
    )
    this.#model = new ModelCluster(0)
    for (let n = 1; n <= setting.stores; n++) this.#model.addStore(n, this.#zone(n))
    this.#model.addRanges(setting.ranges, () => this.#firstVoters())
    const { votersPerRange, learnersPerRange, copysets, preferredZones, gossipMs, copyMs } = setting
    const { balancers } = configure(new FactoryRegistry(builtInFactories(2)), 'kv.store', {
      named: {
        'replica-count': { votersPerRange, learnersPerRange, copysets },
        'range-leader': { preferredZones },
        'range-split': {},
      },
    })
    this.#nodes = new ModelNodes(
      this.#model,
      { balancers, gossipMs, copyMs },
      {
        time: this.#time,
        random,
        onEnd: (command, result, newcomers) => this.#ended(command, result, newcomers),
        onLife: (n, lives) => this.#note(lives ? `${n} comes` : `${n} is gone`),
        onMembers: ({ id }, before, next) => this.#changes(id, before, next),
        onLook: (planned, issued) => this.#checkPlan(planned, issued),
      },
    )
  }

  run(): BalanceRun {
    const sums = { copies: 0, leastCopies: 0, transfers: 0, leastTransfers: 0 }
    let violation: string | null = null
    let gatheringCopies = 0
    try {
      const events = Array.from({ length: 1 + this.#random.below(4) }, () => this.#one(...clusterEvents))
      for (const event of [null, ...events]) {
        const before = this.#model.ranges.map(({ voters, leader }) => ({ voters, leader }))
        this.#copies = 0
        this.#transfers = 0
        if (event !== null) this.#happens(event)
        this.#converge()
        this.#lowestVoterTarget = this.#wanted
        this.#checkShape()
        if (this.#hasLoad()) continue
        if (this.#setting.zones > 0 || this.#setting.learnersPerRange !== 0 || event?.isPlain === false) continue
        // Consolidation copies more than evenness needs.
        if (this.#setting.copysets === 2) continue
        const least = this.#leastCopies(before)
        const leastLeaders = this.#leastTransfers(before)
        this.#say(`copied ${this.#copies}, at least ${least}; transferred ${this.#transfers}, at least ${leastLeaders}`)
        // A rebalancing ends by moving up to one range per store to a copyset, at up to two copies each.
        if (this.#setting.copysets === 1 && least > 0) gatheringCopies += 2 * this.#eligible().length
        sums.copies += this.#copies
        sums.leastCopies += least
        sums.transfers += this.#transfers
        sums.leastTransfers += leastLeaders
      }
      // A looser bound than for the sweep, because an event during other moves cannot be anticipated. Also, while a sole voter
      // moves, only it and the new replica report the range, and other stores see that late.
      if (this.#setting.votersPerRange > 1 && sums.copies > 1.5 * sums.leastCopies + 3 + gatheringCopies) {
        throw new Violation(`${sums.copies} replicas were copied, ${sums.leastCopies} would have done`)
      }
    } catch (thrown) {
      if (!(thrown instanceof Violation)) throw thrown
      violation = thrown.message
    }
    return { violation, ...sums, commands: this.#commands, simulatedMs: this.#time.monotonicMs(), restMs: this.#restMs }
  }

  #happens({ name, happen }: ClusterEvent): void {
    this.#note(`--- ${name}`)
    this.#eventMs = Number.POSITIVE_INFINITY
    happen({
      model: this.#model,
      nodes: this.#nodes,
      random: this.#random,
      note: (line) => this.#note(line),
      zoneOf: (n) => this.#zone(n),
      setVoterTarget: (count) => {
        this.#wanted = count
        this.#lowestVoterTarget = Math.min(this.#lowestVoterTarget, count)
        this.#override()
      },
      disable: (isDisabled) => {
        this.#isDisabled = isDisabled
        this.#note(isDisabled ? 'all balancers are disabled' : 'all balancers are enabled')
        this.#override()
      },
    })
    this.#eventMs = this.#time.monotonicMs() + SHOWS_MS + this.#setting.gossipMs
  }

  #override(): void {
    const disable = this.#isDisabled
    this.#nodes.overrides(
      new Map([
        [REPLICAS, { disable, rules: { votersPerRange: this.#wanted } }],
        [LEADERS, { disable, rules: {} }],
        [SPLITS, { disable, rules: {} }],
      ]),
    )
  }

  #converge(): void {
    this.#lastCommandMs = Math.max(this.#eventMs, this.#time.monotonicMs())
    while (this.#time.monotonicMs() < this.#lastCommandMs + QUIET_MS) {
      this.#nodes.pass(10_000)
      if (this.#lastCommandMs - this.#eventMs > CONVERGENCE_MAX_MS) throw new Violation('never comes to rest')
    }
    this.#restMs = Math.max(this.#restMs, this.#lastCommandMs - this.#eventMs)
  }

  // ---- invariants ----

  #ended(command: Command, result: CommandResult, newcomers: number): void {
    this.#note(`${commandText(command)}${result.done ? '' : `: ${result.why}`}`)
    this.#commands++
    this.#lastCommandMs = this.#time.monotonicMs()
    this.#copies += newcomers
    if (!result.done || command.kind !== 'transferLeader') return
    this.#transfers++
    this.#moved(`leader of range ${command.range}`, '', LEADER_COOL_DOWN_MS)
  }

  #changes(range: number, before: ModelMembers, next: ModelMembers): void {
    this.#checkHealthy(range, before.voters, next.voters)
    const what = `members of range ${range}`
    const how = `from ${membersText(before.voters, before.learners)} to ${membersText(next.voters, next.learners)}`
    // A missing replica is added immediately, whereas an exchange only improves evenness.
    const isExchange =
      [...before.voters, ...before.learners].every((n) => this.#eligible().includes(n)) &&
      before.voters.length === next.voters.length &&
      before.learners.length === next.learners.length + next.voters.filter((n) => before.learners.includes(n)).length
    if (isExchange) this.#moved(what, how, MEMBERS_COOL_DOWN_MS)
    else this.#movedMs.set(what, this.#time.monotonicMs())
  }

  #moved(what: string, how: string, coolDownMs: number): void {
    const nowMs = this.#time.monotonicMs()
    const lastMs = this.#movedMs.get(what) ?? Number.NEGATIVE_INFINITY
    this.#movedMs.set(what, nowMs)
    if (lastMs < this.#eventMs || nowMs - lastMs >= coolDownMs) return
    throw new Violation(`${what} changed ${how} ${nowMs - lastMs} ms after the last time, and nothing had happened`)
  }

  /** Checks that the issued commands match the plan shown to operators. */
  #checkPlan(planned: readonly Command[], issued: readonly Command[]): void {
    const texts = [planned, issued].map((commands) => commands.map(commandText).join('; '))
    if (texts[0] !== texts[1]) throw new Violation(`planned was ${texts[0]}, and issued ${texts[1]}`)
  }

  /** No change may reduce a range's healthy voters, unless it had more than the target. */
  #checkHealthy(range: number, before: readonly number[], next: readonly number[]): void {
    const healthy = (voters: readonly number[]) => voters.filter((n) => this.#nodes.seemsToLive(n)).length
    const known = this.#eligible().filter((n) => this.#nodes.isKnown(n))
    if (healthy(next) >= Math.min(healthy(before), this.#lowestVoterTarget, known.length)) return
    throw new Violation(`of range ${range}’s voters ${before.join()} go to ${next.join()}: fewer healthy ones`)
  }

  #checkShape(): void {
    const stores = this.#eligible()
    const wanted = Math.min(this.#wanted, stores.length)
    for (const { id, leader, voters } of this.#model.ranges) {
      const healthy = voters.filter((n) => stores.includes(n))
      if (leader !== 0 && healthy.length !== wanted) {
        throw new Violation(`range ${id} has voters ${voters.join()}, wanted are ${wanted} of ${stores.join()}`)
      }
      const zones = new Set(stores.map((n) => this.#zone(n) ?? n)).size
      const used = new Set(healthy.map((n) => this.#zone(n) ?? n)).size
      if (leader !== 0 && used < Math.min(wanted, zones)) {
        throw new Violation(`range ${id} has voters ${voters.join()} in ${used} of ${zones} zones`)
      }
    }
    if (this.#model.ranges.some(({ leader }) => leader === 0)) return
    if (this.#setting.preferredZones.length > 0) this.#checkPreferredZones()
    if (this.#setting.zones > 0) return
    const { ranges } = this.#model
    // Load outranks counts. Under load the cluster must converge, but counts need not be even.
    if (this.#hasLoad()) return
    if (this.#leastCopies(ranges) > 0) throw new Violation(`voters are ${voterCounts(this.#model).join()}`)
    if (this.#leastTransfers(ranges) > 0) throw new Violation(`leaders are ${leaderCounts(this.#model).join()}`)
  }

  /** Each range is led from its best zone, and without load no transfer within a zone would even the counts. */
  #checkPreferredZones(): void {
    const { preferredZones } = this.#setting
    const tierOf = (n: number): number => [...preferredZones, this.#zone(n)].indexOf(this.#zone(n))
    const countOf = (n: number): number => this.#model.ranges.filter(({ leader }) => leader === n).length
    for (const { id, leader, voters } of this.#model.ranges) {
      for (const n of voters.filter((voter) => this.#eligible().includes(voter))) {
        const isEmptier = !this.#hasLoad() && tierOf(n) === tierOf(leader) && countOf(n) < countOf(leader) - 1
        if (tierOf(n) < tierOf(leader) || isEmptier)
          throw new Violation(`range ${id} is led by ${leader}, and not by ${n}`)
      }
    }
  }

  #hasLoad(): boolean {
    return this.#model.ranges.some(({ hints }) => hints.length > 0)
  }

  #leastCopies(ranges: readonly Pick<ModelRange, 'voters'>[]): number {
    const allowed = this.#eligible()
    const places = Math.min(this.#wanted, allowed.length)
    return leastChanges(ranges.map(({ voters }) => ({ places, now: voters, allowed })))
  }

  /** The minimum number of transfers that evens out leaders among the current voters. */
  #leastTransfers(ranges: readonly Pick<ModelRange, 'leader'>[]): number {
    const stores = this.#eligible()
    return leastChanges(
      this.#model.ranges.map(({ voters }, i) => ({
        places: 1,
        now: [ranges[i]?.leader ?? 0],
        allowed: voters.filter((n) => stores.includes(n)),
      })),
    )
  }

  /** Stores that should hold replicas. */
  #eligible(): number[] {
    return [...this.#model.stores].filter(([, { leaving }]) => leaving === 'no').map(([n]) => n)
  }

  // ---- random setup ----

  #firstVoters(): number[] {
    const { stores, begins, votersPerRange } = this.#setting
    if (begins === 'onOne') return [1]
    const count = Math.min(votersPerRange, begins === 'onThree' ? 3 : stores, stores)
    const from = begins === 'onThree' ? 0 : this.#random.below(stores)
    return Array.from({ length: count }, (_, i) => 1 + ((from + i) % stores))
  }

  #zone(n: number): string | undefined {
    const { zones } = this.#setting
    return zones === 0 ? undefined : `zone-${n % zones}`
  }

  #one<T>(...from: readonly T[]): T {
    return from[this.#random.below(from.length)] as T
  }

  #note(line: string): void {
    this.#say(`${(this.#time.monotonicMs() / 1_000).toFixed(1).padStart(8)} s  ${line}`)
  }
}
