/**
 * How many tables of its data a store keeps open (docs/adr/0016-tables-are-not-mapped.md). The limit on files does not lower
 * that number: LevelDB itself keeps descriptors only up to a fifth of that limit, and opens the other files for each read.
 */

/** The index and filter of a table usually take a sixteenth of this, and half with very small or very compressible pairs. */
const NODE_BYTES_PER_TABLE = 2 * 1024 * 1024
/** LevelDB ignores a higher `max_open_files`. */
const TABLES_MAX = 50_000

export function openTablesMax(blockCacheBytes: number, nodeMemoryBytes: number): number {
  // With the default `storage.memoryBytes` this is 1,000, however little memory the node has.
  const least = Math.min(1_000, blockCacheBytes / 8_192)
  return Math.floor(Math.min(TABLES_MAX, Math.max(least, nodeMemoryBytes / NODE_BYTES_PER_TABLE)))
}
