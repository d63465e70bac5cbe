/**
 * How a service gets its first range, once and never twice. Empty nodes that found each other agree on the range's id and
 * on who votes in it; only then anybody makes it. Agreement is Paxos for one decision: each node is an acceptor
 * (promises.ts), any may propose, and which groups suffice is said in may-decide.ts. So whatever is cut, crashes or comes
 * late, there is one first range or none yet; there is nothing to clean up and nothing to choose between.
 *
 * A machine without clock, chance, disk or sockets, for one service on one node. The shell calls `tick` and `answered`,
 * carries the questions that `take` gives, also those to this node itself, and answers others with `hear`. Whenever
 * `promises` changed it is written to the disk, durably, before any answer leaves.
 *
 * It rests, asks everybody what they know, and when enough are there prepares a ballot and has its proposal accepted. Who
 * comes first in the order of founders goes at once; the others wait a while, so that they rarely get in each other's way.
 */
import { assert, type HostId, type Random, type RangeId, type StoreId } from '@base-kv/base'
import { mayDecide, type Party } from './may-decide.ts'
import {
  type Ballot,
  compareBallots,
  type FirstRange,
  noPromises,
  type Promises,
  promisesAfter,
  type Question,
} from './promises.ts'

/** Between two looks around: the first soon, later ones rarer. */
const ASK_MIN_MS = 200
const ASK_MAX_MS = 10_000
/** Silence after which an answer is not waited for any more; longer after rounds that came to nothing. */
const ANSWER_MS = 600
/** Who is not the first lets the first one try for so long, and up to twice that. */
const PATIENCE_MS = 2_000
/** A silent seed may hold restored data and still be starting. It may also not exist, so the wait is bounded. */
const SILENT_SEED_WAIT_MS = 60_000
/** In a larger cluster somebody among so many knows what there is to know. */
const ASKED_MAX = 128

export interface FoundingOptions {
  readonly host: HostId
  /** The store of the service here; null when this node hosts none: it only helps others to decide. */
  readonly store: StoreId | null
  /** How many empty stores form the first range; 0: this node only joins what others begin. */
  readonly expect: number
  /** From the disk. */
  readonly promises?: Promises
  /** How long another node may take to begin before this one does, once up to twice that. */
  readonly patienceMs?: number | undefined
}

export interface FoundingDeps {
  readonly random: Random
  /** Everybody who lives, this node included. */
  members(): readonly HostId[]
  /** Who answers at each configured seed; null: nobody. */
  seeds(): readonly (HostId | null)[]
  /** The epoch that the store here takes part in. */
  epoch(): string | null
  /** The service's epoch as learned from members, which the store may not hold yet. */
  knownEpoch?(): string | null
  /** Whether this node knows of no range of any service. Absent means true. */
  isNewCluster?(): boolean
  /** An id that was never used. */
  newRange(): RangeId
}

export interface Answer extends Party, Promises {
  readonly store: StoreId | null
  readonly expect: number
  readonly epoch: string | null
}

export interface Asked {
  /** To be handed to `answered`. */
  readonly round: number
  readonly to: HostId
  readonly question: Question
}

interface Round {
  readonly number: number
  readonly question: Question
  readonly deadlineMs: number
  readonly waiting: Set<HostId>
  readonly answers: Answer[]
}

export class Founding {
  readonly #options: FoundingOptions
  readonly #deps: FoundingDeps
  #promises: Promises
  #round: Round | null = null
  #rounds = 0
  #asked: Asked[] = []
  #nowMs = 0
  #askAtMs = 0
  #pauseMs = ASK_MIN_MS
  // Since all conditions hold: when this node tries although it is not the first.
  #turnAtMs: number | null = null
  #silentSeedSinceMs: number | null = null
  #joins: string | null = null
  #waitsFor = ''

  constructor(options: FoundingOptions, deps: FoundingDeps) {
    this.#options = options
    this.#deps = deps
    this.#promises = options.promises ?? noPromises
  }

  /** Must be durable before anything is answered. A new object when it changed. */
  get promises(): Promises {
    return this.#promises
  }

  /** What was decided, as soon as this node knows. */
  get first(): FirstRange | null {
    const { decided } = this.#promises
    return decided && this.#isForeign(decided) ? null : decided
  }

