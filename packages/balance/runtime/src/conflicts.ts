/**
 * Keeps two balancers from undoing each other's moves forever. Pure: every node derives the same suppressions from the
 * gossiped move records.
 *
 * When a balancer undoes a move of one with a lower priority, the loser's moves in that direction are suppressed for a
 * while, and for longer each time the conflict resumes. A move for health is never suppressed, and outranks any other.
 */
import type { RangeId, StoreId } from '@base-kv/base'
import type { ClusterConfig, Command } from '@base-kv/landscape'
import type { View } from './balancer.ts'
import type { BalancerFactory, BalancingStep, StoreView } from './factory.ts'
import { areOpposed, type Aspect, aspects, type Effect, effectOf } from './move-effect.ts'
import { MOVE_MEMORY_MS, type MoveRecord, RECORD_DELAY_MS, type Reversal } from './move-log.ts'
import { StoreFitness } from './store-fitness.ts'

export interface Suppression {
  /** Class name of the balancer that takes precedence. */
  readonly winner: string
  /** Its short name. */
  readonly winnerName: string
  readonly aspect: Aspect
  readonly leftMs: number
  /** An explanation for operators. */
  readonly reason: string
}

/** The suppression of the first round. Each further one is `GROWTH` times as long. */
const SUPPRESSION_MS = 300_000
const GROWTH = 4
const SUPPRESSION_MAX_MS = 86_400_000
/** A move counts as the response to an earlier move of another range within this time. */
const RESPONSE_MS = 120_000
/** Like moves of this many ranges stand for all ranges, because the logs cannot hold a record for each. */
const MANY_RANGES = 8

const ASPECTS_BY_STEP: Readonly<Record<BalancingStep, readonly Aspect[]>> = {
  repair: ['replicas'],
  replicas: ['replicas'],
  leaders: ['leader'],
  split: ['boundary'],
  merge: ['boundary'],
  other: aspects,
}

const NOUNS: Readonly<Record<Aspect, string>> = {
  leader: 'leader transfers',
  replicas: 'replica changes',
  boundary: 'splits or merges',
}

/** The noun for an aspect's moves, for use in messages. */
export const movesOfAspect = (aspect: Aspect): string => NOUNS[aspect]

interface Instance {
  readonly factory: BalancerFactory
  readonly isDisabled: boolean
}

/** The part of an evaluation's situation that conflicts depend on. */
interface ConflictView extends StoreView, Pick<View, 'route' | 'nowMs' | 'hasDefaultSplits'> {
  readonly moves?: readonly MoveRecord[]
  /** By the stores whose records are known. */
  readonly reports?: ReadonlyMap<StoreId, unknown>
}

interface Contender {
  readonly factory: BalancerFactory
  /** 0 is the highest priority. */
  readonly rank: number
}

type ReversalRecord = MoveRecord & { readonly reversal: Reversal }

const coverManyRanges = (records: readonly MoveRecord[]): boolean =>
  new Set(records.map(({ range }) => range)).size >= MANY_RANGES

export class Conflicts {
  readonly #instances: readonly Instance[]
  readonly #situation: ConflictView
  /** The enabled balancers, by class name. */
  readonly #contenders = new Map<string, Contender>()
  readonly #records: readonly MoveRecord[]
  readonly #reversals: readonly ReversalRecord[]
  #configs: ReadonlyMap<RangeId, ClusterConfig> | undefined
  #storeFitness: StoreFitness | undefined

  /** @param instances in order of priority, including the disabled ones */
  constructor(instances: readonly Instance[], situation: ConflictView) {
    this.#instances = instances
    this.#situation = situation
    for (const [rank, { factory, isDisabled }] of instances.entries()) {
      if (!isDisabled) this.#contenders.set(factory.className, { factory, rank })
    }
    this.#records = (situation.moves ?? []).filter(({ balancer }) => this.#contenders.has(balancer))
    this.#reversals = this.#records.filter((record): record is ReversalRecord => record.reversal !== undefined)
  }

