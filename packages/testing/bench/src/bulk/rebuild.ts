/** Replaces the disk of a node, as the manual describes. */
import { rm } from 'node:fs/promises'
import { dataPath } from '@base-kv/cli'
import type { Child, Children } from '../children.ts'
import type { OurSystem } from '../our-cluster.ts'
import { rangesOf } from '../range-layout.ts'
import { until } from '../until.ts'

const LEADER_WITHIN_MS = 60_000
const REBUILD_WITHIN_MS = 3_600_000

/** Wipes a follower. @returns the seconds from its start until it is ready and a voter of every range */
export async function rebuildNode(system: OurSystem, { folder }: Children): Promise<number> {
  const leader = await until('a leader of base-kv', LEADER_WITHIN_MS, () => system.leader())
  const at = system.nodes.findIndex((node) => node !== leader.node)
  const node = system.nodes[at] as Child
  process.kill(node.pid, 'SIGKILL')
  await node.exited()
  await rm(dataPath(folder, node.name), { recursive: true })
  const startMs = performance.now()
  node.restart()
  await until('the rebuild of a node', REBUILD_WITHIN_MS, async () => {
    node.check()
    const response = await fetch(`http://${system.admins[at]}/readyz?strict`)
    const text = await response.text()
    if (!response.ok) throw new Error(text)
    const ranges = await rangesOf(system)
    return ranges.every(({ votersUp }) => votersUp === system.nodes.length) || undefined
  })
  return (performance.now() - startMs) / 1_000
}
