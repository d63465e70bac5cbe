/**
 * Connects this node's balancers to their inputs (the landscape and overrides, from gossip) and to the local stores
 * that execute their commands.
 */
import { type Clock, limits, type Log, pollUntil, toKvError, WorkThrottle } from '@base-kv/base'
import { realClock, realLoopCpuMs, realProcessCpuMs, realRandom, realTimers } from '@base-kv/process'
import { type Command, emptyLandscape, type Landscape } from '@base-kv/landscape'
import type { Overlay } from '@base-kv/overlay'
import { NewReplicaFailed } from '@base-kv/range'
import type { CommandResult } from '@base-kv/runtime/internal'
import { executeCommand, type describeStores, type NodePeers } from '@base-kv/server'
import { type Registers, NodeBalancers, type PinTarget, type BalancerControl } from '@base-kv/control'
import { capabilities } from '@base-kv/protocol'
import type { Storage } from '@base-kv/storage'
import type { Store } from '@base-kv/store'
import type { ChosenBalancers } from './choose-balancers.ts'
import type { ReceivedCalls } from './received-calls.ts'
import { StoreRates } from './store-rates.ts'
import type { NodeConfig } from '../config/index.ts'
import { coresOf } from '../cpu/cpu-limit.ts'
import { CpuSpeed } from '../cpu/cpu-speed.ts'
import type { CpuUsage } from '../cpu/cpu-usage.ts'
import { landscapesOf } from '../landscapes.ts'
import { LoadHistories } from '../admin/load-histories.ts'
import { lifecycleRequests } from '../membership/gossip-records.ts'
import { BalancerMetrics } from '../metrics/balancer-metrics.ts'
import { NodeDelay } from '../node-delay.ts'

/** Delay that coalesces a burst of landscape changes into one evaluation. */
const EVALUATION_DELAY_MS = 100
/** The pause after an evaluation is this multiple of its duration, which bounds its CPU share. */
const PAUSE_FACTOR = 50
/** How often the stores' rates are sampled, and stores check whether the size of a range must be measured again. */
const MEASURE_MS = 5_000
/** Gossip can announce a new store before its node has completed the handshake with this one. */
const HANDSHAKE_WAIT = { intervalMs: 50, timeoutMs: 10_000 }

type Descriptors = ReturnType<typeof describeStores>

/** Needed from the first descriptor on, before the balancers start. */
export const withPlacementVersion = (stores: Descriptors): Descriptors =>
  stores.map((store) => ({ ...store, statistics: { ...store.statistics, ...capabilities.storeStatistics } }))

export interface BalancingDeps {
  readonly config: NodeConfig
  readonly storages: ReadonlyMap<string, Storage>
  readonly overlay: Overlay
  readonly stores: ReadonlyMap<string, Store>
  readonly peers: NodePeers
  readonly clusterClock: Clock
  readonly cpu: Pick<CpuUsage, 'limitCores'>
  readonly calls: ReceivedCalls
  readonly log: Log
}

export class Balancing {
  readonly moves: BalancerMetrics
  readonly #balancers: NodeBalancers
  readonly #deps: BalancingDeps
  #cancelEvaluation: (() => void) | null = null
  readonly #delay: NodeDelay
  readonly #loadHistories: LoadHistories
  /** By service. */
  readonly #rates: ReadonlyMap<string, StoreRates>
  readonly #cores: number
  readonly #speed = new CpuSpeed({ clock: realClock, timers: realTimers })
  /** The CPU limits of the other nodes. */
  #otherLimits: readonly number[] = []
  #registers: Registers = new Map()
  /** The drain and decommission requests, as text that is equal if they are. */
  #lifecycles = ''
  #cancelMeasure: () => void
  readonly #throttle = new WorkThrottle({ factor: PAUSE_FACTOR, minMs: EVALUATION_DELAY_MS })
  #pauseMs = EVALUATION_DELAY_MS
  #isStopped = false

