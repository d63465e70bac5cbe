/** Limits the CPU time of the benchmark's nodes through cgroups, version 1 or 2, with one new cgroup for each node. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { KvError } from '@base-kv/base/internal'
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

/** A cgroup under which to create the nodes' cgroups. */
export interface CgroupParent {
  readonly version: 1 | 2
  readonly path: string
  /** The cgroups hold only each node's main thread, as if its other threads had a core to spare. */
  readonly isForThreads?: boolean
}

/** Lists the places to try, best first, from the texts of /proc/self/mountinfo and /proc/self/cgroup. */
export function cgroupParents(mountInfo: string, membership: string): CgroupParent[] {
  const memberships = membership.split('\n').map((line) => /^\d+:([^:]*):(.*)$/.exec(line) ?? [])
  const parents = mountInfo.split('\n').flatMap((line): CgroupParent[] => {
    const [mount = '', fileSystem = ''] = line.split(' - ')
    const [, , , root = '', mountPoint = ''] = mount.split(' ')
    const [type, , options = ''] = fileSystem.split(' ')
    const hasCpu = (list: string | undefined): boolean => list?.split(',').includes('cpu') ?? false
    if (type !== 'cgroup2' && !(type === 'cgroup' && hasCpu(options))) return []
    const own = memberships.find(([, names]) => (type === 'cgroup2' ? names === '' : hasCpu(names)))?.[2]
    if (own === undefined || relative(root, own).startsWith('..')) return []
    const path = join(mountPoint, relative(root, own))
    if (type === 'cgroup') return [{ version: 1, path }]
    // In version 2, only the root can both hold processes and delegate controllers. Elsewhere, create siblings.
    return [{ version: 2, path: path === mountPoint ? path : dirname(path) }]
  })
  return parents.sort((a, b) => a.version - b.version)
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
): CgroupParent | null {
  const parent = findCgroupParent(capCores)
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

/**
 * Finds a parent by creating a capped cgroup in it and removing that again.
 * @returns the reason if there is none
 */
function findCgroupParent(cores: number): CgroupParent | { readonly reason: string } {
  const reasons: string[] = []
  const read = (name: string): string => readFileSync(`/proc/self/${name}`, 'utf8')
  for (const parent of cgroupParents(read('mountinfo'), read('cgroup'))) {
    const path = groupPath(parent, 'probe')
    try {
      mkdirSync(path)
      try {
        configure(parent, path, cores)
      } finally {
        rmdirSync(path)
      }
      return parent
    } catch (thrown) {
      const { code } = thrown as NodeJS.ErrnoException
      const problem =
        code === 'ENOENT' ? 'the cpu controller is not enabled' : `cannot create a capped cgroup (${code})`
      reasons.push(`${problem} in ${parent.path}`)
    }
  }
  return { reason: reasons.join('; ') || 'no cgroup file system with the cpu controller is mounted' }
}

/** The cgroups of one cluster's nodes. They are removed when `children` stops. */
export class CpuGroups {
  readonly #parent: CgroupParent
  readonly #paths: readonly string[]

  constructor(parent: CgroupParent, nodes: readonly Child[], children: Children) {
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

const groupPath = ({ path }: CgroupParent, name: string): string => join(path, `base-kv-bench-${process.pid}-${name}`)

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
