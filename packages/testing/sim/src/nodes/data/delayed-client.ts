/** A client whose traffic a scenario can hold back, as a pause of its process or a stalled connection would. */
import { type SnapshotClient, type ClientOptions, openClient } from '@base-kv/client/internal'
import type { RpcChannel } from '@base-kv/rpc'
import type { NodeCluster } from '../../scripted/node-cluster.ts'

/** One direction of all the client's connections. */
class Gate {
  #held: (() => void)[] | null = null

  /** Holds messages back from now on. */
  close(): void {
    this.#held ??= []
  }

  /** Delivers the held messages, and lets later ones through. */
  open(): void {
    this.bypass()()
  }

  /**
   * Lets later messages overtake the held ones.
   * @returns delivers the held ones
   */
  bypass(): () => void {
    const held = this.#held ?? []
    this.#held = null
    return () => held.forEach((deliver) => deliver())
  }

  pass(deliver: () => void): void {
    if (this.#held) this.#held.push(deliver)
    else deliver()
  }

  passed(): Promise<void> {
    return new Promise((resolve) => this.pass(resolve))
  }
}

export interface DelayedClient {
  readonly client: SnapshotClient
  readonly requests: Gate
  readonly replies: Gate
}

/** Resolves once it is connected. Unary calls, which only fetch routes, are never held. */
export async function openDelayedClient(
  cluster: NodeCluster,
  options: Partial<ClientOptions> = {},
): Promise<DelayedClient> {
  const requests = new Gate()
  const replies = new Gate()
  const deps = cluster.clientDeps
  const gated = (channel: RpcChannel): RpcChannel => ({
    address: channel.address,
    unary: (...call) => channel.unary(...call),
    close: () => channel.close(),
    async *serverStream(...call) {
      await requests.passed()
      try {
        for await (const reply of channel.serverStream(...call)) yield await replies.passed().then(() => reply)
      } finally {
        await replies.passed()
      }
    },
    bidi(path, events, call) {
      const stream = channel.bidi(
        path,
        { ...events, onMessage: (reply) => replies.pass(() => events.onMessage(reply)) },
        call,
      )
      const write = stream.write.bind(stream)
      stream.write = (request) => {
        requests.pass(() => write(request))
        return true
      }
      return stream
    },
  })
  const endpoints = cluster.nodes.map(({ address }) => address)
  const client = openClient(
    { endpoints, timeoutMs: 1_000, ...options },
    { ...deps, openChannel: (...target) => gated(deps.openChannel(...target)) },
  )
  await client.put('connected', '', { timeoutMs: 20_000 })
  await client.delete('connected')
  return { client, requests, replies }
}
