/**
 * Counts the calls that clients send to this node one by one. Such a call costs the node that receives it far more than the range's
 * leader, so the balancers must know where they arrive. The operations on a stream of the client library share their messages.
 */
import { KV_STORE } from '@base-kv/kv-store'
import { CALL_LOAD } from '@base-kv/landscape'
import { hostedServices } from '../hosted-services.ts'

/** The start of the path of each service's gRPC methods. */
const PREFIXES = Object.entries(hostedServices).map(([service, { rpcName }]) => ({ service, prefix: `/${rpcName}/` }))

export class ReceivedCalls {
  readonly #costs = new Map<string, number>()

  /** Ignores the calls of other gRPC services, such as those between nodes. */
  grpc(path: string): void {
    const service = PREFIXES.find(({ prefix }) => path.startsWith(prefix))?.service
    if (service !== undefined) this.#add(service, CALL_LOAD.grpc)
  }

  /** A request to the HTTP API for keys. */
  http(): void {
    this.#add(KV_STORE, CALL_LOAD.http)
  }

  /** The units of load since the node started. */
  costOf(service: string): number {
    return this.#costs.get(service) ?? 0
  }

  #add(service: string, cost: number): void {
    this.#costs.set(service, this.costOf(service) + cost)
  }
}
