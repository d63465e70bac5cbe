/**
 * Runs the real controller with the given balancers on each store of a model cluster. Nodes know each other only through
 * gossip, which reaches each after its own random delay. Commands take time, and new members must first copy the data, as in a
 * real store.
 */
import type { Random, StoreId, Timers } from '@base-kv/base'
import { type Command, type Landscape, landscapeOf, type MergeRanges, type StoreDescriptor } from '@base-kv/landscape'
import {
  type CommandResult,
  type Configured,
  Controller,
  type Decision,
  type Override,
} from '@base-kv/runtime/internal'
import {
  type ModelCluster,
  type ModelMembers,
  type ModelRange,
  type ModelStore,
  modelStore,
  modelStoreNumber,
} from './model-cluster.ts'
import type { VirtualTime } from './virtual-time.ts'

export interface ModelNodesOptions {
  readonly balancers: readonly Configured[]
  /** The maximum gossip delay. */
  readonly gossipMs: number
  /** The maximum time for a new member to copy the data, unless `copy` is given. */
  readonly copyMs: number
}

export interface ModelNodesDeps {
  readonly time: VirtualTime
  readonly random: Random
  /** Called when a command ends, with the number of stores that copied data for it. */
  readonly onEnd?: (command: Command, result: CommandResult, newcomers: number) => void
  /** Called when a store starts or dies. */
  readonly onLife?: (n: number, lives: boolean) => void
  /** Called after each evaluation, with the node's plan just before it and the commands that it issued. */
  readonly onLook?: (planned: readonly Command[], issued: readonly Command[]) => void
  /** Node `n` has a new landscape. */
  readonly onLandscape?: (n: number, landscape: Landscape) => void
  /** Called when a membership change can no longer be cancelled, before it takes effect. */
  readonly onMembers?: (range: ModelRange, before: ModelMembers, next: ModelMembers) => void
  /** Copies a range to its new members, and reports the end of each copy. With it, a merge also waits for its copies. */
  readonly copy?: (range: ModelRange, newcomers: readonly number[], onCopied: (n: number) => void) => void
}

/** The minimum interval between a store's updates. A node processes the updates that it receives in batches. */
const PUBLISH_INTERVAL_MS = 200
const RECEIVE_INTERVAL_MS = 100
/** The maximum time until all nodes detect a dead store. Detection is never immediate. */
const GONE_WITHIN_MS = 5_000
const GONE_AFTER_MS = 2_000
const COMMAND_MS = 50
/** A range reports new members immediately, and the matching version within this time. */
const APPLIES_WITHIN_MS = 50
/** The maximum time until a leader notices a silent member and its balancers see that. */
const SHOWS_WITHIN_MS = 1_000

interface Node {
  readonly controller: Controller
  /** The latest descriptor of each store, with its sequence number. */
  readonly received: Map<number, { readonly count: number; readonly words: StoreDescriptor }>
  isEvaluationDue: boolean
}

/** @param why the reason for a failure, or null */
type End = (why: string | null, newcomers?: number, newcomerFailed?: boolean) => void

export class ModelNodes {
  readonly #model: ModelCluster
  readonly #options: ModelNodesOptions
  readonly #deps: ModelNodesDeps
  readonly #nodes = new Map<number, Node>()
  readonly #isToSpeak = new Set<number>()
  #overrides: ReadonlyMap<string, Override> = new Map()
  readonly #diedMs = new Map<number, number>()
  readonly #startedMs = new Map<number, number>()
  readonly #reports = new Map<StoreId, string>()
  #said = 0

  constructor(model: ModelCluster, options: ModelNodesOptions, deps: ModelNodesDeps) {
    this.#model = model
    this.#options = options
    this.#deps = deps
    model.nowMs = deps.time.monotonicMs()
    for (const n of model.stores.keys()) this.#begin(n)
    for (const [to, node] of this.#nodes) {
      for (const n of model.stores.keys()) node.received.set(n, { count: 0, words: model.describe(n) })
      this.#evaluateSoon(to, node)
    }
  }

  controller(n: number): Controller {
    const node = this.#nodes.get(n)
    if (node === undefined) throw new Error(`store ${n} does not live`)
    return node.controller
  }

