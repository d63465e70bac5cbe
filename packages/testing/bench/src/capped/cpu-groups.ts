/** Limits the CPU time of the benchmark's nodes through cgroups, version 1 or 2, with one new cgroup for each node. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { type CgroupParent, findCgroupParent, groupPath } from '../cgroups.ts'
import type { Child, Children } from '../children.ts'
import { percent } from '../report.ts'

/**
 * With the default of 100 ms, a capped node would run in bursts and stall for most of each period. A much shorter
 * period gives a quota below the scheduler's tick, which the kernel cannot enforce evenly.
 */
const PERIOD_MICROSECONDS = 20_000
/** Left to the load generator. On saturated cores the machine is the limit, not the cap. */
const RESERVED_CORES = 0.5
const THREAD_CHECK_MS = 250

export interface CpuParent extends CgroupParent {
  /** The cgroups hold only each node's main thread, as if its other threads had a core to spare. */
  readonly isForThreads?: boolean
}

/**
 * The contents of a cgroup's control files, in the order in which to write them.
 * @param cores null for no cap
 */
export function controlFiles(version: 1 | 2, cores: number | null): Readonly<Record<string, string>> {
  const quota = cores === null ? null : Math.round(cores * PERIOD_MICROSECONDS)
  if (version === 2) return { 'cpu.max': `${quota ?? 'max'} ${PERIOD_MICROSECONDS}` }
  return { 'cpu.cfs_period_us': String(PERIOD_MICROSECONDS), 'cpu.cfs_quota_us': String(quota ?? -1) }
}

/**
 * @returns null if this process cannot create cgroups, after saying why
 * @throws KvError BadRequest if the caps exceed the machine
 */
export function parentForSuite(
  {
    nodes,
    capCores,
    capsProcess,
  }: { readonly nodes: number; readonly capCores: number; readonly capsProcess?: boolean | undefined },
  say: (line: string) => void,
): CpuParent | null {
  const parent = findCgroupParent('cpu', (candidate, path) => configure(candidate, path, capCores))
  if ('reason' in parent) {
    say(`skipped: the suite caps each node's CPU through cgroups, but ${parent.reason}`)
    return null
  }
  if (!capsProcess && parent.version === 2) {
    say('skipped: the suite caps a single thread only with cgroups of version 1; use --cap-process')
    return null
  }
  const cores = availableParallelism()
  if (nodes * capCores + RESERVED_CORES <= cores) return { ...parent, isForThreads: !capsProcess }
  throw new KvError('BadRequest', `${nodes} nodes of ${capCores} cores and the load generator exceed ${cores} cores`, {
    hint: `use --cpu-cap ${Math.floor((100 * (cores - RESERVED_CORES)) / nodes)} or less`,
  })
}

/** The cgroups of one cluster's nodes. They are removed when `children` stops. */
export class CpuGroups {
  readonly #parent: CpuParent
  readonly #paths: readonly string[]

  constructor(parent: CpuParent, nodes: readonly Child[], children: Children) {
    this.#parent = parent
    this.#paths = nodes.map((node) => {
      // The ID of a process that has exited may already belong to another.
      node.check()
      const path = groupPath(parent, node.name)
      children.createCgroup(path)
      writeFileSync(join(path, parent.isForThreads ? 'tasks' : 'cgroup.procs'), String(node.pid))
      if (parent.isForThreads) keepOnlyThread(parent, path, String(node.pid))
      return path
    })
  }

  /** Limits each node to this many cores. */
  cap(cores: number): void {
    for (const path of this.#paths) configure(this.#parent, path, cores)
  }

  release(): void {
    for (const path of this.#paths) configure(this.#parent, path, null)
  }
}

/** A new thread inherits the cgroup of its creator, so it is moved back out. This ends when the cgroup is removed. */
function keepOnlyThread(parent: CgroupParent, path: string, threadId: string): void {
  const timer = setInterval(() => {
    if (!existsSync(path)) return clearInterval(timer)
    for (const other of readFileSync(join(path, 'tasks'), 'utf8').split('\n')) {
      try {
        if (other !== '' && other !== threadId) writeFileSync(join(parent.path, 'tasks'), other)
      } catch (thrown) {
        if ((thrown as NodeJS.ErrnoException).code !== 'ESRCH') throw thrown
      }
    }
  }, THREAD_CHECK_MS).unref()
}

function configure({ version }: CgroupParent, path: string, cores: number | null): void {
  // Without O_CREAT, the file of a disabled controller is reported as missing instead of as forbidden.
  for (const [name, text] of Object.entries(controlFiles(version, cores))) {
    writeFileSync(join(path, name), text, { flag: 'r+' })
  }
}

export const capText = ({
  capCores,
  capsProcess,
}: {
  readonly capCores: number
  readonly capsProcess?: boolean | undefined
}): string =>
  `each node's ${capsProcess ? 'whole process' : 'JavaScript thread'} is capped at ${percent(capCores)} of a core`