  constructor({ registry, of }: ChosenBalancers, deps: BalancingDeps) {
    const { overlay } = deps
    this.#deps = deps
    this.#cores = coresOf(deps.config)
    this.moves = new BalancerMetrics(deps.stores.keys())
    this.#loadHistories = new LoadHistories(deps.stores.keys(), realClock)
    this.#rates = new Map(Array.from(deps.stores.keys(), (name) => [name, new StoreRates()]))
    const stores = [...deps.stores].flatMap(([name, { id }]) => {
      const chosen = of.get(name)
      return chosen ? [{ name, id, ...chosen }] : []
    })
    this.#balancers = new NodeBalancers(
      { registry, stores, node: deps.config.node.name },
      {
        clock: deps.clusterClock,
        random: realRandom,
        timers: realTimers,
        execute: (store, command, answer) => void this.#execute(store, command).then(answer),
        choices: () => this.#registers,
        choose: (choices) => overlay.choose(new Map([...choices].map(([key, text]) => [key, Buffer.from(text)]))),
        report: (key, text) => {
          overlay.reportState(key, text === null ? null : Buffer.from(text))
        },
        reported: () => overlay.states().map(({ live, key, value }) => ({ live, key, text: textOf(value) })),
        onSuspension(store, balancer, reason) {
          if (reason === null) deps.log.info('balancer resumed', { store, balancer })
          else deps.log.warn('balancer suspended', { store, balancer, reason })
        },
      },
    )
    this.#delay = new NodeDelay({
      clock: realClock,
      timers: realTimers,
      cpuMs: realLoopCpuMs,
      processCpuMs: realProcessCpuMs,
      limits: () => ({ own: deps.cpu.limitCores, others: this.#otherLimits }),
      syncSinceMs: () => Math.min(...Array.from(deps.storages.values(), ({ log }) => log.busySinceMs ?? Infinity)),
    })
    this.#cancelMeasure = this.#measureLater()
    this.registersChanged()
    this.landscapeChanged()
  }

  get control(): BalancerControl {
    return this.#balancers
  }

  /** Adds what the balancers need to know about this node to the descriptors that it gossips. */
  withNodeStatistics(stores: Descriptors): Descriptors {
    const { limitCores } = this.#deps.cpu
    const { speed } = this.#speed
    const { diskFreeBytesMin, diskFreePercentMin } = this.#deps.config.storage
    const node = {
      'node.delayMs': this.#delay.delayMs,
      'cpu.cores': this.#cores,
      ...(Number.isFinite(limitCores) && { 'cpu.limit': limitCores }),
      ...(speed && { 'cpu.speed': speed }),
      'disk.freeMin': diskFreeBytesMin,
      ...(diskFreePercentMin !== limits.diskFreePercentMin && { 'disk.freePercentMin': diskFreePercentMin }),
    }
    return stores.map((store) => ({
      ...this.#loadHistories.addTo(store),
      statistics: { ...store.statistics, ...node, ...this.#rates.get(store.name ?? '')?.rates },
    }))
  }

  /**
   * The change itself has been made, so a failure is only reported.
   * @returns the problem; empty if there is none
   */
  async pin(service: string, target: PinTarget, durationMs?: number): Promise<string> {
    try {
      await this.#balancers.pins.set(service, [target], durationMs)
      return ''
    } catch (thrown) {
      const { message } = toKvError(thrown)
      this.#deps.log.warn('a manual change may not be pinned', { store: service, kind: target.kind, reason: message })
      return message
    }
  }

  registersChanged(): void {
    const registers = this.#deps.overlay.choices()
    this.#registers = new Map([...registers].map(([key, value]) => [key, textOf(value)]))
    this.#balancers.choicesChanged()
    const lifecycles = [...lifecycleRequests(registers)]
      .map(([node, { kind }]) => `${kind} ${node}`)
      .sort()
      .join()
    if (lifecycles !== this.#lifecycles) this.#balancers.lifecycleChanged()
    this.#lifecycles = lifecycles
  }

  landscapeChanged(): void {
    if (this.#isStopped) return
    this.#cancelEvaluation ??= realTimers.after(this.#pauseMs, () => {
      this.#cancelEvaluation = null
      const beganMs = realClock.monotonicMs()
      const landscapes = landscapesOf(this.#deps.overlay.landscape())
      for (const store of new Set([...this.#balancers.stores, ...landscapes.keys()])) {
        const landscape = landscapes.get(store) ?? emptyLandscape
        this.#loadHistories.observe(store, landscape)
        this.#balancers.landscape(store, landscape)
      }
      this.#otherLimits = cpuLimitsOf(landscapes, this.#deps.config.node.name)
      this.#balancers.reportsChanged()
      this.#pauseMs = this.#throttle.pauseAfter(realClock.monotonicMs() - beganMs)
    })
  }

  /** Stops evaluating. Commands in flight continue until they finish or their store closes. */
  stop(): void {
    this.#isStopped = true
    this.#cancelEvaluation?.()
    this.#cancelMeasure()
    this.#delay.close()
    this.#speed.close()
    this.#balancers.stop()
  }

  #measureLater(): () => void {
    return realTimers.after(MEASURE_MS, () => {
      for (const [name, store] of this.#deps.stores) {
        void store.measure(0)
        const totals = { 'calls.load': this.#deps.calls.costOf(name), 'reads.checks': store.leaderChecksSent }
        this.#rates.get(name)?.sample(totals, realClock.monotonicMs())
      }
      this.#cancelMeasure = this.#measureLater()
    })
  }

  #knowsTargets(command: Command, store: Store): boolean {
    const range = store.range(command.range)
    if (command.kind !== 'changeReplicas' || !range) return true
    const known = new Set([...range.members, range.self, ...this.#deps.peers.known()].map((one) => one.store))
    return [...command.voters, ...command.learners].every((target) => known.has(target))
  }

  async #execute(name: string, command: Command): Promise<CommandResult> {
    const { stores, peers, log } = this.#deps
    const store = stores.get(name)
    if (!store) return { done: false, why: `this node hosts no store ${name}` }
    const { kind, range } = command
    if (!this.#knowsTargets(command, store)) {
      const mayProceed = (): boolean => this.#isStopped || this.#knowsTargets(command, store)
      await pollUntil(mayProceed, HANDSHAKE_WAIT, { clock: realClock, timers: realTimers })
      if (this.#isStopped) return { done: false, why: 'this node is stopping' }
    }
    try {
      await executeCommand(command, { store, peers })
      this.moves.record(name, kind, 'done')
      log.info('balanced', { store: name, command: kind, range })
      const ver = store.range(range)?.describe().ver
      return { done: true, ...(ver && { ver }) }
    } catch (thrown) {
      const { code, message } = toKvError(thrown)
      this.moves.record(name, kind, 'failed')
      log.info('balancing failed', { store: name, command: kind, range, why: message })
      return { done: false, why: message, code, newcomerFailed: thrown instanceof NewReplicaFailed }
    }
  }
}

function cpuLimitsOf(landscapes: ReadonlyMap<string, Landscape>, except: string): number[] {
  const limits = new Map<string, number>()
  for (const { stores } of landscapes.values())
    // A node that is starting reports neither its cores nor its limit yet.
    for (const { node, statistics } of stores)
      if (statistics['cpu.cores']) limits.set(node, statistics['cpu.limit'] ?? Number.POSITIVE_INFINITY)
  limits.delete(except)
  return [...limits.values()]
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()
