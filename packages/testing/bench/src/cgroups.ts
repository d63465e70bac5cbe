/** Finds where the benchmark may create cgroups, of version 1 or 2. */
import { mkdirSync, readFileSync, rmdirSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

type Controller = 'cpu' | 'memory'

/** A cgroup under which to create the nodes' cgroups. */
export interface CgroupParent {
  readonly version: 1 | 2
  readonly path: string
}

/** Lists the places to try, best first, from the texts of /proc/self/mountinfo and /proc/self/cgroup. */
export function cgroupParents(mountInfo: string, membership: string, controller: Controller): CgroupParent[] {
  const memberships = membership.split('\n').map((line) => /^\d+:([^:]*):(.*)$/.exec(line) ?? [])
  const parents = mountInfo.split('\n').flatMap((line): CgroupParent[] => {
    const [mount = '', fileSystem = ''] = line.split(' - ')
    const [, , , root = '', mountPoint = ''] = mount.split(' ')
    const [type, , options = ''] = fileSystem.split(' ')
    const hasController = (list: string | undefined): boolean => list?.split(',').includes(controller) ?? false
    if (type !== 'cgroup2' && !(type === 'cgroup' && hasController(options))) return []
    const own = memberships.find(([, names]) => (type === 'cgroup2' ? names === '' : hasController(names)))?.[2]
    if (own === undefined || relative(root, own).startsWith('..')) return []
    const path = join(mountPoint, relative(root, own))
    if (type === 'cgroup') return [{ version: 1, path }]
    // In version 2, only the root can both hold processes and delegate controllers. Elsewhere, create siblings.
    return [{ version: 2, path: path === mountPoint ? path : dirname(path) }]
  })
  return parents.sort((a, b) => a.version - b.version)
}

/**
 * Finds a parent by creating a capped cgroup in it and removing that again.
 * @returns the reason if there is none
 */
export function findCgroupParent(
  controller: Controller,
  configure: (parent: CgroupParent, path: string) => void,
): CgroupParent | { readonly reason: string } {
  const reasons: string[] = []
  const read = (name: string): string => readFileSync(`/proc/self/${name}`, 'utf8')
  for (const parent of cgroupParents(read('mountinfo'), read('cgroup'), controller)) {
    const path = groupPath(parent, 'probe')
    try {
      mkdirSync(path)
      try {
        configure(parent, path)
      } finally {
        rmdirSync(path)
      }
      return parent
    } catch (thrown) {
      const { code } = thrown as NodeJS.ErrnoException
      const problem =
        code === 'ENOENT' ? `the ${controller} controller is not enabled` : `cannot create a capped cgroup (${code})`
      reasons.push(`${problem} in ${parent.path}`)
    }
  }
  return { reason: reasons.join('; ') || `no cgroup file system with the ${controller} controller is mounted` }
}

export const groupPath = ({ path }: CgroupParent, name: string): string =>
  join(path, `base-kv-bench-${process.pid}-${name}`)
