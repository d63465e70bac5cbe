/** Limits the memory of the benchmark's nodes, including their page cache, with one new cgroup for each node. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type CgroupParent, findCgroupParent, groupPath } from '../cgroups.ts'
import type { Child, Children } from '../children.ts'
import { sum } from '../statistics.ts'

/** By cgroup version. Writing 0 to `swap` keeps the cgroup from swapping. */
const FILES = {
  1: { limit: 'memory.limit_in_bytes', swap: 'memory.swappiness', events: 'memory.oom_control' },
  2: { limit: 'memory.max', swap: 'memory.swap.max', events: 'memory.events' },
} as const

/** @returns the reason if this process cannot create memory cgroups */
export const findMemoryParent = (limitBytes: number): CgroupParent | { readonly reason: string } =>
  findCgroupParent('memory', (parent, path) => limitMemory(parent, path, limitBytes))

export function limitMemory({ version }: CgroupParent, path: string, limitBytes: number): void {
  const { limit, swap } = FILES[version]
  // Without O_CREAT, the file of a disabled controller is reported as missing instead of as forbidden.
  writeFileSync(join(path, limit), String(limitBytes), { flag: 'r+' })
  // A kernel without swap lacks the file.
  if (existsSync(join(path, swap))) writeFileSync(join(path, swap), '0')
}

/** Gives every server that `children` starts from now on a cgroup of its own. */
export function limitServers(parent: CgroupParent, limitBytes: number, children: Children): void {
  children.startInCgroups((name) => {
    const path = groupPath(parent, name)
    children.createCgroup(path)
    limitMemory(parent, path, limitBytes)
    return path
  })
}

/** How many processes the kernel has killed in the cgroups of these nodes for lack of memory. */
export function outOfMemoryKills(parent: CgroupParent, nodes: readonly Pick<Child, 'name'>[]): number {
  const eventsOf = (name: string): string =>
    readFileSync(join(groupPath(parent, name), FILES[parent.version].events), 'utf8')
  return sum(nodes.map(({ name }) => Number(/^oom_kill (\d+)/m.exec(eventsOf(name))?.[1])))
}
