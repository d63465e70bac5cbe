/**
 * Reads the memory limit of this process's cgroup. `process.constrainedMemory()` will not do: it ignores the limits of parent
 * groups, and takes cgroup v1's soft limit, which is only a reservation, for a limit.
 */

/** The functions of `node:fs` and `node:os`, which this package may not import. */
export interface UsableMemoryDeps {
  readFileSync(path: string, encoding: 'utf8'): string
  totalmem(): number
}

/** The lowest limit of the cgroup and its parents, or the machine's memory if that is less. */
export function usableMemoryBytes(deps: UsableMemoryDeps): number {
  const read = (path: string): string => {
    try {
      return deps.readFileSync(path, 'utf8')
    } catch {
      return ''
    }
  }
  const groups = read('/proc/self/cgroup')
  const v1 = /^\d+:(?:[^:\n]*,)?memory(?:,[^:\n]*)?:(.*)$/m.exec(groups)?.[1]
  const names = (v1 ?? /^0::(.*)$/m.exec(groups)?.[1] ?? '').split('/').filter(Boolean)
  const [mount, file] = v1 ? ['/sys/fs/cgroup/memory', 'memory.limit_in_bytes'] : ['/sys/fs/cgroup', 'memory.max']
  let least = deps.totalmem()
  // A container may have its own group mounted at the root, whatever its path is.
  for (let depth = 0; depth <= names.length; depth++)
    least = Math.min(least, Number(read([mount, ...names.slice(0, depth), file].join('/'))) || least)
  return least
}
