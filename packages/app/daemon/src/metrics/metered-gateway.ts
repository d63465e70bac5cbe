import { type Clock, LatencyHistogram } from '@base-kv/base'
import type { RequestCounts } from '@base-kv/history'
import type { MetricFamily } from '@base-kv/http'
import { Gateway, type GatewayReply, type GatewayRequest } from '@base-kv/server'
import { metric, ofEach, reading } from './builders.ts'
import { ErrorCounts } from './error-counts.ts'

class StoreRequests {
  readonly read = new LatencyHistogram()
  readonly write = new LatencyHistogram()
  readonly errors = new ErrorCounts()
  readonly succeeded = { reads: 0, writes: 0 }
  inFlight = 0
}

/** Measures each request once, on the node that received it, including forwarding and any wait for a leader. */
export class MeteredGateway extends Gateway {
  readonly #clock: Clock
  /** Hosted stores only: a name chosen by a client must not create a series. */
  readonly #requests: ReadonlyMap<string, StoreRequests>

  constructor(...[options, deps]: ConstructorParameters<typeof Gateway>) {
    super(options, deps)
    this.#clock = deps.clock
    this.#requests = new Map([...deps.stores.keys()].map((name) => [name, new StoreRequests()]))
  }

  override execute(request: GatewayRequest, reply: GatewayReply): void {
    const requests = this.#requests.get(request.store)
    if (!requests || request.isInternal) return super.execute(request, reply)
    const latency = request.write ? requests.write : requests.read
    const startedMs = this.#clock.monotonicMs()
    requests.inFlight++
    super.execute(request, (error, response, position) => {
      requests.inFlight--
      latency.record(this.#clock.monotonicMs() - startedMs)
      if (!error) requests.succeeded[request.write ? 'writes' : 'reads']++
      // TryLater with a position only updates the client's deduplication state; the client retries at once.
      if (error && !(error.code === 'TryLater' && position !== undefined)) requests.errors.record(error.code)
      reply(error, response, position)
    })
  }

  /** A copy of the counters of a hosted store. */
  totals(store: string): RequestCounts | undefined {
    const requests = this.#requests.get(store)
    if (!requests) return undefined
    return {
      reads: [...requests.read.counts],
      writes: [...requests.write.counts],
      errors: requests.errors.total,
      succeeded: { ...requests.succeeded },
    }
  }

  metrics(): MetricFamily[] {
    const stores = [...this.#requests]
    return [
      {
        name: 'base_kv_request_duration_seconds',
        about: 'Latency of the operations that this node received, successful or not',
        readings: stores.flatMap(([store, { read, write }]) => [
          reading({ store, op: 'read' }, read),
          reading({ store, op: 'write' }, write),
        ]),
      },
      {
        name: 'base_kv_request_errors_total',
        about: 'Operations that this node received and answered with an error',
        readings: stores.flatMap(([store, { errors }]) => errors.readings({ store })),
      },
      ...ofEach(this.#requests, [
        ['base_kv_requests_in_flight', 'Operations received and not yet answered', ({ inFlight }) => inFlight],
      ]),
      metric('base_kv_requests_waiting', 'Operations waiting for a leader or a locked key', this.parkedCount),
    ]
  }
}