  /** Schedules gossip of a changed store. */
  says(n: number): void {
    if (this.#isToSpeak.has(n)) return
    this.#isToSpeak.add(n)
    this.#deps.time.after(this.#upTo(PUBLISH_INTERVAL_MS), () => {
      this.#isToSpeak.delete(n)
      if (!this.#model.stores.has(n)) return
      const said = { count: ++this.#said, words: this.#model.describe(n) }
      for (const to of this.#nodes.keys()) {
        this.#deps.time.after(to === n ? 0 : this.#upTo(this.#options.gossipMs), () => {
          const node = this.#nodes.get(to)
          if (node === undefined || (node.received.get(n)?.count ?? 0) > said.count) return
          node.received.set(n, said)
          this.#evaluateSoon(to, node)
        })
      }
    })
  }

  /** Schedules gossip of all stores involved in a changed range. */
  changed({ voters, learners, next }: ModelRange): void {
    for (const n of [...voters, ...learners, ...(next?.voters ?? []), ...(next?.learners ?? [])]) this.says(n)
  }

  kill(n: number): void {
    this.#nodes.get(n)?.controller.stop()
    this.#nodes.delete(n)
    this.#reports.delete(modelStore(n))
    this.#model.kill(n)
    this.#diedMs.set(n, this.#deps.time.monotonicMs())
    this.#deps.onLife?.(n, false)
    const goneAt = this.#said
    for (const other of this.#model.stores.keys()) {
      this.says(other)
      this.#deps.time.after(GONE_AFTER_MS + this.#upTo(GONE_WITHIN_MS - GONE_AFTER_MS), () => {
        const node = this.#nodes.get(other)
        if (node === undefined || (node.received.get(n)?.count ?? Number.POSITIVE_INFINITY) > goneAt) return
        node.received.delete(n)
        this.#evaluateSoon(other, node)
      })
    }
  }

  /** Whether the store is alive, or died too recently to be detected. */
  seemsToLive(n: number): boolean {
    const diedMs = this.#diedMs.get(n) ?? Number.NEGATIVE_INFINITY
    return this.#model.stores.has(n) || this.#deps.time.monotonicMs() - diedMs < SHOWS_WITHIN_MS
  }

  /** Whether gossip of the store's start can have reached all nodes. */
  isKnown(n: number): boolean {
    const startedMs = this.#startedMs.get(n) ?? Number.NEGATIVE_INFINITY
    return this.#deps.time.monotonicMs() - startedMs > SHOWS_WITHIN_MS + this.#options.gossipMs + this.#options.copyMs
  }

  /** Starts a new store, or restarts one with its data. */
  start(n: number, zone?: string, hardware: Partial<ModelStore> = {}): void {
    this.#model.addStore(n, zone)
    Object.assign(this.#model.stores.get(n) ?? {}, hardware)
    this.#startedMs.set(n, this.#deps.time.monotonicMs())
    this.#deps.onLife?.(n, true)
    this.#begin(n)
    for (const other of this.#model.stores.keys()) this.says(other)
  }

  overrides(overrides: ReadonlyMap<string, Override>): void {
    this.#overrides = overrides
    for (const { controller } of this.#nodes.values()) controller.overrides(overrides)
  }

  pass(ms: number): void {
    this.#deps.time.advance(ms)
    this.#model.nowMs = this.#deps.time.monotonicMs()
  }

  #begin(n: number): void {
    const { time, random, onLook } = this.#deps
    let issued: Command[] = []
    const timers: Timers = {
      // A controller's only timer is its next evaluation.
      after: (delayMs, look) =>
        time.after(delayMs, () => {
          const planned = onLook === undefined ? [] : issuedBy(controller.plan())
          issued = []
          look()
          onLook?.(planned, issued)
        }),
    }
    const execute = (command: Command, answer: (result: CommandResult) => void) => {
      issued.push(command)
      this.#execute(n, command, answer)
    }
    const options = { local: modelStore(n), balancers: this.#options.balancers }
    const publish = (report: string): void => {
      time.after(this.#options.gossipMs / 2, () => {
        if (this.#nodes.get(n)?.controller !== controller) return
        this.#reports.set(modelStore(n), report)
        for (const node of this.#nodes.values()) node.controller.history(this.#reports)
      })
    }
    const controller: Controller = new Controller(options, { clock: time, timers, random, execute, publish })
    controller.overrides(this.#overrides)
    this.#nodes.set(n, { controller, received: new Map(), isEvaluationDue: false })
  }

  #evaluateSoon(n: number, node: Node): void {
    if (node.isEvaluationDue) return
    node.isEvaluationDue = true
    this.#deps.time.after(RECEIVE_INTERVAL_MS, () => {
      node.isEvaluationDue = false
      if (this.#nodes.get(n) !== node) return
      const landscape = landscapeOf([...node.received.values()].map((one) => one.words))
      this.#deps.onLandscape?.(n, landscape)
      node.controller.landscape(landscape)
    })
  }

  #execute(n: number, command: Command, answer: (result: CommandResult) => void): void {
    const run = this.#nodes.get(n)
    const end: End = (why, newcomers = 0, newcomerFailed = false) => {
      const result: CommandResult =
        why === null ? { done: true, ver: this.#model.versionOf(command.range) } : { done: false, why, newcomerFailed }
      this.#deps.onEnd?.(command, result, newcomers)
      if (this.#nodes.get(n) === run) answer(result)
    }
    this.#deps.time.after(1 + this.#upTo(COMMAND_MS), () => {
      const range = this.#model.addressed(command)
      if (range === undefined) end('BadVersion')
      else if (range.isStuck) end('TryLater')
      else if (command.kind === 'changeReplicas') {
        const next = { voters: command.voters.map(modelStoreNumber), learners: command.learners.map(modelStoreNumber) }
        this.#changeReplicas(range, next, end)
      } else if (command.kind === 'merge' && this.#deps.copy) this.#copyAndMerge(range, command, end)
      else this.#carryOut(range, command, end)
    })
  }

  #carryOut(range: ModelRange, command: Command, end: End): void {
    const isDone = this.#model.carryOut(command)
    this.changed(range)
    end(isDone ? null : 'TryLater')
  }

  /** The right range first moves to the stores of the left. */
  #copyAndMerge(left: ModelRange, command: MergeRanges, end: End): void {
    const right = this.#model.ranges[this.#model.ranges.indexOf(left) + 1]
    const addressed = right && this.#model.addressed({ ...command, ...command.right, store: modelStore(right.leader) })
    if (!addressed || left.voters.every((n) => isMember(addressed, n))) return this.#carryOut(left, command, end)
    this.#changeReplicas(addressed, { voters: left.voters, learners: left.learners }, (why) => {
      if (why !== null) return end(why)
      const ver = this.#model.versionOf(command.right.range)
      this.#carryOut(left, { ...command, right: { ...command.right, ver } }, end)
    })
  }

  /** New replicas are learners until they have the data. A leader that is removed hands over at the end. */
  #changeReplicas(range: ModelRange, next: ModelMembers, answer: End): void {
    const { leader, term } = range
    const isSameLeader = (): boolean => range.leader === leader && range.term === term
    const before = { voters: range.voters, learners: range.learners }
    const newcomers = [...next.voters, ...next.learners].filter((n) => !isMember(range, n))
    range.target = { ...next, term }
    const end: End = (...result) => {
      if (range.target?.term === term) range.target = undefined
      this.changed(range)
      answer(...result)
    }
    const copying = [...newcomers]
    if (newcomers.length > 0) this.#change(range, { learners: [...range.learners, ...newcomers], copying })
    this.#afterCopies(range, copying, () => {
      if (range.copying === copying || isSameLeader()) range.copying = undefined
      if (!isSameLeader()) return end('leadership moved during the change', newcomers.length)
      const promoted = next.voters.filter((n) => !range.voters.includes(n))
      if (![...newcomers, ...promoted].every((n) => this.#model.stores.get(n)?.isDeaf === false)) {
        this.#change(range, { learners: range.learners.filter((n) => !newcomers.includes(n)) })
        return end('a new member does not answer', newcomers.length, true)
      }
      const onCommitted = (): void =>
        end(isSameLeader() || !next.voters.includes(leader) ? null : 'leadership moved', newcomers.length)
      this.#commit(range, { before, next, onCommitted })
    })
  }

  /** @param copying loses each member whose copy has ended */
  #afterCopies(range: ModelRange, copying: number[], proceed: () => void): void {
    const { time, copy } = this.#deps
    if (copying.length === 0) time.after(0, proceed)
    else if (copy === undefined) time.after(1 + this.#upTo(this.#options.copyMs), proceed)
    else
      copy(range, [...copying], (n) => {
        copying.splice(copying.indexOf(n), 1)
        this.says(n)
        if (copying.length === 0) proceed()
      })
  }

  #commit(
    range: ModelRange,
    { before, next, onCommitted }: { before: ModelMembers; next: ModelMembers; onCommitted: () => void },
  ): void {
    this.#deps.onMembers?.(range, before, next)
    this.#change(range, { next })
    this.#finish(range, next, onCommitted)
  }

  /** The current leader, which may have changed, completes the change. */
  #finish(range: ModelRange, members: ModelMembers, onCommitted: () => void): void {
    this.#deps.time.after(COMMAND_MS, () => {
      if (range.leader === 0) return this.#finish(range, members, onCommitted)
      this.#change(range, { ...members, next: null })
      if (!range.voters.includes(range.leader)) this.#model.elect(range)
      onCommitted()
    })
  }

  #change(range: ModelRange, changes: Partial<ModelRange>): void {
    // The removed members gossip the change too.
    this.changed(range)
    const shownVer = range.shownVer ?? range.ver
    Object.assign(range, changes, { ver: range.ver + 1, shownVer })
    this.changed(range)
    const { ver } = range
    this.#deps.time.after(this.#upTo(APPLIES_WITHIN_MS), () => {
      if (range.ver !== ver) return
      range.shownVer = null
      this.changed(range)
    })
  }

  #upTo(ms: number): number {
    return this.#deps.random.below(ms + 1)
  }
}

const isMember = ({ voters, learners }: ModelRange, n: number): boolean => voters.includes(n) || learners.includes(n)

const issuedBy = (decisions: readonly Decision[]): Command[] =>
  decisions.flatMap(({ verdict, command }) => (verdict === 'issue' && command !== null ? [command] : []))