  /** @returns null if the balancer may make the move */
  suppression(balancer: string, command: Command): Suppression | null {
    const config = this.#records.length > 0 ? this.#configOf(command) : undefined
    if (config === undefined || !this.#contenders.has(balancer)) return null
    const effect = effectOf(command, config)
    let longest = { winner: '', untilMs: this.#situation.nowMs }
    for (const candidate of [
      ...this.#lostTo(balancer, command.range, effect),
      ...this.#respondedTo(balancer, command.range, effect),
    ]) {
      if (candidate.untilMs <= longest.untilMs) continue
      // A lower priority wins only for health, so only against moves that are bad for it.
      if (this.#outranks(candidate.winner, balancer) || this.fitness().harms(command, config)) longest = candidate
    }
    const winner = this.#contenders.get(longest.winner)?.factory
    if (winner === undefined || this.fitness().repairs(command, config)) return null
    const precedence = this.#outranks(winner.className, balancer)
      ? 'has the higher priority'
      : 'avoids an unhealthy node'
    return {
      winner: winner.className,
      winnerName: winner.shortName,
      aspect: effect.aspect,
      leftMs: longest.untilMs - this.#situation.nowMs,
      reason: `it would undo a move of ${winner.shortName}, which ${precedence}`,
    }
  }

  /** Whether a record that has not reached the range's new leader could suppress a custom balancer's move. */
  dependsOnRecords(balancer: string, command: Command): boolean {
    const config = this.#contenders.get(balancer)?.factory.isCustom ? this.#configOf(command) : undefined
    if (config === undefined) return false
    const { aspect } = effectOf(command, config)
    const { reports, landscape } = this.#situation
    const mayHaveLost =
      landscape.stores.some(({ id }) => reports?.has(id) === false) ||
      this.#records.some((record) => record.balancer === balancer && record.aspect === aspect)
    return mayHaveLost && this.#rivals(balancer, aspect).length > 0 && !this.fitness().repairs(command, config)
  }

  /**
   * The record of a move that is issued now.
   * @returns null if it cannot be part of a conflict
   */
  recordOf(balancer: string, command: Command): MoveRecord | null {
    const config = this.#configOf(command)
    if (config === undefined) return null
    const effect = effectOf(command, config)
    const rivals = this.#rivals(balancer, effect.aspect)
    if (rivals.length === 0) return null
    const record = { ...effect, balancer, range: command.range, atMs: this.#situation.nowMs }
    const loser = this.#undoneBy(record)?.balancer ?? this.#undoneInBulkBy(record)
    if (loser === undefined || !rivals.includes(loser)) {
      // A split or merge matters later only if a higher priority can undo it.
      const isFinal = effect.aspect === 'boundary' && !rivals.some((rival) => this.#outranks(rival, balancer))
      return isFinal ? null : record
    }
    if (!this.#outranks(balancer, loser) && !this.fitness().repairs(command, config)) return record
    const round = this.#roundOf(record, loser)
    const untilMs = record.atMs + Math.min(SUPPRESSION_MAX_MS, SUPPRESSION_MS * GROWTH ** (round - 1))
    return { ...record, reversal: { loser, round, untilMs } }
  }

  /** The other balancers that can conflict with this one over an aspect. */
  #rivals(balancer: string, aspect: Aspect): string[] {
    const own = this.#contenders.get(balancer)?.factory.step
    // replica-count is meant to replace what a repair removes, and a default split undoes a merge only if the load has changed.
    const allies = ['repair,replicas', ...(this.#situation.hasDefaultSplits ? ['merge,split'] : [])]
    const isRival = (step: BalancingStep): boolean =>
      ASPECTS_BY_STEP[step].includes(aspect) && !allies.includes([own, step].sort().join())
    return [...this.#contenders].flatMap(([name, { factory }]) =>
      name !== balancer && isRival(factory.step) ? name : [],
    )
  }

  /** The latest move of another balancer that `move` undoes, unless an earlier move of its balancer has done so. */
  #undoneBy(move: MoveRecord): MoveRecord | undefined {
    return this.#records
      .filter(({ range, atMs }) => range === move.range && move.atMs - atMs < MOVE_MEMORY_MS)
      .filter((one) => (one.balancer === move.balancer ? one.aspect === move.aspect : areOpposed(one, move)))
      .sort((a, b) => b.atMs - a.atMs)
      .slice(0, 1)
      .find(({ balancer }) => balancer !== move.balancer)
  }

  /** A custom balancer whose many moves `move` counteracts, although the record for this range may have been dropped. */
  #undoneInBulkBy(move: MoveRecord): string | undefined {
    if (move.aspect === 'boundary') return undefined
    const opposed = this.#records.filter((one) => move.atMs - one.atMs < RESPONSE_MS && areOpposed(one, move))
    return [...this.#contenders].find(
      ([name, { factory }]) =>
        factory.step === 'other' &&
        this.#outranks(move.balancer, name) &&
        coverManyRanges(opposed.filter(({ balancer }) => balancer === name)),
    )?.[0]
  }

  #roundOf({ balancer, aspect, range, atMs }: MoveRecord, loser: string): number {
    const rounds = this.#reversals
      .filter((one) => one.balancer === balancer && one.reversal.loser === loser && one.aspect === aspect)
      .filter((one) => aspect !== 'boundary' || one.range === range)
      .map(({ reversal: { round, untilMs } }) => (untilMs <= atMs ? round + 1 : round))
    return Math.max(1, ...rounds)
  }

  /**
   * The suppressions that follow from reversals. To a balancer that counts leaders or replicas, ranges are
   * interchangeable, so a conflict over one range would recur on the next: it applies to all of them.
   */
  #lostTo(balancer: string, range: RangeId, effect: Effect): { winner: string; untilMs: number }[] {
    const lost = this.#reversals.filter(
      (one) =>
        one.reversal.loser === balancer && this.#situation.nowMs < one.reversal.untilMs && areOpposed(one, effect),
    )
    const isGeneral = effect.aspect !== 'boundary' || coverManyRanges(lost)
    return lost
      .filter((one) => isGeneral || one.range === range)
      .map(({ balancer: winner, reversal: { untilMs } }) => ({ winner, untilMs }))
  }

  /** A balancer may compensate for a custom one's move with another range. Undoing that would start the fight. */
  #respondedTo(balancer: string, range: RangeId, effect: Effect): { winner: string; untilMs: number }[] {
    if (effect.aspect === 'boundary' || this.#contenders.get(balancer)?.factory.step !== 'other') return []
    const isResponseTo = (response: MoveRecord, cause: MoveRecord): boolean =>
      cause.balancer === balancer &&
      cause.atMs < response.atMs + RECORD_DELAY_MS &&
      response.atMs - cause.atMs < RESPONSE_MS &&
      areOpposed(cause, response)
    return this.#records
      .filter((one) => one.range === range && this.#outranks(one.balancer, balancer) && areOpposed(one, effect))
      .filter((response) => this.#records.some((cause) => isResponseTo(response, cause)))
      .map(({ balancer: winner, atMs }) => ({ winner, untilMs: atMs + SUPPRESSION_MS }))
  }

  #outranks(a: string, b: string): boolean {
    const rankOf = (name: string): number => this.#contenders.get(name)?.rank ?? Number.POSITIVE_INFINITY
    return rankOf(a) < rankOf(b)
  }

  #configOf({ range }: Command): ClusterConfig | undefined {
    this.#configs ??= new Map(this.#situation.route.map((entry) => [entry.range.id, entry.range.config]))
    return this.#configs.get(range)
  }

  fitness(): StoreFitness {
    const factories = this.#instances.map(({ factory }) => factory)
    return (this.#storeFitness ??= new StoreFitness(factories, this.#situation))
  }
}
