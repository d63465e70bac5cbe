/**
 * Single-decree Paxos by which empty nodes agree on the ID and voters of a service's first range before any of them
 * creates it. Every node is an acceptor (acceptor.ts) and may propose; quorum.ts defines the quorums. Despite
 * partitions, crashes and delays, at most one first range is ever created.
 *
 * One instance serves one service on one node, and does no I/O. The caller runs `tick`, delivers the requests from
 * `take` (including those to this node) and passes their responses to `answered`. It passes incoming requests to
 * `hear`, and must make a changed `promises` durable before it responds.
 *
 * A proposer polls the members until enough have joined, then runs the prepare and accept phases. The first candidate
 * voter proposes immediately. The others wait, so that proposers rarely compete.
 */
import { assert, type HostId, type Random, type RangeId, type StoreId } from '@base-kv/base'
import { isQuorum, type Participant } from './quorum.ts'
import {
  type Ballot,
  compareBallots,
  type FirstRange,
  emptyAcceptorState,
  type AcceptorState,
  applyRequest,
  type BootstrapRequest,
} from './acceptor.ts'

/** Backoff range between polls. */
const POLL_MIN_MS = 200
const POLL_MAX_MS = 10_000
/** Response timeout, to which the current backoff is added. */
const RESPONSE_TIMEOUT_MS = 600
/** Default of `patienceMs`. */
const PROPOSE_DELAY_MS = 2_000
/** A silent seed may hold restored data and still be starting. It may also not exist, so the wait is bounded. */
const SILENT_SEED_WAIT_MS = 60_000
/** Members polled per round. In a larger cluster, this many are enough to learn of an earlier decision. */
const POLLED_MAX = 128

export interface BootstrapOptions {
  readonly host: HostId
  /** The service's local store. Null if this node has none and is only an acceptor. */
  readonly store: StoreId | null
  /** Number of voters in the first range. With 0, this node never proposes. */
  readonly expect: number
  /** The acceptor state read from disk. */
  readonly promises?: AcceptorState
  /** How long to defer to the preferred proposer. The actual delay is random, up to twice this. */
  readonly patienceMs?: number | undefined
}

export interface BootstrapDeps {
  readonly random: Random
  /** The live members, including this node. */
  members(): readonly HostId[]
  /** The host at each configured seed, or null if it does not respond. */
  seeds(): readonly (HostId | null)[]
  /** The epoch that the local store belongs to. */
  epoch(): string | null
  /** The service's epoch as learned from members, which the store may not hold yet. */
  knownEpoch?(): string | null
  /** Whether this node knows of no range of any service. Absent means true. */
  isNewCluster?(): boolean
  /** Whether a cluster that this node belonged to before it lost its disk may still be about to contact it. */
  awaitsFormerPeers(): boolean
  /** Generates a unique range ID. */
  newRange(): RangeId
}

export interface BootstrapResponse extends Participant, AcceptorState {
  readonly store: StoreId | null
  readonly expect: number
  readonly epoch: string | null
}

export interface OutgoingRequest {
  /** Pass it to `answered` with the response. */
  readonly round: number
  readonly to: HostId
  readonly question: BootstrapRequest
}

interface Round {
  readonly number: number
  readonly question: BootstrapRequest
  readonly deadlineMs: number
  readonly waiting: Set<HostId>
  readonly answers: BootstrapResponse[]
}

export class Bootstrapper {
  readonly #options: BootstrapOptions
  readonly #deps: BootstrapDeps
  #promises: AcceptorState
  #round: Round | null = null
  #rounds = 0
  #outgoing: OutgoingRequest[] = []
  #nowMs = 0
  #pollAtMs = 0
  #backoffMs = POLL_MIN_MS
  // When this node proposes even if it is not the preferred proposer. Null while the preconditions do not hold.
  #proposeAtMs: number | null = null
  #silentSeedSinceMs: number | null = null
  #joins: string | null = null
  #waitsFor = ''

  constructor(options: BootstrapOptions, deps: BootstrapDeps) {
    this.#options = options
    this.#deps = deps
    this.#promises = options.promises ?? emptyAcceptorState
  }

