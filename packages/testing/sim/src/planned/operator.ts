/** An operator who makes planned changes to a healthy cluster, as the manual says. Each call resolves when its change is complete. */
import { assert, KvError, type KvErrorCode } from '@base-kv/base'
import type { RangeView } from '@base-kv/health'
import { until } from '@base-kv/test-kit'
import { showError } from '../scripted/calls.ts'
import { type ClusterNode, NodeCluster, type NodeClusterOptions } from '../scripted/node-cluster.ts'
import { bytes } from '../scripted/requests.ts'
import { sleep } from '../scripted/simulation.ts'
import type { EveryCall } from './every-call.ts'

/** A real process needs time to start. */
const RESTART_MS = 1_500
/** The answers to a command for a range that has just changed. */
const REFUSALS: ReadonlySet<KvErrorCode> = new Set(['TryLater', 'BadVersion', 'BadRequest', 'NotFound'])
const DECOMMISSIONED_WITHIN_MS = 5 * 60_000

/** Starts a cluster, and waits until all its nodes serve. */
export async function startReady(count: number, options: NodeClusterOptions): Promise<NodeCluster> {
  const cluster = new NodeCluster(count, options)
  await Promise.all(cluster.nodes.map((node) => node.start()))
  for (const node of cluster.nodes) await untilReady(node)
  return cluster
}

const untilReady = (node: ClusterNode): Promise<unknown> =>
  until(`${node.name} is ready`, async () => (await node.admin.request('/readyz?strict')).status === 200)

export class Operator {
  readonly #cluster: NodeCluster
  readonly #load: EveryCall

  constructor(cluster: NodeCluster, load: EveryCall) {
    this.#cluster = cluster
    this.#load = load
  }

  split(key: string): Promise<void> {
    return this.#change(`a split at ${key}`, key, async (range) => {
      if (!startsAt(range, key)) await this.#load.client.split({ key, pinMs: 0 })
    })
  }

  /** Merges the range that starts at `key`, if there is one, into its left neighbour. */
  merge(key: string): Promise<void> {
    return this.#change(`a merge at ${key}`, key, async (range, left) => {
      if (!left || !startsAt(range, key)) return
      await this.#load.client.merge({ leftId: left.id, rightId: range.id })
    })
  }

  /** To three random nodes. */
  move(key: string): Promise<void> {
    const { random, running } = this.#cluster
    return this.#change(`a move of ${key}`, key, async ({ id }) => {
      await this.#load.client.changeReplicas({
        rangeId: id,
        voters: random
          .shuffled(running)
          .slice(0, 3)
          .map(({ name }) => name),
      })
    })
  }

  /** To a random follower. */
  transfer(key: string): Promise<void> {
    return this.#change(`a transfer of ${key}`, key, async ({ id, voters, leader }) => {
      const to = this.#cluster.random.pick(voters.filter((voter) => voter.store !== leader?.store)).store
      await this.#load.client.transfer({ rangeId: id, to, pinMs: 0 })
    })
  }

  /** Without a drain, the node hands its ranges over while it stops. */
  async restart(node: ClusterNode, { drains }: { readonly drains: boolean }): Promise<void> {
    if (drains) await this.#leave('drain', node)
    await this.#poll(`/node/can-stop?node=${node.name}`, 'canStop')
    await this.#load.exclude(node)
    await node.stop()
    await sleep(RESTART_MS)
    await this.#start(node)
    if (drains) await this.#put('/node/undrain', { node: node.name })
  }

  async restartAll(): Promise<void> {
    for (const node of this.#cluster.running) await this.restart(node, { drains: true })
  }

  async add(): Promise<void> {
    await this.#start(this.#cluster.add())
  }

  async decommission(node: ClusterNode): Promise<void> {
    await this.#leave('decommission', node)
    await this.#load.exclude(node)
    await node.stop()
  }

  async #start(node: ClusterNode): Promise<void> {
    await node.start()
    await untilReady(node)
    this.#load.include(node)
  }

  async #leave(how: 'drain' | 'decommission', { name }: ClusterNode): Promise<void> {
    await this.#put(`/node/${how}`, { node: name })
    await this.#poll(`/node/progress?node=${name}`, 'done', DECOMMISSIONED_WITHIN_MS)
  }

  /** The balancers change ranges too, so a command is repeated with the range as it is then. Any error but a refusal also counts as a failure. */
  async #change(
    what: string,
    key: string,
    change: (range: RangeView, left?: RangeView) => Promise<void>,
  ): Promise<void> {
    await until(what, async () => {
      const ranges = await this.#cluster.ranges(this.#load.client)
      const at = ranges.findLastIndex(({ startKey }) => !startKey || Buffer.compare(startKey, bytes(key)) <= 0)
      const range = ranges[at]
      assert(range !== undefined, 'a range holds each key')
      await change(range, ranges[at - 1]).catch((thrown: unknown) => {
        if (!(thrown instanceof KvError && REFUSALS.has(thrown.code)))
          this.#load.calls.fail(`${what}: ${showError(thrown)}`)
        throw thrown
      })
      return true
    })
  }

  async #put(path: string, body: object): Promise<void> {
    await until(`PUT ${path}`, async () => {
      const { status, text } = await this.#admin.request(path, { method: 'PUT', body: JSON.stringify(body) })
      if (status >= 300 && status !== 409 && status !== 503) this.#load.calls.fail(`PUT ${path}: ${text}`)
      if (status >= 300) throw new Error(text)
      return true
    })
  }

  async #poll(path: string, field: string, withinMs?: number): Promise<void> {
    const isSet = async (): Promise<true> => {
      const { json, text } = await this.#admin.request<Record<string, unknown>>(path)
      if (json[field] !== true) throw new Error(text)
      return true
    }
    await until(`${field} at ${path}`, isSet, withinMs)
  }

  /** Always the same node while it runs, because another may not know of the last request yet. */
  get #admin(): ClusterNode['admin'] {
    const [node] = this.#cluster.running
    assert(node !== undefined, 'a node runs')
    return node.admin
  }
}

const startsAt = ({ startKey }: RangeView, key: string): boolean =>
  startKey !== null && Buffer.compare(startKey, bytes(key)) === 0
