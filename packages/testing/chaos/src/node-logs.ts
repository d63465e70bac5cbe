/** What nodes say of themselves in their logs, where nobody who only reads and writes would notice it. */
import { existsSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { logPath } from '@base-kv/cli'

/** In no run: disks fill up, hang and lose what was not synced, but none changes what it has kept. */
export const NEVER = [
  'replicas have diverged',
  'a replica is corrupt',
  'stored data is corrupt',
  'fatal error; exiting',
] as const

/** @returns such lines, with the node before them; also those that it put aside when its log became large */
export async function flawsInLogs(folder: string, nodes: readonly { readonly name: string }[]): Promise<string[]> {
  const flaws: string[] = []
  for (const { name } of nodes) {
    const newest = logPath(folder, name)
    for (const path of [`${newest}.1`, newest]) {
      if (!existsSync(path)) continue
      await using file = await open(path)
      for await (const line of file.readLines()) {
        if (NEVER.some((words) => line.includes(words))) flaws.push(`${name}: ${line}`)
      }
    }
  }
  return flaws
}
