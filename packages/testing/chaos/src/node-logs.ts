/** What nodes say of themselves in their logs, where nobody who only reads and writes would notice it. */
import { existsSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { logPath } from '@base-kv/cli'

/** No fault may cause these messages, except that a node whose files were corrupted reports its replicas. */
export const NEVER = [
  'replicas have diverged',
  'a replica is corrupt',
  'stored data is corrupt',
  'fatal error; exiting',
] as const

/** @returns such lines, with the node before them; also those that it put aside when its log became large */
export async function flawsInLogs(
  folder: string,
  nodes: readonly { readonly name: string }[],
  corrupted: ReadonlySet<string> = new Set(),
): Promise<string[]> {
  const flaws: string[] = []
  for (const { name } of nodes) {
    const newest = logPath(folder, name)
    for (const path of [`${newest}.1`, newest]) {
      if (!existsSync(path)) continue
      await using file = await open(path)
      for await (const line of file.readLines()) {
        if (corrupted.has(name) && line.includes('a replica is corrupt')) continue
        if (NEVER.some((words) => line.includes(words))) flaws.push(`${name}: ${line}`)
      }
    }
  }
  return flaws
}
