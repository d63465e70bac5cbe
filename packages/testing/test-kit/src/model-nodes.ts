/**
 * A node for each store of a model cluster, with the real controller and the balancers that it is given. Nodes know of each
 * other only by what they say, and that arrives late, each time and everywhere at another moment. Commands take their time,
 * and new members have to fetch the data first, as in a real store.
 */
import type { Random, StoreId, Timers } from '@base-kv/base'
import {
  type ChangeReplicas,
  type Command,
  type Landscape,
  landscapeOf,
  type StoreDescriptor,
} from '@base-kv/landscape'
import { type CommandResult, type Configured, Controller, type Decision, type Override } from '@base-kv/runtime'
import { type ModelCluster, type ModelMembers, type ModelRange, modelStore, modelStoreNumber } from './model-cluster.ts'
import type { VirtualTime } from './virtual-time.ts'

export interface ModelNodesOptions {
  readonly balancers: readonly Configured[]
  /** What a store says reaches any other within so long. */
  readonly gossipMs: number
  /** Within so long a new member has the data. */
  readonly copyMs: number
}

export interface ModelNodesDoors {
  readonly time: VirtualTime
  readonly random: Random
  /** A command has ended. `newcomers`: how many stores fetched the data for it. */
  readonly onEnd?: (command: Command, result: CommandResult, newcomers: number) => void
  /** A store has come, or gone. */
  readonly onLife?: (n: number, lives: boolean) => void
  /** A node has looked: what its plan said just before, and what it then did. */
  readonly onLook?: (planned: readonly Command[], issued: readonly Command[]) => void
  /** Node `n` has a new landscape. */
  readonly onLandscape?: (n: number, landscape: Landscape) => void
  /** The range is about to have other members; nothing can stop that any more. */
  readonly onMembers?: (range: ModelRange, before: ModelMembers, next: ModelMembers) => void
}

/** A store says something new at most so often, and what a node hears it looks at in one go. */
const SAYS_EACH_MS = 200
const HEARS_EACH_MS = 100
/** Within so long everybody knows that a store is gone; nobody knows at once. */
const GONE_WITHIN_MS = 5_000
const GONE_AFTER_MS = 2_000
const COMMAND_MS = 50
/** A range shows its new members at once, and within so long the version that counts them. */
const APPLIES_WITHIN_MS = 50
/** Within so long a leader notices that a member is silent, and its balancers that it says so. */
const SHOWS_WITHIN_MS = 1_000

interface Node {
  readonly controller: Controller
  /** The last words of each store, and how many those were. */
  readonly heard: Map<number, { readonly count: number; readonly words: StoreDescriptor }>
  isToLook: boolean
}

/** @param why null: it is done */
type End = (why: string | null, newcomers?: number, newcomerFailed?: boolean) => void

export class ModelNodes {
  readonly #model: ModelCluster
  readonly #options: ModelNodesOptions
  readonly #doors: ModelNodesDoors
  readonly #nodes = new Map<number, Node>()
  readonly #isToSpeak = new Set<number>()
  #overrides: ReadonlyMap<string, Override> = new Map()
  readonly #diedMs = new Map<number, number>()
  readonly #startedMs = new Map<number, number>()
  readonly #reports = new Map<StoreId, string>()
  #said = 0

  constructor(model: ModelCluster, options: ModelNodesOptions, doors: ModelNodesDoors) {
    this.#model = model
    this.#options = options
    this.#doors = doors
    model.nowMs = doors.time.monotonicMs()
    for (const n of model.stores.keys()) this.#begin(n)
    for (const [to, node] of this.#nodes) {
      for (const n of model.stores.keys()) node.heard.set(n, { count: 0, words: model.describe(n) })
      this.#lookSoon(to, node)
    }
  }

  controller(n: number): Controller {
    const node = this.#nodes.get(n)
    if (node === undefined) throw new Error(`store ${n} does not live`)
    return node.controller
  }

