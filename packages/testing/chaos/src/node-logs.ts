/** Checks the nodes' logs for problems that clients would not notice. */
import { existsSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { logPath } from '@base-kv/cli'

/** No fault may cause these messages, except that a node whose files were corrupted reports that. */
export const NEVER = [
  'replicas have diverged',
  'a replica is corrupt',
  'stored data is corrupt',
  'fatal error; exiting',
] as const

/** LevelDB reports a flipped bit in these words, and names no table. */
const LEVELDB_REPORT = 'block checksum mismatch'

/** @returns the offending lines, including those in rotated logs, each prefixed with its node */
export async function problemsInLogs(
  folder: string,
  nodes: readonly { readonly name: string }[],
  corrupted: ReadonlySet<string> = new Set(),
): Promise<string[]> {
  const flaws: string[] = []
  for (const { name } of nodes) {
    for await (const line of logLines(folder, name)) {
      if (isAboutInjected(line, name, corrupted)) continue
      if (NEVER.some((words) => line.includes(words))) flaws.push(`${name}: ${line}`)
    }
  }
  return flaws
}

function isAboutInjected(line: string, node: string, corrupted: ReadonlySet<string>): boolean {
  if (!line.includes('replicas have diverged'))
    return (
      corrupted.has(node) &&
      ['a replica is corrupt', 'fails its checksum', LEVELDB_REPORT].some((words) => line.includes(words))
    )
  // A replica that fails a checksum reports zeros to its leader. All others must still agree.
  const digests = new Set(Object.values((JSON.parse(line) as { digests?: object }).digests ?? {}))
  return corrupted.size > 0 && digests.delete('0'.repeat(16)) && digests.size <= 1
}

/** The line in which a node has taken its replicas out of service because of this table, or of LevelDB's report since `wallMs`. */
export async function findQuarantine(
  folder: string,
  { node, table, wallMs }: { readonly node: string; readonly table: string; readonly wallMs: number },
): Promise<string | undefined> {
  let hasExited = false
  for await (const line of logLines(folder, node)) {
    if (line.includes('a replica is corrupt') && (hasExited || line.includes(table))) return line
    if (line.includes('database data is corrupt') && line.includes(LEVELDB_REPORT))
      hasExited = Number(/"time":(\d+)/.exec(line)?.[1]) >= wallMs || hasExited
  }
  return undefined
}

/** A leader logs this when all replicas of a range have reported the same digest. */
export const CHECK_PASSED = 'all replicas are consistent'

export async function countConsistencyChecks(
  folder: string,
  nodes: readonly { readonly name: string }[],
): Promise<number> {
  let count = 0
  for (const { name } of nodes) {
    for await (const line of logLines(folder, name)) if (line.includes(CHECK_PASSED)) count++
  }
  return count
}

async function* logLines(folder: string, node: string): AsyncGenerator<string> {
  const newest = logPath(folder, node)
  for (const path of [`${newest}.1`, newest]) {
    if (!existsSync(path)) continue
    await using file = await open(path)
    yield* file.readLines()
  }
}