  /** The epoch of the service's ranges as others hold them, when nobody remembers the decision. */
  get joins(): string | null {
    return this.#joins
  }

  /** Why nothing is decided yet, in words; empty when that is known, or nothing is to be decided. */
  get waitsFor(): string {
    return this.#waitsFor
  }

  // ---- inputs ------------------------------------------------------------------------------------------------------------

  tick(nowMs: number): void {
    this.#nowMs = nowMs
    if (this.#isOver()) {
      this.#round = null
      this.#waitsFor = ''
    } else if (this.#round) {
      if (nowMs >= this.#round.deadlineMs) this.#conclude(this.#round)
    } else if (nowMs >= this.#askAtMs) this.#begin({ kind: 'ask' }, this.#toAsk())
  }

  /** Members came or went: worth a look soon. */
  stir(): void {
    this.#pauseMs = ASK_MIN_MS
    this.#askAtMs = Math.min(this.#askAtMs, this.#nowMs + ASK_MIN_MS / 4)
  }

  /** Another node's question, or this one's own. */
  hear(question: Question): Answer {
    this.#promises = promisesAfter(this.#promises, question)
    const { host, store, expect } = this.#options
    const epoch = this.#knownEpoch
    // A decision of another cluster of the same name, heard before this node joined its own, must not spread.
    const { decided } = this.#promises
    const promises = decided && this.#isForeign(decided) ? noPromises : this.#promises
    return { host, store, expect, seeds: this.#deps.seeds(), epoch, ...promises }
  }

  /** @param answer null when none came */
  answered(round: number, host: HostId, answer: Answer | null): void {
    if (this.#round?.number !== round || !this.#round.waiting.delete(host)) return
    if (answer) this.#round.answers.push(answer)
    if (this.#round.waiting.size === 0) this.#conclude(this.#round)
  }

  /** What is to be asked since the last call. */
  take(): Asked[] {
    const asked = this.#asked
    this.#asked = []
    return asked
  }

  // ---- rounds ------------------------------------------------------------------------------------------------------------

  get #knownEpoch(): string | null {
    return this.#deps.epoch() ?? this.#deps.knownEpoch?.() ?? null
  }

  #isForeign({ range }: FirstRange): boolean {
    const epoch = this.#deps.knownEpoch?.() ?? null
    return epoch !== null && !range.startsWith(`${epoch}_`)
  }

  #isOver(): boolean {
    const { store, expect } = this.#options
    const isDecided = this.#promises.decided !== null || this.#joins !== null || this.#deps.epoch() !== null
    return store === null || expect === 0 || isDecided
  }

  /** Seeds are among them: without them nothing is decided. */
  #toAsk(): HostId[] {
    const seeds = this.#deps.seeds().filter((seed) => seed !== null)
    return [...new Set([this.#options.host, ...seeds, ...this.#deps.members()])].slice(0, ASKED_MAX)
  }

  #begin(question: Question, hosts: readonly HostId[]): void {
    const number = ++this.#rounds
    const deadlineMs = this.#nowMs + ANSWER_MS + this.#pauseMs
    this.#round = { number, question, deadlineMs, waiting: new Set(hosts), answers: [] }
    for (const to of hosts) this.#asked.push({ round: number, to, question })
  }

  #rest(waitsFor: string): void {
    this.#waitsFor = waitsFor
    this.#askAtMs = this.#nowMs + this.#pauseMs / 2 + this.#deps.random.below(this.#pauseMs)
    this.#pauseMs = Math.min(2 * this.#pauseMs, ASK_MAX_MS)
  }

  #conclude({ question, answers }: Round): void {
    this.#round = null
    const decided = answers.find((answer) => answer.decided)?.decided
    if (decided) return void this.hear({ kind: 'decided', first: decided })
    switch (question.kind) {
      case 'ask':
        return this.#lookedAround(answers)
      case 'prepare':
        return this.#prepared(question.ballot, answers)
      case 'accept':
        return this.#accepted(question.ballot, question.first, answers)
      case 'decided':
        assert(false, 'what is decided is no question')
    }
  }

  #lookedAround(answers: readonly Answer[]): void {
    // Somebody got far, and may be gone: what was begun is ended, also by fewer than began it.
    const begun = answers.some(({ accepted }) => accepted)
    const [epoch] = answers.flatMap((answer) => answer.epoch ?? []).sort()
    if (epoch !== undefined && !begun) {
      this.#joins = epoch
      return
    }
    const { expect, host, patienceMs = PATIENCE_MS } = this.#options
    const founders = this.#founders(answers)
    const parties = answers.filter((answer) => answer.expect === expect || answer.expect === 0 || !answer.store)
    const lacks =
      founders.length < expect && !begun
        ? `${founders.length} of ${expect} nodes have joined${this.#oddOnes(answers)}`
        : !mayDecide(parties, expect)
          ? 'a majority of cluster.seeds must be reachable'
          : !begun && this.#waitsForSilentSeed(founders.slice(0, expect), answers)
            ? 'a seed does not respond, and may hold data; waiting for it for up to a minute'
            : null
    if (lacks !== null) {
      this.#turnAtMs = null
      return this.#rest(lacks)
    }
    this.#turnAtMs ??= this.#nowMs + patienceMs + this.#deps.random.below(patienceMs)
    if (founders[0]?.host !== host && this.#nowMs < this.#turnAtMs) return this.#rest('')
    const highest = Math.max(0, ...answers.map(({ promised }) => promised?.round ?? 0))
    const ballot = { round: highest + 1, host }
    this.#begin(
      { kind: 'prepare', ballot },
      parties.map((party) => party.host),
    )
  }

