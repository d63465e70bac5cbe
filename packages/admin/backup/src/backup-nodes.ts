/** The backup client's connections. Data comes straight from each leader's node. */
import { EndpointFailures, KvError, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RpcChannel } from '@base-kv/rpc'
import { backupPath } from './backup-service.ts'

const PLAN_TIMEOUT_MS = 3_000
const RECORD_TIMEOUT_MS = 5_000
const READ_ATTEMPTS_MAX = 3

export class BackupNodes {
  readonly #endpoints: readonly string[]
  readonly #open: (address: string) => RpcChannel
  readonly #channels = new Map<string, RpcChannel>()
  /** By advertised address. Behind port mapping, only the endpoint is reachable. */
  readonly #endpointOf = new Map<string, string>()

  constructor(endpoints: readonly string[], open: (address: string) => RpcChannel) {
    this.#endpoints = endpoints
    this.#open = open
  }

  /**
   * Combines the plans of all endpoints that answer, because a partitioned node knows too little.
   * @throws KvError
   */
  async plan(): Promise<v1.BackupPlanReply> {
    const replies = await Promise.allSettled(this.#endpoints.map((endpoint) => this.#askPlan(endpoint)))
    const plans = replies.flatMap((reply) => (reply.status === 'fulfilled' ? reply.value : []))
    const own = plans.filter(({ cluster }) => cluster === plans[0]?.cluster)
    const [best] = own.toSorted((a, b) => b.leaders.length - a.leaders.length)
    if (best) {
      const union = (field: 'services' | 'leaders'): string[] => [...new Set(own.flatMap((plan) => plan[field]))]
      return Object.assign(best, { services: union('services'), leaders: union('leaders') })
    }
    const errors = replies.flatMap((reply) => (reply.status === 'rejected' ? toKvError(reply.reason) : []))
    throw (
      errors.find(({ code }) => code !== 'Unreachable') ??
      new KvError('Unreachable', `no node is reachable (${errors.map(({ message }) => message).join('; ')})`, {
        hint: 'is the cluster up? check --endpoints',
        cause: new EndpointFailures(this.#endpoints.map((address, at) => ({ address, error: errors[at] }))),
      })
    )
  }

  /**
   * Connects in advance, so that writes are never paused while a node is being dialled.
   * @returns the error of each address that did not answer
   */
  async connect(addresses: readonly string[]): Promise<Map<string, KvError>> {
    const errors = new Map<string, KvError>()
    await Promise.all(
      addresses.map((address) =>
        this.#askPlan(this.#endpointOf.get(address) ?? address).catch((thrown: unknown) => {
          errors.set(address, toKvError(thrown))
        }),
      ),
    )
    return errors
  }

  /**
   * Reports a written backup to the first of these nodes that accepts it.
   * @returns whether one did
   */
  async record(addresses: readonly string[], services: string[]): Promise<boolean> {
    const request = v1.BackupRecordRequest.encode({ services }).finish()
    for (const address of addresses) {
      const call = this.channel(address).unary(backupPath('Record'), request, { deadlineMs: RECORD_TIMEOUT_MS })
      if (await call.then(Boolean, () => false)) return true
    }
    return false
  }

  /** @param address a node's advertised address */
  channel(address: string): RpcChannel {
    return this.#dial(this.#endpointOf.get(address) ?? address)
  }

  /**
   * Streams one range. A node closes the connection of a client that has stalled, and refuses the next call on it. Its
   * session is still open, so a call that it has not seen is retried on a new connection.
   * @throws KvError
   */
  async *read(address: string, request: Uint8Array, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    for (let attempt = 1, hasBegun = false; ; attempt++) {
      try {
        for await (const message of this.channel(address).serverStream(backupPath('Read'), request, { signal })) {
          hasBegun = true
          yield message
        }
        return
      } catch (thrown) {
        if (hasBegun || attempt === READ_ATTEMPTS_MAX || toKvError(thrown).code !== 'Unreachable') throw thrown
      }
    }
  }

  close(): void {
    for (const channel of this.#channels.values()) channel.close()
  }

  async #askPlan(endpoint: string): Promise<v1.BackupPlanReply> {
    const reply = await this.#dial(endpoint).unary(backupPath('Plan'), new Uint8Array(0), {
      deadlineMs: PLAN_TIMEOUT_MS,
    })
    const plan = v1.BackupPlanReply.decode(reply)
    this.#endpointOf.set(plan.address, endpoint)
    return plan
  }

  #dial(endpoint: string): RpcChannel {
    const channel = this.#channels.get(endpoint) ?? this.#open(endpoint)
    this.#channels.set(endpoint, channel)
    return channel
  }
}
