/** Scripted clusters that an earlier release created. */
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

/** A cluster at `level` whose nodes all run this release. */
export async function startAtLevel(
  level: number,
  count: number,
  options: NodeClusterOptions = {},
): Promise<NodeCluster> {
  const c = new NodeCluster(count, options)
  for (const node of c.nodes) node.supportedLevel = level
  await Promise.all(c.nodes.map((node) => node.start()))
  await c.client.put('a', 'old')
  await sleep(1_500)
  await replaceRelease(c, c.nodes, LATEST_LEVEL)
  return c
}