  /** In a new cluster, a node that is not a seed takes the place of a silent one only after a wait. */
  #waitsForSilentSeed(voters: readonly Answer[], answers: readonly Answer[]): boolean {
    if (!(this.#deps.isNewCluster?.() ?? true) || !this.#deps.seeds().includes(null)) return false
    const seeds = new Set(answers.flatMap((answer) => answer.seeds))
    if (voters.every(({ host }) => seeds.has(host))) return false
    this.#silentSeedSinceMs ??= this.#nowMs
    return this.#nowMs - this.#silentSeedSinceMs < SILENT_SEED_WAIT_MS
  }

  #oddOnes(answers: readonly Answer[]): string {
    const { expect } = this.#options
    const odd = answers.find((answer) => answer.store && answer.expect !== 0 && answer.expect !== expect)
    return odd ? `; another node expects ${odd.expect}: bootstrap.expect must match on all nodes` : ''
  }

  #prepared(ballot: Ballot, answers: readonly Answer[]): void {
    const { expect } = this.#options
    const granting = answers.filter(({ promised }) => compareBallots(promised, ballot) === 0)
    const founders = this.#founders(granting)
    const before = granting.flatMap(({ accepted }) => accepted ?? [])
    const [latest] = before.sort((a, b) => compareBallots(b.ballot, a.ballot))
    const mayPropose = founders.length >= expect && answers.every(({ epoch }) => epoch === null)
    if (!mayDecide(granting, expect) || (!latest && !mayPropose)) return this.#rest('')
    const first = latest?.first ?? {
      range: this.#deps.newRange(),
      voters: founders.slice(0, expect).flatMap(({ store }) => store ?? []),
    }
    this.#begin(
      { kind: 'accept', ballot, first },
      granting.map((party) => party.host),
    )
  }

  #accepted(ballot: Ballot, first: FirstRange, answers: readonly Answer[]): void {
    const accepting = answers.filter(({ accepted }) => accepted && compareBallots(accepted.ballot, ballot) === 0)
    if (!mayDecide(accepting, this.#options.expect)) return this.#rest('')
    const question: Question = { kind: 'decided', first }
    this.hear(question)
    for (const to of this.#toAsk()) this.#asked.push({ round: 0, to, question })
  }

  /** Those that may vote in the first range, in the order in which they are chosen: whom others were told to look for first. */
  #founders(answers: readonly Answer[]): Answer[] {
    const sought = new Set(answers.flatMap(({ seeds }) => seeds))
    const rank = ({ host }: Answer): number => (sought.has(host) ? 0 : 1)
    return answers
      .filter(({ store, expect }) => store !== null && expect === this.#options.expect)
      .sort((a, b) => rank(a) - rank(b) || (`${a.store}` < `${b.store}` ? -1 : 1))
  }
}
