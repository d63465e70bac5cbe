/** One call to the first endpoint that answers. */
import { EndpointFailures, KvError, toKvError } from '@base-kv/base'
import type { RpcChannel } from '@base-kv/rpc'
import { type ClientFlags, clientOptions } from './client-options.ts'

export interface EndpointCall {
  readonly path: string
  readonly request: Uint8Array
  /** Whether the request is a write. A write is not retried on another endpoint once it may have been applied. */
  readonly isChange?: boolean
}

/** Calls one endpoint, with whatever is left of the command's timeout as the deadline. */
export interface Endpoint {
  call(path: string, request: Uint8Array): Promise<Buffer>
  leftMs(): number
}

/** After these errors, another endpoint may still answer. */
const NODE_FAILURES: ReadonlySet<string> = new Set(['Unreachable', 'DeadlineExceeded', 'OutcomeUnknown', 'TryLater'])
/** How long an endpoint may take to answer a probe before the next one is asked too. */
const PROBE_STAGGER_MS = 500
const RANK_TIMEOUT_MS = 2_000

/**
 * @throws KvError Unreachable if no endpoint can be reached; DeadlineExceeded if one is reached but does not answer in
 * time; OutcomeUnknown if a change may have been applied; or the endpoint's own error
 */
export function askEndpoint(flags: ClientFlags, { path, request, isChange = false }: EndpointCall): Promise<Buffer> {
  return withEndpoints(flags, async (endpoints) => {
    // A stopped process accepts the call and never answers, so a read goes to the next endpoint as well.
    const staggerMs = isChange ? null : endpoints.timeoutMs / endpoints.count
    return endpoints.first((endpoint) => endpoint.call(path, request), staggerMs)
  })
}

/**
 * For a read that is too expensive to run on several nodes: `read` gets the first endpoint that answers `probe`.
 * @throws KvError as `askEndpoint`
 */
export function withLiveEndpoint<T>(
  flags: ClientFlags,
  probe: EndpointCall,
  read: (endpoint: Endpoint) => Promise<T>,
): Promise<T> {
  return withEndpoints(flags, async (endpoints) => {
    const live = await endpoints.first(
      (endpoint) => endpoint.call(probe.path, probe.request).then(() => endpoint),
      Math.min(PROBE_STAGGER_MS, endpoints.timeoutMs / endpoints.count),
    )
    return read(live).catch((thrown: unknown) => {
      const error = toKvError(thrown)
      throw error.code === 'DeadlineExceeded' ? timedOut(error.message) : error
    })
  })
}

/**
 * Orders the endpoints by the number of members that each sees alive, less its slow links. A command that one node answers
 * from gossip then avoids a node that is cut off, whose view is stale and whose changes reach no other, and a node that hangs.
 */
export async function bestConnectedFirst(flags: ClientFlags): Promise<ClientFlags> {
  const { v1 } = await import('@base-kv/protocol')
  return withEndpoints(flags, async (endpoints) => {
    if (endpoints.count === 1) return flags
    const ranked = await endpoints.rank(async (endpoint) => {
      const [members, slowLinks] = await Promise.all([
        endpoint.call('/basekv.v1.Cluster/Members', new Uint8Array(0)),
        endpoint
          .call('/basekv.v1.BaseKVStore/Describe', v1.DescribeRequest.encode({ routes: true, limit: 1 }).finish())
          .then((reply) => v1.DescribeReply.decode(reply).store?.slowLinks?.length ?? 0)
          // The node need not host kv.store.
          .catch(() => 0),
      ])
      return v1.MembersReply.decode(members).members.filter(({ state }) => state === 'alive').length - slowLinks
    })
    return { ...flags, endpoints: ranked.join() }
  })
}

async function withEndpoints<T>(flags: ClientFlags, use: (endpoints: Endpoints) => Promise<T>): Promise<T> {
  const { endpoints: addresses, timeoutMs = 5_000, tls, token } = await clientOptions(flags)
  const { openChannel, tokenOptions } = await import('@base-kv/rpc')
  const endpoints = new Endpoints(addresses, timeoutMs, (address) =>
    openChannel(address, { ...(tls && { tls }), ...tokenOptions(token) }),
  )
  return use(endpoints).finally(() => endpoints.close())
}

class Endpoints {
  readonly timeoutMs: number
  readonly #addresses: readonly string[]
  readonly #open: (address: string) => RpcChannel
  readonly #channels: RpcChannel[] = []
  readonly #untilMs: number

