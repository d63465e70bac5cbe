/**
 * Connects this node's balancers to their inputs (the landscape and overrides, from gossip) and to the local stores
 * that execute their commands.
 */
import { type Log, toKvError } from '@base-kv/base'
import { type Command, emptyLandscape } from '@base-kv/landscape'
import type { Overlay } from '@base-kv/overlay'
import { NewcomerFailed } from '@base-kv/range'
import type { CommandResult } from '@base-kv/runtime'
import { carryOut, type NodePeers } from '@base-kv/server'
import { NodeSteering, type Steering } from '@base-kv/steering'
import type { Store } from '@base-kv/store'
import type { ChosenBalancers } from './choose-balancers.ts'
import { landscapesOf } from './landscapes.ts'
import { BalancerMetrics } from './metrics/balancer-metrics.ts'
import { realClock, realRandom, realTimers } from './real-doors.ts'

/** Delay that coalesces a burst of landscape changes into one evaluation. */
const LOOK_MS = 100
/** The pause after an evaluation is at least this multiple of its duration, which bounds its CPU share. */
const LOOK_SHARE = 50

export interface BalancingDeps {
  readonly overlay: Overlay
  readonly stores: ReadonlyMap<string, Store>
  readonly peers: NodePeers
  readonly log: Log
}

export class Balancing {
  readonly moves: BalancerMetrics
  readonly #steering: NodeSteering
  readonly #deps: BalancingDeps
  #nextLook: (() => void) | null = null
  #pauseMs = LOOK_MS
  #isStopped = false

  constructor({ registry, of }: ChosenBalancers, deps: BalancingDeps) {
    const { overlay } = deps
    this.#deps = deps
    this.moves = new BalancerMetrics(deps.stores.keys())
    const stores = [...deps.stores].flatMap(([name, { id }]) => {
      const chosen = of.get(name)
      return chosen ? [{ name, id, ...chosen }] : []
    })
    this.#steering = new NodeSteering(
      { registry, stores },
      {
        clock: realClock,
        random: realRandom,
        timers: realTimers,
        execute: (store, command, answer) => void this.#execute(store, command).then(answer),
        choices: () => new Map([...overlay.choices()].map(([key, value]) => [key, textOf(value)])),
        choose: (choices) => overlay.choose(new Map([...choices].map(([key, text]) => [key, Buffer.from(text)]))),
        report: (key, text) => {
          overlay.reportState(key, text === null ? null : Buffer.from(text))
        },
        reported: () => overlay.states().map(({ live, key, value }) => ({ live, key, text: textOf(value) })),
      },
    )
    this.choicesChanged()
    this.landscapeChanged()
  }

  get steering(): Steering {
    return this.#steering
  }

  choicesChanged(): void {
    this.#steering.choicesChanged()
  }

  landscapeChanged(): void {
    if (this.#isStopped) return
    this.#nextLook ??= realTimers.after(this.#pauseMs, () => {
      this.#nextLook = null
      const beganMs = realClock.monotonicMs()
      const landscapes = landscapesOf(this.#deps.overlay.landscape())
      for (const store of this.#steering.stores) {
        this.#steering.landscape(store, landscapes.get(store) ?? emptyLandscape)
      }
      this.#pauseMs = Math.max(LOOK_MS, LOOK_SHARE * (realClock.monotonicMs() - beganMs))
    })
  }

  /** Stops evaluating. Commands in flight continue until they finish or their store closes. */
  stop(): void {
    this.#isStopped = true
    this.#nextLook?.()
    this.#steering.stop()
  }

  async #execute(name: string, command: Command): Promise<CommandResult> {
    const { stores, peers, log } = this.#deps
    const store = stores.get(name)
    if (!store) return { done: false, why: `this node hosts no store ${name}` }
    const { kind, range } = command
    try {
      await carryOut(command, { store, peers })
      this.moves.record(name, kind, 'done')
      log.info('balanced', { store: name, command: kind, range })
      const ver = store.range(range)?.describe().ver
      return { done: true, ...(ver && { ver }) }
    } catch (thrown) {
      const { message } = toKvError(thrown)
      this.moves.record(name, kind, 'failed')
      log.info('balancing failed', { store: name, command: kind, range, why: message })
      return { done: false, why: message, newcomerFailed: thrown instanceof NewcomerFailed }
    }
  }
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()