  /** Something about a store changed, which it will tell the others. */
  says(n: number): void {
    if (this.#isToSpeak.has(n)) return
    this.#isToSpeak.add(n)
    this.#doors.time.after(this.#upTo(SAYS_EACH_MS), () => {
      this.#isToSpeak.delete(n)
      if (!this.#model.stores.has(n)) return
      const said = { count: ++this.#said, words: this.#model.describe(n) }
      for (const to of this.#nodes.keys()) {
        this.#doors.time.after(to === n ? 0 : this.#upTo(this.#options.gossipMs), () => {
          const node = this.#nodes.get(to)
          if (node === undefined || (node.heard.get(n)?.count ?? 0) > said.count) return
          node.heard.set(n, said)
          this.#lookSoon(to, node)
        })
      }
    })
  }

  /** Something about a range changed: all that have to do with it will say so. */
  changed({ voters, learners, next }: ModelRange): void {
    for (const n of [...voters, ...learners, ...(next?.voters ?? []), ...(next?.learners ?? [])]) this.says(n)
  }

  kill(n: number): void {
    this.#nodes.get(n)?.controller.stop()
    this.#nodes.delete(n)
    this.#reports.delete(modelStore(n))
    this.#model.kill(n)
    this.#diedMs.set(n, this.#doors.time.monotonicMs())
    this.#doors.onLife?.(n, false)
    const goneAt = this.#said
    for (const other of this.#model.stores.keys()) {
      this.says(other)
      this.#doors.time.after(GONE_AFTER_MS + this.#upTo(GONE_WITHIN_MS - GONE_AFTER_MS), () => {
        const node = this.#nodes.get(other)
        if (node === undefined || (node.heard.get(n)?.count ?? Number.POSITIVE_INFINITY) > goneAt) return
        node.heard.delete(n)
        this.#lookSoon(other, node)
      })
    }
  }

  /** Whether the store lives, or did until just now, as far as anybody can know. */
  seemsToLive(n: number): boolean {
    const diedMs = this.#diedMs.get(n) ?? Number.NEGATIVE_INFINITY
    return this.#model.stores.has(n) || this.#doors.time.monotonicMs() - diedMs < SHOWS_WITHIN_MS
  }

  /** Whether everybody can have heard of the store since it began. */
  isKnown(n: number): boolean {
    const startedMs = this.#startedMs.get(n) ?? Number.NEGATIVE_INFINITY
    return this.#doors.time.monotonicMs() - startedMs > SHOWS_WITHIN_MS + this.#options.gossipMs + this.#options.copyMs
  }

  /** A new store, or one that comes back with all that it had. */
  start(n: number, zone?: string): void {
    this.#model.addStore(n, zone)
    this.#startedMs.set(n, this.#doors.time.monotonicMs())
    this.#doors.onLife?.(n, true)
    this.#begin(n)
    for (const other of this.#model.stores.keys()) this.says(other)
  }

  overrides(overrides: ReadonlyMap<string, Override>): void {
    this.#overrides = overrides
    for (const { controller } of this.#nodes.values()) controller.overrides(overrides)
  }

  pass(ms: number): void {
    this.#doors.time.advance(ms)
    this.#model.nowMs = this.#doors.time.monotonicMs()
  }

  #begin(n: number): void {
    const { time, random, onLook } = this.#doors
    let issued: Command[] = []
    const timers: Timers = {
      // The only timer of a controller is its next look.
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
    this.#nodes.set(n, { controller, heard: new Map(), isToLook: false })
  }

  #lookSoon(n: number, node: Node): void {
    if (node.isToLook) return
    node.isToLook = true
    this.#doors.time.after(HEARS_EACH_MS, () => {
      node.isToLook = false
      if (this.#nodes.get(n) !== node) return
      const landscape = landscapeOf([...node.heard.values()].map((one) => one.words))
      this.#doors.onLandscape?.(n, landscape)
      node.controller.landscape(landscape)
    })
  }

  #execute(n: number, command: Command, answer: (result: CommandResult) => void): void {
    const run = this.#nodes.get(n)
    const end: End = (why, newcomers = 0, newcomerFailed = false) => {
      const result: CommandResult =
        why === null ? { done: true, ver: this.#model.versionOf(command.range) } : { done: false, why, newcomerFailed }
      this.#doors.onEnd?.(command, result, newcomers)
      if (this.#nodes.get(n) === run) answer(result)
    }
    this.#doors.time.after(1 + this.#upTo(COMMAND_MS), () => {
      const range = this.#model.addressed(command)
      if (range === undefined) end('BadVersion')
      else if (range.isStuck) end('TryLater')
      else if (command.kind === 'changeReplicas') this.#changeReplicas(range, command, end)
      else {
        const isDone = this.#model.carryOut(command)
        this.changed(range)
        end(isDone ? null : 'TryLater')
      }
    })
  }

  /** Newcomers are learners until they have the data; a leader that is to go hands over first. */
  #changeReplicas(range: ModelRange, command: ChangeReplicas, end: End): void {
    const { leader } = range
    const before = { voters: range.voters, learners: range.learners }
    const next = { voters: command.voters.map(modelStoreNumber), learners: command.learners.map(modelStoreNumber) }
    const newcomers = [...next.voters, ...next.learners].filter((n) => !isMember(range, n))
    const fail = (why: string): void => end(why, newcomers.length)
    if (newcomers.length > 0) this.#change(range, { learners: [...range.learners, ...newcomers] })
    this.#doors.time.after(newcomers.length > 0 ? 1 + this.#upTo(this.#options.copyMs) : 0, () => {
      if (range.leader !== leader) return fail('leadership moved during the change')
      const promoted = next.voters.filter((n) => !range.voters.includes(n))
      if (![...newcomers, ...promoted].every((n) => this.#model.stores.get(n)?.isDeaf === false)) {
        this.#change(range, { learners: range.learners.filter((n) => !newcomers.includes(n)) })
        return end('a new member does not answer', newcomers.length, true)
      }
      if (next.voters.includes(leader)) {
        const onCommitted = (): void => end(range.leader === leader ? null : 'leadership moved', newcomers.length)
        return this.#commit(range, { before, next, onCommitted })
      }
      // A leader that is to go stays until the others are there, and hands over.
      const voters = [...next.voters, leader]
      const handOver = (): void => {
        if (range.leader !== leader) return fail('leadership moved during the change')
        range.leader = next.voters.find((n) => this.#model.stores.has(n)) ?? leader
        range.term++
        this.changed(range)
        fail('the leader is to be removed and hands over first')
      }
      if (voters.length === range.voters.length && voters.every((n) => range.voters.includes(n))) return handOver()
      const learners = next.learners.filter((n) => !voters.includes(n))
      this.#commit(range, { before, next: { voters, learners }, onCommitted: handOver })
    })
  }

  #commit(
    range: ModelRange,
    { before, next, onCommitted }: { before: ModelMembers; next: ModelMembers; onCommitted: () => void },
  ): void {
    this.#doors.onMembers?.(range, before, next)
    this.#change(range, { next })
    this.#finish(range, next, onCommitted)
  }

  /** Whoever leads by then ends what was begun. */
  #finish(range: ModelRange, members: ModelMembers, onCommitted: () => void): void {
    this.#doors.time.after(COMMAND_MS, () => {
      if (range.leader === 0) return this.#finish(range, members, onCommitted)
      this.#change(range, { ...members, next: null })
      if (!range.voters.includes(range.leader)) this.#model.elect(range)
      onCommitted()
    })
  }

  #change(range: ModelRange, changes: Partial<ModelRange>): void {
    // Those that are members no more have something to say too.
    this.changed(range)
    const shownVer = range.shownVer ?? range.ver
    Object.assign(range, changes, { ver: range.ver + 1, shownVer })
    this.changed(range)
    const { ver } = range
    this.#doors.time.after(this.#upTo(APPLIES_WITHIN_MS), () => {
      if (range.ver !== ver) return
      range.shownVer = null
      this.changed(range)
    })
  }

  #upTo(ms: number): number {
    return this.#doors.random.below(ms + 1)
  }
}

const isMember = ({ voters, learners }: ModelRange, n: number): boolean => voters.includes(n) || learners.includes(n)

const issuedBy = (decisions: readonly Decision[]): Command[] =>
  decisions.flatMap(({ verdict, command }) => (verdict === 'issue' && command !== null ? [command] : []))