  constructor(addresses: readonly string[], timeoutMs: number, open: (address: string) => RpcChannel) {
    this.timeoutMs = timeoutMs
    this.#addresses = addresses
    this.#open = open
    this.#untilMs = performance.now() + timeoutMs
  }

  get count(): number {
    return this.#addresses.length
  }

  /**
   * Tries the endpoints in order. An attempt keeps running when the next one starts, because it may only be slow.
   * @param staggerMs the time until the next attempt starts; null for a change, which moves on only if it was not applied
   */
  async first<T>(attempt: (endpoint: Endpoint) => Promise<T>, staggerMs: number | null): Promise<T> {
    type Result = { readonly address: string } & ({ readonly value: T } | { readonly error: KvError })
    const waiting = [...this.#addresses]
    const running = new Set<Promise<Result>>()
    const failures: { address: string; error: KvError }[] = []
    while (waiting.length + running.size > 0) {
      const address = waiting.shift()
      if (address !== undefined) {
        const started: Promise<Result> = attempt(this.#connect(address)).then(
          (value) => ({ address, value }),
          (thrown: unknown) => ({ address, error: toKvError(thrown) }),
        )
        running.add(started)
      }
      const ended = await firstToEnd(running, waiting.length > 0 ? staggerMs : null)
      if (ended === null) continue
      if ('value' in ended) return ended.value
      const mayBeApplied = staggerMs === null && ended.error.applied === 'unknown'
      if (mayBeApplied || !NODE_FAILURES.has(ended.error.code)) throw ended.error
      failures.push(ended)
    }
    const reasons = failures.map(({ address, error }) => `${address}: ${error.message}`).join('; ')
    if (failures.some(({ error }) => error.code === 'DeadlineExceeded')) throw timedOut(reasons)
    const refusal = failures.find(({ error }) => error.code === 'TryLater')?.error
    throw (
      refusal ??
      new KvError('Unreachable', `no node is reachable (${reasons})`, {
        hint: 'is the cluster up? check a local one with `base-kv cluster status`, or set --endpoints',
        cause: new EndpointFailures(failures),
      })
    )
  }

  /**
   * Sorts the addresses by the number of nodes that they reach; equal ones keep their order. A silent endpoint is not waited
   * for long, least of all once another reaches a majority.
   */
  async rank(reachOf: (endpoint: Endpoint) => Promise<number>): Promise<string[]> {
    const reach = new Map<string, number>()
    const running = new Set(
      this.#addresses.map(async (address) => {
        const count = await reachOf(this.#connect(address)).catch(() => 0)
        reach.set(address, count)
        return count
      }),
    )
    let untilMs = performance.now() + Math.min(RANK_TIMEOUT_MS, this.timeoutMs / 2)
    while (running.size > 0) {
      const count = await firstToEnd(running, Math.max(0, untilMs - performance.now()))
      if (count === null) break
      if (2 * count > this.count) untilMs = Math.min(untilMs, performance.now() + PROBE_STAGGER_MS)
    }
    return this.#addresses.toSorted((a, b) => (reach.get(b) ?? 0) - (reach.get(a) ?? 0))
  }

  close(): void {
    for (const channel of this.#channels) channel.close()
  }

  #connect(address: string): Endpoint {
    const channel = this.#open(address)
    this.#channels.push(channel)
    const leftMs = (): number => Math.max(1, Math.round(this.#untilMs - performance.now()))
    return { leftMs, call: (path, request) => channel.unary(path, request, { deadlineMs: leftMs() }) }
  }
}

/**
 * Removes the first promise that resolves from `running`.
 * @returns its value, or null after `waitMs`
 */
async function firstToEnd<T>(running: Set<Promise<T>>, waitMs: number | null): Promise<T | null> {
  let timer: NodeJS.Timeout | undefined
  const timeout = new Promise<null>((resolve) => {
    if (waitMs !== null) timer = setTimeout(resolve, waitMs, null)
  })
  const ended = await Promise.race([timeout, ...[...running].map((promise) => promise.then(() => ({ promise })))])
  clearTimeout(timer)
  if (ended === null) return null
  running.delete(ended.promise)
  return ended.promise
}

const timedOut = (reasons: string): KvError =>
  new KvError('DeadlineExceeded', `the request timed out (${reasons})`, {
    hint: 'the node is busy or stalled; retry with a longer --timeout',
  })
