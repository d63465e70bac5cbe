/** Holds requests while no node is connected. Keeps redialling, and fails them once waiting is pointless. */
import type { KvError } from '@base-kv/base'
import type { Node } from './node.ts'
import { noNodeError, isPermanentRefusal } from './no-node-error.ts'
import type { Operation } from '../routing/operation.ts'
import type { ConnectionRequest } from './connection-request.ts'
import { CallAlarm, type Wheel } from '../routing/wheel.ts'

/** A new request redials every node, but at most this often. */
const redialPauseMs = 100

export type PendingRequest = Operation | ConnectionRequest

export interface PendingRequestsDeps {
  readonly wheel: Wheel
  /** How long all nodes may be disconnected before the requests fail. */
  readonly timeoutMs: number
  nowMs(): number
  /** Every known node. */
  nodes(): readonly Node[]
  isAnyConnecting(): boolean
}

export class PendingRequests {
  readonly #deps: PendingRequestsDeps
  readonly #requests = new Set<PendingRequest>()
  readonly #redialAlarm = new CallAlarm(() => this.#redial())
  /** When the last connection was lost. */
  #disconnectedMs: number

  constructor(deps: PendingRequestsDeps) {
    this.#deps = deps
    this.#disconnectedMs = deps.nowMs()
  }

  add(request: PendingRequest): void {
    const { timeoutMs } = this.#deps
    const nowMs = this.#deps.nowMs()
    const nodes = this.#deps.nodes()
    // An idle client dials no node, except the leader for this request, so idle time does not count as an outage.
    const wasQuiet = nodes.every(({ state, triedMs }) => state === 'connecting' || nowMs - triedMs >= timeoutMs)
    if (this.#requests.size === 0 && wasQuiet) this.disconnected()
    this.#requests.add(request)
    // Do not wait for a connection in progress: that node may be the one that died.
    for (const node of nodes) if (nowMs - node.triedMs >= redialPauseMs) node.dial({ ignoreBackoff: true })
    this.review()
  }

  delete(request: PendingRequest): void {
    this.#requests.delete(request)
  }

  /** Call it when the last open connection is lost. */
  disconnected(): void {
    this.#disconnectedMs = this.#deps.nowMs()
  }

  /**
   * Call it when a connection opens.
   * @returns the requests that were waiting
   */
  release(): readonly PendingRequest[] {
    const requests = [...this.#requests]
    this.#requests.clear()
    this.#deps.wheel.cancel(this.#redialAlarm)
    return requests
  }

  fail(error: KvError): void {
    for (const request of [...this.#requests]) request.fail(error)
    this.#requests.clear()
  }

  /** Fails the requests if waiting is pointless; otherwise schedules the next redial. */
  review(): void {
    if (this.#requests.size === 0) return
    const { wheel, timeoutMs } = this.#deps
    const nodes = this.#deps.nodes()
    if (!this.#deps.isAnyConnecting()) {
      // An attempt that timed out because this process stalled says nothing about the cluster.
      const isLong = this.#deps.nowMs() - Math.max(this.#disconnectedMs, wheel.longStallEndMs) >= timeoutMs
      if (nodes.every(({ lastError }) => isPermanentRefusal(lastError)) || (isLong && !nodes.some(hasAskedForRetry))) {
        this.fail(this.reason())
        return
      }
    }
    const dialAgainMs = Math.min(...nodes.filter(({ state }) => state === 'idle').map((node) => node.dialAgainMs))
    if (dialAgainMs === Infinity) return
    wheel.cancel(this.#redialAlarm)
    wheel.set(this.#redialAlarm, Math.max(dialAgainMs - this.#deps.nowMs(), 0))
  }

  /** Combines the last error of each node. */
  reason(): KvError {
    return noNodeError(this.#deps.nodes().map(({ address, lastError }) => ({ address, error: lastError })))
  }

  #redial(): void {
    if (this.#requests.size === 0) return
    for (const node of this.#deps.nodes()) node.dial({ ignoreBackoff: false })
    this.review()
  }
}

/** The node is running and asked for a retry. */
const hasAskedForRetry = ({ lastError }: Node): boolean => lastError?.code === 'TryLater'
