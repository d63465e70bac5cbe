/**
 * Tracks the MQTT brokers of a cluster for monitoring; nothing that brokers or ranges do depends on it. Each node receives
 * the heartbeats itself, and exchanges records with the others: those of overdue brokers at every check, and all of them
 * now and then. A broker is therefore down only if no node hears it, and a restarted node learns of dead brokers.
 */
import { type Clock, KvError, type Log, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type RpcChannel, type ServiceTable, throttledWarn } from '@base-kv/rpc'
import { BROKERS_MAX, BrokerTable, type KnownBroker } from './broker-table.ts'

const EXCHANGE_PATH = '/basekv.v1.Live/ExchangeBrokers'
const CHECK_MS = 2_000
/** Shorter than a check, so that calls to a stalled node do not pile up. */
const EXCHANGE_WITHIN_MS = 1_500
const CHECKS_PER_FULL_EXCHANGE = 5

export interface BrokerMonitorDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
  /** The channels to the other nodes, by the host ID of their process. */
  peers(): ReadonlyMap<string, Pick<RpcChannel, 'unary'>>
}

export class BrokerMonitor {
  readonly #deps: BrokerMonitorDeps
  readonly #table: BrokerTable
  readonly #warn: ReturnType<typeof throttledWarn>
  #checks = 0
  /** Null while no broker is listed, so that a cluster without brokers does no work. */
  #cancelCheck: (() => void) | null = null
  #isStopped = false

  constructor(deps: BrokerMonitorDeps) {
    this.#deps = deps
    this.#table = new BrokerTable(deps.clock)
    this.#warn = throttledWarn(deps.log)
  }

  get service(): ServiceTable {
    return {
      unary: {
        [EXCHANGE_PATH]: (request, _call, reply) => {
          let records: v1.BrokerRecord.$Properties[]
          try {
            records = v1.BrokerRecords.decode(request).records
          } catch (cause) {
            return reply(new KvError('BadRequest', 'cannot decode the request', { cause }))
          }
          this.#scheduleCheck()
          reply(null, v1.BrokerRecords.encode({ records: this.#table.merge(records) }).finish())
        },
      },
    }
  }

  /** Sorted by tenant and ID. */
  list(): KnownBroker[] {
    return this.#table.list()
  }

  receive(tenant: string, heartbeat: v1.BrokerHeartbeat.$Properties): void {
    if (!this.#table.receive(tenant, heartbeat)) this.#warn('too many MQTT brokers to list', { limit: BROKERS_MAX })
    this.#scheduleCheck()
  }

  /** Unlists a broker until its next heartbeat. A node that is unreachable now follows when it reconnects. */
  async forget(tenant: string, id: string): Promise<void> {
    await this.#exchange(this.#table.forget(tenant, id))
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelCheck?.()
  }

  #scheduleCheck(): void {
    if (!this.#isStopped) this.#cancelCheck ??= this.#deps.timers.after(CHECK_MS, () => this.#check())
  }

  #check(): void {
    this.#cancelCheck = null
    const overdue = this.#table.check()
    const listed = this.#table.records()
    void this.#exchange(++this.#checks % CHECKS_PER_FULL_EXCHANGE === 0 ? listed : overdue)
    if (listed.length > 0) this.#scheduleCheck()
  }

  /** Never rejects. */
  async #exchange(records: v1.BrokerRecord.$Properties[]): Promise<void> {
    if (records.length === 0) return
    const request = v1.BrokerRecords.encode({ records }).finish()
    await Promise.allSettled(
      Array.from(this.#deps.peers().values(), async (channel) => {
        const reply = await channel.unary(EXCHANGE_PATH, request, { deadlineMs: EXCHANGE_WITHIN_MS })
        this.#table.merge(v1.BrokerRecords.decode(reply).records)
      }),
    )
  }
}
