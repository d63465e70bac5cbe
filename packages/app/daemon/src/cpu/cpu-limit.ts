/** Reads the CPU limit of this process's cgroup. `availableParallelism()` will not do: it counts only whole cores. */
import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'

/** A node's share of the machine's whole cores. */
export const coresOf = ({ node }: { readonly node: { readonly processes?: number } }): number =>
  Math.ceil(availableParallelism() / (node.processes ?? 1))

/** @returns the lowest quota of the group and its parents, in cores; Infinity if there is none */
export function cpuLimitCores(read: (path: string) => string = readOrEmpty): number {
  const groups = read('/proc/self/cgroup')
  const v1 = /^\d+:(?:[^:\n]*,)?cpu(?:,[^:\n]*)?:(.*)$/m.exec(groups)?.[1]
  const names = (v1 ?? /^0::(.*)$/m.exec(groups)?.[1] ?? '').split('/').filter(Boolean)
  let least = Number.POSITIVE_INFINITY
  // A container may have its own group mounted at the root, whatever its path is.
  for (let depth = 0; depth <= names.length; depth++) {
    const file = (name: string): string =>
      read([v1 ? '/sys/fs/cgroup/cpu' : '/sys/fs/cgroup', ...names.slice(0, depth), name].join('/'))
    const [quota, period] = v1 ? [file('cpu.cfs_quota_us'), file('cpu.cfs_period_us')] : file('cpu.max').split(' ')
    const cores = Number(quota) / Number(period)
    if (cores > 0) least = Math.min(least, cores)
  }
  return least
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
