/** Callers of the library, HTTP and unary gRPC, and a watcher. No call may fail, and the watcher may miss no change. */
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import type { RpcChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { Calls, showError } from '../scripted/calls.ts'
import type { ClusterNode, NodeCluster } from '../scripted/node-cluster.ts'
import { text } from '../scripted/requests.ts'
import { sleep } from '../scripted/simulation.ts'
import { http, httpCalls, libraryCalls, type Step, unaryCalls, unaryPut } from './call-kinds.ts'

/** The first letters of all keys. */
export const LETTERS = 'abcdefgh'

export interface EveryCallOptions {
  /** For each transport. */
  readonly callers: number
  /** The mean pause after a step. */
  readonly pauseMs: number
}

export class EveryCall {
  readonly calls = new Calls()
  /** With the default timeouts. */
  readonly client: SnapshotClient
  /** Stands for a load balancer, which sends HTTP and unary gRPC to these nodes. */
  readonly #rotation = new Map<ClusterNode, { readonly channel: RpcChannel; inFlight: number }>()
  readonly #cluster: NodeCluster
  readonly #pauseMs: number
  readonly #running: Promise<void>[] = []
  #isStopped = false

  constructor(cluster: NodeCluster, { callers, pauseMs }: EveryCallOptions) {
    this.#cluster = cluster
    this.#pauseMs = pauseMs
    this.client = openClient({ endpoints: cluster.nodes.map(({ address }) => address) }, cluster.clientDeps)
    for (const node of cluster.running) this.include(node)
    for (let caller = 0; caller < callers; caller++) {
      this.#repeat(`library-${caller}`, libraryCalls, (call) => call(this.client))
      this.#repeat(`http-${caller}`, httpCalls, (call) => this.#atSomeNode((node) => call(node.admin)))
      this.#repeat(`grpc-${caller}`, unaryCalls, (call) => this.#atSomeNode((_, channel) => call(channel)))
    }
    this.#running.push(this.#watch())
  }

  include(node: ClusterNode): void {
    this.#rotation.set(node, { channel: this.#cluster.channel(node), inFlight: 0 })
  }

  /** Resolves when no caller of HTTP or unary gRPC uses the node any more. The library goes on using it. */
  async exclude(node: ClusterNode): Promise<void> {
    const target = this.#rotation.get(node)
    this.#rotation.delete(node)
    await until('the calls to the node end', () => !target?.inFlight)
    target?.channel.close()
  }

  /** Gives the range of that letter a past: this many further writes, `inFlight` at a time. */
  async age(letter: string, writes: number, inFlight: number): Promise<void> {
    const put = (_: unknown, at: number): Promise<void> =>
      this.#unmeasured('library put', () => this.client.put(`${letter}/past/${at}`, 'x'))
    for (let done = 0; done < writes; done += inFlight) await Promise.all(Array.from({ length: inFlight }, put))
  }

  /** Keeps writes of each transport in flight while `change` runs, because a change can fail only the calls that it meets. */
  async whileBusy(change: () => Promise<void>): Promise<void> {
    let isDone = false
    const repeat = async (what: string, write: () => Promise<unknown>): Promise<void> => {
      while (!isDone) await this.#unmeasured(what, write)
    }
    const someKey = (): string => `${this.#cluster.random.pick(Array.from(LETTERS))}/busy`
    const writers = [
      ...Array.from(LETTERS, (letter) => repeat('library put', () => this.client.put(`${letter}/busy`, 'x'))),
      repeat('http put', () => this.#atSomeNode(({ admin }) => http(admin, 'PUT', `/kv/${someKey()}`, 'x'))),
      repeat('grpc put', () => this.#atSomeNode((_, channel) => unaryPut(channel, someKey()))),
      repeat('grpc put with an idempotency key', () =>
        this.#atSomeNode((_, channel) => unaryPut(channel, someKey(), true)),
      ),
    ]
    await change().finally(() => (isDone = true))
    await Promise.all(writers)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#running)
  }

  async #unmeasured(what: string, write: () => Promise<unknown>): Promise<void> {
    try {
      await write()
    } catch (thrown) {
      this.calls.fail(`${what}: ${showError(thrown)}`)
      // A call that fails at once must not keep simulated time from passing.
      await sleep(this.#pauseMs)
    }
  }

  #repeat<Transport>(
    caller: string,
    kinds: Readonly<Record<string, (transport: Transport, step: Step) => Promise<void>>>,
    send: (call: (transport: Transport) => Promise<void>) => Promise<void>,
  ): void {
    const { random } = this.#cluster
    const somePrefix = (side: string): string => `${random.pick(Array.from(LETTERS))}/${caller}/${side}/`
    const run = async (): Promise<void> => {
      for (let count = 0; !this.#isStopped; count++) {
        const [name, kind] = random.pick(Object.entries(kinds))
        const step = { here: somePrefix('here'), there: somePrefix('there'), value: String(count) }
        await this.calls.measure(`${caller.split('-')[0]} ${name}`, () => send((transport) => kind(transport, step)))
        await sleep(random.gap(this.#pauseMs))
      }
    }
    this.#running.push(run())
  }

  async #atSomeNode(call: (node: ClusterNode, channel: RpcChannel) => Promise<unknown>): Promise<void> {
    const [node, target] = this.#cluster.random.pick([...this.#rotation])
    target.inFlight++
    await call(node, target.channel).finally(() => target.inFlight--)
  }

  /** Watches all keys, and must see each value of a counter once. */
  async #watch(): Promise<void> {
    const key = `${this.#cluster.random.pick(Array.from(LETTERS))}/watched`
    const watch = this.client.watch({}, { onStatus() {} })
    let written = 0
    let seen = 0
    const follow = async (): Promise<void> => {
      for await (const event of watch) {
        if (text(event.key) !== key) continue
        const count = Number(text(event.value))
        if (count !== seen + 1) this.calls.fail(`watch: ${count} followed ${seen}`)
        seen = count
      }
    }
    if (!(await this.calls.measure('watch', () => watch.ready))) return
    follow().catch((thrown: unknown) => {
      this.calls.fail(`watch: ${showError(thrown)}`)
      seen = Infinity
    })
    for (; !this.#isStopped; await sleep(this.#pauseMs))
      await this.calls.measure('library increment', async () => (written = await this.client.increment(key)))
    await this.calls.measure('watch', () => until('the last change', () => seen >= written))
    watch.close()
  }
}
