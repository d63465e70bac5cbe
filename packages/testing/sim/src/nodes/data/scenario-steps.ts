/** The steps and assertions that the data scenarios share. They run outside jest, so that mutants can be loaded. */
import { isDeepStrictEqual } from 'node:util'
import { KvError } from '@base-kv/base'
import type { GatewayRequest } from '@base-kv/server'
import { must } from '../../checkers/violation.ts'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { splitAt } from '../../scripted/range-changes.ts'
import { bytes, text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'

/** Runs on three nodes without balancers. */
export type Scenario = (cluster: NodeCluster, nodes: readonly [ClusterNode, ClusterNode, ClusterNode]) => Promise<void>

export function expectEqual(what: string, actual: unknown, expected: unknown): void {
  const show = (value: unknown) => String(JSON.stringify(value)).slice(0, 300)
  must(
    'data scenario',
    isDeepStrictEqual(actual, expected),
    () => `${what}: ${show(actual)}, expected ${show(expected)}`,
  )
}

/** 'OK', or the error code. */
export const outcomeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'OK',
    (thrown: unknown) => (thrown instanceof KvError ? thrown.code : String(thrown)),
  )

export async function expectWithin(
  { clock }: NodeCluster,
  what: string,
  limitMs: number,
  work: Promise<unknown>,
): Promise<void> {
  const startMs = clock.monotonicMs()
  expectEqual(what, await outcomeOf(work), 'OK')
  const tookMs = Math.round(clock.monotonicMs() - startMs)
  expectEqual(`${what} took ${tookMs} ms, at most ${limitMs}`, tookMs <= limitMs, true)
}

export async function values({ client }: NodeCluster, ...keys: string[]): Promise<(string | undefined)[]> {
  return (await Promise.all(keys.map((key) => client.get(key)))).map(text)
}

/** Waits until each new range serves the client. */
export async function split(cluster: NodeCluster, ...keys: string[]): Promise<void> {
  for (const key of keys) {
    await splitAt(cluster, key)
    await cluster.client.get(`${key}\0`)
  }
}

/** Crashes and restarts every node once the data is flushed, so that the state is loaded instead of replayed. */
export async function restartAll({ nodes }: NodeCluster): Promise<void> {
  await sleep(1_500)
  for (const node of nodes) node.crash()
  await Promise.all(nodes.map((node) => node.start()))
}

/** Sends a command as the first node would, so that a scenario can play a coordinator step by step. */
export function command(
  { nodes: [node] }: NodeCluster,
  key: string,
  kind: number,
  body: Uint8Array,
  requestId: GatewayRequest['requestId'] = null,
): Promise<Uint8Array> {
  const request = { store: 'kv.store', key: bytes(key), write: true, kind, consistency: 0, body, requestId }
  return new Promise((resolve, reject) => {
    node
      ?.run(() => node.gateway.execute(request, (error, reply) => (reply ? resolve(reply) : reject(error))))
      .catch(reject)
  })
}
