/**
 * Scripted clusters in which a level above the serving level exists, so that the tests can run the upgrade procedure. Import
 * everything through this module, because it must replace the latest level before any other module is loaded.
 */
import { jest } from '@jest/globals'
import type { ClusterNode, NodeCluster, NodeClusterOptions } from '@base-kv/sim/nodes'
import * as levels from '../../../base-kv/landscape/src/level.ts'

export const { SERVING_LEVEL } = levels
export const LATEST_LEVEL = SERVING_LEVEL + 1

jest.unstable_mockModule('../../../base-kv/landscape/src/level.ts', () => ({
  ...levels,
  LATEST_LEVEL,
  commonLevel: (stores: Parameters<typeof levels.commonLevel>[0]) =>
    Math.min(LATEST_LEVEL, ...stores.map(levels.supportedLevelOf)),
}))

const sim = await import('@base-kv/sim/nodes')
const cli = await import('./simulated-cli.ts')
export const { ClientLoad, noBalancers, sleep, startNodes, test, text } = sim
export const { until } = await import('@base-kv/test-kit')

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
  const c = new sim.NodeCluster(supported.length, options)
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
