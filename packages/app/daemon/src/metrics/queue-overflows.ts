/** Names the MQTT clients whose queues drop their oldest messages. No reply tells a broker of that, so the node reports it. */
import type { Log } from '@base-kv/base'
import type { MetricFamily } from '@base-kv/http'
import { type ClientLog, clientLog, safeText } from '@base-kv/rpc'

/** Bounds the number of time series. Further clients share an empty label. */
const NAMED_CLIENTS_MAX = 1_000

export class QueueOverflows {
  readonly #counts = new Map([['', 0]])
  readonly #log: ClientLog

  constructor(log: Log) {
    this.#log = clientLog(log)
  }

  readonly report = (tenant: string, client: string, count: number): void => {
    const label = this.#counts.size <= NAMED_CLIENTS_MAX || this.#counts.has(client) ? client : ''
    this.#counts.set(label, (this.#counts.get(label) ?? 0) + count)
    this.#log.warn("a client's queue is full", { tenant, client })
  }

  /** It has the name and labels of the brokers' metric, so that one query covers both drop policies. */
  metric(): MetricFamily {
    return {
      name: 'base_kv_mqtt_overflows_total',
      about: "Oldest messages dropped from an MQTT client's full queue",
      readings: Array.from(this.#counts, ([client, value]) => ({
        labels: { client: safeText(client), limit: 'queue' },
        value,
      })),
    }
  }
}
