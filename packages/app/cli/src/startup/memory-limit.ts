import { readFileSync } from 'node:fs'
import { totalmem } from 'node:os'
import { usableMemoryBytes } from '@base-kv/base'

/** @returns the memory limit of this process's cgroup; null if no limit is below the machine's memory */
export function memoryLimitBytes(): number | null {
  const machineBytes = totalmem()
  const bytes = usableMemoryBytes({ readFileSync, totalmem: () => machineBytes })
  return bytes < machineBytes ? bytes : null
}
