/** Scripted clusters whose nodes run releases with different feature levels. */
import { LATEST_LEVEL } from '@base-kv/landscape'
import { type ClusterNode, NodeCluster, type NodeClusterOptions, sleep } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import * as cli from './simulated-cli.ts'

export const run = (c: NodeCluster, line: string): ReturnType<typeof cli.run> => cli.run(c, `${line} -o table`)
export const ok = (c: NodeCluster, line: string): Promise<string> => cli.ok(c, `${line} -o table`)

/** The distinct levels of all stores and replicas on the running nodes. */
export function levelsOf(c: NodeCluster): number[] {
  const stores = c.running.flatMap(({ daemon }) => [...daemon.stores.values()])
  const replicas = stores.flatMap((store) => [...store.ranges].filter(({ boundary }) => boundary !== null))
  return [...new Set([...stores, ...replicas].map(({ level }) => level))].sort((a, b) => a - b)
}

export const reaches = (c: NodeCluster, level: number): Promise<unknown> =>
  until(`everything is at level ${level}`, () => levelsOf(c).join() === String(level))

/** Restarts the nodes with a release that supports levels up to `level`. */
export async function replaceRelease(c: NodeCluster, nodes: readonly ClusterNode[], level: number): Promise<void> {
  for (const node of nodes) {
    await node.stop()
    node.supportedLevel = level
    await node.start()
  }
  await c.leaderOf('')
  await sleep(3_000)
}

/** A new cluster whose nodes support levels up to these. */
export async function startSupporting(supported: number[], options: NodeClusterOptions = {}): Promise<NodeCluster> {
  const c = new NodeCluster(supported.length, options)
  for (const [index, node] of c.nodes.entries()) node.supportedLevel = supported[index]
  await Promise.all(c.nodes.map((node) => node.start()))
  return c
}

/** A cluster at `level` whose nodes all support the latest level. */
export async function startAtLevel(
  level: number,
  count: number,
  options: NodeClusterOptions = {},
): Promise<NodeCluster> {
  const c = await startSupporting(Array(count).fill(level), options)
  await c.client.put('a', 'old')
  await sleep(1_500)
  await replaceRelease(c, c.nodes, LATEST_LEVEL)
  return c
}