  /** The acceptor state, which must be durable before any response is sent. Each change creates a new object. */
  get promises(): AcceptorState {
    return this.#promises
  }

  /** The decided range, once this node has learned it. */
  get first(): FirstRange | null {
    const { decided } = this.#promises
    return decided && this.#isForeign(decided) ? null : decided
  }

  /** The epoch to join, if peers hold the service's ranges but none has a record of the decision. */
  get joins(): string | null {
    return this.#joins
  }

  /** What bootstrap is waiting for, as text for the operator, or empty. */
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
    } else if (nowMs >= this.#pollAtMs) this.#begin({ kind: 'ask' }, this.#hostsToPoll())
  }

  /** Polls again soon. Call it when the membership changes. */
  stir(): void {
    this.#backoffMs = POLL_MIN_MS
    this.#pollAtMs = Math.min(this.#pollAtMs, this.#nowMs + POLL_MIN_MS / 4)
  }

  /** Handles a request as an acceptor, including one from this node. */
  hear(question: BootstrapRequest): BootstrapResponse {
    this.#promises = applyRequest(this.#promises, question)
    const { host, store, expect } = this.#options
    const epoch = this.#knownEpoch
    // Do not spread a decision that this node learned from another cluster of the same name before it joined its own.
    const { decided } = this.#promises
    const promises = decided && this.#isForeign(decided) ? emptyAcceptorState : this.#promises
    return { host, store, expect, seeds: this.#deps.seeds(), epoch, ...promises }
  }

  /** @param answer null if the request failed */
  answered(round: number, host: HostId, answer: BootstrapResponse | null): void {
    if (this.#round?.number !== round || !this.#round.waiting.delete(host)) return
    if (answer) this.#round.answers.push(answer)
    if (this.#round.waiting.size === 0) this.#conclude(this.#round)
  }

  /** Returns the requests queued since the last call. */
  take(): OutgoingRequest[] {
    const asked = this.#outgoing
    this.#outgoing = []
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

  /** The hosts to poll. Seeds come before other members, because a quorum needs them. */
  #hostsToPoll(): HostId[] {
    const seeds = this.#deps.seeds().filter((seed) => seed !== null)
    return [...new Set([this.#options.host, ...seeds, ...this.#deps.members()])].slice(0, POLLED_MAX)
  }

  #begin(question: BootstrapRequest, hosts: readonly HostId[]): void {
    const number = ++this.#rounds
    const deadlineMs = this.#nowMs + RESPONSE_TIMEOUT_MS + this.#backoffMs
    this.#round = { number, question, deadlineMs, waiting: new Set(hosts), answers: [] }
    for (const to of hosts) this.#outgoing.push({ round: number, to, question })
  }

  #backOff(waitsFor: string): void {
    this.#waitsFor = waitsFor
    this.#pollAtMs = this.#nowMs + this.#backoffMs / 2 + this.#deps.random.below(this.#backoffMs)
    this.#backoffMs = Math.min(2 * this.#backoffMs, POLL_MAX_MS)
  }

  #conclude({ question, answers }: Round): void {
    this.#round = null
    const decided = answers.find((answer) => answer.decided)?.decided
    if (decided) return void this.hear({ kind: 'decided', first: decided })
    switch (question.kind) {
      case 'ask':
        return this.#polled(answers)
      case 'prepare':
        return this.#prepared(question.ballot, answers)
      case 'accept':
        return this.#accepted(question.ballot, question.first, answers)
      case 'decided':
        assert(false, 'a decision starts no round')
    }
  }

  #polled(answers: readonly BootstrapResponse[]): void {
    // An accepted proposal must be completed even if its proposer is gone and fewer than `expect` nodes remain.
    const isAccepted = answers.some(({ accepted }) => accepted)
    const [epoch] = answers.flatMap((answer) => answer.epoch ?? []).sort()
    if (epoch !== undefined && !isAccepted) {
      this.#joins = epoch
      return
    }
    const { expect, host, patienceMs = PROPOSE_DELAY_MS } = this.#options
    const candidates = this.#candidates(answers)
    const participants = answers.filter((answer) => answer.expect === expect || answer.expect === 0 || !answer.store)
    const blocker =
      candidates.length < expect && !isAccepted
        ? `${candidates.length} of ${expect} nodes have joined${this.#expectMismatch(answers)}`
        : !isQuorum(participants, expect)
          ? 'a majority of cluster.seeds must be reachable'
          : !isAccepted && this.#waitsForSilentSeed(candidates.slice(0, expect), answers)
            ? 'a seed does not respond, and may hold data; waiting for it for up to a minute'
            : null
    if (blocker !== null) {
      this.#proposeAtMs = null
      return this.#backOff(blocker)
    }
    if (!isAccepted && this.#deps.awaitsFormerPeers()) {
      // A backoff would outlast the wait.
      this.#waitsFor = 'this node may have lost its disk, so an existing cluster has a few seconds to contact it'
      this.#pollAtMs = this.#nowMs + POLL_MIN_MS
      return
    }
    this.#proposeAtMs ??= this.#nowMs + patienceMs + this.#deps.random.below(patienceMs)
    if (candidates[0]?.host !== host && this.#nowMs < this.#proposeAtMs) return this.#backOff('')
    const highest = Math.max(0, ...answers.map(({ promised }) => promised?.round ?? 0))
    const ballot = { round: highest + 1, host }
    this.#begin(
      { kind: 'prepare', ballot },
      participants.map((participant) => participant.host),
    )
  }

  /** In a new cluster, a node that is not a seed takes the place of a silent one only after a wait. */
  #waitsForSilentSeed(voters: readonly BootstrapResponse[], answers: readonly BootstrapResponse[]): boolean {
    if (!(this.#deps.isNewCluster?.() ?? true) || !this.#deps.seeds().includes(null)) return false
    const seeds = new Set(answers.flatMap((answer) => answer.seeds))
    if (voters.every(({ host }) => seeds.has(host))) return false
    this.#silentSeedSinceMs ??= this.#nowMs
    return this.#nowMs - this.#silentSeedSinceMs < SILENT_SEED_WAIT_MS
  }

  #expectMismatch(answers: readonly BootstrapResponse[]): string {
    const { expect } = this.#options
    const odd = answers.find((answer) => answer.store && answer.expect !== 0 && answer.expect !== expect)
    return odd ? `; another node expects ${odd.expect}: bootstrap.expect must match on all nodes` : ''
  }

  #prepared(ballot: Ballot, answers: readonly BootstrapResponse[]): void {
    const { expect } = this.#options
    const granting = answers.filter(({ promised }) => compareBallots(promised, ballot) === 0)
    const candidates = this.#candidates(granting)
    const before = granting.flatMap(({ accepted }) => accepted ?? [])
    const [latest] = before.sort((a, b) => compareBallots(b.ballot, a.ballot))
    const mayPropose = candidates.length >= expect && answers.every(({ epoch }) => epoch === null)
    if (!isQuorum(granting, expect) || (!latest && !mayPropose)) return this.#backOff('')
    const first = latest?.first ?? {
      range: this.#deps.newRange(),
      voters: candidates.slice(0, expect).flatMap(({ store }) => store ?? []),
    }
    this.#begin(
      { kind: 'accept', ballot, first },
      granting.map((participant) => participant.host),
    )
  }

  #accepted(ballot: Ballot, first: FirstRange, answers: readonly BootstrapResponse[]): void {
    const accepting = answers.filter(({ accepted }) => accepted && compareBallots(accepted.ballot, ballot) === 0)
    if (!isQuorum(accepting, this.#options.expect)) return this.#backOff('')
    const question: BootstrapRequest = { kind: 'decided', first }
    this.hear(question)
    for (const to of this.#hostsToPoll()) this.#outgoing.push({ round: 0, to, question })
  }

  /** The candidate voters in order of preference: seeds first, then by store ID. */
  #candidates(answers: readonly BootstrapResponse[]): BootstrapResponse[] {
    const seedHosts = new Set(answers.flatMap(({ seeds }) => seeds))
    const rank = ({ host }: BootstrapResponse): number => (seedHosts.has(host) ? 0 : 1)
    return answers
      .filter(({ store, expect }) => store !== null && expect === this.#options.expect)
      .sort((a, b) => rank(a) - rank(b) || (`${a.store}` < `${b.store}` ? -1 : 1))
  }
}
