/** The complete nodes of one random run, with the process of its clients and its nemesis. */
import { KvError, toKvError } from '@base-kv/base'
import { type ClientOptions, type SnapshotClient, openClient } from '@base-kv/client/internal'
import { SERVING_LEVEL } from '@base-kv/landscape'
import { defaultCompactionOptions } from '@base-kv/range'
import { Violation } from '../checkers/violation.ts'
import type { Prng } from '../prng.ts'
import type { Machine, Process } from '../stores/machine.ts'
import { replicasText } from '../stores/missing-replica.ts'
import { StoreNemesis } from '../stores/nemesis.ts'
import type { Stage } from '../stores/stage.ts'
import type { World } from '../stores/world.ts'
import { Guest } from './guest.ts'
import { nodeFaultsOf } from './node-faults.ts'
import { openNode } from './open-node.ts'
import { type AdminNode, addressOf, Wiring } from './wiring.ts'

/** The first letters of all keys. The operator splits ranges at them. */
export const LETTERS = 'abcdefgh'
const TIMEOUT_MS = 180_000

export class Rig {
  readonly stage: Stage
  readonly world: World
  readonly service: string
  readonly wiring: Wiring
  readonly guest: Guest
  readonly nemesis: StoreNemesis
  /** For the decisions of the run itself. */
  readonly prng: Prng
  /** Receives each line that a node logs. */
  onLog: (machine: Machine, message: string) => void = () => {}

  constructor(stage: Stage, service: string) {
    const { world, prng, plan, ownership } = stage
    this.stage = stage
    this.world = world
    this.service = service
    this.wiring = new Wiring(world, prng.fork())
    this.guest = new Guest(world, prng.fork())
    this.prng = prng.fork()
    // No setting changes it.
    Object.assign(defaultCompactionOptions, plan.compaction)
    for (let number = 0; number < plan.stores; number++) {
      const machine = stage.addMachine(number, {
        open: (process) => openNode(process, this.wiring, service),
        ended: (process) => this.#ended(process),
        logged: (_level, message): void => this.onLog(machine, message),
      })
      machine.openingLevel = SERVING_LEVEL
    }
    const connections = { died() {}, reset: (from: number, to: number) => this.#reset(from, to) }
    this.nemesis = new StoreNemesis(world, prng.fork(), connections, ownership, nodeFaultsOf(world, prng.fork()))
  }

  /** The machines that were neither lost nor decommissioned. */
  get machines(): Machine[] {
    return this.world.machines.filter(({ isGone }) => !isGone)
  }

  /** Resolves when the first range serves, with all commands. */
  async start(): Promise<void> {
    const { heap, machines, plan } = this.world
    this.wiring.begin()
    for (const machine of machines) heap.after(this.prng.between(0, 500), () => machine.start())
    const { ownership } = this.stage
    await this.stage.until(TIMEOUT_MS, () => ownership.serving.some(({ state }) => state.confirmed))
    const { replaceDeadAfterMs, votersPerRange = 3, learnersPerRange = 0 } = plan
    if (replaceDeadAfterMs === undefined) return
    await this.ask((admin) => {
      const balancer = admin.balancerControl().balancers(this.service)
      const { className = '' } = balancer.find(({ shortName }) => shortName === 'replica-count') ?? {}
      return admin
        .balancerControl()
        .change(this.service, className, { rules: { replaceDeadAfterMs, votersPerRange, learnersPerRange } })
    })
  }

  openClient(options: Partial<ClientOptions> = {}): SnapshotClient {
    const endpoints = this.world.machines.map(({ number }) => addressOf(number))
    const deps = this.guest.clientDeps(this.wiring)
    return openClient({ endpoints, timeoutMs: 10_000, storeName: this.service, ...options }, deps)
  }

  /** Lets simulated time pass. */
  wait(delayMs: number, isDone?: () => boolean): Promise<void> {
    return this.stage.runUntil(this.world.heap.now + delayMs, isDone)
  }

  /**
   * Runs `work` in the clients' process, and the simulation until it ends.
   * @throws Violation if it fails
   */
  async complete<T>(what: string, work: () => Promise<T>): Promise<T> {
    const results: PromiseSettledResult<T>[] = []
    this.guest.begin(() => void Promise.allSettled([work()]).then((settled) => results.push(...settled)))
    await this.wait(TIMEOUT_MS, () => results.length > 0)
    const [result] = results
    if (result?.status === 'fulfilled') return result.value
    const why = result ? String(result.reason) : 'timed out'
    throw new Violation('progress', `${what}: ${why}${replicasText(this.world, this.stage.ownership)}`)
  }

  /**
   * Calls what the admin API of a node calls; by default that of any running node.
   * @returns the answer or the error
   */
  async ask<T>(
    work: (admin: AdminNode) => T | Promise<T>,
    machine: Machine | undefined = this.anyUp(),
  ): Promise<T | KvError> {
    const process = machine?.up
    const admin = process && this.wiring.adminOf(process)
    const answers: (T | KvError)[] = []
    if (!admin) return new KvError('Unreachable', 'the node is down')
    process.later(0, () => {
      const call = async (): Promise<T> => work(admin)
      void call()
        .catch((thrown: unknown) => (thrown instanceof KvError ? thrown : Promise.reject(toKvError(thrown))))
        .then((answer) => answers.push(answer))
    })
    await this.wait(TIMEOUT_MS, () => answers.length > 0 || !process.isAlive || process.machine.isPaused)
    return answers.length > 0 ? (answers[0] as T | KvError) : new KvError('OutcomeUnknown', 'the node did not answer')
  }

  /** Resets the connections that one node has opened to another, or those in both directions, or all of the node. */
  #reset(from: number, to: number): void {
    const others = this.prng.pick([null, [to], this.world.machines.map(({ number }) => number)])
    if (others) for (const other of others) this.wiring.resetLink(from, other)
    else this.wiring.reset(from, to)
  }

  #ended(process: Process): void {
    this.wiring.ended(process)
    // A node reads its log mostly after a restart, which a failure at a random time would rarely meet.
    if (this.nemesis.isActive && this.world.plan.faults.has('failedCall') && this.prng.chance(0.6))
      process.machine.failures.failOnce('entries', this.prng.below(4))
  }

  anyUp(): Machine | undefined {
    return this.prng.pick(this.machines.filter(({ up }) => up))
  }
}
