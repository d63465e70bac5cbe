/** Follows LevelDB's compactions of each node's data: how deep they reach, and whether one divides a key between two tables. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { dataPath } from '@base-kv/cli'
import { dividedKeys } from '@base-kv/storage'

/**
 * The deepest level that a finished compaction wrote to; 0 if there was none. The deepest level that holds a table
 * would prove less, because LevelDB can flush a memtable directly to level 2.
 */
export function deepestCompactedLevel(log: string): number {
  let deepest = 0
  for (const [, merged, moved] of log.matchAll(/Compacted \d+@\d+ \+ \d+@(\d+) files|Moved #\d+ to level-(\d+)/g)) {
    deepest = Math.max(deepest, Number(merged ?? moved))
  }
  return deepest
}

export class LevelTracker {
  /** By node name. */
  readonly deepest: Map<string, number>
  /** Nodes that had a divided key. That precedes every reverted key, and is far more frequent. */
  readonly divided = new Set<string>()
  readonly #folder: string
  readonly #onDivided: (node: string) => void

  constructor(folder: string, nodes: readonly string[], onDivided: (node: string) => void) {
    this.#onDivided = onDivided
    this.#folder = folder
    this.deepest = new Map(nodes.map((node) => [node, 0]))
  }

  /** Call it regularly: LevelDB keeps only the logs of its last two starts. */
  async sample(): Promise<void> {
    for (const node of this.deepest.keys()) {
      const directory = join(dataPath(this.#folder, node), 'stores', 'kv.store', 'data')
      for (const name of ['LOG', 'LOG.old']) {
        const log = await readFile(join(directory, name), 'utf8').catch((thrown: NodeJS.ErrnoException) => {
          if (thrown.code === 'ENOENT') return ''
          throw thrown
        })
        this.deepest.set(node, Math.max(this.deepest.get(node) ?? 0, deepestCompactedLevel(log)))
      }
      if ((await dividedKeys(directory)).length === 0 || this.divided.has(node)) continue
      this.divided.add(node)
      this.#onDivided(node)
    }
  }
}
